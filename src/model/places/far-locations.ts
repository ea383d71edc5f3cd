import type { Snapshot } from '../snapshot.ts';

/** No two zones of a region are this far apart, in a round trip. */
export const FAR_MICROSECONDS = 10_000;

/** For each location of a latency table, those that are stated to be in another region. Undefined if there are none. */
export function farLocations(latency: Snapshot['latency']): Map<string, Set<string>> | undefined {
  const least = FAR_MICROSECONDS / (latency?.measure === 'one-way' ? 2 : 1);
  if (!latency?.pairs.some(({ microseconds }) => microseconds >= least)) return undefined;
  const far = new Map<string, Set<string>>();
  for (const { from, to, microseconds } of latency.pairs)
    for (const [one, other] of [
      [from, to],
      [to, from],
    ]) {
      const others = far.get(one) ?? new Set();
      far.set(one, microseconds >= least && one !== other ? others.add(other) : others);
    }
  return far;
}
