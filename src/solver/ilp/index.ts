/**
 * The strategy `ilp`: the paper's integer program (2)–(10) on HiGHS, over counts of replicas instead of single
 * replicas.
 *
 * The levels of the objective are minimized one after another, as phases (`phases.ts`). Within a phase, two models
 * take turns: one with a fixed number of slots, which finds plans, and a relaxation without slots, which bounds plans
 * of any length. The number of slots is raised until more cannot help (`stop-rule.ts`). An iteration makes at most one
 * HiGHS call.
 */
import type { Problem, Schedule } from '../../model/problem.ts';
import type { Engine } from '../core/highs.ts';
import type { StepResult, Strategy } from '../core/strategy.ts';
import { evaluate, isProved, levelsOf } from '../costs/levels.ts';
import {
  checkMaxMoves,
  findFirstPlan,
  scheduleRelaxedMoves,
  solveRelaxed,
  solveSlots,
} from './iterations.ts';
import { levelCount, phasesOf } from './phases.ts';
import { bestOf, decodeState, encodeState, initialState, type State } from './state.ts';
import { advance, boundsOf } from './stop-rule.ts';

export const ilp: Strategy = {
  name: 'ilp',
  summary:
    "The paper's integer program, solved by HiGHS. Returns a proved optimal plan over any number of slots, or bounds if the work limit is reached.",
  start: (problem) => encodeState(initialState(problem)),
  step,
};

/**
 * A checkpoint that starts from a given feasible plan, instead of the heuristic's.
 * @param isOptimal if the plan is proved in every level, only ties are left to break
 */
export function ilpFrom(problem: Problem, best: Schedule, isOptimal = false): Uint8Array {
  const state = { ...initialState(problem), started: true, best: Array.from(best) };
  const score = evaluate(problem, best);
  if (isOptimal)
    Object.assign(state, {
      phase: levelCount(problem),
      bounds: levelsOf(problem, score),
      slots: Math.max(1, score.slots),
    });
  advance(problem, state);
  return encodeState(state);
}

async function step(problem: Problem, bytes: Uint8Array, work: number, engine: Engine): Promise<StepResult> {
  const state = decodeState(bytes);
  let spent = 0;
  while (!state.done && spent < work) {
    spent += await nextIteration(problem, state, engine);
    advance(problem, state);
  }
  const best = bestOf(state);
  const bounds = boundsOf(problem, state);
  return {
    state: encodeState(state),
    best,
    bounds,
    done: state.done,
    proved: isProved(levelsOf(problem, evaluate(problem, best)), bounds),
    binding: state.binding,
    work: spent,
    ...(state.engineFailed === undefined ? {} : { engineFailed: state.engineFailed }),
  };
}

function nextIteration(problem: Problem, state: State, engine: Engine): Promise<number> {
  if (!state.started) return findFirstPlan(problem, state, engine);
  if (state.phase === phasesOf(problem).length) return checkMaxMoves(problem, state, engine);
  if (state.hint.length > 0) return scheduleRelaxedMoves(problem, state, engine);
  // The relaxation goes first, because it is smaller. Then the two models alternate.
  if (!state.relaxed.closed && (state.stuck || state.relaxed.attempt <= state.attempt)) {
    return solveRelaxed(problem, state, engine);
  }
  return solveSlots(problem, state, engine);
}
