import { memoized } from '../values/memoized.ts';
import type { IndexedSnapshot } from './indexed-snapshot.ts';
import type { Replay } from './replay.ts';
import { type Counts, withMove } from './routing.ts';

export type Placement = (workload: number) => Counts;

/** The replicas of each workload at the start, by any kind of place. */
export function startPlacement({ workloads }: IndexedSnapshot, placeOf: (node: number) => number): Placement {
  return memoized((workload: number) => {
    const counts = new Map<number, number>();
    for (const { node, count } of workloads[workload].counts)
      counts.set(placeOf(node), (counts.get(placeOf(node)) ?? 0) + count);
    return counts;
  });
}

/** Each slot with the workloads of which it takes a replica to another place. Its placements hold until the next is asked for. */
export function* walkPlacements(
  start: Placement,
  replay: Replay,
  placeOf: (node: number) => number,
): Generator<{ slot: number; moved: number[]; before: Placement; after: Placement }> {
  const now = new Map<number, Counts>();
  const after: Placement = (workload) => now.get(workload) ?? start(workload);
  for (const [index, { carried }] of replay.entries()) {
    const earlier = new Map<number, Counts>();
    for (const { workload, from, to, last } of carried) {
      if (!last || placeOf(from) === placeOf(to)) continue;
      if (!earlier.has(workload)) earlier.set(workload, after(workload));
      now.set(workload, withMove(after(workload), placeOf(from), placeOf(to)));
    }
    yield { slot: index + 1, moved: [...earlier.keys()], before: (w) => earlier.get(w) ?? after(w), after };
  }
}
