/**
 * The paper's constraints that count moves and slots, with its equation numbers. x^t_{m,n} is 1 if replica m moves to
 * node n in slot t, v_m is 1 if m moves at all, and z_t is 1 if slot t is used.
 */
import type { Draft } from './draft.ts';
import { addTaken } from './moves.ts';
import { Sum } from './sum.ts';

/** Rule one-move (8): a group has no more moves, over all targets and slots, than replicas. */
export function oneMove({ problem, program, moves }: Draft): void {
  for (let group = 0; group < problem.groups; group++) {
    program.atMost(addTaken(new Sum(), moves.leaving[group], 1, moves.slots, 1), problem.groupCount[group]);
  }
}

/**
 * Rule moved (6): v_m = Σ_t Σ_n x^t_{m,n}. Each replica moves at most once (`oneMove`), so v needs no column.
 * @returns Σ_m v_m, the number of moves
 */
export function moved({ moves }: Draft): Sum {
  return addTaken(new Sum(), moves.routes, 1, moves.slots, 1);
}

/** Rule max-moves: no more moves than the user allows. */
export function maxMoves({ problem, program }: Draft, moves: Sum): void {
  program.atMost(moves, problem.maxMoves);
}

/**
 * Rule slot-used (7): Σ_m Σ_n x^t_{m,n} ≤ |M| z_t, where |M| counts all replicas. One row per group is equivalent and
 * gives a tighter relaxation. maxSlots needs no row, because the model has no more slots than that.
 * @returns the columns z_1, z_2, …
 */
export function slotUsed({ problem, program, moves }: Draft): number[] {
  return Array.from({ length: moves.slots }, (_, index) => {
    const used = program.column(1);
    for (let group = 0; group < problem.groups; group++) {
      const taken = addTaken(new Sum(), moves.leaving[group], index + 1, index + 1, 1);
      program.indicate(taken, problem.groupCount[group], used);
    }
    return used;
  });
}

/**
 * Rule contiguous (9): z_{t+1} ≤ z_t. A solution can still have an empty slot with z = 1. `scheduleOf` removes it,
 * which changes no placement.
 * @returns Σ_t z_t, the number of slots
 */
export function contiguous({ program }: Draft, used: readonly number[]): Sum {
  const slots = new Sum();
  for (const [index, column] of used.entries()) {
    slots.add(column, 1);
    if (index > 0) program.atMost(new Sum().add(column, 1).add(used[index - 1], -1), 0);
  }
  return slots;
}
