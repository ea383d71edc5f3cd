import type { Violation } from '../violation.ts';
import type { CheckContext } from './context.ts';
import { overCapacity } from './over-capacity.ts';
import type { PeakFacts } from './peak-facts.ts';
import { type Replay, replicaId } from './replay.ts';
import { arrivalCells, walkUse } from './use.ts';

export const AT_PEAK = 'in use at peak';

/**
 * Rule peak-usage: the observed peaks of all copies on a node during a slot add up to at most allocatable. A copy
 * counts with its request if that is higher. The rule applies to each node and resource with peaks that an arrival
 * of the slot uses, and implies the same for the final placement. Excess in units of the resource.
 */
export function peakUsage({ indexed, replay }: CheckContext): Violation[] {
  const { peaks } = indexed;
  if (peaks.resources.length === 0) return [];
  const walk = walkUse(peaks);
  return atPeak(peaks, replay).flatMap((slot, index) => {
    walk.enter(slot);
    const over = overCapacity({ ...indexed, ...peaks }, walk.use, arrivalCells(peaks, slot), {
      rule: 'peak-usage',
      slot: index + 1,
      verb: 'has',
      measured: AT_PEAK,
    });
    walk.leave(slot);
    return over;
  });
}

/** The replay with each original's peak in place of its request. */
export function atPeak(peaks: PeakFacts, replay: Replay): Replay {
  const moved = new Set<string>();
  return replay.map(({ stated, carried }) => {
    const atPeaks = carried.map((move) => {
      const { workload } = move;
      const released = moved.has(replicaId(workload, move.move))
        ? peaks.workloads[workload].requests
        : (peaks.findRunning(workload, move.move.replica) ?? []);
      return { ...move, released };
    });
    for (const { workload, move } of carried) moved.add(replicaId(workload, move));
    return { stated, carried: atPeaks };
  });
}
