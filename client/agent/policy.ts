import type { Move } from '../../src/model/plan.ts';
import {
  forbiddenRestarts,
  permitsRestarts,
  type RestartOptions,
} from '../../src/model/snapshot/restarts.ts';
import type { Snapshot } from '../../src/model/snapshot.ts';
import { refKey, workloadKey } from '../../src/model/snapshot.ts';
import { counted } from '../../src/model/values/counted.ts';
import type { Unsupported } from '../execute/plan/capabilities.ts';

/** The limits on what an agent applies, even if a plan is approved. */
export interface Policy {
  /** The namespaces whose pods may move; `*` for all. */
  readonly namespaces: readonly string[];
  /** Which workloads may restart one replica at a time, as in the option of that name. */
  readonly restarts?: RestartOptions['restarts'];
  /** Whether replicas may be down while they move. */
  readonly allowRecreate?: boolean | undefined;
  /** Whether the agent may create pods, as moves by adoption require. */
  readonly adopt?: boolean | undefined;
  /** Whether workloads may move that can lose requests when a pod is replaced. Default: true. */
  readonly allowUnprotected?: boolean | undefined;
  /** Whether the agent moves pods so that Pending ones start, and so that rollouts have room again. */
  readonly makeRoom?: boolean | undefined;
  /** Whether the agent spreads replicas again and meets latency limits, as the option of that name does. */
  readonly rebalance?: boolean | undefined;
  /** Most replicas that move at once. Larger slots are split. */
  readonly movesPerSlot?: number | undefined;
  /** Most replicas that are moved within 24 hours. */
  readonly movesPerDay?: number | undefined;
  /** In automatic mode without `movesPerDay`, that limit is this multiple of the replicas. */
  readonly movesPerReplica?: number | undefined;
}

/**
 * Every limit of the policy that a plan exceeds.
 * @param movedToday replicas moved in the last 24 hours
 */
export function objections(
  { namespaces, allowRecreate, restarts, movesPerSlot, movesPerDay }: Policy,
  slots: readonly { readonly moves: readonly Move[] }[],
  movedToday: number,
): string[] {
  const moves = slots.flatMap((slot) => slot.moves);
  const foreign = new Set(moves.map(({ workload }) => workload.split('/')[0] ?? ''));
  for (const namespace of namespaces.includes('*') ? foreign : namespaces) foreign.delete(namespace);
  const recreated = moves.filter(({ mode }) => mode === 'recreate').length;
  const largest = Math.max(0, ...slots.map((slot) => slot.moves.length));
  const total = movedToday + moves.length;
  return [
    ...(foreign.size > 0 ? [`policy.namespaces does not include ${[...foreign].sort().join(', ')}`] : []),
    // Under `restarts`, the checker decides which replicas may restart.
    ...(recreated > 0 && !allowRecreate && !permitsRestarts(restarts, 'replicated')
      ? [`${counted(recreated, 'replicas')} would have downtime (policy.allowRecreate)`]
      : []),
    ...(largest > (movesPerSlot ?? Number.POSITIVE_INFINITY)
      ? [`a slot moves ${largest} replicas, over the limit of ${movesPerSlot} (policy.movesPerSlot)`]
      : []),
    // The default limit falls with the replicas, and may then be below the day's moves. Empty nodes may still go.
    ...(slots.length > 0 && total > (movesPerDay ?? Number.POSITIVE_INFINITY)
      ? [`${total} replicas would move within a day, over the limit of ${movesPerDay} (policy.movesPerDay)`]
      : []),
  ];
}

/** Pins the workloads that the policy protects, so that no plan is made that it would refuse. */
export function withPolicy(
  snapshot: Snapshot,
  policy: Policy,
  impossible: readonly Unsupported[] = [],
): Snapshot {
  const { namespaces, restarts, allowUnprotected = true } = policy;
  const mayNotRestart = forbiddenRestarts(snapshot, policy);
  const notReplicated = permitsRestarts(restarts, 'replicated')
    ? ' without a second replica or a disruption budget'
    : '';
  const reasons = new Map(impossible.map(({ workload, reason }) => [workload, reason.slice(0, 200)]));
  for (const { workload, lacks } of (!allowUnprotected && snapshot.alternatives?.unprotected) || [])
    reasons.set(workload, `it lacks ${lacks.join(' and ')}, and policy.allowUnprotected is false`);
  const held = new Set<string>();
  const workloads = snapshot.workloads.map((workload) => {
    const { namespace = 'default', movable } = workload;
    const isAllowed = namespaces.includes('*') || namespaces.includes(namespace);
    const reason =
      (isAllowed ? undefined : `policy.namespaces does not include ${namespace}`) ??
      reasons.get(workloadKey(workload)) ??
      (permitsRestarts(restarts, workload.restarts) ? undefined : 'it needs policy.restarts: evictable') ??
      (mayNotRestart(workload)
        ? `it would restart${notReplicated}, and policy.allowRecreate is false`
        : undefined);
    if (reason !== undefined) held.add(workloadKey(workload));
    if (movable === false || reason === undefined) return workload;
    // Its controller still replaces its pods, so the reserve must cover it.
    return { ...workload, movable: false, movableReason: reason, rescheduled: workload.rescheduled ?? true };
  });
  const { alternatives } = snapshot;
  // A request that lifts the pin of an only copy must not lift the policy with it.
  const onlyCopies = alternatives?.onlyCopies?.filter((ref) => !held.has(refKey(ref)));
  return {
    ...snapshot,
    workloads,
    ...(alternatives && onlyCopies && { alternatives: { ...alternatives, onlyCopies } }),
  };
}
