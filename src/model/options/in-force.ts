import type { Snapshot } from '../snapshot.ts';
import { type OpenablePool, withOpenable } from './openable.ts';
import { withoutPlaceholders } from './placeholders.ts';

/** The effective snapshot for solvers and checker: with openable nodes, and without placeholder pods. */
export function inForce(
  snapshot: Snapshot,
  {
    openable,
    ignorePriorityBelow,
  }: { openable?: OpenablePool[] | undefined; ignorePriorityBelow?: number | undefined },
  used?: Iterable<string>,
): Snapshot {
  return withOpenable(withoutPlaceholders(snapshot, ignorePriorityBelow), openable, used);
}

/** The node that each move goes to. */
export function targetNodes({ slots }: { slots: readonly { moves: readonly { to: string }[] }[] }): string[] {
  return slots.flatMap(({ moves }) => moves.map(({ to }) => to));
}
