/** Pending replicas are scored like running ones, in the cluster that a plan with `makeRoom` leads to. */

import { applyPlan } from '../apply-plan.ts';
import { withPlacedPods } from '../plan/with-places.ts';
import type { PlanClaim } from '../plan.ts';
import { spotLimitsOfPlaces } from '../replicas/spot-places.ts';
import { countsOf } from '../snapshot/placement.ts';
import { type Snapshot, type Workload, workloadKey } from '../snapshot.ts';
import type { Subject } from './trials.ts';

/** @returns undefined if the plan places no pending replica, or does not fit the snapshot */
export function withStartedPods(
  given: Snapshot,
  plan: Pick<PlanClaim, 'slots' | 'room'>,
): { snapshot: Snapshot; subjects: Subject[] } | undefined {
  const workloads = workloadsAfter(given, plan).map(underSpotOfPlaces(given));
  const { snapshot, started } = withPlacedPods({ ...given, workloads }, plan);
  const subjects = started.map(({ node, ...pod }) => ({ ...pod, from: node, to: node }));
  return subjects.length > 0 ? { snapshot, subjects } : undefined;
}

/** Trial moves stand for other places, so in a hand-written snapshot they get the limit that places have. */
function underSpotOfPlaces(given: Snapshot): (workload: Workload) => Workload {
  if (given.defaults) return (workload) => workload;
  const limits = spotLimitsOfPlaces(given);
  const failed = given.nodes.filter(({ capacityType, ready }) => capacityType === 'spot' && ready === false);
  return (workload) => {
    const most = limits.get(workloadKey(workload));
    if (most === undefined) return { ...workload, spot: {} };
    if (!workload.spot) return workload;
    // The rule for moves also counts the lost replicas of failed nodes.
    const counts = countsOf(workload);
    const maxShare = failed.reduce((sum, { name }) => sum + (counts.get(name) ?? 0), most);
    return { ...workload, spot: { maxShare } };
  };
}

function workloadsAfter(snapshot: Snapshot, plan: Pick<PlanClaim, 'slots'>): Workload[] {
  try {
    return applyPlan(snapshot, plan).workloads;
  } catch (error) {
    if (error instanceof RangeError) return [];
    throw error;
  }
}
