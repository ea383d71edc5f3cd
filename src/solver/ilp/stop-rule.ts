/**
 * Decides when more slots cannot help. The plan must be optimal over any number of slots, but a model with one slot
 * per replica is too large to solve.
 *
 * The model with T slots covers all plans of at most T slots. The relaxation R(k) bounds the phase's objective,
 * without the cost of slots, over all plans of at least k moves. It drops every rule about single slots and keeps
 * those about the final placement and the plan as a whole. No slot is empty, so a plan of more than T slots has at
 * least T + 1 moves and costs at least R(T + 1) + (weight of a slot) · (T + 1). T slots are enough once that reaches
 * the best value:
 *
 *  - weighted, α > 0: R(T + 1) + α (T + 1) ≥ best, at the latest when 2 α (T + 1) is all that moving can save;
 *  - price or preferences (lexicographic, or α = 0): R ≥ best, whatever T is;
 *  - moves at that price: T + 1 or R, the fewest moves to any placement of that price, reaches the best plan's moves;
 *  - slots: T + 1 ≥ the best plan's slots.
 *
 * A lack of improvement from T to T + 1 proves nothing, because moves that wait for each other may pay off only all
 * together. So until one of these holds, T rises to min(maxSlots, maxMoves, movable replicas).
 */
import { hasLatencyLimits, type Problem } from '../../model/problem.ts';
import { evaluate } from '../costs/levels.ts';
import { type LevelObjective, levelCount, phasesOf, phaseValue } from './phases.ts';
import { bestOf, type State, unsolved } from './state.ts';

/** A lower bound in this phase on the plans of more than `state.covered` slots; Infinity if there are none. */
export function leftBound(problem: Problem, phase: LevelObjective, state: State): number {
  const last = mostSlots(problem);
  const beyond = (slots: number) =>
    slots > last ? Number.POSITIVE_INFINITY : unlimitedBound(phase, state, slots);
  return Math.max(beyond(state.covered + 1), Math.min(state.slotBound, beyond(state.slots + 1)));
}

/** A lower bound on the plans of at least `slots` slots, whatever maxSlots is. */
export function unlimitedBound(phase: LevelObjective, state: State, slots: number): number {
  const { relaxed, least } = state;
  const trivial = phaseValue(phase, { ...least, moves: slots, slots });
  return relaxed.leastMoves > slots ? trivial : Math.max(trivial, relaxed.bound + phase.slots * slots);
}

/** The most slots that any plan can have: every slot has a move, and no replica moves twice. */
export function mostSlots({ maxSlots, maxMoves, movableReplicas }: Problem): number {
  return Math.min(maxSlots, maxMoves, movableReplicas);
}

/** Attempts per model in a phase that only breaks ties. */
const ATTEMPTS_AT_TIES = 1;

/** Applies the stop rule after an iteration: moves on to the next number of slots or the next phase, or ends the run. */
export function advance(problem: Problem, state: State): void {
  const phases = phasesOf(problem);
  while (!state.done) {
    if (state.phase === phases.length) {
      state.done = state.doubtful === undefined;
      return;
    }
    const phase = phases[state.phase];
    const value = phaseValue(phase, evaluate(problem, bestOf(state)));
    if (state.slotBound >= value) addSlot(state);
    tightenRelaxation(phase, state);
    const isTie = state.phase >= levelCount(problem);
    if (leftBound(problem, phase, state) >= value) endPhase(problem, state, phases, value);
    else if (isTie && !phase.raise && state.covered > 0) endPhase(problem, state, phases, value);
    else if (state.stuck && state.relaxed.closed) state.done = true;
    else if (isTie && state.attempt >= ATTEMPTS_AT_TIES) state.done = true;
    else return;
  }
}

/**
 * Reopens the relaxation with a higher minimum of moves if all remaining plans have more moves than its solution and
 * moves cost something. In a phase that counts only slots the relaxation gives no bound, so it is closed.
 */
function tightenRelaxation(phase: LevelObjective, state: State): void {
  const { relaxed } = state;
  const leastMoves = state.covered + 1;
  if (phase.price + phase.preferences + phase.communication + phase.moves === 0) relaxed.closed = true;
  const hasTooFewMoves = relaxed.closed && Math.max(relaxed.moves, relaxed.leastMoves) < leastMoves;
  if (hasTooFewMoves && phase.price > 0 && phase.moves > 0)
    state.relaxed = unsolved(relaxed.bound, leastMoves);
}

/** Records that no plan of at most `state.slots` slots is better, and goes on to one slot more. */
function addSlot(state: State): void {
  state.covered = state.slots;
  startModel(state, state.slots + 1);
}

function startModel(state: State, slots: number): void {
  state.slots = slots;
  state.attempt = 0;
  state.slotBound = 0;
  state.stuck = false;
}

function endPhase(problem: Problem, state: State, phases: readonly LevelObjective[], value: number): void {
  if (state.phase < levelCount(problem)) {
    state.bounds.push(value);
    state.binding = bindingOptions(problem, state, phases[state.phase], value);
    if (state.phase === 0 && state.binding.includes('maxMoves')) state.doubtful = value;
  }
  state.phase++;
  // The next phase starts with the slots that were enough in this one, and no fewer than the best plan has.
  startModel(state, Math.max(1, state.covered, evaluate(problem, bestOf(state)).slots));
  state.covered = 0;
  state.relaxed = unsolved(0);
  state.hint = [];
}

/** One lower bound per level of the objective. Call `advance` first. */
export function boundsOf(problem: Problem, state: State): number[] {
  const phases = phasesOf(problem);
  const score = evaluate(problem, bestOf(state));
  const bounds = state.bounds.slice();
  for (let level = bounds.length; level < levelCount(problem); level++) {
    const value = phaseValue(phases[level], score);
    // Once some plan beats staying, the optimum has at least one move and one slot.
    const { moves, slots } = phases[level];
    const later = moves + slots > 0 ? Math.min(score.moves, 1) : phaseValue(phases[level], state.least);
    bounds.push(level === state.phase ? Math.min(value, leftBound(problem, phases[level], state)) : later);
  }
  return bounds;
}

/**
 * The options that may exclude a better plan, after a level has been proved. An option is left out only if a bound
 * that ignores it also reaches the value.
 */
export function bindingOptions(
  problem: Problem,
  state: State,
  phase: LevelObjective,
  value: number,
): string[] {
  const names = new Set(state.binding);
  if (mayMaxSlotsBind(problem, state, phase, value)) names.add('maxSlots');
  if (
    (state.phase === 0 || phase.preferences + phase.communication > 0) &&
    mayMaxMovesBind(problem, state, phase, value)
  )
    names.add('maxMoves');
  if (mayLatencyInBind(problem, state, phase, value)) names.add('latencyIn');
  return [...names].sort();
}

/** Whether plans of more slots than allowed might be better. There are none unless maxMoves exceeds maxSlots. */
function mayMaxSlotsBind(
  { maxSlots, maxMoves, movableReplicas }: Problem,
  state: State,
  phase: LevelObjective,
  value: number,
): boolean {
  if (maxSlots >= Math.min(maxMoves, movableReplicas)) return false;
  return unlimitedBound(phase, state, maxSlots + 1) < value;
}

/**
 * Whether plans of more moves than allowed might be better, by the trivial bound. `checkMaxMoves` tries a stronger
 * one.
 */
function mayMaxMovesBind(
  { maxMoves, movableReplicas }: Problem,
  { least }: State,
  phase: LevelObjective,
  value: number,
): boolean {
  if (maxMoves >= movableReplicas) return false;
  return phaseValue(phase, { ...least, moves: maxMoves + 1, slots: 1 }) < value;
}

/**
 * Whether plans that keep latency limits only in the end might be better. The relaxation requires no more than that,
 * and neither does `latencyIn: slots` with a single slot.
 */
function mayLatencyInBind(problem: Problem, state: State, phase: LevelObjective, value: number): boolean {
  if (problem.latencyIn === 'end' || !hasLatencyLimits(problem)) return false;
  const slots = problem.latencyIn === 'slots' ? Math.min(state.covered, 1) : 0;
  return state.covered > slots && unlimitedBound(phase, state, 1) < value;
}
