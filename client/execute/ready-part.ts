/** Keeps the Ready copies of a batch in which others have failed. */

import { isLive } from '../../src/kubernetes/objects/live.ts';
import { podKey } from '../../src/later-checks/pod-key.ts';
import type { Move } from '../../src/model/plan.ts';
import { throwUnlessOutdated } from '../cluster/api-error.ts';
import { act } from './act/act.ts';
import type { BatchContext, RunContext } from './context/context.ts';
import { reconcileGroups } from './control-loop.ts';
import { hasLowestCost } from './decide/adopt/steps.ts';
import { copiesOf } from './groups/copies.ts';
import { type Group, stopsFirst } from './groups/group.ts';
import { liveCopies, nodesOfPods, podsInGroup } from './groups/indexes.ts';
import type { Step } from './groups/step.ts';
import type { UnderWay } from './journal/journal.ts';
import { isServing, readyNodes } from './objects/serving.ts';

/**
 * Undoes the other moves of a batch in the stage `arrive`. The journal names them until that is done, so a crash
 * leaves the whole batch to resume or undo.
 * @param withdrawn groups that are undone even if they are Ready
 * @returns the rest of the batch; undefined if the whole batch must be undone
 */
export async function keepReadyPart(
  { journal, patience: timeouts }: RunContext,
  batch: BatchContext,
  underWay: UnderWay,
  withdrawn: readonly Group[],
): Promise<UnderWay | undefined> {
  const parts = underWay.groups.map((whole) => ({ whole, ready: readyPart(batch, whole) }));
  const { kept = [], dropped = [] } = Object.groupBy(parts, ({ whole, ready }) =>
    ready.podMoves.length > 0 && !withdrawn.includes(whole) ? 'kept' : 'dropped',
  );
  if (kept.length === 0) return undefined;
  for (const { whole, ready } of kept)
    for (const step of withdrawals(batch, whole, ready))
      if (!(await act(batch, whole, step).then(() => true, throwUnlessOutdated))) return undefined;
  // A restart has not begun in this stage.
  const surged = dropped.map(({ whole }) => whole).filter(({ method }) => !stopsFirst(method));
  await reconcileGroups(batch, surged, 'undo', {
    ...timeouts,
    ready: Math.max(timeouts.ready, timeouts.eviction),
  });
  const groups = kept.map(({ ready }) => ready);
  const pods = new Set(
    groups.flatMap(({ namespace, podMoves }) => podMoves.map(({ name }) => `${namespace}/${name}`)),
  );
  const { slot, moved = 0 } = journal.progress;
  const { slots } = journal.runSpec;
  // The journal counts a slot's finished moves from its beginning.
  const rank = (move: Move): number => Number(!pods.has(podKey(move)));
  const moves = [
    ...slots[slot].moves.slice(0, moved),
    ...slots[slot].moves.slice(moved).sort((a, b) => rank(a) - rank(b)),
  ];
  await journal.revise({ slots: slots.with(slot, { ...slots[slot], moves }) });
  await journal.write({}, { ...underWay, groups });
  return { ...underWay, groups };
}

function readyPart({ pods, nodes }: BatchContext, group: Group): Group {
  const copies = copiesOf(group, stopsFirst(group.method) ? [] : podsInGroup(pods, group).filter(isLive));
  const ready = readyNodes(nodesOfPods(nodes, copies.values()));
  return { ...group, podMoves: group.podMoves.filter(({ id }) => isServing(copies.get(id) ?? {}, ready)) };
}

/** The steps that take back a group's other moves. On a scale-down, a ReplicaSet deletes its unready pods first. */
function withdrawals({ pods }: BatchContext, whole: Group, ready: Group): Step[] {
  const podMoves = whole.podMoves.filter((each) => !ready.podMoves.includes(each));
  if (podMoves.length === 0) return [];
  const originals = podMoves.flatMap(({ uid }) => pods.get(uid) ?? []).filter(hasLowestCost);
  const restored = originals.map((pod): Step => ({ do: 'cheapen', pod, isCheap: false }));
  if (whole.method === 'scale') return [...restored, { do: 'scale', extra: ready.podMoves.length }];
  const copies = liveCopies(pods, { ...whole, podMoves });
  return [...restored, ...Array.from(copies.values(), (pod): Step => ({ do: 'delete', pod }))];
}
