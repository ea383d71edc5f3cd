/** Nodes that are Ready, but on which a new pod would not start or not last. */
import { recordAt, recordsIn } from '../../input/record.ts';
import type { Snapshot } from '../../model/snapshot.ts';
import { parseTimestamp } from '../../model/values/timestamp.ts';
import { nodeNote } from '../../model/warnings/node-notes.ts';
import type { ClusterPod } from '../pods/pod.ts';
import type { Warnings } from '../warnings.ts';
import type { ClusterNode } from './node.ts';

/** These conditions come without a taint. An unknown condition is no fault, because some are true on healthy nodes. */
const FAULTS: ReadonlySet<string> = new Set([
  // Node Problem Detector, as GKE and AKS configure it.
  ...['KernelDeadlock', 'ReadonlyFilesystem', 'ReadOnlyRootFileSystem'].map(isTrue),
  ...['FilesystemCorruptionProblem', 'KubeletProblem', 'ContainerRuntimeProblem'].map(isTrue),
  // The node monitoring agent of EKS.
  ...['AcceleratedHardware', 'ContainerRuntime', 'Kernel', 'Networking', 'Storage'].map(
    (part) => `${part}Ready=False`,
  ),
]);
const STUCK_PODS = 'pods stuck without a sandbox';
/** Before Kubernetes 1.36, a kubelet reports the sandbox only after the image pull, so this allows for a slow pull. */
const STUCK_MS = 20 * 60_000;

/**
 * The nodes that must get no pods although they are Ready and schedulable, by the sign of their fault.
 * @param now the time of the dump; 0 if unknown
 */
export function brokenNodes(
  nodes: readonly ClusterNode[],
  pods: readonly ClusterPod[],
  now: number,
  warnings: Warnings,
): Map<string, string[]> {
  const stuck = nodesWithStuckPods(pods, now);
  const signs = nodes.flatMap((node) =>
    [
      ...conditionsOf(node).filter((each) => FAULTS.has(each)),
      ...(stuck.has(node.name) ? [STUCK_PODS] : []),
    ].map((sign) => ({ sign, node })),
  );
  const broken = new Map<string, string[]>();
  for (const [sign, all] of Map.groupBy(signs, ({ sign }) => sign)) {
    const open = all.flatMap(({ node }) => (node.ready && !node.unschedulable ? node.name : []));
    // A monitor that does not suit the cluster reports the same fault everywhere. That must not stop every drain.
    const isWidespread = 2 * all.length > nodes.length;
    for (const name of open) warnings.add(isWidespread ? 'widespread-fault' : 'node-broken', sign, name);
    if (!isWidespread && open.length > 0) broken.set(sign, open);
  }
  return broken;
}

/** Whether one of a node's conditions is a known fault. */
export function hasFault(conditions: readonly { type: string; status: string }[] = []): boolean {
  return conditions.some(({ type, status }) => FAULTS.has(`${type}=${status}`));
}

/** Tells reports and drains which unschedulable nodes the override would open. */
export function brokenNotes(broken: ReadonlyMap<string, string[]>): NonNullable<Snapshot['warnings']> {
  return [...broken.keys()].sort().map((sign) => nodeNote('broken-nodes', sign, broken.get(sign) ?? []));
}

/** Nodes on which the pods of two controllers are stuck, although their templates work and no later pod has started. */
function nodesWithStuckPods(pods: readonly ClusterPod[], now: number): Set<string | undefined> {
  const placed = pods.filter(({ nodeName, isTerminating }) => nodeName !== undefined && !isTerminating);
  const waiting = placed.filter((pod) => !pod.isReady && lacksSandbox(pod) && startOf(pod) <= now - STUCK_MS);
  if (waiting.length < 2) return new Set();
  const ready = placed.filter(({ isReady }) => isReady);
  const ofTemplate = latestStarts(ready, templateOf);
  // A pod on the host's network starts even if the network plugin is broken.
  const onNode = latestStarts(
    ready.filter(({ object }) => recordAt(object.claimed.raw, 'spec')['hostNetwork'] !== true),
    ({ nodeName }) => nodeName,
  );
  const stuck = [...Map.groupBy(waiting, templateOf)].flatMap(([template, all]) => {
    const lastGood = ofTemplate.get(template);
    if (lastGood === undefined) return [];
    // A deleted Secret stops the new pods of a controller on every node, while its older pods stay Ready.
    const isOnOneNode = all.every(({ nodeName }) => nodeName === all[0].nodeName);
    return all.filter(
      (pod) => (isOnOneNode || lastGood > startOf(pod)) && (onNode.get(pod.nodeName) ?? 0) <= startOf(pod),
    );
  });
  return new Set(
    [...Map.groupBy(stuck, ({ nodeName }) => nodeName)].flatMap(([node, all]) =>
      new Set(all.map(controllerOf)).size > 1 ? [node] : [],
    ),
  );
}

function latestStarts<Key>(pods: readonly ClusterPod[], keyOf: (pod: ClusterPod) => Key): Map<Key, number> {
  const latest = new Map<Key, number>();
  for (const pod of pods) latest.set(keyOf(pod), Math.max(latest.get(keyOf(pod)) ?? 0, startOf(pod) || 0));
  return latest;
}

/** A running pod also loses its sandbox in a reboot, but its start does not tell for how long. */
function lacksSandbox(pod: ClusterPod): boolean {
  return (
    recordAt(pod.object.claimed.raw, 'status')['phase'] === 'Pending' &&
    conditionsOf(pod).includes('PodReadyToStartContainers=False')
  );
}

function startOf({ object }: ClusterPod): number {
  return parseTimestamp(recordAt(object.claimed.raw, 'status')['startTime']);
}

function controllerOf({ namespace, name, controllers: [owner] }: ClusterPod): string {
  return `${owner?.kind ?? 'Pod'} ${namespace}/${owner?.name ?? name}`;
}

/** In a rollout, the pods of a StatefulSet or DaemonSet have different templates. */
function templateOf(pod: ClusterPod): string {
  return `${controllerOf(pod)} ${pod.labels.get('controller-revision-hash') ?? ''}`;
}

function conditionsOf({ object }: ClusterNode | ClusterPod): string[] {
  return recordsIn(recordAt(object.claimed.raw, 'status')['conditions']).flatMap(({ type, status }) =>
    typeof type === 'string' && typeof status === 'string' ? `${type}=${status}` : [],
  );
}

function isTrue(type: string): string {
  return `${type}=True`;
}
