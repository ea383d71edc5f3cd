import { planWarning } from '../plan/plan-causes.ts';
import type { Plan, Warning } from '../plan.ts';
import { countsOf } from '../snapshot/placement.ts';
import { refKey, type Snapshot, workloadKey } from '../snapshot.ts';

export const SERVICE_CUT_OFF = 'service-cut-off';

/** Warns of each Service that outside traffic reaches today, and no longer once the drained nodes are down. */
export function cutOffWarnings(
  snapshot: Snapshot,
  { options, placement, opened = [] }: Pick<Plan, 'options' | 'placement' | 'opened'>,
): Warning[] {
  const drained = new Set(options.drain?.nodes);
  const entries = drained.size > 0 ? (snapshot.facts?.balancers ?? []) : [];
  if (entries.length === 0) return [];
  const ready = new Set(snapshot.nodes.flatMap(({ name, ready }) => (ready === false ? [] : name)));
  const before = new Map(snapshot.workloads.map((each) => [workloadKey(each), [...countsOf(each).keys()]]));
  const after = new Map(placement.map(({ workload, nodes }) => [refKey(workload), Object.keys(nodes)]));
  const subjects = entries.flatMap(({ subject, nodes, takesNewNodes, localServices = [] }) => {
    const today = new Set(nodes).intersection(ready);
    const later = today
      .difference(drained)
      .union(new Set(takesNewNodes ? opened.map(({ node }) => node) : []));
    if (later.size === 0) return today.size > 0 ? subject : [];
    // With local traffic, a pod must also run on one of the nodes.
    return localServices.flatMap(({ subject: service, workloads }) => {
      const isOn = (hosts: typeof before, some: ReadonlySet<string>): boolean =>
        workloads.some((key) => hosts.get(key)?.some((node) => some.has(node)));
      return isOn(before, today) && !isOn(after, later) ? service : [];
    });
  });
  return Array.from(new Set(subjects), (subject) =>
    planWarning(
      SERVICE_CUT_OFF,
      subject,
      `The drain cuts off ${subject}: no node that its load balancer uses can then pass it outside traffic. Add such a node first.`,
    ),
  );
}
