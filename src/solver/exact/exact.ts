/**
 * The strategy `exact`: branch and price over node patterns.
 *
 * A pattern is the set of movers (movable replicas) that one node hosts in the end, so a final placement is one
 * pattern per node. The linear relaxation over all patterns bounds each branch (`column-generation.ts`), in exact
 * integers. Plans of one slot are searched separately, with patterns that fit beside all old copies. For longer plans
 * the relaxation ignores slots, so its bound holds for any number of them, and `slots.ts` schedules each placement
 * found.
 *
 * All levels of the objective are combined into one integer, the weighted value (`Weights`). An iteration is one
 * branch.
 */

import { isNetworked, type Problem, type Schedule } from '../../model/problem.ts';
import type { Engine } from '../core/highs.ts';
import { EMPTY_SCHEDULE } from '../core/schedule.ts';
import type { StepResult, Strategy } from '../core/strategy.ts';
import {
  better,
  evaluate,
  hasPlacementCosts,
  isProved,
  levelsOf,
  priceBound,
  trivialBounds,
} from '../costs/levels.ts';
import { hasRepairs } from '../costs/repair.ts';
import { heuristicSchedule } from '../heuristic/heuristic.ts';
import { search } from '../search/index.ts';
import { isFeasible } from '../state/feasibility.ts';
import { bindingOf } from './binding.ts';
import { toBins } from './bins.ts';
import type { Pool } from './column-generation.ts';
import { NOT_AT } from './domain.ts';
import { levelBounds, toIncumbent } from './incumbent.ts';
import { toInstance, weightsOf } from './instance.ts';
import type { Weights } from './instance-types.ts';
import { decode, encode, restorePattern, type Saved, toSaved } from './state.ts';
import { KINDS, lowerBound, rootBranches, seedPool, toKinds, visit } from './tree.ts';
import type { Branch, Tree } from './tree-types.ts';

export const exact: Strategy = {
  name: 'exact',
  summary: 'Branch and price over node patterns: proves plans optimal for every number of slots.',
  start: (problem) => encode(startState(problem)),
  step: (problem, state, work, engine) => step(problem, decode(state), work, engine),
};

/**
 * Size limits beyond which a relaxation takes too long: movers, movers × nodes, and movers × bins (classes of equal
 * nodes).
 */
const MAX_MOVERS = 150;
const MAX_CELLS = 50_000;
const MAX_BIN_CELLS = 6000;

/** Whether the strategy can search the problem. Otherwise it returns only its first plan and trivial bounds. */
export function supports(problem: Problem): boolean {
  const { movableReplicas, nodes } = problem;
  // Patterns know only node prices: no preferences, communication, commitments, repair, paths or bandwidth.
  if (hasPlacementCosts(problem) || problem.commitments || hasRepairs(problem) || isNetworked(problem))
    return false;
  if (movableReplicas > MAX_MOVERS || movableReplicas * nodes > MAX_CELLS || !fitsDoubles(problem))
    return false;
  return movableReplicas * maxBins(problem) <= MAX_BIN_CELLS;
}

/** The most bins in any of the root branches, or the number of nodes if that is small enough. */
function maxBins(problem: Problem): number {
  if (problem.movableReplicas * problem.nodes <= MAX_BIN_CELLS) return problem.nodes;
  const instance = toInstance(problem);
  const kinds = new Set(rootsOf(problem).map(({ kind }) => kind));
  return Math.max(0, ...[...kinds].map((kind) => toBins(instance, kind).bins.length));
}

/** The root branches, with a trivial bound: every plan in them pays the lowest price, one move and its slots. */
function rootsOf(problem: Problem, price = priceBound(problem)): Branch[] {
  const weights = weightsOf(problem);
  const least = price * weights.price + weights.move;
  const roots = rootBranches(Math.min(problem.maxSlots, problem.maxMoves), weights).map((root) => ({
    ...root,
    bound: least + root.slots * weights.slot,
  }));
  return problem.stayPrice ? leavingRoots(problem, problem.stayPrice.workload, roots) : roots;
}

/**
 * Restricts the roots to plans that move a replica of the workload, with one branch per group. Replicas of a group are
 * interchangeable, so it is enough to forbid the first one to stay. `stayBound` covers all other plans.
 */
function leavingRoots(problem: Problem, workload: number, roots: readonly Branch[]): Branch[] {
  const instance = toInstance(problem);
  return roots.flatMap((root) => {
    const { bins } = toBins(instance, root.kind);
    return bins.flatMap(({ own }, b) => {
      const movers = own.filter((i) => instance.workload[i] === workload);
      const firsts = movers.filter((i, at) => instance.group[i] !== instance.group[movers[at - 1]]);
      return firsts.map((first): Branch => ({ ...root, decisions: [[NOT_AT, first, b]] }));
    });
  });
}

function startState(problem: Problem): Saved {
  const searches = supports(problem) && problem.maxSlots > 0 && problem.maxMoves > 0;
  return {
    started: false,
    searches,
    schedule: [],
    patterns: KINDS.map(() => []),
    open: searches ? rootsOf(problem) : [],
    given: -1,
    apart: [],
    nextId: 2,
    visited: 0,
    latencyBinds: false,
    steps: 0,
    floor: 0,
  };
}

/** A checkpoint that starts from a given feasible plan, and from a lower bound on the first level of the objective. */
export function exactFrom(problem: Problem, best: Schedule, bound: number): Uint8Array {
  const floor = bound * weightsOf(problem).price;
  return encode({ ...startState(problem), started: true, schedule: Array.from(best), floor });
}

async function step(problem: Problem, saved: Saved, work: number, engine: Engine): Promise<StepResult> {
  const counter = { steps: saved.steps };
  const spent = () => Math.ceil((counter.steps - saved.steps) / STEPS_PER_UNIT);
  let state = saved;
  if (!state.started) {
    const weights = weightsOf(problem);
    const { schedule, floor, spent: units } = await firstPlan(problem, weights, engine);
    const [stay, found] = [EMPTY_SCHEDULE, schedule].map((rows) => toIncumbent(problem, weights, rows));
    const isKept =
      better(problem, found.score, stay.score) && (!saved.searches || isFeasible(problem, schedule));
    counter.steps += STEPS_PER_UNIT * units;
    state = {
      ...state,
      started: true,
      floor,
      schedule: Array.from(isKept ? schedule : EMPTY_SCHEDULE),
    };
  }
  if (!state.searches) return resultWithoutSearch(problem, state, spent());
  const { settled } = state;
  const tree = toTree(settled ? asLexicographic(problem) : problem, state);
  const { floor } = state;
  const isOver = () =>
    !tree.open.some(({ bound }) => bound < tree.best.value) ||
    (settled ? counter.steps >= settled.until : floor >= tree.best.value);
  while (!isOver() && spent() < work) visit(tree, counter);
  const over = isOver();
  const lowest = Math.min(tree.best.value, Math.max(floor, lowerBound(tree)), stayBound(problem));
  const bound = settled?.bound ?? lowest;
  const next = over && !settled ? startTieBreak(problem, tree, bound, counter.steps) : undefined;
  return {
    state: encode(next ?? toSaved(tree, { steps: counter.steps, floor, settled })),
    ...resultOf(problem, tree, bound),
    done: over && !next,
    work: spent(),
  };
}

/** A lower bound on the weighted value of plans that pay `stayPrice`, which are in no branch. */
function stayBound(problem: Problem): number {
  if (!problem.stayPrice) return Infinity;
  return (problem.stayPrice.price + priceBound(problem)) * weightsOf(problem).price;
}

/**
 * From this many movers × nodes on, the first plan comes from `search`, which is cheap compared with the tree. It also
 * does with spread rules, which the tree's placements seldom keep by chance, and with costs or rules that patterns
 * ignore.
 */
const FIRST_SEARCH_CELLS = 1500;
const FIRST_SEARCH_UNITS = 1_000_000;

/** A first incumbent, a lower bound on the weighted value, and the work units spent on them. */
async function firstPlan(problem: Problem, weights: Weights, engine: Engine) {
  const cells = problem.movableReplicas * problem.nodes;
  const spent = 1000 + problem.groups * problem.nodes;
  const isNeeded =
    hasPlacementCosts(problem) ||
    problem.commitments ||
    isNetworked(problem) ||
    problem.domainRules.some(({ form }) => form === 'skew');
  const first = isNeeded ? 0 : FIRST_SEARCH_CELLS;
  if (cells < first || cells > MAX_CELLS || problem.maxSlots === 0 || problem.maxMoves === 0)
    return { schedule: heuristicSchedule(problem), floor: 0, spent };
  const { best, bounds, work } = await search.step(
    problem,
    search.start(problem),
    FIRST_SEARCH_UNITS,
    engine,
  );
  return { schedule: best, floor: bounds[0] * weights.price, spent: spent + work };
}

function resultOf(problem: Problem, { best, latencyBinds }: Tree, bound: number) {
  const weights = weightsOf(problem);
  const bounds = levelBounds(problem, weights, best.score, bound);
  const { value } = toIncumbent(problem, weights, best.schedule);
  return {
    best: best.schedule,
    bounds,
    proved: isProved(levelsOf(problem, best.score), bounds),
    binding: bindingOf(problem, weights, value, latencyBinds),
  };
}

const asLexicographic = (problem: Problem): Problem => ({ ...problem, objective: 'lexicographic' });

/** The search for fewer moves may always take this many steps. */
const MIN_TIE_BREAK_STEPS = 6e8;

/**
 * With α = 0, the first search ignores moves and slots. This starts a second search that breaks ties by them at the
 * price reached, for as many steps as the first took. It changes no bound. Returns undefined if it is not needed or
 * too large.
 */
function startTieBreak(problem: Problem, tree: Tree, bound: number, steps: number): Saved | undefined {
  const weights = weightsOf(problem);
  const lexicographic = asLexicographic(problem);
  const hasTies = weights.move + weights.slot === 0 && tree.best.score.moves > 1;
  if (!hasTies || problem.movableReplicas * problem.nodes > MAX_BIN_CELLS || !fitsDoubles(lexicographic))
    return undefined;
  return {
    ...startState(problem),
    started: true,
    searches: true,
    schedule: Array.from(tree.best.schedule),
    open: rootsOf(lexicographic, tree.best.score.price),
    latencyBinds: tree.latencyBinds,
    steps,
    settled: { bound, until: steps + Math.max(steps, MIN_TIE_BREAK_STEPS) },
  };
}

/** Whether all values of the search are small enough for doubles to hold them exactly. */
function fitsDoubles(problem: Problem): boolean {
  const { movableReplicas, nodes } = problem;
  const { price, move, slot } = weightsOf(problem);
  const total = problem.price.reduce((sum, units) => sum + units, problem.stayPrice?.price ?? 0);
  const largest = total * price + movableReplicas * (move + slot);
  return largest * 8 * (movableReplicas + nodes + 700) < 2 ** 51;
}

/** Work is counted in steps of two multiplications, or two thirds of a table cell. This many take about a microsecond. */
const STEPS_PER_UNIT = 300;

function resultWithoutSearch(problem: Problem, state: Saved, work: number): StepResult {
  const best = Int32Array.from(state.schedule);
  const bounds = trivialBounds(problem);
  const proved = isProved(levelsOf(problem, evaluate(problem, best)), bounds);
  const weights = weightsOf(problem);
  const binding = proved ? [] : bindingOf(problem, weights, toIncumbent(problem, weights, best).value, true);
  return { state: encode(state), best, bounds, done: true, proved, binding, work };
}

function toTree(problem: Problem, state: Saved): Tree {
  const instance = toInstance(problem);
  const kinds = toKinds(instance);
  const pools = state.patterns.map((patterns, kind): Pool => {
    const pool: Pool = { patterns: [], known: new Set() };
    seedPool(pool, kinds[kind]);
    for (const row of patterns) restorePattern(pool, row);
    return pool;
  });
  return {
    instance,
    kinds,
    pools,
    open: [...state.open],
    given: state.given < 0 ? Infinity : state.given,
    apart: state.apart,
    nextId: state.nextId,
    visited: state.visited,
    latencyBinds: state.latencyBinds,
    best: toIncumbent(problem, instance.weights, Int32Array.from(state.schedule)),
  };
}
