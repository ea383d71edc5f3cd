import { GROUP_LABELS } from '../../kubernetes/groups/templates.ts';
import { LABELS } from '../../kubernetes/pins/annotations.ts';
import { formatMoney, money } from '../../model/decimal.ts';
import { inForce, targetNodes } from '../../model/options/in-force.ts';
import { isInPool } from '../../model/options/pools.ts';
import type { Plan } from '../../model/plan.ts';
import { resourceUnits } from '../../model/quantity.ts';
import { byName } from '../../model/replicas/placement.ts';
import { replicasOf } from '../../model/replicas/replicas.ts';
import { nodesToRemove } from '../../model/scheduling/removable.ts';
import { type Node, type Snapshot, type Workload, workloadKey } from '../../model/snapshot.ts';
import type { SimpleReason } from '../../reasons/simple.ts';
import type { Report, ReportNode, ReportPod, Size, Utilization } from './format.ts';
import { monthlyAmount, sumOfPrices } from './wording.ts';

function sizeOf({ cpu = 0, memory = 0 }: Workload['requests']): Size {
  return { cpu: Number(resourceUnits('cpu', cpu)), memory: Number(resourceUnits('memory', memory)) };
}

/** The existing nodes and those that the plan adds, sorted by name. */
export function reportNodes(
  given: Snapshot,
  plan: Plan,
  reasons: ReadonlyMap<string, SimpleReason>,
): ReportNode[] {
  const snapshot = inForce(given, plan.options, targetNodes(plan));
  const existing = new Set(given.nodes.map(({ name }) => name));
  const removed = new Set(nodesToRemove(plan));
  const byNode = podsByNode(snapshot, plan);
  const outcomeOf = ({ name, billedWhenEmpty }: Node, pods: ReportPod[]): ReportNode['outcome'] => {
    if (removed.has(name)) return 'removed';
    if (billedWhenEmpty !== false || pods.some(({ arrives }) => !arrives)) return 'kept';
    return pods.length > 0 ? 'added' : 'unused';
  };
  const nodes = snapshot.nodes.flatMap((node): ReportNode[] => {
    const { name, location, pricePerHour, labels = {} } = node;
    const pods = byNode.get(name) ?? [];
    if (!existing.has(name) && pods.length === 0) return [];
    const label = (keys: readonly string[]): string | undefined =>
      keys.map((key) => labels[key]).find(Boolean);
    const group =
      label(GROUP_LABELS) ?? plan.options.pools?.find(({ selector }) => isInPool(selector, node))?.name;
    const instanceType = label(LABELS.instanceType);
    const zone = label(LABELS.zone) ?? (location === name ? undefined : location);
    const outcome = outcomeOf(node, pods);
    const reason = outcome === 'kept' ? reasons.get(name)?.message : undefined;
    return [
      {
        name,
        ...(group && { group }),
        ...(instanceType && { instanceType }),
        isSpot: node.capacityType === 'spot',
        isControlPlane: node.removableReason === 'control-plane',
        ...(zone && { zone }),
        ...(pricePerHour !== undefined && { pricePerHour: formatMoney(money(pricePerHour)) }),
        capacity: sizeOf(node.allocatable),
        outcome,
        ...(reason && { reason }),
        pods,
      },
    ];
  });
  return nodes.sort((a, b) => byName(a.name, b.name));
}

function podsByNode({ nodes, workloads }: Snapshot, { slots }: Plan): Map<string, ReportPod[]> {
  const pods = new Map(nodes.map(({ name }): [string, ReportPod[]] => [name, []]));
  const moves = new Map(
    slots.flatMap((slot, i) =>
      slot.moves.map(({ workload, replica, to }) => [`${workload} ${replica}`, { to, slot: i + 1 }]),
    ),
  );
  for (const each of workloads.toSorted((a, b) => byName(workloadKey(a), workloadKey(b)))) {
    const workload = workloadKey(each);
    const size = sizeOf(each.requests);
    for (const { name, node, movable, movableReason = 'pinned', variant } of replicasOf(each)) {
      const pod: ReportPod = { workload, name, size: variant?.requests ? sizeOf(variant.requests) : size };
      if (!movable) pod.pin = movableReason;
      pods.get(node)?.push(pod);
      const move = moves.get(`${workload} ${name}`);
      if (!move) continue;
      pod.leaves = move.slot;
      pods.get(move.to)?.push({ workload, name, size, arrives: move.slot });
    }
  }
  return pods;
}

/** How full the cluster is before and after the plan, in total and by node group and instance type. */
export function clusterOf(nodes: readonly ReportNode[]): Report['cluster'] {
  const alike = Map.groupBy(
    nodes.filter(({ outcome }) => outcome !== 'unused'),
    ({ isControlPlane, group = '', instanceType = '', isSpot }) =>
      JSON.stringify([isControlPlane, group, instanceType, isSpot]),
  );
  const groups = [...alike]
    .sort(([a], [b]) => byName(a, b))
    .map(([, members]) => {
      const [{ group, instanceType, isSpot, isControlPlane }] = members;
      const machine = { ...(group && { group }), ...(instanceType && { instanceType }) };
      return { ...machine, isSpot, isControlPlane, ...beforeAndAfter(members) };
    });
  return { ...beforeAndAfter(nodes), groups };
}

function beforeAndAfter(nodes: readonly ReportNode[]): Record<'before' | 'after', Utilization> {
  const keptOr = (other: ReportNode['outcome']): ReportNode[] =>
    nodes.filter(({ outcome }) => outcome === 'kept' || outcome === other);
  return {
    before: utilizationOf(keptOr('removed'), ({ arrives }) => !arrives),
    after: utilizationOf(keptOr('added'), ({ leaves }) => !leaves),
  };
}

function utilizationOf(nodes: readonly ReportNode[], isPresent: (pod: ReportPod) => boolean): Utilization {
  const pods = nodes.flatMap((node) => node.pods.filter(isPresent));
  const share = (resource: keyof Size): number => {
    const capacity = nodes.reduce((sum, node) => sum + node.capacity[resource], 0);
    const requested = pods.reduce((sum, { size }) => sum + size[resource], 0);
    return capacity === 0 ? 0 : Math.round((100 * requested) / capacity);
  };
  return {
    nodes: nodes.length,
    pods: pods.length,
    cpuPercent: share('cpu'),
    memoryPercent: share('memory'),
    monthlyCost: monthlyAmount(sumOfPrices(nodes)),
  };
}
