/** What the checker gets when a plan meets a later snapshot: in `check`, `apply --strict` and a service's review. */
import { withCompliance } from '../model/compliance.ts';
import { withExistingNames } from '../model/options/existing.ts';
import { Options, resolveOptions } from '../model/options.ts';
import type { PlanClaim } from '../model/plan.ts';
import { withCrossings } from '../model/scheduling/borders.ts';
import { type Snapshot, workloadKey } from '../model/snapshot.ts';
import { type Carried, exclusionNow, underRules } from './under-rules.ts';

export function laterCheck(
  current: Snapshot,
  plan: PlanClaim,
  carried: Carried,
): { snapshot: Snapshot; plan: PlanClaim } {
  const { compliance: _, ...snapshot } = withCompliance(
    underRules(withCrossings(current, plan.slots), carried),
    carried.rules?.compliance ?? [],
  );
  const options = plan.options && {
    ...plan.options,
    // An earlier plan may have dropped its latencies.
    ...(!carried.rules && !snapshot.latency && !current.calls && { keepLatency: false }),
    exclude: exclusionNow(snapshot, plan.options.exclude, carried),
  };
  return { snapshot, plan: claimed({ ...plan, ...(options && { options }) }, snapshot) };
}

/**
 * The plan's moves, with its options resolved for the current snapshot. Its figures are dropped, since they were
 * for another.
 */
function claimed({ slots, options, reserve, room }: PlanClaim, snapshot: Snapshot): PlanClaim {
  const given = Options.safeParse(options).data;
  if (!options || !given) return { slots, ...(options && { options }) };
  const known = new Set(snapshot.nodes.map(({ name }) => name));
  // Spare nodes are kept like any other, whatever they cost today.
  const spare = [...(reserve?.nodes ?? []), ...(room?.nodes ?? [])].map(({ node }) => node);
  const keep = { nodes: [...(options.keep?.nodes ?? []), ...spare] };
  return {
    slots,
    ...(reserve && { reserve: { ...reserve, nodes: [] } }),
    ...(room &&
      !(options.makeRoom && options.reserve?.rollouts) &&
      isForSamePods(room, snapshot) && {
        room: { ...room, nodes: room.nodes.filter(({ node }) => !known.has(node)) },
      }),
    options: resolveOptions(snapshot, withExistingNames(snapshot, { ...given, keep })),
  };
}

/** Places can be checked only while the same pods are pending. */
function isForSamePods(
  { places, unplaced }: NonNullable<PlanClaim['room']>,
  { workloads }: Snapshot,
): boolean {
  const counts = new Map(workloads.map((workload) => [workloadKey(workload), workload.pending ?? 0]));
  const listed = [...places.map((place) => ({ ...place, pods: 1 })), ...unplaced];
  for (const { workload, pods } of listed) counts.set(workload, (counts.get(workload) ?? 0) - pods);
  return [...counts.values()].every((left) => left === 0);
}
