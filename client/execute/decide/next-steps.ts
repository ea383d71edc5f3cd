import { isGated, isLive, isSpareCopy, moveOf } from '../observe/pods.ts';
import type { Group, MoveMethod } from '../plan/group.ts';
import { adopt } from './adopt/steps.ts';
import { recreate } from './recreate/steps.ts';
import { scale } from './scale/steps.ts';
import type { Next, Observed, Stage } from './step.ts';
import { DONE, type Step, WAIT } from './step.ts';

const METHODS: Readonly<Record<MoveMethod, (group: Group, stage: Stage, observed: Observed) => Next>> = {
  scale,
  adopt,
  recreate,
};

/**
 * What to do next for a group, from nothing but what the cluster has now. A run that was killed anywhere goes on by looking again, so
 * there is no memory of steps to be kept, and none to be wrong.
 */
export function nextSteps(group: Group, stage: Stage, observed: Observed): Next {
  return observed.rollout === undefined
    ? METHODS[group.way](group, stage, observed)
    : superseded(group, stage, observed);
}

/**
 * Somebody has deployed a new version: its pods are made by another ReplicaSet and go where the scheduler likes, and those that were to move
 * are leaving anyway. What is ours is taken out of the way. During a rollout the Deployment keeps its size: made smaller, it would take
 * replicas of both versions away, also Ready ones.
 */
export function superseded(
  { errands }: Group,
  stage: Stage,
  { pods, extra, isMarked, rollout }: Observed,
): Next {
  const ids = new Set(errands.map(({ id }) => id));
  const steps = pods.filter(isLive).flatMap((pod): Step[] => {
    if (isSpareCopy(pod) && ids.has(moveOf(pod) ?? '')) return [{ do: 'delete', pod }];
    return isGated(pod) ? [{ do: 'release', pod }] : [];
  });
  if (steps.length > 0) return { isDone: false, steps };
  if (!isMarked || stage === 'arrive') return DONE;
  return extra > 0 && rollout === 'under-way' ? WAIT : { isDone: false, steps: [{ do: 'scale', extra: 0 }] };
}
