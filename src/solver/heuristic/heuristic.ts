/**
 * The strategy `heuristic`: the paper's greedy Algorithm 1, extended to several resources, a price per node and groups
 * of interchangeable replicas.
 *
 * An iteration fills one slot (`slot.ts`). Slots are added while they lower the price, and for a few more if budgets
 * spread the emptying of a node over several. The result is the prefix of slots with the best objective, which may be
 * empty.
 */

import { hasSlotBudgets } from '../../model/problem/side-rules.ts';
import { hasLatencyLimits, type Problem, SCHEDULE_ROW, type Schedule } from '../../model/problem.ts';
import { decode, encode } from '../core/codec.ts';
import { EMPTY_SCHEDULE, rowsOf, toSchedule } from '../core/schedule.ts';
import type { StepResult, Strategy } from '../core/strategy.ts';
import { better, evaluate, isProved, levelsOf, trivialBounds } from '../costs/levels.ts';
import { applyRows, type Progress, priceOf, progressAfter } from '../costs/progress.ts';
import { sideCountsOf } from '../side-rules/side-counts.ts';
import { fillSlot } from './slot.ts';
import { type Sources, sourcesOf } from './sources.ts';

export const heuristic: Strategy = {
  name: 'heuristic',
  summary:
    'Algorithm 1 of the paper: fills the cheapest, fullest nodes from the most expensive, emptiest ones. Fast, with a weak bound.',
  start: () => encode({ done: false, best: 0, idle: 0, rows: EMPTY_SCHEDULE }),
  step: (problem, state, work) => Promise.resolve(step(problem, decode<State>(state), work)),
};

/** Runs the heuristic to its end. */
export function heuristicSchedule(problem: Problem): Schedule {
  return step(problem, decode<State>(heuristic.start(problem)), Number.POSITIVE_INFINITY).best;
}

interface State {
  done: boolean;
  /** The number of slots in the best prefix. */
  best: number;
  /** Slots since the last that lowered the price. */
  idle: number;
  /** The rows of all slots so far. */
  rows: Schedule;
}

function step(problem: Problem, before: State, work: number): StepResult {
  const state = { ...before };
  const sources = sourcesOf(problem);
  const progress = progressAfter(problem, state.rows);
  let spent = 0;
  while (!state.done && spent < work) spent += nextSlot(problem, sources, progress, state);

  const best = prefix(state.rows, state.best);
  const bounds = trivialBounds(problem);
  const proved = isProved(levelsOf(problem, evaluate(problem, best)), bounds);
  return {
    state: encode(state),
    best,
    bounds,
    done: state.done,
    proved,
    binding: proved ? [] : bindingOptions(problem),
    work: spent,
  };
}

/**
 * Adds one slot, or ends the run.
 * @returns the work spent
 */
function nextSlot(problem: Problem, sources: Sources, progress: Progress, state: State): number {
  const slots = slotsOf(state.rows);
  if (slots === problem.maxSlots) {
    state.done = true;
    return 1;
  }
  const sideRules = sideCountsOf(problem, rowsOf(state.rows));
  const { rows, evaluations } = fillSlot(problem, sources, progress, sideRules, slots + 1);
  const price = priceOf(problem, progress.hosted);
  applyRows(problem, progress, rows);
  state.idle = priceOf(problem, progress.hosted) < price ? 0 : state.idle + 1;
  if (rows.length > 0 && state.idle <= idleSlotLimit(problem)) {
    state.rows = toSchedule([...rowsOf(state.rows), ...rows]);
    const bestYet = evaluate(problem, prefix(state.rows, state.best));
    if (better(problem, evaluate(problem, state.rows), bestYet)) state.best = slots + 1;
  } else {
    state.done = true;
  }
  return Math.ceil(evaluations / EVALUATIONS_PER_UNIT);
}

/** Limits on a run of slots without a saving: their number, and their evaluations. A slot evaluates all pairs of nodes. */
const MAX_IDLE_SLOTS = 64;
const IDLE_EVALUATIONS = 4_000_000;

/** The slots in a row that may save nothing. Only budgets justify any, because emptying one node may then take several. */
function idleSlotLimit(problem: Problem): number {
  const { nodes } = problem;
  return hasSlotBudgets(problem)
    ? Math.min(MAX_IDLE_SLOTS, 2 + Math.floor(IDLE_EVALUATIONS / (nodes * nodes)))
    : 0;
}

/** Evaluating a node or a group takes about a tenth of a microsecond, including the moves that follow. */
const EVALUATIONS_PER_UNIT = 10;

function slotsOf(rows: Schedule): number {
  return rows.length === 0 ? 0 : rows[rows.length - SCHEDULE_ROW + 2];
}

/** The first slots of a schedule. */
function prefix(rows: Schedule, slots: number): Schedule {
  return rows.filter((_, i) => rows[i - (i % SCHEDULE_ROW) + 2] <= slots);
}

/** Without a proof, every option that excludes some plan may exclude a better one. */
function bindingOptions(problem: Problem): string[] {
  const { maxSlots, maxMoves, movableReplicas, latencyIn } = problem;
  const names: string[] = [];
  if (latencyIn !== 'end' && hasLatencyLimits(problem)) names.push('latencyIn');
  if (maxMoves < movableReplicas) names.push('maxMoves');
  if (maxSlots < Math.min(maxMoves, movableReplicas)) names.push('maxSlots');
  return names;
}
