/** A bound that a valid plan refutes is a fault. Nothing shows which part of the search made it, so no bound is kept. */
import type { Problem, Schedule } from '../model/problem.ts';
import { isRefuted, levelsOf, trivialBounds } from './levels.ts';
import { scoreOf } from './objective.ts';

/** The value of `engineFailed` after such a fault. */
export const FALSE_BOUND = 'a lower bound was above the value of a valid plan';

interface Retraction {
  readonly bounds: number[];
  readonly proved: false;
  readonly engineFailed: string;
}

/**
 * What replaces a result's claims if its schedule refutes them. Otherwise undefined.
 * @param schedule it must keep every rule, because a baseline may rightly cost less than a bound
 */
export function retraction(
  problem: Problem,
  schedule: Schedule,
  bounds: readonly number[],
): Retraction | undefined {
  // The goal `makeRoom` has levels and proofs of its own.
  if (problem.room?.isGoal || !isRefuted(levelsOf(problem, scoreOf(problem, schedule)), bounds))
    return undefined;
  return { bounds: trivialBounds(problem), proved: false, engineFailed: FALSE_BOUND };
}
