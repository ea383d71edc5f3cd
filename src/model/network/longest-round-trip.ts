import type { Snapshot } from '../snapshot.ts';
import { latencyTable, locationOf } from './latency-table.ts';

/**
 * Microseconds of the longest round trip that is known between locations where nodes are; 0 when none takes any time. Communication cost
 * counts an unknown one as this: not knowing is never better than the worst that is known.
 */
export function longestRoundTrip(snapshot: Snapshot): number {
  const inUse = new Set(snapshot.nodes.map(locationOf));
  const table = latencyTable(snapshot);
  const isOneWay = snapshot.latency?.measure === 'one-way';
  let longest = 0;
  for (const { from, to } of snapshot.latency?.pairs ?? []) {
    if (!inUse.has(from) || !inUse.has(to)) continue;
    const [there, back] = [table.get(from, to), table.get(to, from)];
    if (there === undefined) continue;
    if (!isOneWay) longest = Math.max(longest, there, back ?? 0);
    else if (back !== undefined) longest = Math.max(longest, there + back);
  }
  return longest;
}
