import { createSolverPool } from '../../../server/solver-pool.ts';

/** For servers that make only a few small plans. A new thread takes longer to load the solver than to make those. */
export const solverPool = createSolverPool(1);
