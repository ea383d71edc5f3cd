/** The checker's own model of where connections go. */
import type { LocalRoute } from '../network/routes.ts';

/** Replicas by node or by location, without zeros. */
export type Counts = ReadonlyMap<number, number>;

/**
 * The replicas that share a caller's connections evenly. They are the first of these that exist: those in its own place
 * under `same-node`, those in its zone, and all. Node-local traffic never leaves its place.
 * @param zones the zone of each place
 */
export function endpointsFor(
  route: LocalRoute | undefined,
  caller: number,
  callees: Counts,
  zones: readonly string[],
): Counts {
  if (route === undefined) return callees;
  if (route === 'node-local') return new Map([[caller, 1]]);
  const own = route === 'same-node' ? callees.get(caller) : undefined;
  if (own !== undefined) return new Map([[caller, own]]);
  const inZone = new Map(callees.entries().filter(([place]) => zones[place] === zones[caller]));
  return inZone.size > 0 ? inZone : callees;
}

export function totalOf(counts: Counts): number {
  return counts.values().reduce((sum, count) => sum + count, 0);
}

/** The sum of a value over replicas, given by place. */
export function sumOver(counts: Counts, valueAt: (place: number) => bigint): bigint {
  return counts.entries().reduce((sum, [place, count]) => sum + BigInt(count) * valueAt(place), 0n);
}

/** The counts with one replica in another place. */
export function withMove(counts: Counts, from: number, to: number): Counts {
  const moved = new Map(counts).set(from, (counts.get(from) ?? 0) - 1);
  if (moved.get(from) === 0) moved.delete(from);
  return moved.set(to, (moved.get(to) ?? 0) + 1);
}
