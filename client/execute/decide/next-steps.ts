import { isGated, isLive, isSpareCopy, moveOf } from '../observe/pods.ts';
import type { Group, MoveMethod } from '../plan/group.ts';
import { adopt } from './adopt/steps.ts';
import { evict } from './evict/steps.ts';
import { recreate } from './recreate/steps.ts';
import { scale } from './scale/steps.ts';
import type { Next, Observed, Stage } from './step.ts';
import { DONE, type Step, WAIT } from './step.ts';

const METHODS: Readonly<Record<MoveMethod, (group: Group, stage: Stage, observed: Observed) => Next>> = {
  scale,
  adopt,
  recreate,
  evict,
};

/**
 * The next steps for a group, computed from the observed cluster alone. There is no record of earlier steps, so a run
 * can resume after a crash at any point.
 */
export function nextSteps(group: Group, stage: Stage, observed: Observed): Next {
  return observed.rollout === undefined
    ? METHODS[group.way](group, stage, observed)
    : stepsAfterTemplateChange(group, stage, observed);
}

/**
 * The steps for a Deployment whose template has changed during the batch. The rollout replaces the originals anyway,
 * so only our copies, gates and extra replicas are removed. The scale-down waits for the end of the rollout, because
 * it could delete Ready pods of both versions.
 */
export function stepsAfterTemplateChange(
  { errands: podMoves }: Group,
  stage: Stage,
  { pods, extra, isMarked: hasSurgeMark, rollout }: Observed,
): Next {
  const ids = new Set(podMoves.map(({ id }) => id));
  const steps = pods.filter(isLive).flatMap((pod): Step[] => {
    if (isSpareCopy(pod) && ids.has(moveOf(pod) ?? '')) return [{ do: 'delete', pod }];
    return isGated(pod) ? [{ do: 'release', pod }] : [];
  });
  if (steps.length > 0) return { isDone: false, steps };
  if (!hasSurgeMark || stage === 'arrive') return DONE;
  return extra > 0 && rollout === 'under-way' ? WAIT : { isDone: false, steps: [{ do: 'scale', extra: 0 }] };
}
