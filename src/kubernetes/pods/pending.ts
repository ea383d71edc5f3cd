import { NO_AMOUNTS, plus } from '../input/amounts.ts';
import type { Cluster } from '../pins/judge.ts';
import type { ReasonCode } from '../pins/reasons.ts';
import { both } from '../scheduling/node-demands.ts';
import { RulesBetweenPods } from '../scheduling/pod-rules.ts';
import { Warnings } from '../warnings.ts';
import { keyOf, type PlacedWorkload, toWorkloads } from '../workloads/workloads.ts';
import type { PlacedPod } from './placed-pod.ts';
import type { ClusterPod } from './pod.ts';
import { PodsByLabels } from './pods-by-labels.ts';

/** Scheduling rules that a snapshot cannot express. */
const INEXPRESSIBLE: ReadonlySet<ReasonCode> = new Set([
  'other-scheduler',
  'resource-claims',
  'unknown-field',
]);

/**
 * Converts pending pods to workloads without replicas, so that a plan can report whether they would fit. Pods with
 * rules that a snapshot cannot express are omitted. Running workloads are not affected.
 * @param pods all unfinished pods
 * @param running the workloads whose names are taken
 */
export function pendingWorkloads(
  pods: readonly ClusterPod[],
  cluster: Cluster,
  running: readonly PlacedWorkload[],
): PlacedWorkload[] {
  const { owners, nodes, strangers, dump, between } = cluster;
  const waiting = pods.filter((pod) => isWaiting(pod, cluster));
  if (waiting.length === 0) return [];
  const placed = pods.filter(({ nodeName }) => nodes.has(nodeName ?? ''));
  const byLabels = new PodsByLabels(pods);
  const rules = new RulesBetweenPods([...placed, ...waiting], new Set(strangers), byLabels, dump);
  if (byLabels.isTooMuch) return [];
  const users = usersOfClaims(pods);
  const sayable = waiting.flatMap((pod): PlacedPod[] => {
    if (!between.isAboutKnownLabels(pod) || rules.reasonsOf(pod).length > 0) return [];
    const volumes = cluster.volumes.demandsOf(pod, undefined);
    const isShared = volumes.single.some(
      ({ claim = '' }) => (users.get(`${pod.namespace}/${claim}`) ?? 0) > 1,
    );
    if (isShared || volumes.reasons.some(({ code }) => code !== 'local-volume')) return [];
    const requests = plus(pod.requests, volumes.attached);
    const places = [
      volumes.terms,
      rules.openDomainsOf(pod),
      ...volumes.single.map(({ nodeAffinity }) => nodeAffinity?.required.nodeSelectorTerms),
    ];
    const demands = { ...pod.demands, terms: places.reduce(both, pod.demands.terms) };
    const owner = { kind: 'pending', name: owners.get(pod)?.name ?? pod.name, isDaemon: false, reasons: [] };
    const common = {
      pod,
      owner,
      own: pod.demands,
      demands,
      requests,
      running: requests,
      rules: rules.of(pod),
      preferences: rules.preferencesOf(pod),
    };
    return [{ ...common, limits: NO_AMOUNTS, node: '', volumes: [], reasons: [] }];
  });
  const taken = new Set(running.map(keyOf));
  const taints = [...nodes.values()].flatMap((node) => node.taints);
  const others = { taints, spotNodes: new Set<string>(), platforms: cluster.platforms };
  return toWorkloads(sayable, others, new Warnings(), taken)
    .filter(({ reasons }) => reasons.every((list) => list.length === 0))
    .map((all) => ({ ...all, workload: { ...all.workload, replicas: {}, pending: all.pods.length } }));
}

/** Whether the pod is unscheduled and the scheduler is looking for a node. */
function isWaiting(pod: ClusterPod, { nodes, overhead }: Cluster): boolean {
  return (
    pod.nodeName === undefined &&
    !nodes.has(pod.nominatedNode ?? '') &&
    !pod.isTerminating &&
    pod.object.claimed.at('spec').at('schedulingGates').list().length === 0 &&
    !pod.reasons.some(({ code }) => INEXPRESSIBLE.has(code)) &&
    !overhead.takesPortOf(pod)
  );
}

/** How many pods name a claim, by `namespace/claim`. */
function usersOfClaims(pods: readonly ClusterPod[]): Map<string, number> {
  const users = new Map<string, number>();
  for (const { namespace, volumes } of pods)
    for (const claim of new Set(volumes.flatMap((use) => (use.kind === 'claim' ? [use.claim] : []))))
      users.set(`${namespace}/${claim}`, (users.get(`${namespace}/${claim}`) ?? 0) + 1);
  return users;
}
