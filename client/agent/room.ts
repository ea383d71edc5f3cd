/** The plans of `policy.makeRoom`. */
import type { Pod } from 'kubernetes-types/core/v1';
import { isLive } from '../../src/kubernetes/objects/live.ts';
import { derived } from '../../src/model/options/inherit.ts';
import { withRole } from '../../src/model/options/roles.ts';
import type { Options } from '../../src/model/options.ts';
import type { PlanRequest } from '../../src/model/read-request.ts';
import { withDefaults } from '../../src/model/request/defaults.ts';
import { resolveReserve } from '../../src/model/snapshot/reserve.ts';
import { roomFor, roomOf } from '../../src/planning/report/room.ts';
import type { Solve, Solved } from '../../src/planning/solve-request.ts';
import { unschedulable } from '../execute/objects/pods.ts';

/** A terminating pod frees its room within its grace period, which is 30 seconds by default. */
const SETTLE_MS = 30_000;

/**
 * Moves that start Pending pods, or else give rollouts their room back. They use the existing nodes only.
 * @param request limited to the moves that the agent may make now
 * @param waitMs how long an autoscaler gets to add a node for a pod
 */
export async function dueRoom(
  { snapshot, options }: PlanRequest,
  pods: readonly Pod[],
  { now, waitMs }: { now: number; waitMs: number },
  solve: Solve,
): Promise<{ due: Solved; detail: string } | undefined> {
  const limits = withRole(options, ({ purpose }) => purpose !== 'purchase');
  const { defaults, workloads } = snapshot;
  const isFixed = defaults?.reserve !== undefined && defaults.reserve.nodes === undefined;
  const ages = pods
    .filter((pod) => isLive(pod) && unschedulable(pod) !== undefined)
    .map(({ metadata }) => now - Date.parse(metadata?.creationTimestamp ?? ''));
  const isWaiting =
    ages.some((age) => age >= (isFixed ? Math.min(waitMs, SETTLE_MS) : waitMs)) &&
    workloads.some(({ pending }) => pending);
  const { rollouts, nodes } = resolveReserve(withDefaults(snapshot, options).reserve) ?? {};
  const reserves: Options['reserve'][] = [
    ...(isWaiting ? ['none' as const] : []),
    // Pending pods would take the room first, and an autoscaler may be about to serve them.
    ...(rollouts && (isWaiting || ages.length === 0) ? [{ rollouts, ...(nodes && { nodes }) }] : []),
  ];
  for (const reserve of reserves) {
    const request = { snapshot, options: derived(limits, { makeRoom: true, reserve }) };
    const plan = await solve(request);
    if (plan.slots.length > 0)
      return { due: { request, plan }, detail: `making room for ${roomFor(roomOf(plan))}` };
  }
  return undefined;
}
