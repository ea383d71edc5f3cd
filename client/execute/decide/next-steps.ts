import type { Group, Way } from '../plan/group.ts';
import { adopt } from './adopt/steps.ts';
import { recreate } from './recreate/steps.ts';
import { scale } from './scale/steps.ts';
import type { Next, Observed, Stage } from './step.ts';
import { superseded } from './superseded.ts';

const WAYS: Readonly<Record<Way, (group: Group, stage: Stage, observed: Observed) => Next>> = {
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
    ? WAYS[group.way](group, stage, observed)
    : superseded(group, stage, observed);
}
