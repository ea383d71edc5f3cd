import { REASON_CODES, type ReasonCode, remedyFor } from '../../src/kubernetes/pins/reasons.ts';
import type { ClusterSnapshot } from '../../src/kubernetes/to-snapshot.ts';
import { money } from '../../src/model/decimal.ts';
import type { Plan } from '../../src/model/plan.ts';
import { byName, occupiedNodes } from '../../src/model/replicas/placement.ts';
import { replicasOf } from '../../src/model/replicas/replicas.ts';
import { workloadKey } from '../../src/model/snapshot.ts';

type Cluster = Pick<ClusterSnapshot, 'snapshot' | 'immovable'>;

/** Something that keeps nodes in use. Amounts are per hour, in units of `money`. */
export interface Blocker {
  readonly cause: string;
  readonly nodes: number;
  readonly price: bigint;
  /** The flags or the change that lift it. */
  readonly remedy: string;
  /** What a trial plan without it saves on top. Undefined if none was made; `price` is then the estimate. */
  readonly saving: bigint | undefined;
}

export interface Blockers {
  /** Price of all nodes that some cause keeps. */
  readonly price: bigint;
  readonly largest: readonly Blocker[];
  /** Several causes often share a node, and pay only when lifted together. */
  readonly combined: { readonly remedy: string; readonly saving: bigint } | undefined;
}

const REMEDIES: Readonly<Record<string, string>> = {
  recreate: '--allow-recreate',
  'local-data': 'move the local volumes to network storage',
  'node-not-ready': 'repair or delete the nodes',
  pinned: 'remove movable: false',
};

/** Every cause that keeps nodes, the most expensive first, without trial plans. */
export function rankPins(cluster: Cluster, plan: Plan): Blockers {
  const prices = new Map(
    cluster.snapshot.nodes.map(({ name, pricePerHour = 0 }) => [name, money(pricePerHour)]),
  );
  const priceOf = (nodes: Iterable<string>): bigint =>
    [...nodes].reduce((sum, node) => sum + (prices.get(node) ?? 0n), 0n);
  const held = heldNodes(cluster, plan);
  const ranked = [...held]
    .map(([cause, nodes]) => ({
      cause,
      nodes: nodes.size,
      price: priceOf(nodes),
      remedy: REMEDIES[cause] ?? remedyFor(cause as ReasonCode),
      saving: undefined,
    }))
    .sort((a, b) => Number(b.price - a.price) || byName(a.cause, b.cause));
  return {
    price: priceOf(new Set([...held.values()].flatMap((nodes) => [...nodes]))),
    largest: ranked,
    combined: undefined,
  };
}

/** Nodes by the cause that keeps them. Control-plane nodes and those that the user keeps are left out. */
export function heldNodes(cluster: Cluster, { options }: Plan): Map<string, Set<string>> {
  const held = new Map<string, Set<string>>();
  const occupied = occupiedNodes(cluster.snapshot);
  const hold = (cause: string, node: string): unknown =>
    held.set(cause, (held.get(cause) ?? new Set<string>()).add(node));
  for (const { name, removableReason, ready } of cluster.snapshot.nodes) {
    if (removableReason === 'annotation') hold('node-kept', name);
    if (removableReason === 'local-data') hold('local-data', name);
    if (ready === false && !removableReason && occupied.has(name)) hold('node-not-ready', name);
  }
  const kept = new Set([...(options.keep?.nodes ?? []), ...options.exclude.nodes]);
  for (const [cause, node] of replicaPins(cluster, options.allowRecreate))
    if (!kept.has(node)) hold(cause, node);
  return held;
}

function* replicaPins(
  { snapshot, immovable }: Cluster,
  allowRecreate: boolean,
): Generator<[cause: string, node: string]> {
  const pins = Map.groupBy(immovable, ({ workload }) => workload);
  for (const workload of snapshot.workloads)
    for (const { name, node, movable, movableReason } of replicasOf(workload)) {
      if (movable && workload.mode === 'recreate' && !allowRecreate) yield ['recreate', node];
      if (movable) continue;
      const causes = pins
        .get(workloadKey(workload))
        ?.filter(({ replicas }) => replicas?.includes(name) ?? true)
        .map(({ reason }) => reason);
      for (const cause of causes ?? codesIn(movableReason)) yield [cause, node];
    }
}

/** A snapshot file has its reasons only as text. */
function codesIn(reason = ''): string[] {
  const words = reason.split(', ').map((part) => part.split(' ')[0]);
  const codes = REASON_CODES.filter((code) => words.includes(code));
  return codes.length > 0 ? codes : ['pinned'];
}
