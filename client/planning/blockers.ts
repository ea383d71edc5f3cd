import { REASON_CODES, type ReasonCode, remedyFor } from '../../src/kubernetes/reasons.ts';
import { POLICY_PINS, type PolicyPin } from '../../src/model/assumptions.ts';
import { money } from '../../src/model/decimal.ts';
import { byName, occupiedNodes } from '../../src/model/placement.ts';
import type { Plan } from '../../src/model/plan.ts';
import { replicasOf } from '../../src/model/replicas.ts';
import { workloadKey } from '../../src/model/snapshot.ts';
import { type Seen, withUnpinned } from '../cluster/source.ts';
import { embedded } from '../planner/embedded.ts';
import type { Asked } from '../planner/types.ts';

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

const TRIAL = { workLimit: 1_000_000, maxReplicas: 5_000 };
const REMEDIES: Readonly<Record<string, string>> = {
  recreate: '--allow-recreate',
  'local-data': 'move the local volumes to network storage',
  'node-not-ready': 'repair or delete the nodes',
  pinned: 'remove movable: false',
};

/** The three causes that keep the largest part of the bill, and what lifting each saves. */
export async function findBlockers(
  cluster: Seen,
  { options }: Asked,
  plan: Plan,
  mayTry: boolean,
): Promise<Blockers> {
  const prices = new Map(
    cluster.snapshot.nodes.map(({ name, pricePerHour = 0 }) => [name, money(pricePerHour)]),
  );
  const priceOf = (nodes: Iterable<string>): bigint =>
    [...nodes].reduce((sum, node) => sum + (prices.get(node) ?? 0n), 0n);
  const held = heldNodes(cluster, plan);
  const ranked = [...held]
    .map(([cause, nodes]) => ({ cause, nodes: nodes.size, price: priceOf(nodes) }))
    .sort((a, b) => Number(b.price - a.price) || byName(a.cause, b.cause));
  const candidates = POLICY_PINS.filter((pin) => held.has(pin));
  const left = heldNodes(withUnpinned(cluster, candidates), plan);
  const liftable = candidates.filter((pin) => left.get(pin)?.size !== held.get(pin)?.size);
  const isSmall =
    plan.placement.flatMap(({ nodes }) => Object.values(nodes)).reduce((sum, count) => sum + count, 0) <=
    TRIAL.maxReplicas;

  const trial = async (
    pins: readonly PolicyPin[],
    recreates: boolean,
  ): Promise<Pick<Blocker, 'remedy' | 'saving'>> => {
    const allowRecreate = plan.options.allowRecreate || recreates || needsRecreate(cluster, pins);
    const remedy = [
      pins.length > 0 && `--unpin ${pins.join(',')}`,
      allowRecreate && !plan.options.allowRecreate && '--allow-recreate',
    ]
      .filter(Boolean)
      .join(' ');
    if (!mayTry || !isSmall) return { remedy, saving: undefined };
    const { snapshot } = withUnpinned(cluster, pins);
    const { cost } = await embedded.plan({
      snapshot,
      options: { ...options, allowRecreate, workLimit: Math.min(TRIAL.workLimit, plan.options.workLimit) },
    });
    const saving = money(plan.cost.after) - money(cost.after);
    return { remedy, saving: saving > 0n ? saving : 0n };
  };

  const largest: Blocker[] = [];
  for (const blocker of ranked.slice(0, 3)) {
    const { cause } = blocker;
    const pins = liftable.filter((pin) => pin === cause);
    if (pins.length > 0 || cause === 'recreate')
      largest.push({ ...blocker, ...(await trial(pins, cause === 'recreate')) });
    else
      largest.push({
        ...blocker,
        remedy: REMEDIES[cause] ?? remedyFor(cause as ReasonCode),
        saving: undefined,
      });
  }
  const { remedy = '', saving = 0n } =
    liftable.length + Number(held.has('recreate')) > 1 ? await trial(liftable, held.has('recreate')) : {};
  return {
    price: priceOf(new Set([...held.values()].flatMap((nodes) => [...nodes]))),
    largest,
    combined:
      largest.some((one) => (one.saving ?? 0n) >= saving) || saving === 0n ? undefined : { remedy, saving },
  };
}

function needsRecreate({ snapshot, immovable }: Seen, pins: readonly string[]): boolean {
  const freed = new Set(
    immovable.filter(({ reason }) => pins.includes(reason)).map(({ workload }) => workload),
  );
  return snapshot.workloads.some(
    (workload) => workload.mode === 'recreate' && freed.has(workloadKey(workload)),
  );
}

/** Nodes by the cause that keeps them. Control-plane nodes and those that the user keeps are left out. */
function heldNodes(cluster: Seen, { options }: Plan): Map<string, Set<string>> {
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
  { snapshot, immovable }: Seen,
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
