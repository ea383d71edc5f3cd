import { unlessTooLarge } from '../ilp/attempt.ts';
import { limitsOf, workOf } from '../ilp/work.ts';
import { selectNodes } from '../selection/branch-and-bound.ts';
import { Master } from '../selection/master.ts';
import { PoolProgram, poolCut } from '../selection/pool-program.ts';
import type { Pool } from '../selection/pools.ts';
import type { Context, StageEnd } from './context.ts';
import { initialAttempts, type State } from './state.ts';
import { poolCosts } from './target.ts';

const MASTER_WORK = 40_000;
/** Limits of the integer program. Beyond them HiGHS takes seconds and rarely beats the master. */
const MOST_NON_ZEROS = 2200;
const CALLBACKS = 30;
const EXPECTED_WORK = 50_000;
/** Allows for the tolerances of HiGHS. */
const ROUNDING = 1e-7;

/**
 * Bounds the next pool by itself, and gives the master the result as a cut. Branching on one pool at a time avoids the
 * product of their search trees, and a small pool is solved with whole replicas.
 */
export async function* poolBoundStage(
  context: Context,
  state: State,
): AsyncGenerator<number, StageEnd, void> {
  const { problem, model, pools } = context;
  const index = state.pools.length;
  const pool = pools[index];
  yield 200 + problem.groups / 4;
  const cost = poolCosts(context, state)[index];
  const master = new Master(model, { alpha: problem.alpha, pool }, state.cuts);
  const relaxed = Math.min(cost, (yield* selectNodes(master, cost, MASTER_WORK)).bound);
  const whole = relaxed < 0.99 * cost ? yield* solveWhole(context, state, pool, cost) : undefined;
  const least = Math.max(0, relaxed, whole?.least ?? 0);
  state.pools = [...state.pools, { least }];
  state.attempts.push({ ...initialAttempts(problem), effort: 300, suggested: whole?.counts });
  state.cuts.push(poolCut(model.fleet, new Set(pool.columns), least));
  // The cuts of single pools would each claim the same moves, so their sum is a cut of its own.
  const total = state.pools.reduce((sum, one) => sum + one.least, 0);
  const bounded = new Set(pools.slice(0, index + 1).flatMap(({ columns }) => columns));
  if (index > 0) state.cuts.push(poolCut(model.fleet, bounded, total));
  return { isLast: index === pools.length - 1, work: whole?.work ?? 0 };
}

/** `counts` are the nodes of a placement that costs less than the cutoff. Undefined if the pool is too large. */
async function* solveWhole(
  { engine, model }: Context,
  state: State,
  pool: Pool,
  cutoff: number,
): AsyncGenerator<number, { least: number; counts: number[] | undefined; work: number } | undefined, void> {
  const program = unlessTooLarge(() => new PoolProgram(model.fleet, pool, cutoff, MOST_NON_ZEROS));
  if (!program || state.engineFailed !== undefined) return undefined;
  yield EXPECTED_WORK;
  const mip = { ...program.mip, objectiveCutoff: cutoff / program.unit };
  // A fresh instance, so that the result cannot depend on what was solved before.
  engine.reset();
  const result = await engine.solve(mip, { ...limitsOf(mip, 0), callbacks: CALLBACKS });
  if (result.status === 'failed') state.engineFailed = result.message ?? result.status;
  const isBetter = (result.objective ?? Number.POSITIVE_INFINITY) * program.unit < cutoff - 0.5;
  return {
    least: Math.min(cutoff, result.bound * program.unit) * (1 - ROUNDING),
    counts: result.values && isBetter ? program.countsAt(result.values) : undefined,
    work: Math.max(0, 2 * workOf(mip, result) - EXPECTED_WORK),
  };
}
