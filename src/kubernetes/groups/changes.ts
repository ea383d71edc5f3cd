import { openedIn } from '../../model/options/openable.ts';
import type { Plan } from '../../model/plan.ts';
import { byName } from '../../model/replicas/placement.ts';
import { nodesToRemove } from '../../model/scheduling/removable.ts';
import type { CAPACITY_TYPES } from '../../model/scheduling/spot.ts';
import type { Snapshot } from '../../model/snapshot.ts';
import { LABELS } from '../pins/annotations.ts';
import { NODE_POOL } from './node-pool.ts';
import { groupOfNode } from './templates.ts';

/** The nodes of one type, zone and purchase option in a node group. */
export interface NodeGroupChange {
  /** `create` needs a new group with the labels and taints of `group`, since a group has one instance type. */
  readonly action: 'create' | 'resize';
  /** Undefined for nodes without a group label. */
  readonly group?: string | undefined;
  readonly instanceType?: string | undefined;
  readonly zone?: string | undefined;
  readonly capacityType: (typeof CAPACITY_TYPES)[number];
  readonly before: number;
  readonly after: number;
}

/**
 * The node groups to create or resize for a plan, those that grow first. Karpenter's nodes are left out.
 * The snapshot's nodes need their group and instance-type labels.
 */
export function nodeGroupChanges(
  plan: Pick<Plan, 'slots' | 'returnable' | 'options' | 'opened'>,
  { nodes }: Pick<Snapshot, 'nodes'>,
): NodeGroupChange[] {
  const removed = new Set(nodesToRemove(plan));
  const poolOf = openedIn(plan.options.openable ?? []);
  const all = [
    ...nodes.map((node) => ({ node, before: 1, after: removed.has(node.name) ? 0 : 1 })),
    ...(plan.opened ?? []).flatMap(({ node: name }) => {
      const node = poolOf(name)?.pool;
      return node ? { node, before: 0, after: 1 } : [];
    }),
  ];
  const changes = new Map<string, NodeGroupChange>();
  for (const { node, before, after } of all) {
    const labels = new Map(Object.entries(node.labels ?? {}));
    if (labels.has(NODE_POOL)) continue;
    const first = (keys: readonly string[]): string | undefined =>
      keys.map((key) => labels.get(key)).find(Boolean);
    const identity = {
      group: groupOfNode({ labels }) || undefined,
      instanceType: first(LABELS.instanceType),
      zone: first(LABELS.zone),
      capacityType: node.capacityType ?? 'on-demand',
    };
    const key = JSON.stringify(Object.values(identity));
    const sum = changes.get(key) ?? { action: before ? 'resize' : 'create', before: 0, after: 0 };
    changes.set(key, {
      ...identity,
      action: sum.action,
      before: sum.before + before,
      after: sum.after + after,
    });
  }
  const shrinks = ({ before, after }: NodeGroupChange): number => Number(after < before);
  return [...changes]
    .filter(([, { before, after }]) => before !== after)
    .sort(([a, x], [b, y]) => shrinks(x) - shrinks(y) || byName(a, b))
    .map(([, change]) => change);
}
