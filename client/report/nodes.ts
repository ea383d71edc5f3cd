import { GROUP_LABELS } from '../../src/kubernetes/groups/templates.ts';
import type { ClusterNode } from '../../src/kubernetes/nodes/node.ts';
import { LABELS } from '../../src/kubernetes/pins/annotations.ts';
import { formatMoney, money } from '../../src/model/decimal.ts';
import { inForce, targetNodes } from '../../src/model/options/in-force.ts';
import type { Plan } from '../../src/model/plan.ts';
import { resourceUnits } from '../../src/model/quantity.ts';
import { replicasOf } from '../../src/model/replicas/replicas.ts';
import { nodesToRemove } from '../../src/model/scheduling/removable.ts';
import { type Node, type Snapshot, type Workload, workloadKey } from '../../src/model/snapshot.ts';

export type Size = [millicores: number, bytes: number];

/** What a node's labels say. Snapshots omit most labels, so this comes from the dump where there is one. */
export type Machine = Record<'zone' | 'pool' | 'type', string | undefined>;

/** A pod on one node. A pod that moves has two copies. */
export interface Copy {
  workload: string;
  name: string;
  size: Size;
  pin?: string;
  /** Slots, counted from 1. */
  arrives?: number;
  leaves?: number;
}

export interface ReportNode extends Machine {
  name: string;
  price: string | undefined;
  isSpot: boolean;
  capacity: Size;
  outcome: 'kept' | 'removed' | 'added' | 'unused';
  notes: string[];
  copies: Copy[];
}

function machineOf(labels: ReadonlyMap<string, string>): Machine {
  const first = (keys: readonly string[]): string | undefined =>
    keys.map((key) => labels.get(key)).find(Boolean);
  return { zone: first(LABELS.zone), pool: first(GROUP_LABELS), type: first(LABELS.instanceType) };
}

export function machinesOf(nodes: readonly ClusterNode[]): Map<string, Machine> {
  return new Map(nodes.map(({ name, labels }) => [name, machineOf(labels)]));
}

function sizeOf({ cpu = 0, memory = 0 }: Workload['requests']): Size {
  return [Number(resourceUnits('cpu', cpu)), Number(resourceUnits('memory', memory))];
}

export function reportNodes(
  given: Snapshot,
  plan: Plan,
  machines?: ReadonlyMap<string, Machine>,
): ReportNode[] {
  const snapshot = inForce(given, plan.options, targetNodes(plan));
  const existing = new Set(given.nodes.map(({ name }) => name));
  const removed = new Set(nodesToRemove(plan));
  const byNode = copiesByNode(snapshot, plan);
  const outcomeOf = ({ name, billedWhenEmpty }: Node, copies: Copy[]): ReportNode['outcome'] => {
    if (removed.has(name)) return 'removed';
    if (billedWhenEmpty !== false || copies.some(({ arrives }) => !arrives)) return 'kept';
    return copies.length > 0 ? 'added' : 'unused';
  };
  return snapshot.nodes.flatMap((node) => {
    const { name, location, pricePerHour, labels = {} } = node;
    const copies = byNode.get(name) ?? [];
    if (!existing.has(name) && copies.length === 0) return [];
    const { zone, pool, type } = machines?.get(name) ?? machineOf(new Map(Object.entries(labels)));
    return {
      name,
      zone: zone ?? (location === name ? undefined : location),
      pool:
        pool ??
        plan.options.pools?.find(({ selector }) =>
          Object.entries(selector).every(([key, value]) => labels[key] === value),
        )?.name,
      type,
      price: pricePerHour === undefined ? undefined : formatMoney(money(pricePerHour)),
      isSpot: node.capacityType === 'spot',
      capacity: sizeOf(node.allocatable),
      outcome: outcomeOf(node, copies),
      notes: notesOf(node, plan),
      copies,
    };
  });
}

function copiesByNode({ nodes, workloads }: Snapshot, { slots }: Plan): Map<string, Copy[]> {
  const copies = new Map(nodes.map(({ name }): [string, Copy[]] => [name, []]));
  const moves = new Map(
    slots.flatMap((slot, i) =>
      slot.moves.map(({ workload, replica, to }) => [`${workload} ${replica}`, { to, slot: i + 1 }]),
    ),
  );
  for (const each of workloads) {
    const workload = workloadKey(each);
    const size = sizeOf(each.requests);
    for (const { name, node, movable, movableReason = 'pinned', variant } of replicasOf(each)) {
      const copy: Copy = { workload, name, size: variant?.requests ? sizeOf(variant.requests) : size };
      if (!movable) copy.pin = movableReason;
      copies.get(node)?.push(copy);
      const move = moves.get(`${workload} ${name}`);
      if (!move) continue;
      copy.leaves = move.slot;
      copies.get(move.to)?.push({ workload, name, size, arrives: move.slot });
    }
  }
  return copies;
}

function notesOf(node: Node, { options }: Plan): string[] {
  return [
    node.removable === false && `It cannot be removed (${node.removableReason ?? 'removable: false'}).`,
    node.removable !== false && options.keep?.nodes.includes(node.name) && 'The keep option lists it.',
    options.exclude.nodes.includes(node.name) && 'It is excluded from planning.',
    node.ready === false && 'It is not ready, so no pod leaves or arrives.',
    node.unschedulable && 'It is cordoned, so no pod arrives.',
    node.pricePerHour === undefined && 'It has no price, so emptying it counts as no saving.',
  ].filter((note) => typeof note === 'string');
}
