/** Part of rule reserve: the memory that new pods will use must exist, although the scheduler sees only requests. */
import type { IndexedSnapshot } from './indexed-snapshot.ts';
import { atPeak } from './peak-usage.ts';
import type { Replay } from './replay.ts';
import { walkUse } from './use.ts';

/** In bytes. Each pod counts with the larger of its peak and its request. */
export interface MeasuredMemory {
  /** After the replay, [node]. */
  readonly used: readonly bigint[];
  /** Undefined where there is no limit, [node]. */
  readonly allocatable: readonly (bigint | undefined)[];
  /** Of a new pod, [workload]. */
  readonly needed: readonly bigint[];
}

/**
 * Undefined if no replica has a peak of memory.
 * @param unmeasured the workloads whose new pods need room only for their requests
 */
export function measuredMemory(
  { peaks, nodes }: IndexedSnapshot,
  replay: Replay,
  unmeasured?: ReadonlySet<number>,
): MeasuredMemory | undefined {
  const memory = peaks.resources.indexOf('memory');
  if (memory < 0) return undefined;
  const walk = walkUse(peaks);
  for (const slot of atPeak(peaks, replay)) {
    walk.enter(slot);
    walk.leave(slot);
  }
  const cells = nodes.map((_, node) => node * peaks.resources.length + memory);
  return {
    used: cells.map((cell) => walk.use[cell]),
    allocatable: cells.map((cell) => peaks.allocatable[cell]),
    needed: peaks.workloads.map(({ requests }, w) =>
      unmeasured?.has(w) ? 0n : (requests.find(({ resource }) => resource === memory)?.units ?? 0n),
    ),
  };
}
