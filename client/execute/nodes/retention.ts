import type { Node, Pod } from 'kubernetes-types/core/v1';
import { groupMinimums } from '../../../src/kubernetes/groups/minimums.ts';
import { readNodes } from '../../../src/kubernetes/groups/templates.ts';
import { isDaemonPod } from '../../../src/kubernetes/pods/daemons.ts';
import { isInPool, type Pool } from '../../../src/model/options/pools.ts';
import type { Options } from '../../../src/model/options.ts';
import { type Collected, collectNodeGroups } from '../../cluster/collect.ts';
import type { Kube } from '../../cluster/kube.ts';
import { obstacleFor } from '../guard/room.ts';
import type { Journal } from '../journal/journal.ts';
import { nodeNamed } from '../observe/nodes.ts';
import { isLive, nameOf, unschedulable } from '../observe/pods.ts';
import type { Approval } from '../plan/approval.ts';

/** Reasons why an emptied node must stay after all. */

export function occupant({ runSpec }: Pick<Journal, 'runSpec'>, pods: readonly Pod[]): string | undefined {
  const { ignorePriorityBelow = Number.NEGATIVE_INFINITY } = runSpec.options;
  const pod = pods.find(
    (each) => isLive(each) && !isDaemonPod(each) && (each.spec?.priority ?? 0) >= ignorePriorityBelow,
  );
  return pod && `${nameOf(pod)} is running on it`;
}

export function poolMinimum(
  node: Node,
  remaining: ReadonlySet<Node>,
  pools: Options['pools'] = [],
): string | undefined {
  for (const { name, selector, minimum } of pools) {
    const members = [...remaining].filter(({ metadata }) => isInPool(selector, { labels: metadata?.labels }));
    if (members.includes(node) && members.length <= minimum)
      return `the node group ${name} is at its minimum size of ${minimum}`;
  }
  return undefined;
}

/** Created during the run, and Pending for lack of capacity. */
export function isStarved(pod: Pod, since: number): boolean {
  const isNew = Date.parse(pod.metadata?.creationTimestamp ?? '') + 1000 > since;
  return (
    isNew &&
    isLive(pod) &&
    /Insufficient|Too many pods|anti-affinity|free ports|were unschedulable/.test(unschedulable(pod) ?? '')
  );
}

/** Takes the pods that would fit on the uncordoned node out of `starved`. */
export function neededBy(starved: Set<Pod>, node: Node, pods: readonly Pod[]): string | undefined {
  const taints = node.spec?.taints?.filter(({ key }) => key !== 'node.kubernetes.io/unschedulable') ?? [];
  const open = { ...node, spec: { ...node.spec, unschedulable: false, taints } };
  const placed: Pod[] = [];
  for (const pod of starved) if (obstacleFor(pod, open, [...pods, ...placed]) === undefined) placed.push(pod);
  for (const pod of placed) starved.delete(pod);
  return placed.length > 0 ? `the pending pod ${nameOf(placed[0])} needs it` : undefined;
}

export async function currentMinimums(
  kube: Kube,
  collected: Collected,
  say: (line: string) => void,
): Promise<Pool[]> {
  const warn = (text: string) => say(`Warning: ${text}`);
  return groupMinimums(await collectNodeGroups(kube, warn), readNodes(collected.all('Node')), warn);
}

/** The nodes to empty that Pending pods need now. Those that are open already count first. */
export function neededNodes(collected: Collected, { drain, at = 0 }: Approval): string[] {
  const starved = new Set(collected.all('Pod').filter((pod) => isStarved(pod, at)));
  if (starved.size === 0) return [];
  const pods = Map.groupBy(collected.all('Pod'), ({ spec }) => spec?.nodeName);
  return drain
    .flatMap((name) => nodeNamed(collected.all('Node'), name) ?? [])
    .sort((a, b) => Number(a.spec?.unschedulable ?? false) - Number(b.spec?.unschedulable ?? false))
    .filter((node) => neededBy(starved, node, pods.get(node.metadata?.name) ?? []))
    .map(({ metadata }) => metadata?.name ?? '');
}
