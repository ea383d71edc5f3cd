import type { Network } from './network.ts';

/** The latency of a path's chains. A chain picks one location with a replica for each workload of the path. */
export interface Chains {
  /** The longest of those whose latencies are all known, in microseconds; 0 when there is none. */
  readonly longest: number;
  /** Whether the latency of some is unknown. */
  readonly isUnknown: boolean;
  /** Whether that of some is that were not there at the start. */
  readonly isNewUnknown: boolean;
}

/**
 * All chains at once, workload by workload.
 * @param places where each workload along the path has replicas
 * @param starts where each had some at the start
 */
export function worstChains(
  { delay }: Network,
  places: readonly ReadonlySet<number>[],
  starts: readonly ReadonlySet<number>[],
): Chains {
  const isNewAt = places.map((at, step) => !at.isSubsetOf(starts[step]));
  let isUnknown = false;
  let isNewUnknown = false;
  /** The longest known chain to each location of a step. */
  let longest = new Map(Array.from(places[0], (at) => [at, 0]));
  for (let step = 1; step < places.length; step++) {
    const next = new Map<number, number>();
    const isNewElsewhere = isNewAt.some((isNew, other) => isNew && other !== step && other !== step - 1);
    for (const to of places[step]) {
      for (const from of places[step - 1]) {
        const latency = delay(from, to);
        if (latency === Number.POSITIVE_INFINITY) {
          // Every other workload may be anywhere that it is: one new place is enough to make a new chain.
          isUnknown = true;
          isNewUnknown ||= isNewElsewhere || !starts[step - 1].has(from) || !starts[step].has(to);
          continue;
        }
        const before = longest.get(from);
        if (before !== undefined) next.set(to, Math.max(next.get(to) ?? 0, before + latency));
      }
    }
    longest = next;
  }
  return { longest: Math.max(0, ...longest.values()), isUnknown, isNewUnknown };
}
