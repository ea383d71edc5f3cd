import type { Pod } from 'kubernetes-types/core/v1';
import { isLive } from '../../../src/kubernetes/objects/live.ts';
import { movesOf } from '../../../src/later-checks/slot-check.ts';
import type { Collected } from '../../cluster/collect.ts';
import type { BatchContext, RunContext } from '../context/context.ts';
import type { Group } from '../groups/group.ts';
import { BY, lookUp } from '../groups/indexes.ts';
import { approvalOf, finishedMoves, idleNodes, sourcesOf } from '../journal/approval.ts';
import type { Journal } from '../journal/journal.ts';
import { isUnneeded } from '../objects/emptied-label.ts';
import { nodeNamed } from '../objects/nodes.ts';
import { controllerOf } from '../objects/pods.ts';
import { markNodes } from './apply-marks.ts';
import { heldNodes } from './held-room.ts';
import { marksOf } from './marks.ts';
import { PoolBudgets } from './pool-budgets.ts';
import { mustLeave } from './retention.ts';

/**
 * Nodes that the current slot drains or clears for pending pods, and that no later move needs. Where the scheduler
 * places a successor, all nodes that are to go are closed, because it is not evicted a second time.
 */
export function nodesToCordon(
  { runSpec, progress, underWay }: Journal,
  { nodes, pods }: BatchContext,
): string[] {
  const approval = approvalOf(runSpec);
  const rest = runSpec.slots.slice(progress.slot);
  const targets = new Set(movesOf(rest).map(({ to }) => to));
  const closing = new Set([...rest.flatMap(({ emptied }) => emptied), ...heldNodes(approval)]);
  if (!underWay?.groups.some((group) => mayStray(group, lookUp(pods, BY.controller, group.controller.uid))))
    return [...closing.intersection(sourcesOf(rest[0].moves)).difference(targets)];
  // A cordon would restart Cluster Autoscaler's wait for an unneeded node, which the scheduler avoids anyway.
  const idle = idleNodes(approval, runSpec.runPolicy ?? {}).filter(
    (name) => !isUnneeded(nodeNamed(nodes.all, name) ?? {}),
  );
  return [...closing.union(new Set(idle)).difference(targets)];
}

/** Whether the scheduler may place a successor. An only replica misses its gate if the client stops. */
function mayStray({ method }: Group, ownPods: readonly Pod[]): boolean {
  return method === 'evict' || (method === 'recreate' && ownPods.filter(isLive).length < 2);
}

/** The nodes to empty that still have a pod for the run to move. A Job ends by itself. */
function unfinishedNodes({ runSpec }: Journal, collected: Collected): string[] {
  const pods = collected
    .all('Pod')
    .filter((pod) => mustLeave(pod, runSpec) && controllerOf(pod)?.kind !== 'Job');
  const occupied = new Set(pods.map(BY.node));
  return approvalOf(runSpec).drain.filter((node) => occupied.has(node));
}

/** Those of the unfinished nodes that a pod has left. */
export function halfDrainedNodes(journal: Journal, collected: Collected): string[] {
  const begun = begunNodes(journal);
  return unfinishedNodes(journal, collected).filter((node) => begun.has(node));
}

function begunNodes({ runSpec, progress }: Journal): Set<string> {
  return sourcesOf(finishedMoves(runSpec.slots, progress));
}

/**
 * Uncordons the nodes that the agent's run has cordoned but not begun, if they exceed their NodePool's budget. A restart,
 * a wait for Jobs, or a slot that a repair has ended leaves such cordons.
 * @param groups the batch that is about to begin
 */
export async function liftEarlyCordons(
  { kube, journal, hold }: RunContext,
  groups: readonly Group[],
  collected: Collected,
): Promise<void> {
  const { runSpec, progress } = journal;
  if (!hold || progress.isBack) return;
  const podsOf = Map.groupBy(collected.all('Pod'), BY.controller);
  if (groups.some((group) => mayStray(group, podsOf.get(group.controller.uid) ?? []))) return;
  const nodes = collected.all('Node');
  const sources = sourcesOf(runSpec.slots[progress.slot].moves);
  const [unfinished, begun] = [unfinishedNodes(journal, collected), begunNodes(journal)];
  const draining = [...unfinished.filter((node) => begun.has(node)), ...sources];
  const staying = new Set([...draining, ...heldNodes(approvalOf(runSpec))]);
  const early = unfinished.filter(
    (name) => !staying.has(name) && marksOf(nodeNamed(nodes, name) ?? {}).cordonedBy === progress.run,
  );
  if (early.length === 0) return;
  const sets = early.map((name) => [name]);
  const allowed = (await PoolBudgets.read(kube, nodes)).allowedOf(sets, 'Underutilized', draining);
  const excess = early.filter((name) => !allowed.includes(name));
  await markNodes(kube, excess, 'open', { journal });
}
