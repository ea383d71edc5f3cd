/**
 * The checkpoint of the strategy `ilp` (`index.ts`). It is stored as JSON, so it holds only integers and short
 * strings.
 */
import type { Problem, Schedule } from '../../model/problem.ts';
import { leastScore, type Score } from '../costs/levels.ts';

export interface State {
  /** Whether the heuristic has run. */
  started: boolean;
  done: boolean;
  /** The best schedule so far, in the flat form of `Schedule`. */
  best: number[];
  /** A lower bound on each term of the objective for any final placement (`leastScore`). */
  least: Score;
  /** The index of the current phase in `phasesOf`. */
  phase: number;
  /** The proved values of the levels whose phase is over. */
  bounds: number[];
  /** No plan of at most so many slots beats `best` in this phase. */
  covered: number;
  /** The current model with slots: its number of slots, the attempts made at it, and its bound in this phase. */
  slots: number;
  attempt: number;
  slotBound: number;
  /** Whether more attempts at this model cannot help. */
  stuck: boolean;
  relaxed: Relaxed;
  /** A solution of the relaxation that has not been tried as a plan yet, in the flat form of `Schedule`. */
  hint: number[];
  /** The options that may exclude a better plan. */
  binding: string[];
  /** The proved value of the first phase, while it remains to be checked whether 'maxMoves' is binding. */
  doubtful?: number;
  engineFailed?: string;
}

/** The progress on the relaxation without slots in the current phase. */
export interface Relaxed {
  /** A lower bound on the phase's objective, without the cost of slots, for plans of at least `leastMoves` moves. */
  bound: number;
  leastMoves: number;
  attempt: number;
  /** Whether more attempts would give no better bound. */
  closed: boolean;
  /** The moves of the solution found. Raising `leastMoves` up to this number cannot improve the bound. */
  moves: number;
}

export function initialState(problem: Problem): State {
  return {
    started: false,
    done: false,
    best: [],
    least: leastScore(problem),
    phase: 0,
    bounds: [],
    covered: 0,
    slots: 1,
    attempt: 0,
    slotBound: 0,
    stuck: false,
    relaxed: unsolved(0),
    hint: [],
    binding: [],
  };
}

export function unsolved(bound: number, leastMoves = 0): Relaxed {
  return { bound, leastMoves, attempt: 0, closed: false, moves: 0 };
}

export function bestOf({ best }: State): Schedule {
  return Int32Array.from(best);
}

export function encodeState(state: State): Uint8Array {
  return new TextEncoder().encode(JSON.stringify(state));
}

export function decodeState(bytes: Uint8Array): State {
  return JSON.parse(new TextDecoder().decode(bytes)) as State;
}
