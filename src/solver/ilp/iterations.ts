/** The iterations of the strategy `ilp` (`index.ts`). Each updates the state and returns the work units spent. */

import type { Problem, Schedule } from '../../model/problem.ts';
import type { Engine } from '../core/highs.ts';
import { EMPTY_SCHEDULE } from '../core/schedule.ts';
import { better, evaluate, hasPlacementCosts } from '../costs/levels.ts';
import { heuristic } from '../heuristic/heuristic.ts';
import { search } from '../search/index.ts';
import { isFeasible } from '../state/feasibility.ts';
import { type Attempt, attempt, unlessTooLarge } from './attempt.ts';
import { type ModelSpec, relaxedModel, slotModel } from './model.ts';
import { phasesOf, phaseValue } from './phases.ts';
import { bestOf, type State } from './state.ts';
import { mostSlots } from './stop-rule.ts';
import { MOST_NON_ZEROS } from './work.ts';

/** The heuristic ignores preferences and communication. Where they cost something, `search` runs first for this long. */
const FIRST_SEARCH_UNITS = 500_000;
/** That run is also limited per pair of replica and node, because a tiny program is solved faster than the search ends. */
const UNITS_PER_PLACEMENT = 2000;

/** Takes the plan of the heuristic or the search as the first incumbent, if it beats staying and no model refutes it. */
export async function findFirstPlan(problem: Problem, state: State, engine: Engine): Promise<number> {
  const [first, units] = hasPlacementCosts(problem)
    ? [search, Math.min(FIRST_SEARCH_UNITS, UNITS_PER_PLACEMENT * problem.movableReplicas * problem.nodes)]
    : [heuristic, Number.POSITIVE_INFINITY];
  const { best, work } = await first.step(problem, first.start(problem), units, engine);
  const { slots } = evaluate(problem, best);
  const spec = { phase: phasesOf(problem)[0], kept: [], nonZeros: MOST_NON_ZEROS };
  const model = slots > 0 ? unlessTooLarge(() => slotModel(problem, spec, slots, [best])) : null;
  if (model ? model.point(best) : slots > 0) takeIfBetter(problem, state, best);
  state.started = true;
  return work;
}

/** One attempt at the relaxation without slots. */
export async function solveRelaxed(problem: Problem, state: State, engine: Engine): Promise<number> {
  const spec = specOf(problem, state);
  const { relaxed } = state;
  const enough = phaseValue(spec.phase, evaluate(problem, bestOf(state)));
  const build = () => relaxedModel(problem, spec, { leastMoves: relaxed.leastMoves, enough, limited: true });
  const result = await attempt(engine, build, bestOf(state), relaxed.attempt);
  recordFault(state, result);
  relaxed.bound = Math.max(relaxed.bound, result.proven);
  relaxed.attempt++;
  relaxed.closed = result.ended !== 'limit';
  if (result.ended === 'stuck') relaxed.moves = problem.movableReplicas;
  else if (result.schedule) relaxed.moves = evaluate(problem, result.schedule).moves;
  state.hint = Array.from(result.schedule ?? EMPTY_SCHEDULE);
  return result.work;
}

/** The slots of the restricted model, unless the best plan has more. Few plans do, and these models are small. */
const RESTRICTED_SLOTS = 4;

/**
 * Tries to schedule the moves of the relaxation's solution, in part or in full. The model is restricted to those moves
 * and the best plan's, so it is small. If this succeeds, the bound is reached without a full model of as many slots.
 */
export async function scheduleRelaxedMoves(problem: Problem, state: State, engine: Engine): Promise<number> {
  const spec = specOf(problem, state);
  const best = bestOf(state);
  const among = [best, Int32Array.from(state.hint)];
  state.hint = [];
  const slots = Math.min(mostSlots(problem), Math.max(RESTRICTED_SLOTS, evaluate(problem, best).slots));
  const result = await attempt(engine, () => slotModel(problem, spec, slots, among), best, 0);
  recordFault(state, result);
  if (result.schedule) takeIfBetter(problem, state, result.schedule);
  return result.work;
}

/** One attempt at the model of `state.slots` slots. */
export async function solveSlots(problem: Problem, state: State, engine: Engine): Promise<number> {
  const spec = specOf(problem, state);
  const best = bestOf(state);
  const known = evaluate(problem, best).slots <= state.slots ? best : EMPTY_SCHEDULE;
  const result = await attempt(engine, () => slotModel(problem, spec, state.slots), known, state.attempt);
  recordFault(state, result);
  if (result.schedule) takeIfBetter(problem, state, result.schedule);
  state.slotBound = Math.max(state.slotBound, result.proven);
  state.attempt++;
  state.stuck = result.ended !== 'limit';
  return result.work;
}

/**
 * Removes 'maxMoves' from the binding options if every final placement with more moves is at least as expensive. If
 * one attempt does not prove that, the option stays listed.
 */
export async function checkMaxMoves(problem: Problem, state: State, engine: Engine): Promise<number> {
  const value = state.doubtful ?? 0;
  delete state.doubtful;
  const [phase] = phasesOf(problem);
  const spec = { phase, kept: [], nonZeros: MOST_NON_ZEROS };
  const relaxation = { leastMoves: problem.maxMoves + 1, enough: value, limited: false };
  const build = () => relaxedModel(problem, spec, relaxation);
  const result = await attempt(engine, build, EMPTY_SCHEDULE, 0);
  recordFault(state, result);
  if (result.proven + phase.slots >= value)
    state.binding = state.binding.filter((name) => name !== 'maxMoves');
  return result.work;
}

/** The objective of the current phase, with the earlier phases held at their proved values. */
function specOf(problem: Problem, state: State): ModelSpec {
  const phases = phasesOf(problem);
  const score = evaluate(problem, bestOf(state));
  const kept = phases.slice(0, state.phase).map((phase) => ({ phase, value: phaseValue(phase, score) }));
  return { phase: phases[state.phase], kept, nonZeros: MOST_NON_ZEROS };
}

function takeIfBetter(problem: Problem, state: State, schedule: Schedule): void {
  // The models leave out local routes. Their bounds hold all the same, but their plans may not.
  if (problem.routing && !isFeasible(problem, schedule)) return;
  if (better(problem, evaluate(problem, schedule), evaluate(problem, bestOf(state))))
    state.best = Array.from(schedule);
}

function recordFault(state: State, { fault }: Attempt): void {
  if (fault !== undefined) state.engineFailed ??= fault;
}
