import { openedIn } from '../../model/options/openable.ts';
import { isInPool } from '../../model/options/pools.ts';
import { nodesToRemove } from '../../model/plan/removable.ts';
import type { Plan } from '../../model/plan.ts';
import { GROUP_LABELS } from '../../model/snapshot/node-groups.ts';
import { byName } from '../../model/snapshot/placement.ts';
import type { CAPACITY_TYPES } from '../../model/snapshot/spot.ts';
import type { Node, Snapshot } from '../../model/snapshot.ts';
import { LABELS } from '../input/annotations.ts';
import { groupOfNode } from '../nodes/group-templates.ts';
import { NODE_POOL } from '../objects/node-pool.ts';
import { sizeAfter } from './minimums.ts';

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
  /** For `create`: the other labels that pods select, and the taints as `key=value:effect`. */
  readonly labels?: Record<string, string>;
  readonly taints?: string[];
  /** The group's minimum size must first be lowered to this. */
  readonly minimum?: number;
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
  const nodesWith = (before: number, after: number) =>
    all.filter((each) => each.before === before && each.after === after).map(({ node }) => node);
  const sorted = { staying: nodesWith(1, 1), removed: nodesWith(1, 0), opened: nodesWith(0, 1) };
  const undersized = (plan.options.pools ?? [])
    .map((pool) => ({ ...pool, size: sizeAfter(pool, sorted) }))
    .filter(({ size, minimum }) => size < minimum);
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
    const sum = changes.get(key) ?? {
      ...(before ? { action: 'resize' as const } : { action: 'create' as const, ...settingsOf(node) }),
      ...{ before: 0, after: 0 },
    };
    const minimum =
      after < before ? undersized.find(({ selector }) => isInPool(selector, node))?.size : undefined;
    changes.set(key, {
      ...identity,
      ...sum,
      before: sum.before + before,
      after: sum.after + after,
      ...(minimum !== undefined && { minimum }),
    });
  }
  const shrinks = ({ before, after }: NodeGroupChange): number => Number(after < before);
  return [...changes]
    .filter(([, { before, after }]) => before !== after)
    .sort(([a, x], [b, y]) => shrinks(x) - shrinks(y) || byName(a, b))
    .map(([, change]) => change);
}

/** Labels that the platform sets by itself. */
const PLATFORM_LABEL = /^([^/]*\.)?(kubernetes|k8s)\.io\/|^eks\.amazonaws\.com\/|^karpenter\./;

function settingsOf({
  labels = {},
  taints = [],
}: Pick<Node, 'labels' | 'taints'>): Pick<NodeGroupChange, 'labels' | 'taints'> {
  const own = Object.entries(labels).filter(
    ([key]) => !GROUP_LABELS.includes(key) && !PLATFORM_LABEL.test(key),
  );
  return {
    ...(own.length > 0 && { labels: Object.fromEntries(own) }),
    ...(taints.length > 0 && {
      taints: taints.map(({ key, value, effect }) => `${key}${value ? `=${value}` : ''}:${effect}`),
    }),
  };
}
