import type { Problem, Schedule } from '../../model/problem.ts';
import { groupsByNode } from '../costs/progress.ts';
import { addMoves, type Moves } from './moves.ts';
import { Program } from './program.ts';

/** A model under construction, which every rule reads and adds rows to. */
export interface Draft {
  readonly problem: Problem;
  readonly program: Program;
  readonly moves: Moves;
  /** The groups on each node at the start, [node]. */
  readonly hosted: readonly (readonly number[])[];
  /**
   * True for the relaxation without slots (`stop-rule.ts`). All moves are in one slot, and rules about single slots
   * are left out, so it allows every placement that any number of slots can reach.
   */
  readonly relaxed: boolean;
}

interface DraftOptions {
  readonly slots: number;
  readonly relaxed: boolean;
  /** The most non-zeros of the program. Exceeding it throws `TooLarge`. */
  readonly nonZeros: number;
  /** Restricts the routes to those that one of these schedules uses. */
  readonly among?: readonly Schedule[] | undefined;
}

/** A draft that has the move columns and no rows yet. */
export function startDraft(problem: Problem, { slots, relaxed, nonZeros, among }: DraftOptions): Draft {
  const program = new Program(nonZeros);
  const moves = addMoves(problem, program, slots, among);
  return { problem, program, moves, hosted: groupsByNode(problem), relaxed };
}
