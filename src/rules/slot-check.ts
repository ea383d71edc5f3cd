import { checkPlan } from '../../../src/model/check/index.ts';
import { withRole } from '../../../src/model/options/roles.ts';
import { type Options, resolveOptions } from '../../../src/model/options.ts';
import type { Move, Plan } from '../../../src/model/plan.ts';
import { replicasOf } from '../../../src/model/replicas/replicas.ts';
import { type Snapshot, workloadKey } from '../../../src/model/snapshot.ts';
import type { Violation } from '../../../src/model/violation.ts';

/** The options that hold for every part of a plan: all that their role neither exempts nor counts over a whole run. */
export function perSlotOptions({
  options,
  traffic,
  rules,
}: Pick<Plan, 'options' | 'traffic' | 'rules'>): Options {
  const binding = withRole(options, ({ exempt, scope }) => !exempt && !scope);
  // An earlier plan may have dropped its latencies.
  return options.keepLatency && !rules && !traffic?.latency ? { ...binding, keepLatency: false } : binding;
}

/**
 * Updates the moves' workload names. Pods keep their names, but a Deployment's pods may be split into workloads
 * differently than when the plan was made.
 */
export function withCurrentWorkloads(moves: readonly Move[], snapshot: Snapshot): Move[] {
  return withCurrentSlots([{ moves }], snapshot)[0].moves;
}

export function withCurrentSlots(
  slots: readonly { readonly moves: readonly Move[] }[],
  snapshot: Snapshot,
): { moves: Move[] }[] {
  const workloads = new Map<string, string>();
  for (const workload of snapshot.workloads)
    for (const { name } of replicasOf(workload))
      workloads.set(`${workload.namespace ?? 'default'}/${name}`, workloadKey(workload));
  const renamed = (move: Move): Move => {
    const namespace = move.workload.split('/')[0];
    return { ...move, workload: workloads.get(`${namespace}/${move.replica}`) ?? move.workload };
  };
  return slots.map(({ moves }) => ({ moves: moves.map(renamed) }));
}

/** The rules that the slots would break in the current cluster, according to the independent checker. */
export function brokenBy(
  slots: readonly { readonly moves: readonly Move[] }[],
  snapshot: Snapshot,
  options: Options,
): Violation[] {
  const plan = { slots: withCurrentSlots(slots, snapshot) };
  return checkPlan(snapshot, resolveOptions(snapshot, options), plan).violations;
}
