import { AfterPlan } from '../check/holds/after-plan.ts';
import { exposedCosts } from '../check/holds/exposure.ts';
import { statedHolds } from '../check/holds/stated.ts';
import { indexSnapshot } from '../check/indexed-snapshot.ts';
import { replay } from '../check/replay.ts';
import { startedBy } from '../check/started-calls.ts';
import { inForceWithCalls, targetNodes } from '../options/in-force.ts';
import type { Plan } from '../plan.ts';
import type { Snapshot } from '../snapshot.ts';

/**
 * By how much the traffic charges exceed the plan's once the scheduler has placed the pods, within the plan's holds.
 * An estimate, in 10⁻¹² of the currency per hour.
 * @param only the workloads that the scheduler places. Default: all, as after a release.
 */
export function laterTrafficRise(snapshot: Snapshot, plan: Plan, only?: ReadonlySet<string>): bigint {
  const { options } = plan;
  const given = inForceWithCalls(snapshot, options, targetNodes(plan));
  const withoutPending = indexSnapshot(given, options);
  const context = { indexed: withoutPending, options, plan, replay: replay(withoutPending, plan) };
  const { drift, indexed } = new AfterPlan(context, startedBy(given, options, plan), 0n);
  const holds = statedHolds(indexed, plan.holds?.workloads);
  const { traffic = 0 } = exposedCosts(
    drift,
    (w) =>
      only?.has(indexed.workloads[w].key) === false
        ? drift.planned(w)
        : drift.expected(w, holds.get(w)?.locations),
    0n,
  );
  return BigInt(Math.round(traffic));
}
