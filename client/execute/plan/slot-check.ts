import { checkPlan } from '../../../src/model/check/index.ts';
import { type Options, resolveOptions } from '../../../src/model/options.ts';
import type { Move, Plan } from '../../../src/model/plan.ts';
import { replicasOf } from '../../../src/model/replicas/replicas.ts';
import { type Snapshot, workloadKey } from '../../../src/model/snapshot.ts';
import type { Violation } from '../../../src/model/violation.ts';

/** The options that hold for every part of a plan. Limits on the whole plan, such as `maxMoves`, are left out. */
export function perSlotOptions({ options, traffic }: Pick<Plan, 'options' | 'traffic'>): Options {
  const { latencyIn, allowRecreate, restarts, keepSpread, headroom, ignorePriorityBelow } = options;
  const { keepLoad, keepLatency, latencyFloorMicroseconds } = options;
  return {
    ...(traffic?.routing && { keepLoad: keepLoad ?? false }),
    ...(keepLatency && traffic?.latency && { keepLatency, latencyFloorMicroseconds }),
    latencyIn,
    allowRecreate,
    ...(restarts && { restarts }),
    keepSpread,
    ...(options.keepMajority && { keepMajority: true }),
    ...(options.keepZoneBalance && { keepZoneBalance: true }),
    ...(headroom && { headroom }),
    ...(ignorePriorityBelow !== undefined && { ignorePriorityBelow }),
  };
}

/**
 * Updates the moves' workload names. Pods keep their names, but a Deployment's pods may be split into workloads
 * differently than when the plan was made.
 */
export function withCurrentWorkloads(moves: readonly Move[], snapshot: Snapshot): Move[] {
  const workloads = new Map<string, string>();
  for (const workload of snapshot.workloads)
    for (const { name } of replicasOf(workload))
      workloads.set(`${workload.namespace ?? 'default'}/${name}`, workloadKey(workload));
  return moves.map((move) => {
    const namespace = move.workload.split('/')[0];
    return { ...move, workload: workloads.get(`${namespace}/${move.replica}`) ?? move.workload };
  });
}

/** The rules that the slots would break in the current cluster, according to the independent checker. */
export function brokenBy(
  slots: readonly { readonly moves: readonly Move[] }[],
  snapshot: Snapshot,
  options: Options,
): Violation[] {
  const plan = { slots: slots.map(({ moves }) => ({ moves: withCurrentWorkloads(moves, snapshot) })) };
  return checkPlan(snapshot, resolveOptions(snapshot, options), plan).violations;
}
