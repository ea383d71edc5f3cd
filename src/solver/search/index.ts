/**
 * The strategy `search`: local search for large deployments, guided and bounded by a Lagrangian relaxation.
 *
 * A run has four stages:
 *    1. Run the paper's heuristic. Its plan is the first incumbent, the best plan that is kept beside the working one.
 *    2. Solve the relaxation (`lagrangian.ts`), for a lower bound and for prices that guide the next stages.
 *    3. Build the working plan from those prices (`construct.ts`).
 *    4. Improve the working plan by random attempts, until too many in a row have failed.
 *
 * With a communication cost, stage 4 is an iterated local search: it restarts from a perturbed copy of the
 * incumbent. The answer is the better of the incumbent and the working plan.
 */
import { hasSlotBudgets } from '../../model/problem/side-rules.ts';
import { hasLatencyLimits, type Problem, type Schedule } from '../../model/problem.ts';
import { decode, encode } from '../core/codec.ts';
import { Rng, seedOf } from '../core/rng.ts';
import { EMPTY_SCHEDULE, rowsOf } from '../core/schedule.ts';
import type { StepResult, Strategy } from '../core/strategy.ts';
import {
  better,
  evaluate,
  hasPlacementCosts,
  isProved,
  levelsOf,
  pinnedNodes,
  relaxationBounds,
} from '../costs/levels.ts';
import { groupsByNode } from '../costs/progress.ts';
import { heuristicSchedule } from '../heuristic/heuristic.ts';
import { scheduleStateOf } from '../state/schedule-state.ts';
import { cancelNeedlessMoves, compactSlots } from './clean-up.ts';
import { perturb, tryColocate } from './colocate.ts';
import { construct } from './construct.ts';
import type { Search } from './context.ts';
import { dualPrices } from './covering-duals.ts';
import { tryEmptyNode } from './empty-node.ts';
import { evaluateDual, Relaxation } from './lagrangian.ts';
import { lagrangianBound } from './lagrangian-bound.ts';
import { tryRelocate } from './relocate.ts';
import { groupsToRepair, repairGreedily } from './repair.ts';
import { type Checkpoint, STAGE } from './state.ts';
import { improveMultipliers, initialMultipliers, shapesOf } from './subgradient.ts';
import { Weights } from './weights.ts';

export const search: Strategy = {
  name: 'search',
  summary:
    'Local search for large deployments: empties whole nodes and repacks a few others at a time, guided and bounded by a relaxation.',
  start: (problem) => encode(initialState(problem)),
  step: (problem, state, work) => Promise.resolve(step(problem, state, work)),
};

/** Runs in memory, keyed by their last checkpoint. Rebuilding a run gives the same result but takes tenths of a second. */
const liveRuns = new WeakMap<Uint8Array, { problem: Problem; run: Run }>();

/** The most slots of a plan. Longer chains of moves are rare, and every slot costs time and memory. */
const MAX_SLOTS = 4;
/** The most slots under topology rules or budgets, which may let only a few replicas move at once. */
const MAX_THROTTLED_SLOTS = 200;
/** Attempts per iteration of the local search. */
const ATTEMPTS = 20;
/** Work units for one change of the schedule, and for the fixed part of one attempt. */
const WORK_PER_CHANGE = 2.5;
const WORK_PER_ATTEMPT = 80;
/** The search has stalled after nodes · STALL_ATTEMPTS_PER_NODE + STALL_ATTEMPTS failed attempts in a row. */
const STALL_ATTEMPTS_PER_NODE = 20;
const STALL_ATTEMPTS = 200;
/** The iterated local search ends after this many restarts in a row without a better plan. */
const MAX_FAILED_RESTARTS = 40;

function initialState(problem: Problem): Checkpoint {
  const multipliers = { count: 0, rate: new Float64Array(0), perMove: 0 };
  const rng = seedOf(problem);
  return {
    phase: STAGE.heuristic,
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

/** A checkpoint that starts from a given feasible plan, instead of the heuristic's. */
export function searchFrom(problem: Problem, best: Schedule): Uint8Array {
  const fits = evaluate(problem, best).slots <= slotLimit(problem);
  return encode({
    ...initialState(problem),
    phase: STAGE.relax,
    rival: best,
    rows: fits ? best : EMPTY_SCHEDULE,
  } satisfies Checkpoint);
}

/** A feasible plan after the greedy moves of the option `repair`, which the search makes before it improves anything. */
export function greedilyRepaired(problem: Problem, schedule: Schedule): Pick<StepResult, 'best' | 'work'> {
  const run = new Run(problem, decode(searchFrom(problem, schedule)));
  let work = 0;
  while (run.state.phase < STAGE.improve) work += run.next();
  run.save();
  return { best: bestPlan(problem, run.state), work };
}

function step(problem: Problem, bytes: Uint8Array, work: number): StepResult {
  const cached = liveRuns.get(bytes);
  // The run is about to change, so a second caller with these bytes must rebuild it.
  liveRuns.delete(bytes);
  const run = cached?.problem === problem ? cached.run : new Run(problem, decode(bytes));
  const { state } = run;
  let spent = 0;
  while (!state.done && spent < work) spent += run.next();
  run.save();
  const best = bestPlan(problem, state);
  const score = evaluate(problem, best);
  // Any plan that moves something also pays α for at least one slot.
  const bounds = relaxationBounds(problem, state.bound + problem.alpha, score);
  const proved = isProved(levelsOf(problem, score), bounds);
  if (proved) state.done = true;
  const checkpoint = encode(state);
  if (!state.done) liveRuns.set(checkpoint, { problem, run });
  return {
    state: checkpoint,
    best,
    bounds,
    done: state.done,
    proved,
    binding: proved ? [] : bindingOptions(problem),
    work: spent,
  };
}

/** A run in progress: the last checkpoint, and the working structures derived from it. */
class Run {
  readonly #problem: Problem;
  readonly state: Checkpoint;
  /** The cost of a move in the first level of the objective. */
  readonly #alpha: number;
  #incumbent: Schedule;
  #failedRestarts: number;
  #search: Search | undefined;

  constructor(problem: Problem, state: Checkpoint) {
    this.#problem = problem;
    this.state = state;
    this.#incumbent = state.rival;
    this.#failedRestarts = state.shakes;
    this.#alpha = problem.objective === 'weighted' ? problem.alpha : 0;
  }

  /** Runs one iteration. This and the four stage methods return the work units spent. */
  next(): number {
    const phase = this.state.phase;
    if (phase < STAGE.improve) this.state.phase += 1;
    if (phase === STAGE.heuristic) return this.#runHeuristic();
    if (phase === STAGE.relax) return this.#relax();
    if (phase === STAGE.construct) return this.#construct();
    return this.#improve();
  }

  /** Writes the working structures back to the checkpoint. */
  save(): void {
    this.state.rival = this.#incumbent;
    this.state.shakes = this.#failedRestarts;
    if (!this.#search) return;
    this.state.rows = this.#search.draft.schedule();
    this.state.rng = this.#search.rng.state;
  }

  #runHeuristic(): number {
    const { nodes, groups, maxSlots, movableReplicas } = this.#problem;
    if (maxSlots === 0 || movableReplicas === 0) this.state.done = true;
    else this.#incumbent = heuristicSchedule(this.#problem);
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
    const search = this.#context();
    const { draft } = search;
    let evaluations = 0;
    // A plan given to `searchFrom` is kept, and only repaired.
    if (draft.moves > 0) repairGreedily(search);
    else evaluations = construct(search);
    cancelNeedlessMoves(draft);
    compactSlots(draft);
    const problem = this.#problem;
    if (better(problem, draft.score(), evaluate(problem, this.#incumbent))) this.#incumbent = EMPTY_SCHEDULE;
    return Math.ceil((evaluations + draft.changes) * 1.5 + draft.asked);
  }

  /** Makes a batch of attempts. Each tries three neighbourhoods: empty a node, improve a preference, co-locate a call. */
  #improve(): number {
    const search = this.#context();
    const { draft } = search;
    const { changes, evaluations, asked } = draft;
    const state = this.state;
    const stallLimit = STALL_ATTEMPTS_PER_NODE * this.#problem.nodes + STALL_ATTEMPTS;
    for (let i = 0; i < ATTEMPTS; i++) {
      const emptied = tryEmptyNode(search);
      const preferred = hasPlacementCosts(this.#problem) && tryRelocate(search);
      const colocated = tryColocate(search);
      state.idle = emptied || preferred || colocated ? 0 : state.idle + 1;
    }
    let restartWork = 0;
    if (state.idle >= stallLimit) {
      cancelNeedlessMoves(draft);
      compactSlots(draft);
      if (this.#problem.communication) restartWork = this.#restart(search);
      else state.done = true;
    }
    const steps =
      (draft.changes - changes) * WORK_PER_CHANGE + (draft.evaluations - evaluations) + (draft.asked - asked);
    return Math.ceil(steps + restartWork + ATTEMPTS * WORK_PER_ATTEMPT);
  }

  /**
   * Updates the incumbent and continues from a perturbed copy of it.
   * @returns the work spent
   */
  #restart(search: Search): number {
    const { state } = this;
    const problem = this.#problem;
    if (better(problem, search.draft.score(), evaluate(problem, this.#incumbent))) {
      this.#incumbent = search.draft.schedule();
      this.#failedRestarts = 0;
    }
    this.#failedRestarts += 1;
    state.idle = 0;
    state.done = this.#failedRestarts > Math.min(MAX_FAILED_RESTARTS, problem.movableReplicas);
    const slots = slotLimit(problem);
    // The heuristic's plan may have more slots than the working plan can hold.
    const from = evaluate(problem, this.#incumbent).slots > slots ? search.draft.schedule() : this.#incumbent;
    const draft = scheduleStateOf(problem, rowsOf(from), slots);
    this.#search = { ...search, draft };
    if (!state.done) perturb(this.#search);
    return problem.groups + draft.changes * WORK_PER_CHANGE;
  }

  /** Builds the working structures from the checkpoint on first use. */
  #context(): Search {
    if (this.#search) return this.#search;
    const { multipliers, rows, rng } = this.state;
    const problem = this.#problem;
    const { choice } = evaluateDual(new Relaxation(problem, this.#alpha), multipliers);
    this.#search = {
      draft: scheduleStateOf(problem, rowsOf(rows), slotLimit(problem)),
      weights: new Weights(problem, multipliers, this.#alpha, choice),
      groups: groupsByNode(problem),
      pinned: pinnedNodes(problem),
      broken: groupsToRepair(problem),
      rng: new Rng(rng),
    };
    return this.#search;
  }
}

function slotLimit(problem: Problem): number {
  const isThrottled = problem.domainRules.length > 0 || hasSlotBudgets(problem);
  return Math.min(isThrottled ? MAX_THROTTLED_SLOTS : MAX_SLOTS, problem.maxSlots);
}

function bestPlan(problem: Problem, { rows: working, rival: incumbent }: Checkpoint): Schedule {
  return better(problem, evaluate(problem, incumbent), evaluate(problem, working)) ? incumbent : working;
}

/** The options that may exclude a better plan. */
function bindingOptions(problem: Problem): string[] {
  const { maxSlots, maxMoves, movableReplicas, latencyIn } = problem;
  const names: string[] = [];
  if (maxSlots < movableReplicas) names.push('maxSlots');
  if (maxMoves < movableReplicas) names.push('maxMoves');
  if (latencyIn !== 'end' && hasLatencyLimits(problem)) names.push('latencyIn');
  return names;
}
