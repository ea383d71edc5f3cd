import { hasSlotBudgets } from '../../model/problem/side-rules.ts';
import { hasLatencyLimits, type Problem, type Schedule } from '../../model/problem.ts';
import { heuristicSchedule } from '../heuristic/heuristic.ts';
import {
  better,
  evaluate,
  isProved,
  levelsOf,
  pinnedNodes,
  relaxationBounds,
  weighsPlaces,
} from '../levels.ts';
import { Rng, seedOf } from '../rng.ts';
import { EMPTY_SCHEDULE, rowsOf } from '../schedule.ts';
import { scheduleStateOf } from '../state/schedule-state.ts';
import type { StepResult, Strategy } from '../strategy.ts';
import { brokenGroups, mend } from './broken.ts';
import { construct } from './construct.ts';
import { gather, shake } from './gather.ts';
import { evaluateDual, Relaxation } from './lagrangian.ts';
import { lagrangianBound } from './lagrangian-bound.ts';
import { NodeGroups } from './node-groups.ts';
import { tryPreferred } from './prefer.ts';
import { dualPrices } from './prices.ts';
import type { Search } from './repack.ts';
import { decodeState, encodeState, type State } from './state.ts';
import { improveMultipliers, initialMultipliers, shapesOf } from './subgradient.ts';
import { shorten, takeBackUseless } from './tidy.ts';
import { tryOnce } from './tries.ts';
import { Weights } from './weights.ts';

/**
 * Local search for large deployments, guided and bounded by a Lagrangian relaxation (`lagrangian.ts`).
 *
 * The first three iterations run the paper's heuristic, solve the relaxation and build a plan from it. Each later one makes
 * several attempts to empty a node by repacking a few others (`repack.ts`), until improvements stop.
 */
export const search: Strategy = {
  name: 'search',
  summary:
    'Local search for large deployments: empties whole nodes and repacks a few others at a time, guided and bounded by a relaxation.',
  start: (problem) => encodeState(initialState(problem)),
  step: (problem, state, work) => Promise.resolve(step(problem, state, work)),
};

/** Live runs by the checkpoint that they returned. Rebuilding one gives the same result but takes tenths of a second. */
const running = new WeakMap<Uint8Array, { problem: Problem; run: Run }>();

/** Slots that the search uses at most: chains of more are rare, and every slot costs time and memory. */
const MOST_SLOTS = 4;
/** The same under topology rules or budgets, which may let only a few replicas move at once. */
const MOST_NARROW_SLOTS = 200;
/** Tries of one iteration. */
const TRIES = 20;
/** Work units for one change of the schedule, and for the fixed part of one try. */
const WORK_PER_CHANGE = 2.5;
const WORK_PER_TRY = 80;
/** The search ends after this many unsuccessful tries in a row, plus so many per node. */
const IDLE_TRIES_PER_NODE = 20;
const IDLE_TRIES = 200;
/** With a communication cost, the search restarts from a perturbed best plan, until this many restarts in a row have failed. */
const MOST_SHAKES = 40;

function initialState(problem: Problem): State {
  const multipliers = { count: 0, rate: new Float64Array(0), perMove: 0 };
  const rng = seedOf(problem);
  return {
    phase: 0,
    done: false,
    rng,
    idle: 0,
    shakes: 0,
    bound: 0,
    multipliers,
    rows: EMPTY_SCHEDULE,
    rival: EMPTY_SCHEDULE,
  };
}

/** A state that improves a plan which keeps every rule, instead of building one. */
export function searchFrom(problem: Problem, best: Schedule): Uint8Array {
  const fits = evaluate(problem, best).slots <= slotsOf(problem);
  return encodeState({ ...initialState(problem), phase: 1, rival: best, rows: fits ? best : EMPTY_SCHEDULE });
}

function step(problem: Problem, bytes: Uint8Array, work: number): StepResult {
  const known = running.get(bytes);
  // The run is about to change, so a second caller with these bytes must rebuild it.
  running.delete(bytes);
  const run = known?.problem === problem ? known.run : new Run(problem, decodeState(bytes));
  const { state } = run;
  let spent = 0;
  while (!state.done && spent < work) spent += run.next();
  run.save();
  const best = bestOf(problem, state);
  const score = evaluate(problem, best);
  const bounds = relaxationBounds(problem, state.bound + problem.alpha, score);
  const proved = isProved(levelsOf(problem, score), bounds);
  if (proved) state.done = true;
  const after = encodeState(state);
  if (!state.done) running.set(after, { problem, run });
  return {
    state: after,
    best,
    bounds,
    done: state.done,
    proved,
    binding: proved ? [] : bindingOf(problem),
    work: spent,
  };
}

/** A checkpoint and the working structures derived from it. */
class Run {
  readonly #problem: Problem;
  readonly state: State;
  readonly #alpha: number;
  #search: Search | undefined;

  constructor(problem: Problem, state: State) {
    this.#problem = problem;
    this.state = state;
    this.#alpha = problem.objective === 'weighted' ? problem.alpha : 0;
  }

  /** Runs one iteration. @returns the work spent */
  next(): number {
    const phase = this.state.phase;
    if (phase < 3) this.state.phase += 1;
    if (phase === 0) return this.#askHeuristic();
    if (phase === 1) return this.#relax();
    if (phase === 2) return this.#construct();
    return this.#try();
  }

  save(): void {
    if (!this.#search) return;
    this.state.rows = this.#search.draft.schedule();
    this.state.rng = this.#search.rng.state;
  }

  #askHeuristic(): number {
    const { nodes, groups, maxSlots, movableReplicas } = this.#problem;
    if (maxSlots === 0 || movableReplicas === 0) this.state.done = true;
    else this.state.rival = heuristicSchedule(this.#problem);
    return Math.ceil((nodes * nodes) / 20 + groups * 2);
  }

  #relax(): number {
    const problem = this.#problem;
    const relaxation = new Relaxation(problem, this.#alpha);
    const duals = dualPrices(problem, this.#alpha);
    const shapes = shapesOf(relaxation, duals);
    const { multipliers, steps } = improveMultipliers(
      relaxation,
      initialMultipliers(relaxation, shapes, duals, this.#alpha),
      shapes,
    );
    this.state.multipliers = multipliers;
    this.state.bound = lagrangianBound(relaxation, multipliers);
    return Math.ceil(steps * (problem.groups + problem.nodes) * 0.05);
  }

  #construct(): number {
    const search = this.#searchOf();
    const { draft } = search;
    let evaluations = 0;
    if (draft.moves > 0) mend(search);
    else evaluations = construct(search);
    takeBackUseless(draft);
    shorten(draft);
    const { rival } = this.state;
    const problem = this.#problem;
    if (better(problem, draft.score(), evaluate(problem, rival))) this.state.rival = EMPTY_SCHEDULE;
    return Math.ceil((evaluations + draft.changes) * 1.5 + draft.asked);
  }

  #try(): number {
    const search = this.#searchOf();
    const { draft } = search;
    const { changes, evaluations, asked } = draft;
    const state = this.state;
    const mostIdle = IDLE_TRIES_PER_NODE * this.#problem.nodes + IDLE_TRIES;
    for (let i = 0; i < TRIES; i++) {
      const isBetter = tryOnce(search);
      const isPreferred = weighsPlaces(this.#problem) && tryPreferred(search);
      const isGathered = gather(search);
      state.idle = isBetter || isPreferred || isGathered ? 0 : state.idle + 1;
    }
    let again = 0;
    if (state.idle >= mostIdle) {
      takeBackUseless(draft);
      shorten(draft);
      if (this.#problem.communication) again = this.#startAgain(search);
      else state.done = true;
    }
    const steps =
      (draft.changes - changes) * WORK_PER_CHANGE + (draft.evaluations - evaluations) + (draft.asked - asked);
    return Math.ceil(steps + again + TRIES * WORK_PER_TRY);
  }

  /** Saves the best plan as `rival` and continues from a perturbed copy. @returns the work spent */
  #startAgain(search: Search): number {
    const { state } = this;
    const problem = this.#problem;
    if (better(problem, search.draft.score(), evaluate(problem, state.rival))) {
      state.rival = search.draft.schedule();
      state.shakes = 0;
    }
    state.shakes += 1;
    state.idle = 0;
    state.done = state.shakes > Math.min(MOST_SHAKES, problem.movableReplicas);
    const slots = slotsOf(problem);
    // The heuristic's plan may have more slots than the draft schedule.
    const from = evaluate(problem, state.rival).slots > slots ? search.draft.schedule() : state.rival;
    const draft = scheduleStateOf(problem, rowsOf(from), slots);
    this.#search = { ...search, draft };
    if (!state.done) shake(this.#search);
    return problem.groups + draft.changes * WORK_PER_CHANGE;
  }

  #searchOf(): Search {
    if (this.#search) return this.#search;
    const { multipliers, rows, rng } = this.state;
    const problem = this.#problem;
    const { choice } = evaluateDual(new Relaxation(problem, this.#alpha), multipliers);
    this.#search = {
      draft: scheduleStateOf(problem, rowsOf(rows), slotsOf(problem)),
      weights: new Weights(problem, multipliers, this.#alpha, choice),
      groups: new NodeGroups(problem),
      pinned: pinnedNodes(problem),
      broken: brokenGroups(problem),
      rng: new Rng(rng),
    };
    return this.#search;
  }
}

function slotsOf(problem: Problem): number {
  const isNarrow = problem.domainRules.length > 0 || hasSlotBudgets(problem);
  return Math.min(isNarrow ? MOST_NARROW_SLOTS : MOST_SLOTS, problem.maxSlots);
}

function bestOf(problem: Problem, { rows, rival }: State): Schedule {
  return better(problem, evaluate(problem, rival), evaluate(problem, rows)) ? rival : rows;
}

function bindingOf(problem: Problem): string[] {
  const { maxSlots, maxMoves, movableReplicas, latencyIn } = problem;
  const names: string[] = [];
  if (maxSlots < movableReplicas) names.push('maxSlots');
  if (maxMoves < movableReplicas) names.push('maxMoves');
  if (latencyIn !== 'end' && hasLatencyLimits(problem)) names.push('latencyIn');
  return names;
}
