/** A bound that a valid plan refutes is a fault. Nothing shows which part of the search made it, so only trivial bounds stay. */
import type { Problem, Schedule } from '../../model/problem.ts';
import { isProved, isRefuted, levelsOf, trivialBounds } from '../costs/levels.ts';
import { scoreOf } from './objective.ts';

/** The value of `engineFailed` after such a fault. */
export const FALSE_BOUND = 'a lower bound was above the value of a valid plan';

interface Retraction {
  readonly bounds: number[];
  readonly marginBound: undefined;
  readonly proved: boolean;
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
  if (problem.room?.isGoal) return undefined;
  const values = levelsOf(problem, scoreOf(problem, schedule));
  if (!isRefuted(values, bounds)) return undefined;
  const trivial = trivialBounds(problem);
  const left = isRefuted(values, trivial) ? values.map(() => 0) : trivial;
  return { bounds: left, marginBound: undefined, proved: isProved(values, left), engineFailed: FALSE_BOUND };
}
