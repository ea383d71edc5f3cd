import type { Task } from '../core/task.ts';
import type { DualSimplex } from './dual-simplex.ts';

/** Multiplications in one work unit. */
export const OPERATIONS_PER_UNIT = 500;
const PIVOTS_AT_ONCE = 25;
/** Ends a run that cycles. Its duals still give a valid bound. */
const MOST_PIVOTS = 2000;

/** @returns whether the simplex reached an optimum */
export function* runSimplex(simplex: DualSimplex): Task<boolean> {
  for (let pivots = 0; pivots < MOST_PIVOTS; pivots += PIVOTS_AT_ONCE) {
    const status = simplex.solve(PIVOTS_AT_ONCE);
    yield 5 + simplex.operations / OPERATIONS_PER_UNIT;
    simplex.operations = 0;
    if (status !== 'limit') return status === 'optimal';
  }
  return false;
}
