/** The stages that tighten the master's bound with a small integer program on HiGHS. */

import { FALSE_BOUND } from '../false-bounds.ts';
import { unlessTooLarge } from '../ilp/attempt.ts';
import { limitsOf, workOf } from '../ilp/work.ts';
import { isRefuted, levelsOf, relaxationBounds } from '../levels.ts';
import { scoreOf } from '../objective.ts';
import type { Context, StageEnd } from './context.ts';
import { selectNodes } from './selection/branch-and-bound.ts';
import { Master } from './selection/master.ts';
import { PoolProgram, poolCut } from './selection/pool-program.ts';
import { RegionProgram } from './selection/region-program.ts';
import { tiedGroupsOf } from './selection/tied-groups.ts';
import { initialAttempts, raiseBounds, type State } from './state.ts';
import { poolCosts } from './target.ts';
import { EFFORT } from './tuning.ts';

const MASTER_WORK = 40_000;
/** Limits of the two integer programs. Beyond them HiGHS takes seconds and rarely beats the master. */
const POOL = { nonZeros: 2200, callbacks: 30 };
const REGIONS = { nonZeros: 4000, callbacks: 40 };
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
  const build = (): PoolProgram => new PoolProgram(model.fleet, pool, cost, POOL.nonZeros);
  const whole =
    relaxed < 0.99 * cost ? yield* solveProgram(context, state, build, cost, POOL.callbacks) : undefined;
  const least = Math.max(0, relaxed, whole?.least ?? 0);
  state.pools = [...state.pools, { least }];
  state.attempts.push({
    ...initialAttempts(problem),
    effort: 300,
    mostEffort: EFFORT.most,
    suggested: whole?.counts,
  });
  state.cuts.push(poolCut(model.fleet, new Set(pool.columns), least));
  // The cuts of single pools would each claim the same moves, so their sum is a cut of its own.
  const total = state.pools.reduce((sum, one) => sum + one.least, 0);
  const bounded = new Set(pools.slice(0, index + 1).flatMap(({ columns }) => columns));
  if (index > 0) state.cuts.push(poolCut(model.fleet, bounded, total));
  return { isLast: index === pools.length - 1, work: whole?.work ?? 0 };
}

/** Bounds the plans in which each large group of tied workloads ends in one region, and suggests the nodes of the best. */
export async function* regionBoundStage(
  context: Context,
  state: State,
): AsyncGenerator<number, StageEnd, void> {
  const { problem, model } = context;
  yield 200 + problem.groups + problem.callFrom.length * problem.locations;
  const tied = tiedGroupsOf(problem);
  if (tied.length === 0) return { isLast: true };
  const score = scoreOf(problem, state.best);
  const cuts = [...model.fixedCuts, ...state.cuts.filter(({ moves }) => moves === 0)];
  const build = (): RegionProgram => new RegionProgram(model.fleet, tied, cuts, REGIONS.nonZeros);
  const found = yield* solveProgram(context, state, build, levelsOf(problem, score)[0], REGIONS.callbacks);
  if (found) raiseBounds(state, relaxationBounds(problem, Math.ceil(found.least), score));
  if (found?.counts) Object.assign(state.attempts[0], { suggested: found.counts, idle: 0, isWarm: false });
  return { isLast: true, work: found?.work ?? 0 };
}

/** `counts` are the nodes of a placement that costs less than the cutoff. Undefined if the program is too large. */
async function* solveProgram(
  { engine }: Context,
  state: State,
  build: () => PoolProgram | RegionProgram,
  cutoff: number,
  callbacks: number,
): AsyncGenerator<number, { least: number; counts: number[] | undefined; work: number } | undefined, void> {
  const program = unlessTooLarge(build);
  if (!program || state.engineFailed !== undefined) return undefined;
  yield EXPECTED_WORK;
  const mip = { ...program.mip, objectiveCutoff: cutoff / program.unit };
  // A fresh instance, so that the result cannot depend on what was solved before.
  engine.reset();
  const result = await engine.solve(mip, { ...limitsOf(mip, 0), callbacks });
  if (result.status === 'failed') state.engineFailed = result.message ?? result.status;
  const bound = result.bound * program.unit;
  // The engine states no bound above the cutoff, which is the cost of a known plan.
  const isFalse = isRefuted([cutoff], [bound]);
  if (isFalse) state.engineFailed = FALSE_BOUND;
  const isBetter = (result.objective ?? Number.POSITIVE_INFINITY) * program.unit < cutoff - 0.5;
  return {
    least: isFalse ? Number.NEGATIVE_INFINITY : Math.min(cutoff, bound) * (1 - ROUNDING),
    counts: result.values && isBetter ? program.countsAt(result.values) : undefined,
    work: Math.max(0, 2 * workOf(mip, result) - EXPECTED_WORK),
  };
}
