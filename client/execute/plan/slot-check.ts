import { checkPlan } from '../../../src/model/check/index.ts';
import { type Options, resolveOptions } from '../../../src/model/options.ts';
import type { Move, Plan } from '../../../src/model/plan.ts';
import { replicasOf } from '../../../src/model/replicas/replicas.ts';
import { type Snapshot, workloadKey } from '../../../src/model/snapshot.ts';
import type { Violation } from '../../../src/model/violation.ts';

/** Of a plan's options those that any part of it has to keep: what is true of the cluster, and not of how much is to be done. */
export function lastingOptions({ options }: Pick<Plan, 'options'>): Options {
  const { latencyIn, allowRecreate, keepSpread, headroom, ignorePriorityBelow } = options;
  return {
    latencyIn,
    allowRecreate,
    keepSpread,
    ...(headroom && { headroom }),
    ...(ignorePriorityBelow !== undefined && { ignorePriorityBelow }),
  };
}

/**
 * Moves as the snapshot of now names them: pods keep their names, but which of a Deployment's pods are one workload may have changed
 * since the plan was made.
 */
export function renamed(moves: readonly Move[], snapshot: Snapshot): Move[] {
  const workloads = new Map<string, string>();
  for (const workload of snapshot.workloads)
    for (const { name } of replicasOf(workload))
      workloads.set(`${workload.namespace ?? 'default'}/${name}`, workloadKey(workload));
  return moves.map((move) => {
    const namespace = move.workload.split('/')[0];
    return { ...move, workload: workloads.get(`${namespace}/${move.replica}`) ?? move.workload };
  });
}

/** What slots would break in the cluster as it is now, by the checker that no solver has a part in. */
export function brokenBy(
  slots: readonly { readonly moves: readonly Move[] }[],
  snapshot: Snapshot,
  options: Options,
): Violation[] {
  const plan = { slots: slots.map(({ moves }) => ({ moves: renamed(moves, snapshot) })) };
  return checkPlan(snapshot, resolveOptions(snapshot, options), plan).violations;
}
