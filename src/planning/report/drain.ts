/** What a report says about `drain` and `evacuate`: whether the nodes get empty, and what stands in the way. */

import type { Plan } from '../../model/plan.ts';
import { counted } from '../../model/values/counted.ts';
import { plain, someOf } from '../../model/values/prose.ts';
import { type Obstacle, obstaclesOf } from '../drain/obstacles.ts';
import type { Solved } from '../solve-request.ts';
import { cutOffText, downtimeText } from './downtime.ts';
import type { Report, Risk } from './format.ts';
import { type Reader, settingNames } from './setting-names.ts';

/** Something that keeps a named node in use. */
export interface DrainObstacle extends Omit<Obstacle, 'reason'>, Pick<Risk, 'reason' | 'message'> {}

/** For a plan that empties the nodes. Undefined where the saving is the news. */
export function drainHeadline({
  plan,
  warnings,
}: {
  readonly plan: Plan;
  readonly warnings?: Report['warnings'];
}): string | undefined {
  const { options, objective, violations = [] } = plan;
  const named = (nodes: readonly string[]): string => someOf(nodes.map(plain), 40);
  if (violations.length > 0) return undefined;
  const cutOff = cutOffText(plan.warnings);
  if (!options.evacuate && !cutOff) return undefined;
  const how =
    objective.moves === 0
      ? ['empty already', cutOff ?? []].flat().join(', ')
      : `${counted(objective.moves, 'moves')}, ${downtimeText(plan, warnings)}`;
  return `${options.evacuate ? 'Evacuate' : 'Drain'} ${named((options.evacuate ?? options.drain)?.nodes ?? [])}: ${how}`;
}

/** Names the drained nodes that a protection keeps billed, with the first one's reason. Empty if there is none. */
export function keptDrainedText({ plan, nodes }: Pick<Report, 'plan' | 'nodes'>): string {
  const drained = new Set(plan.options.drain?.nodes);
  const kept = nodes.filter(({ name, reasonCode }) => drained.has(name) && reasonCode === 'protected');
  if (kept.length === 0) return '';
  const others = kept.length > 1 ? `. It keeps ${counted(kept.length - 1, 'more drained nodes')} too` : '';
  return `The plan does not remove ${plain(kept[0].name)}, because ${kept[0].reason}${others}`;
}

/** One entry for each cause: pods that may not move, a lack of room, and rules. */
export function drainObstacles(solved: Solved): DrainObstacle[] {
  return obstaclesOf(solved).map((obstacle) => ({ ...obstacle, message: obstacleMessage(obstacle) }));
}

export function obstacleMessage(
  { reason, flags }: Pick<Obstacle, 'reason' | 'flags'>,
  reader?: Reader,
): string {
  return flags ? `${reason} To allow it, use ${settingNames(reader, ...flags)}.` : reason;
}

/** A risk's message, with the reader's name for the setting that lifts it. */
export function obstacleText({ reason, flags, message }: Risk, reader: Reader): string {
  return reason === undefined ? message : obstacleMessage({ reason, flags }, reader);
}
