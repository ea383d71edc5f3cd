import type { Move, Plan } from '../../model/plan.ts';

export type ListedMove = Move & { readonly slot: number; readonly reason?: string | undefined };

/** The moves of all slots, without reasons. */
export function listedMoves({ slots }: Pick<Plan, 'slots'>): ListedMove[] {
  return slots.flatMap((slot, i) => slot.moves.map((move) => ({ ...move, slot: i + 1 })));
}
