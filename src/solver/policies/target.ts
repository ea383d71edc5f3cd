import type { Problem } from '../../model/problem.ts';
import { evaluate, isProved, levelsOf, trivialBounds } from '../levels.ts';
import type { StepResult, Strategy } from '../strategy.ts';
import { type Reached, reach } from './reach.ts';

/** Goes to the placement of the option `target`, wherever it comes from. One iteration. */
export const target: Strategy = {
  name: 'target',
  summary: 'Orders, checks and prices the moves to a given placement, and lists those that rules block.',
  start: () => new Uint8Array(0),
  step: (problem, state) => {
    const reached = reach(problem, problem.target ?? new Map());
    return Promise.resolve(arrived(problem, state, reached, reached.work));
  },
};

/**
 * The last step on the way to a placement. The bounds are those that need no search: who goes somewhere for other reasons than money
 * may well end above what is paid now.
 */
export function arrived(problem: Problem, state: Uint8Array, reached: Reached, work: number): StepResult {
  const { schedule: best, missing } = reached;
  const bounds = trivialBounds(problem);
  const proved = isProved(levelsOf(problem, evaluate(problem, best)), bounds);
  return {
    state,
    best,
    missing,
    bounds,
    done: true,
    proved,
    binding: [],
    work,
  };
}
