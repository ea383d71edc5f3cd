/** An undo cannot take back the moves whose originals are gone. */
import type { Pod } from 'kubernetes-types/core/v1';
import { currentObjects } from '../cluster/watch-cache.ts';
import type { RunContext } from './context.ts';
import type { Stuck } from './errors.ts';
import type { UnderWay } from './journal/journal.ts';
import { isLive, moveOf } from './observe/pods.ts';
import { brokenLimitsNow } from './plan/broken-limits.ts';
import { podMovesOf } from './plan/group.ts';

/** Makes a soak due for the pods that an undone first batch has moved, because the repair may turn to other nodes. */
export async function requireSoak(context: RunContext, underWay: UnderWay, error: Stuck): Promise<void> {
  const { kube, journal } = context;
  const { slot, moved, stage, splitLimits, isBack } = journal.progress;
  if (!journal.runSpec.terms?.soak || moved || stage || splitLimits || isBack) return;
  const pods = (await currentObjects(kube, 'Pod')).items as Pod[];
  const placed = new Map(pods.filter(isLive).map((pod) => [moveOf(pod), pod.spec?.nodeName]));
  const failed = [error, ...error.others].map(({ blame }) => blame.group?.controller.uid);
  const earlier = underWay.groups.filter(
    (group) =>
      !failed.includes(group.controller.uid) && podMovesOf(group).some(({ id, to }) => placed.get(id) === to),
  );
  // No soak may rest on a broken limit.
  if (earlier.length === 0 || (await brokenLimitsNow(context)).length > 0) return;
  await journal.write({ proved: slot + 1 }, { ...underWay, groups: [], earlier });
}
