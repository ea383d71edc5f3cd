/** Room for pods that will run, and that the reserve's scenarios do not cover: CronJobs, and users of DRA devices. */
import { recordAt } from '../../input/record.ts';
import { taintsByChoice } from '../../model/scheduling/node-selection.ts';
import { NODE_POOL } from '../groups/node-pool.ts';
import { NO_AMOUNTS } from '../input/amounts.ts';
import type { ClusterPod } from '../pods/pod.ts';
import type { Warnings } from '../warnings.ts';
import { podOfTemplate, roomFor, type Sources } from './capacity-buffers.ts';
import type { ClusterNode } from './node.ts';
import type { Overhead } from './overhead.ts';

/**
 * Adds one pod of each to the overhead of a node on which it fits today.
 * @returns the names of these nodes, which must stay
 */
export function holdFuturePods(sources: Sources, overhead: Overhead, warnings: Warnings): Set<string> {
  const { nodes, pods, occupied } = sources;
  const hosted = Map.groupBy(pods, ({ nodeName }) => nodeName);
  const held = new Map<ClusterNode, ClusterPod[]>();
  const roomOn = (node: ClusterNode, pod: ClusterPod): number =>
    roomFor(pod, node, [...(hosted.get(node.name) ?? []), ...(held.get(node) ?? [])]);
  // A small and full node is the likeliest to stay anyway.
  const hold = (pod: ClusterPod, candidates: readonly ClusterNode[]): ClusterNode | undefined => {
    const [best] = candidates
      .map((node) => ({ node, room: roomOn(node, pod), isUsed: held.has(node) || occupied.has(node.name) }))
      .filter(({ room }) => room > 0)
      .sort((a, b) => Number(b.isUsed) - Number(a.isUsed) || a.room - b.room);
    if (best === undefined) return undefined;
    held.set(best.node, [...(held.get(best.node) ?? []), pod]);
    overhead.add(best.node.name, { ...pod, hostPorts: [] }, NO_AMOUNTS);
    return best.node;
  };
  for (const { title, pod } of unusualCronJobs(sources)) {
    // Karpenter starts a node for the pod when it is due.
    if (nodes.some((node) => node.labels.has(NODE_POOL) && roomFor(pod, node, []) > 0)) continue;
    // Jobs take turns, so one place serves all that fit in it.
    const shared = [...held].find(
      ([node, some]) => roomFor(pod, node, []) > 0 && some.some((each) => isAsLarge(each, pod)),
    );
    const node = shared?.[0] ?? hold(pod, nodes);
    if (node) warnings.add('cron-job', title, node.name);
  }
  const claims = (node: ClusterNode): ClusterPod[] => (hosted.get(node.name) ?? []).filter(claimsDevice);
  for (const [type, alike] of Map.groupBy(nodes, ({ instanceType }) => instanceType)) {
    const [user] = alike.flatMap(claims);
    if (user === undefined) continue;
    const free = alike.filter((node) => claims(node).length === 0 && !node.labels.has(NODE_POOL));
    warnings.add('device-claims', type ?? 'no instance type', hold(user, free)?.name);
  }
  return new Set([...held.keys()].map(({ name }) => name));
}

/** The CronJobs for which the room of a rollout or of a lost node's pod may not do. The largest come first. */
function unusualCronJobs({ addOns, pods, nodes }: Sources): { title: string; pod: ClusterPod }[] {
  const cronJobs = addOns.all('CronJob').filter((each) => recordAt(each, 'spec')['suspend'] !== true);
  if (cronJobs.length === 0) return [];
  const open = new Set(
    nodes.filter(({ taints }) => taintsByChoice(taints).length === 0).map(({ name }) => name),
  );
  const ordinary = pods.filter(
    ({ controllers, nodeName }) => controllers[0]?.kind === 'ReplicaSet' && open.has(nodeName ?? ''),
  );
  const memory = ({ requests }: ClusterPod): number => Number(requests.get('memory') ?? 0n);
  return cronJobs
    .flatMap((cronJob) => {
      const { namespace = 'default', name } = recordAt(cronJob, 'metadata');
      const pod = podOfTemplate(recordAt(cronJob, 'spec', 'jobTemplate', 'spec'), String(namespace));
      if (pod === undefined) return [];
      const isCovered = ordinary.some((each) => isAsLarge(each, pod) && isAsConstrained(each, pod));
      return isCovered ? [] : { title: `CronJob ${namespace}/${name}`.slice(0, 300), pod };
    })
    .sort((a, b) => memory(b.pod) - memory(a.pod));
}

function isAsLarge(pod: ClusterPod, other: ClusterPod): boolean {
  return [...other.requests].every(([resource, amount]) => amount <= (pod.requests.get(resource) ?? 0n));
}

function isAsConstrained({ demands }: ClusterPod, { demands: other }: ClusterPod): boolean {
  return (
    [...other.nodeSelector].every(
      ([key, value]) => demands.nodeSelector.get(key) === value || key === 'kubernetes.io/os',
    ) &&
    (other.terms === undefined || JSON.stringify(other.terms) === JSON.stringify(demands.terms))
  );
}

function claimsDevice({ reasons, controllers }: ClusterPod): boolean {
  return controllers[0]?.kind !== 'DaemonSet' && reasons.some(({ code }) => code === 'resource-claims');
}
