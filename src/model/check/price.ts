import type { ResolvedOptions } from '../options.ts';
import type { IndexedSnapshot } from './indexed-snapshot.ts';
import type { Replay } from './replay.ts';

/**
 * The hourly price of the nodes in use or kept, slot by slot, in 10⁻¹² of the currency. Unknown prices are left
 * out.
 */
export interface PriceWalk {
  /** At the start. */
  before: bigint;
  /** The highest price before the plan or during any slot. */
  peak: bigint;
  slots: {
    /** After the slot. */
    after: bigint;
    /** During the slot, when a node with any old or new copy is in use. */
    peak: bigint;
    /** Nodes that this slot empties and no later slot fills, sorted by name. */
    emptied: string[];
  }[];
}

/** @param spare nodes of the reserve, which are billed throughout and never listed as emptied */
export function walkPrice(
  { nodes }: IndexedSnapshot,
  { keep }: Pick<ResolvedOptions, 'keep'>,
  replay: Replay,
  spare: ReadonlySet<string> = new Set(),
): PriceWalk {
  const kept = spare.union(new Set(keep?.nodes));
  const saves = nodes.map(({ name, price = 0n }) => (kept.has(name) ? 0n : price));
  const hosted = nodes.map((node) => node.hosted);
  const emptiedIn = new Map<number, number>();
  let price = nodes.reduce(
    (sum, node) => sum + (node.hosted > 0 || kept.has(node.name) ? (node.price ?? 0n) : 0n),
    0n,
  );
  const come = (node: number) => {
    if (hosted[node] === 0) price += saves[node];
    hosted[node] += 1;
  };
  const go = (node: number) => {
    hosted[node] -= 1;
    if (hosted[node] === 0) price -= saves[node];
  };
  const before = price;
  let highest = before;
  const slots = replay.map(({ carried }, index): PriceWalk['slots'][number] => {
    // Arrivals count first, so a node that loses and gains replicas in one slot stays in use.
    for (const { to } of carried) come(to);
    const peak = price;
    if (peak > highest) highest = peak;
    for (const { from, to, last } of carried) go(last ? from : to);
    for (const { from, to } of carried) {
      if (hosted[from] === 0) emptiedIn.set(from, index);
      if (hosted[to] > 0) emptiedIn.delete(to);
    }
    return { after: price, peak, emptied: [] };
  });
  for (const [node, index] of [...emptiedIn].sort(([a], [b]) => a - b))
    if (!spare.has(nodes[node].name)) slots[index].emptied.push(nodes[node].name);
  return { before, peak: highest, slots };
}
