import type { Problem } from '../../model/problem.ts';
import { Rng } from '../core/rng.ts';
import type { Task } from '../core/task.ts';
import { evaluate } from '../costs/levels.ts';
import { initialProgress, priceOf, progressAfter } from '../costs/progress.ts';
import { spareNodes } from '../objective/end-state.ts';
import { hasFinalRules, hasFixedFleet } from '../objective/objective.ts';
import { selectAmongCases, selectionWork, selectNodes } from '../selection/branch-and-bound.ts';
import { evenOutZones } from '../selection/even-zones.ts';
import { reserveGuesses, zoneGuesses } from '../selection/guesses.ts';
import { activity, type Inequality } from '../selection/inequality.ts';
import { type Goal, Master, type SelectionModel } from '../selection/master.ts';
import { countsOf } from '../selection/node-choice.ts';
import type { Pool } from '../selection/pools.ts';
import type { Context } from './context.ts';
import { hasShortBudget } from './effort.ts';
import { type Attempts, gapOf, type State } from './state.ts';
import { EFFORT, FEW_REPLICAS, FINAL_RULES, inTurn, MARGIN, SMALL, VARIATION } from './tuning.ts';

const MOST_FAILURES = 12;
/** Work units that the next attempt on any scope is taken to cost. */
const LEAST_WORK = 20_000;

/** The subject of one packing attempt: the whole cluster, or one pool with the rest as in the incumbent. */
export interface Scope {
  readonly pool: Pool | undefined;
  readonly attempts: Attempts;
}

/** The incumbent's cost for the nodes and moves of each pool, in money units. */
export function poolCosts({ problem, model, pools }: Context, { best }: State): number[] {
  const { hosted, left } = progressAfter(problem, best);
  return pools.map(({ columns, groups }) => {
    let cost = 0;
    for (const group of groups) cost += problem.alpha * (problem.groupCount[group] - left[group]);
    for (const c of columns)
      for (const node of model.fleet.columns[c].nodes) if (hosted[node] > 0) cost += problem.price[node];
    return cost;
  });
}

/** The scope with the largest gap, per unit of work spent on it since its last progress. Pools are used once they have bounds. */
export function chooseScope(context: Context, state: State): Scope {
  const costs = state.pools.length > 0 ? poolCosts(context, state) : [];
  const gaps = state.pools.map(({ least }, p) => Math.max(0, costs[p] - least));
  // An attempt on the whole cluster fails if any pool does, so it gets less than the pools together.
  const promise = [gaps.reduce((a, b) => a + b, 0) / 4, ...gaps].map(
    (gap, i) => gap / (state.attempts[i].idleWork + LEAST_WORK),
  );
  const best = promise.indexOf(Math.max(...promise));
  return { pool: context.pools[best - 1], attempts: state.attempts[best] };
}

/** The cheapest choice of nodes that has the margin to spare and could beat the incumbent: counts, moves and slots. */
export function* chooseTarget(
  context: Context,
  state: State,
  scope: Scope,
  alpha: number,
): Task<number[] | undefined> {
  const { problem, model } = context;
  const { pool, attempts } = scope;
  const end = progressAfter(problem, state.best);
  for (const node of spareNodes(problem, state.best) ?? []) end.hosted[node] = 1;
  const { slots } = evaluate(problem, state.best);
  const cutoff = pool
    ? poolCosts(context, state)[context.pools.indexOf(pool)]
    : priceOf(problem, end.hosted) + alpha * (end.moves + slots);
  const suggested = attempts.idle % 2 === 0 && attempts.idle < 6 ? attempts.suggested : undefined;
  const isStalled = !context.isBrief && !pool && attempts.idle > 0 && hasShortBudget(problem);
  const sampled = isStalled ? sampleCatalog(problem, state, attempts) : undefined;
  const point = suggested ?? (yield* solveMaster(context, state, scope, alpha, cutoff, sampled));
  if (!point || !pool) return point;
  const target = [
    ...countsOf(model.fleet, (node) => end.hosted[node] > 0 || problem.price[node] === 0),
    end.moves,
    slots,
  ];
  for (const c of pool.columns) target[c] = point[c];
  return target;
}

function* solveMaster(
  { problem, model, isBrief }: Context,
  state: State,
  { pool, attempts }: Scope,
  alpha: number,
  cutoff: number,
  sampled: Uint8Array | undefined,
): Task<number[] | undefined> {
  const { hosted } = initialProgress(problem);
  const start = [...countsOf(model.fleet, (node) => hosted[node] > 0 || problem.price[node] === 0), 0, 0];
  const least = model.fleet.columns.map((column) => column.least);
  for (const c of attempts.held) least[c] = 1;
  // A cut that is tight at the start, such as a full pool of GPUs, evidently needs no more slack than it has.
  const margin = (cut: Inequality): number =>
    cut.isCapacity ? Math.max(0, Math.min(attempts.margin * cut.least, activity(cut, start) - cut.least)) : 0;
  let guesses = pool ? [] : guessesFor(model, attempts, state.stages);
  const factor = workFactor(isBrief || sampled !== undefined, attempts);
  const work = (selectionWork(problem) * factor) / (pool ? 4 : 1);
  const { losses = FINAL_RULES.firstLosses } = attempts;
  let closed = sampled ?? doubtedNodes(problem, state, pool);
  for (;;) {
    const goal: Goal = {
      alpha,
      pool,
      closed,
      restrictions: {
        least,
        margin,
        cuts: [...attempts.failures, ...guesses],
        learnsCuts: !isBrief,
        losses: Math.max(1, losses * inTurn(VARIATION.heldBackShare, attempts.idle)),
      },
    };
    const { point, isComplete } = yield* pool
      ? selectNodes(new Master(model, goal, state.cuts), cutoff, work)
      : selectAmongCases(model, goal, state.cuts, cutoff, work);
    if (point) evenOutZones(model, [...state.cuts, ...guesses], point);
    if (point || !isComplete) return point;
    if (closed) closed = undefined;
    else if (guesses.length > 0) guesses = [];
    else if (attempts.margin === 0) break;
    else attempts.margin = narrower(attempts.margin, isBrief);
  }
  attempts.failures = [];
  attempts.held = [];
  return undefined;
}

function workFactor(isShort: boolean, { idle }: Attempts): number {
  return isShort ? FINAL_RULES.selectionWork : Math.min(4, 1 + idle);
}

/**
 * For few replicas, the master keeps choosing small nodes that whole replicas cannot fill. Many short attempts, each
 * without half of the catalogue's prices, find other fleets. Some also forget what earlier failures have taught.
 * @returns the nodes that this attempt does without
 */
function sampleCatalog({ isNew, price }: Problem, state: State, attempts: Attempts): Uint8Array | undefined {
  if (!isNew) return undefined;
  const random = new Rng(state.random);
  const { effort, margins, forgetsEvery } = FEW_REPLICAS;
  attempts.effort = Math.min(attempts.effort, effort);
  if (random.below(forgetsEvery) === 0)
    Object.assign(attempts, { margin: margins[random.below(margins.length)], failures: [], held: [] });
  const skipped = new Set([...new Set(price)].filter(() => random.below(2) === 0));
  return isNew.map((each, node) => (skipped.has(price[node]) ? each : 0));
}

function guessesFor(
  { fleet, lossCases }: SelectionModel,
  { idle, heldBack }: Attempts,
  stages: number,
): Inequality[] {
  const isLarge = fleet.problem.groups > SMALL;
  const isGuessing = isLarge ? inTurn(VARIATION.guessesZones, idle) : stages % 3 < 2;
  return [
    ...(isGuessing ? zoneGuesses(fleet, isLarge) : []),
    ...(heldBack && lossCases.length === 0
      ? reserveGuesses(fleet, heldBack, inTurn(VARIATION.heldBackShare, idle))
      : []),
  ];
}

/** A catalogue's cheapest mix of types may be one that the rules cannot fill, while today's nodes evidently work. */
function doubtedNodes(problem: Problem, state: State, pool: Pool | undefined): Uint8Array | undefined {
  if (pool || !hasFinalRules(problem) || hasFixedFleet(problem)) return undefined;
  const isDoubted = gapOf(problem, state) > FINAL_RULES.catalogDoubtGap;
  return isDoubted && inTurn(VARIATION.opensNone, state.stages) ? problem.isNew : undefined;
}

function narrower(margin: number, isBrief = false): number {
  return margin < (isBrief ? MARGIN.first : MARGIN.least) ? 0 : margin * MARGIN.narrowing;
}

/** Success asks for less slack; failure for more, and for other nodes. The effort grows either way. */
export function learn(
  { pool, attempts }: Scope,
  target: number[] | undefined,
  isPacked: boolean,
  isProgress: boolean,
): void {
  if (isProgress && target) attempts.suggested = undefined;
  attempts.idle = isProgress ? 0 : attempts.idle + 1;
  const growth = attempts.effort < EFFORT.doublingUpTo ? 2 : EFFORT.growth;
  attempts.effort = Math.min(attempts.mostEffort, Math.ceil(attempts.effort * growth));
  attempts.isWarm = target ? inTurn(VARIATION.isWarmNext, attempts.idle) : !attempts.isWarm && isProgress;
  if (!target) return;
  if (isPacked) attempts.margin = narrower(attempts.margin);
  else attempts.margin = Math.min(MARGIN.most, MARGIN.widening * attempts.margin + 2 * MARGIN.least);
  if (isProgress) return;
  const nodes = new Float64Array(target.length - 2);
  for (const c of pool?.columns ?? nodes.keys()) nodes[c] = Number(target[c] === 0);
  const failure = { nodes, moves: 0, slots: 0, least: 1, isCapacity: false };
  attempts.failures = [...attempts.failures, failure].slice(-MOST_FAILURES);
}
