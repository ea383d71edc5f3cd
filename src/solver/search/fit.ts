/** Two questions about one replica and one target node: how well it fits, and from which slot it may move there. */
import type { ScheduleState } from '../state/schedule-state.ts';
import type { Weights } from './weights.ts';

/** The weight of leftover capacity, which breaks ties between equal angles. */
const LEFTOVER_WEIGHT = 0.001;

/**
 * How badly a replica fits a node: 1 − cos of the angle between its requests and the free capacity, with resources
 * weighted by price. A small angle avoids stranding a resource (Panigrahy et al., Heuristics for Vector Bin
 * Packing, 2011).
 */
export function misfit(
  draft: ScheduleState,
  { resource }: Weights,
  workload: number,
  target: number,
): number {
  const { resources, demand } = draft.problem;
  const { free } = draft;
  let dot = 0;
  let freeSquared = 0;
  let requestSquared = 0;
  for (let k = 0; k < resources; k++) {
    const spare = resource[k] * free[target * resources + k];
    const request = resource[k] * demand[workload * resources + k];
    dot += spare * request;
    freeSquared += spare * spare;
    requestSquared += request * request;
  }
  return (
    1 -
    dot / Math.sqrt(freeSquared * requestSquared || 1) +
    LEFTOVER_WEIGHT * Math.sqrt(freeSquared / (requestSquared || 1))
  );
}

/** The earliest slot in which a replica may move to a node, at most one past the last in use; 0 if there is none. */
export function firstSlot(draft: ScheduleState, group: number, target: number, latest = draft.slots): number {
  draft.evaluations += 1;
  if (!draft.isOpen(group, target)) return 0;
  const workload = draft.problem.groupWorkload[group];
  const last = Math.min(draft.last + 1, latest);
  for (let slot = draft.firstFit(workload, target); slot <= last; slot++)
    if (
      draft.isWithinBudgets(group, slot) &&
      draft.mayReach(group, target, slot) &&
      draft.keepsSides(group, target, slot)
    )
      return slot;
  return 0;
}
