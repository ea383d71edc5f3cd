import { recordAt, recordsIn } from '../../input/record.ts';
import { parseTimestamp } from '../../model/values/timestamp.ts';
import { isDaemonPod } from './daemons.ts';
import type { ClusterNode } from './node.ts';
import type { ClusterPod } from './pod.ts';
import { isHandledByRun } from './retention.ts';

/** Taints that cloud controllers, Karpenter, and network and storage agents remove once the node works. */
const STARTUP_TAINT =
  /\/(uninitialized|unregistered|[\w-]+-not-ready)$|^(startup|ignore)-taint\.cluster-autoscaler\.kubernetes\.io\/|^readiness\.k8s\.io\//;

/** Cluster Autoscaler's default wait before it calls an empty node unneeded. */
const GRACE_MS = 600_000;

export function isStartupTaint(key: string): boolean {
  return STARTUP_TAINT.test(key);
}

/**
 * Nodes that are still initializing, or so new that their pods have not arrived yet.
 * @param pools Karpenter's NodePools by name
 * @param nowMs the time of the dump; 0 if unknown
 */
export function startingNodes(
  nodes: readonly ClusterNode[],
  pods: readonly ClusterPod[],
  pools: ReadonlyMap<unknown, object>,
  nowMs: number,
): Set<string> {
  const createdAt = ({ object }: ClusterNode | ClusterPod): number =>
    parseTimestamp(recordAt(object.claimed.raw, 'metadata')['creationTimestamp']);
  const replicas = pods.filter(({ object }) => !isDaemonPod(object.claimed.raw ?? {}));
  const occupied = new Set(replicas.map(({ nodeName }) => nodeName));
  const waitingSince = replicas
    .filter(({ nodeName }) => nodeName === undefined)
    .reduce((first, pod) => Math.min(first, createdAt(pod) || 0), Infinity);
  // In a cluster that was just created, youth says nothing about one node.
  const isEstablished = nodes.some((node) => createdAt(node) < nowMs - 6 * GRACE_MS);
  const isAwaitingPods = (node: ClusterNode): boolean =>
    nowMs > 0 &&
    createdAt(node) > nowMs - GRACE_MS &&
    (isEstablished || createdAt(node) > waitingSince) &&
    !occupied.has(node.name);
  const starting = nodes.filter(
    (node) =>
      !node.unschedulable &&
      !isHandledByRun(node.object.claimed.raw) &&
      (isInitializing(node, pools) || isAwaitingPods(node)),
  );
  return new Set(starting.map(({ name }) => name));
}

function isInitializing({ labels, taints }: ClusterNode, pools: ReadonlyMap<unknown, object>): boolean {
  if (labels.get('karpenter.sh/initialized') === 'true') return false;
  const pool = pools.get(labels.get('karpenter.sh/nodepool'));
  const declared = recordsIn(recordAt(pool, 'spec', 'template', 'spec')['startupTaints']).map(
    ({ key }) => key,
  );
  return (
    labels.has('karpenter.sh/registered') ||
    taints.some(({ key }) => isStartupTaint(key) || declared.includes(key))
  );
}
