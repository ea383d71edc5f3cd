/** Finds the members of replicated groups among pods, and reads their roles from their labels. */
import { budgetGroup } from '../../model/replicas/replicated-groups.ts';
import type { Workload } from '../../model/snapshot.ts';
import { isPrimaryAmong } from '../objects/roles.ts';
import { ownerOf, type PlacedPod } from '../scheduling/placed-pod.ts';
import type { CoveringBudget } from './budgets.ts';
import type { PlacedWorkload } from './workloads.ts';

/** An owner, and as many budgets as the format allows. */
const MAX_GROUPS = 10;

/**
 * States each workload's replicated groups where the snapshot's default would be wrong, and marks the primaries. A
 * budget that covers a part of a workload counts all of it.
 */
export function markMembers(
  workloads: readonly PlacedWorkload[],
  budgets: readonly CoveringBudget[],
  keepsPrimaries: boolean,
): void {
  const { stateful = [], others = [] } = Object.groupBy(
    workloads.filter(({ workload }) => workload.mode === 'recreate'),
    ({ pods }) => (isStateful(pods[0]) ? 'stateful' : 'others'),
  );
  const workloadOf = new Map(stateful.flatMap((each) => each.pods.map(({ pod }) => [pod, each] as const)));
  const groups = [
    ...Map.groupBy(stateful, ({ pods }) => ownerOf(pods[0]))
      .values()
      .map((members) => ({ name: members[0].workload.name, members })),
    ...budgets.map(({ budget, pods }) => ({
      name: budgetGroup(budget.name),
      members: [...new Set(pods.flatMap((pod) => workloadOf.get(pod) ?? []))],
    })),
  ];
  const memberships = groups.flatMap((group) => group.members.map((member) => ({ ...group, member })));
  for (const [{ workload, pods }, own] of Map.groupBy(memberships, ({ member }) => member)) {
    if (own.some(({ members }) => members.length > 1))
      workload.memberOf = own.slice(0, MAX_GROUPS).map(({ name }) => name);
    // The owner's group comes first. A label of its template marks no primary, whatever else a budget covers.
    const peers = own.find(({ members }) => members.length > 1 || pods.length > 1)?.members ?? [];
    if (keepsPrimaries)
      markPrimaries(
        workload,
        pods,
        peers.flatMap((each) => each.pods),
      );
  }
  for (const { workload, pods } of others)
    if (workload.movable !== false && (pods.length > 1 || pods[0].isEvictable)) workload.memberOf = [];
}

/** A Deployment that only forbids a surge has no state, and a Job's pods form no quorum. */
function isStateful({ owner: { kind, isDaemon }, pod }: PlacedPod): boolean {
  if (isDaemon || kind === 'Job') return false;
  const isInterchangeable = /^(ReplicaSet|ReplicationController)$/.test(pod.controllers[0]?.kind ?? '');
  return !isInterchangeable || pod.volumes.some((volume) => volume.kind === 'claim');
}

function markPrimaries(
  { replicas }: Workload,
  pods: readonly PlacedPod[],
  peers: readonly PlacedPod[],
): void {
  const labels = peers.map(({ pod }) => pod.labels);
  for (const [i, replica] of (Array.isArray(replicas) ? replicas : []).entries())
    if (isPrimaryAmong(pods[i].pod.labels, labels)) replica.primary = true;
}
