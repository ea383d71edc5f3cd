/** An undo cannot take back the moves whose originals are gone. */
import type { Pod } from 'kubernetes-types/core/v1';
import { isLive } from '../../src/kubernetes/objects/live.ts';
import { currentObjects } from '../cluster/watch-cache.ts';
import type { RunContext } from './context/context.ts';
import type { Stuck } from './groups/errors.ts';
import type { Group } from './groups/group.ts';
import type { UnderWay } from './journal/journal.ts';
import { moveOf } from './objects/pods.ts';
import { brokenLimitsNow } from './plan/broken-limits.ts';

/** Makes a soak due for the pods that an undone first batch has moved, because the repair may turn to other nodes. */
export async function requireSoak(context: RunContext, underWay: UnderWay, error: Stuck): Promise<void> {
  const { journal } = context;
  const { slot, moved, stage, splitLimits, isBack } = journal.progress;
  if (!journal.runSpec.runPolicy?.soak || moved || stage || splitLimits || isBack) return;
  const failed = [error, ...error.others].map(({ blame }) => blame.group?.controller.uid);
  const earlier = await movedGroups(
    context,
    underWay.groups.filter(({ controller }) => !failed.includes(controller.uid)),
  );
  if (earlier.length === 0) return;
  await journal.write({ proved: slot + 1 }, { ...underWay, groups: [], earlier });
}

/** Those groups of an undone batch that have moved a pod. None while a limit is broken, because no run may rest then. */
export async function movedGroups(context: RunContext, groups: readonly Group[]): Promise<Group[]> {
  const pods = (await currentObjects(context.kube, 'Pod')).items as Pod[];
  const placed = new Map(pods.filter(isLive).map((pod) => [moveOf(pod), pod.spec?.nodeName]));
  const moved = groups.filter((group) => group.podMoves.some(({ id, to }) => placed.get(id) === to));
  return moved.length === 0 || (await brokenLimitsNow(context)).length > 0 ? [] : moved;
}
