/**
 * The objective of a schedule under the rules about the final placement, of which the reserve is the only one. Such a
 * rule may need empty nodes to stay, which adds their price. `levels.ts` has the terms that a schedule alone decides.
 */
import type { Problem, Schedule } from '../model/problem.ts';
import { better, evaluate, type Score, trivialBounds } from './levels.ts';
import { hasReserve } from './reserve/scenarios.ts';
import { lenientVerdictOn, newNodesOf, newSpares, type Verdict, verdictOn } from './reserve/spare.ts';
import { EMPTY_SCHEDULE, toSchedule } from './schedule.ts';
import { savingCurve } from './state/curve.ts';
import type { StepResult } from './strategy.ts';

const NONE_NEEDED: Verdict = { spare: [], work: 0 };

export function hasFinalRules(problem: Problem): boolean {
  return hasReserve(problem);
}

/** The relaxation that has the same indices. */
export function withoutFinalRules(problem: Problem): Problem {
  return { ...problem, reserve: undefined };
}

function verdictOf(problem: Problem, schedule: Schedule): Verdict {
  return hasReserve(problem) ? verdictOn(problem, schedule) : NONE_NEEDED;
}

/** The empty nodes that a schedule needs, sorted. Undefined if it breaks a final rule even so. */
export function spareNodes(problem: Problem, schedule: Schedule): readonly number[] | undefined {
  return verdictOf(problem, schedule).spare;
}

/** For bounds: no set of empty nodes that keeps the final rules costs less. `spareNodes` demands more than the rules do. */
export function leastSpare(problem: Problem, schedule: Schedule): Verdict {
  return hasReserve(problem) ? lenientVerdictOn(problem, schedule) : NONE_NEEDED;
}

/** Nodes that are not billed when empty, but would be cheaper spares than those that are. Each needs a replica first. */
export function spareWithNewNodes(
  problem: Problem,
  schedule: Schedule,
): { newNodes: number[]; work: number } {
  return hasReserve(problem) ? newSpares(problem, schedule) : { newNodes: [], work: 0 };
}

/** Whether the final rules must be met with the nodes that exist. */
export function hasFixedFleet(problem: Problem): boolean {
  return hasReserve(problem) && newNodesOf(problem).size === 0;
}

/** `evaluate` with the price of the spare nodes. The price is infinite if the schedule breaks a final rule. */
export function scoreOf(problem: Problem, schedule: Schedule): Score {
  const spare = spareNodes(problem, schedule);
  const score = evaluate(problem, schedule, spare);
  return spare ? score : { ...score, price: Number.POSITIVE_INFINITY };
}

/** The schedule if it keeps the final rules. Otherwise a part of it that does, which may be empty. */
export function withinFinalRules(problem: Problem, schedule: Schedule): { schedule: Schedule; work: number } {
  let { spare, work } = verdictOf(problem, schedule);
  if (spare) return { schedule, work };
  const { rows, points } = savingCurve(problem, schedule, evaluate(problem, schedule).slots);
  let best = EMPTY_SCHEDULE;
  for (let [low, high] = [1, points.length - 1]; low <= high; ) {
    const middle = (low + high) >> 1;
    const part = toSchedule(rows.slice(0, points[middle].length));
    work += verdictOf(problem, part).work + rows.length;
    if (better(problem, scoreOf(problem, part), scoreOf(problem, best))) best = part;
    if (spareNodes(problem, part)) low = middle + 1;
    else high = middle - 1;
  }
  return { schedule: best, work };
}

/**
 * The bounds of a strategy that ignores the final rules. Its first level is a relaxation. The later ones are about plans
 * that are best in the first, so they hold only if its optimum keeps the rules for free.
 */
export function boundsWithFinalRules(
  problem: Problem,
  { best, bounds, proved }: Pick<StepResult, 'best' | 'bounds' | 'proved'>,
): number[] {
  if (!hasFinalRules(problem) || bounds.length === 1 || (proved && spareNodes(problem, best)?.length === 0))
    return bounds;
  return [bounds[0], ...trivialBounds(problem).slice(1)];
}

/** The problem in which the spare nodes are paid for throughout, like those that the options keep. */
export function withSpareKept(problem: Problem, spare: readonly number[]): Problem {
  if (spare.length === 0) return problem;
  const [kept, price] = [problem.kept.slice(), problem.price.slice()];
  for (const node of spare) [kept[node], price[node]] = [1, 0];
  return { ...problem, kept, price };
}
