import type { Problem } from '../../model/problem.ts';
import type { StepResult, Strategy } from '../core/strategy.ts';
import { evaluate, isProved, levelsOf, trivialBounds } from '../costs/levels.ts';
import { type Scheduled, scheduleTo } from './scheduler.ts';

/** The strategy `target`: schedules the moves to the placement given in the option `target`, in one iteration. */
export const target: Strategy = {
  name: 'target',
  summary: 'Orders, checks and prices the moves to a given placement, and lists those that rules block.',
  start: () => new Uint8Array(0),
  step: (problem, state) => {
    const reached = scheduleTo(problem, problem.target ?? new Map());
    return Promise.resolve(arrived(problem, state, reached, reached.work));
  },
};

/**
 * The final result of a strategy that moves to a given placement. It has only trivial bounds, and may cost more than
 * staying.
 */
export function arrived(problem: Problem, state: Uint8Array, reached: Scheduled, work: number): StepResult {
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
