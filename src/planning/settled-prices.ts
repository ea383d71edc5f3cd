/** Lets a cluster's nodes decide how its price tables are meant. */
import { recordAt } from '../input/record.ts';
import type { Mistake } from '../model/mistakes/mistake.ts';
import { labelOf } from '../model/snapshot/instances.ts';
import type { Snapshot } from '../model/snapshot.ts';
import type { PriceBook } from '../prices/format.ts';
import { type Machine, settle } from '../prices/readings.ts';

interface Books {
  readonly prices?: PriceBook | undefined;
  readonly catalog?: PriceBook | undefined;
}

/** A snapshot, or objects that need not be valid. */
type Cluster = Snapshot | { readonly items: readonly unknown[] };

interface SettledBooks {
  readonly books: Books;
  readonly notices: readonly string[];
  /** One for each table that nothing decides. */
  readonly doubts: readonly Mistake[];
}

export function settledPrices(given: Books, cluster: Cluster): SettledBooks {
  const open = (['prices', 'catalog'] as const).flatMap((name) => {
    const book = given[name];
    if (!book?.openTable) return [];
    const currency = 'items' in cluster ? given.prices?.currency : cluster.currency;
    return { name, ...settle(book, machinesOf(cluster), currency) };
  });
  return {
    books: Object.fromEntries(open.map(({ name, book }) => [name, book])),
    notices: open.flatMap(({ name, notice }) => (notice ? `${name}: ${notice}` : [])),
    doubts: open.flatMap(({ name, doubt }) => (doubt ? { path: [name], message: doubt } : [])),
  };
}

function machinesOf(cluster: Cluster): Machine[] {
  const nodes =
    'items' in cluster
      ? cluster.items
          .filter((item) => recordAt(item)['kind'] === 'Node')
          .map((node) => ({
            name: `${recordAt(node, 'metadata')['name']}`,
            labels: Object.fromEntries(
              Object.entries(recordAt(node, 'metadata', 'labels')).map(([key, value]) => [key, `${value}`]),
            ),
            allocatable: recordAt(node, 'status', 'allocatable'),
          }))
      : cluster.nodes;
  return nodes.map((node) => ({
    name: node.name,
    instanceType: labelOf(node, 'instanceType'),
    size: node.allocatable,
  }));
}
