import type { Network } from './network.ts';

/** The latency of a path's chains. A chain picks one location with a replica for each workload of the path. */
export interface Chains {
  /** The longest chain whose latencies are all known, in microseconds. 0 if there is none. */
  readonly longest: number;
  /** Whether some chain has an unknown latency. */
  readonly isUnknown: boolean;
  /** Whether a chain that did not exist before the plan has an unknown latency. */
  readonly isNewUnknown: boolean;
}

/**
 * Evaluates all chains by dynamic programming along the path.
 * @param places the locations of each workload's replicas
 * @param starts the same before the plan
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
          // One new location makes a chain new, wherever the other workloads are.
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
