/** Tests whether pooled capacity allows a cheaper set of nodes than a plan's. It ignores every other rule. */
import { minBigint, money } from '../../model/decimal.ts';
import { withoutPlaceholders } from '../../model/options/placeholders.ts';
import type { Plan } from '../../model/plan.ts';
import { resourceUnits } from '../../model/quantity.ts';
import { replicasOf } from '../../model/replicas/replicas.ts';
import type { Node, Snapshot } from '../../model/snapshot.ts';

const RESOURCES = ['cpu', 'memory'];
/** Beyond these many kinds of nodes, or sets of them, a saving counts as possible. */
const [MOST_KINDS, MOST_SETS] = [100, 20_000];

/** Equal nodes. */
interface Kind {
  readonly price: bigint;
  readonly capacity: readonly bigint[];
  readonly count: number;
  readonly isFreed: boolean;
}

/** Returns a test of whether such a set could lack one of the freed nodes, and keep all held ones. */
export function savingTest(
  snapshot: Snapshot,
  plan: Plan,
): (freed: readonly Node[], held: readonly Node[]) => boolean {
  const { options, placement, reserve, room } = plan;
  // The listed nodes' prices are then not the whole choice, or not the bill.
  if (options.openable || snapshot.commitments?.length) return () => true;
  const priceOf = ({ pricePerHour = 0 }: Node): bigint => money(pricePerHour);
  const capacityOf = ({ allocatable }: Node): bigint[] =>
    RESOURCES.map((name) => resourceUnits(name, allocatable[name] ?? 0));
  const paid = new Set([
    ...placement.flatMap(({ nodes }) => Object.keys(nodes)),
    ...[...(reserve?.nodes ?? []), ...(room?.nodes ?? [])].map(({ node }) => node),
  ]);
  let requested: bigint[] | undefined;
  return (freed, held) => {
    requested ??= leastRequests(withoutPlaceholders(snapshot, options.ignorePriorityBelow));
    const staying = new Set([...held.map(({ name }) => name), ...(options.keep?.nodes ?? [])]);
    // The option `keep` also lists the nodes that the snapshot protects.
    for (const { name } of freed) staying.delete(name);
    const { fixed = [], free = [] } = Object.groupBy(snapshot.nodes, ({ name }) =>
      staying.has(name) ? 'fixed' : 'free',
    );
    const isFreed = new Set(freed);
    const kinds = Array.from(
      Map.groupBy(free, (node) => `${priceOf(node)} ${capacityOf(node)} ${isFreed.has(node)}`).values(),
      (same): Kind => ({
        price: priceOf(same[0]),
        capacity: capacityOf(same[0]),
        count: same.length,
        isFreed: isFreed.has(same[0]),
      }),
    );
    return hasCover(
      kinds,
      requested.map((units, k) => fixed.reduce((left, node) => left - capacityOf(node)[k], units)),
      free.reduce((sum, node) => (paid.has(node.name) || isFreed.has(node) ? sum + priceOf(node) : sum), 0n),
    );
  };
}

/** A moved replica takes its workload's requests, which may be lower than its own. */
function leastRequests({ workloads }: Snapshot): bigint[] {
  const totals = RESOURCES.map(() => 0n);
  for (const workload of workloads)
    for (const { variant } of replicasOf(workload))
      for (const [k, name] of RESOURCES.entries()) {
        const [moved, own] = [workload.requests, variant?.requests ?? workload.requests];
        totals[k] += minBigint(resourceUnits(name, moved[name] ?? 0), resourceUnits(name, own[name] ?? 0));
      }
  return totals;
}

/** Whether nodes that cost less than the budget have the needed capacity, without all freed ones. */
function hasCover(kinds: readonly Kind[], needed: readonly bigint[], budget: bigint): boolean {
  if (kinds.length > MOST_KINDS) return true;
  let sets = 0;
  const search = (next: number, short: readonly bigint[], left: bigint, omitsOne: boolean): boolean => {
    if (left <= 0n) return false;
    if (sets++ > MOST_SETS) return true;
    if (next === kinds.length) return omitsOne && short.every((units) => units <= 0n);
    const { price, capacity, count, isFreed } = kinds[next];
    return Array.from({ length: count + 1 }, (_, omitted) => BigInt(count - omitted)).some((taken, omitted) =>
      search(
        next + 1,
        short.map((units, k) => units - taken * capacity[k]),
        left - taken * price,
        omitsOne || (isFreed && omitted > 0),
      ),
    );
  };
  return search(0, needed, budget, false);
}
