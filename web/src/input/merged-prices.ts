/** Price files add up. Where two price the same node, type or traffic, the later one wins. */

import { ReadError } from '../../../src/input/read-error.ts';
import { likelyMachine } from '../../../src/kubernetes/groups/hardware.ts';
import { hardwareOfSnapshot } from '../../../src/kubernetes/groups/inventory.ts';
import { builtInType } from '../../../src/kubernetes/machines/built-in.ts';
import { folded } from '../../../src/kubernetes/machines/names.ts';
import { normalizeCapacityType } from '../../../src/kubernetes/objects/capacity-type.ts';
import type { ClusterNode } from '../../../src/kubernetes/objects/node.ts';
import type { PriceRow } from '../../../src/kubernetes/settings.ts';
import type { OpenablePool } from '../../../src/model/snapshot/node-groups.ts';
import { DEFAULT_CURRENCY, type Snapshot } from '../../../src/model/snapshot.ts';
import { noPriceMatches } from '../../../src/planning/price-mistakes.ts';
import type { PriceBook } from '../../../src/prices/format.ts';
import { settle } from '../../../src/prices/readings.ts';
import { matches, matchingRows, normalizeOs, PLACE_FIELDS, pricedRows } from '../../../src/prices/rows.ts';
import { payable } from '../../../src/prices/sustained-use.ts';
import { namedPools } from '../../../src/prices/write.ts';

export interface PriceFile {
  readonly name: string;
  readonly book: PriceBook;
}

/** @param cluster has the nodes and pools, without which a price by name and one by type cannot be compared @throws ReadError */
export function mergedPrices(
  files: readonly PriceFile[],
  {
    snapshot,
    pools,
    catalog,
  }: { snapshot: Snapshot; pools?: readonly OpenablePool[] | undefined; catalog?: PriceBook | undefined },
  warn: (text: string) => void,
): PriceBook {
  const { nodes } = hardwareOfSnapshot(snapshot);
  const machines = [...nodes, ...namedPools(snapshot, pools).map(likelyMachine)];
  const sized = snapshot.nodes.map(({ name, allocatable }, i) => ({
    name,
    instanceType: nodes[i].instanceType,
    size: allocatable,
  }));
  // The prices that the cluster has already would hide a file that matches nothing.
  const offered = (snapshot.alternatives?.offers ?? []).map(({ pool }) => likelyMachine(pool));
  const unpriced = [...machines, ...offered].map((machine) => ({ ...machine, statedPrice: undefined }));
  const currencyOf = (book: PriceBook): string => book.currency ?? snapshot.currency ?? DEFAULT_CURRENCY;
  const currency = currencyOf(files[0].book);
  const books = files.map(({ name, book: given }) => {
    if (currencyOf(given) !== currency)
      throw new ReadError(
        `${name}: its prices are in ${currencyOf(given)}, and those of ${files[0].name} are in ${currency}`,
      );
    const { book, notice, doubt } = settle(given, sized, currency);
    if (doubt) throw new ReadError(`${name}: ${doubt}`);
    const [unmatched] = noPriceMatches(unpriced, { ...book, catalog });
    if (unmatched && !pricesNewNodes(book, machines)) throw new ReadError(`${name}: ${unmatched.message}`);
    if (notice) warn(`${name}: ${notice}`);
    return book;
  });
  const isAgreed = books.every(({ sustainedUse }) => sustainedUse === books[0].sustainedUse);
  return books
    .map((book) => (isAgreed ? book : withoutListFlag(book, machines)))
    .reduce((earlier, later) => merged(earlier, later, machines));
}

/** Whether a row prices a real type in a place of the cluster. The offers are a shortlist, which that price may change. */
function pricesNewNodes({ prices = [] }: PriceBook, machines: readonly ClusterNode[]): boolean {
  const running = new Set(machines.map(({ instanceType = '' }) => folded(instanceType)));
  return prices.some(
    (row) =>
      (builtInType(row.instanceType) || running.has(folded(row.instanceType))) &&
      machines.some((machine) => PLACE_FIELDS.every((field) => matches(row, field, machine))),
  );
}

/** The same prices without the file's `sustainedUse`, which would also apply to those of other files. */
function withoutListFlag({ sustainedUse, ...book }: PriceBook, machines: readonly ClusterNode[]): PriceBook {
  if (!sustainedUse) return book;
  const byName = new Map(machines.map((machine) => [machine.name, machine]));
  const named = Object.entries(book.nodePrices ?? {}).map(([name, price]) => {
    const machine = byName.get(name);
    return [name, machine ? payable(`${price}`, true, machine).pricePerHour : price];
  });
  return {
    ...book,
    nodePrices: Object.fromEntries(named),
    prices: book.prices?.map((row) => ({ sustainedUse, ...row })),
  };
}

/** Commitments have no key, and a second copy would double them. So a later list replaces the earlier one. */
function merged(earlier: PriceBook, later: PriceBook, machines: readonly ClusterNode[]): PriceBook {
  const laterRows = pricedRows(later.prices ?? []);
  const rowsFor = (machine: ClusterNode): PriceRow[] =>
    matchingRows(laterRows(machine.instanceType), machine);
  // A name outranks a row, and so does an annotation.
  const repriced = machines.filter(
    (machine) => rowsFor(machine).length > 0 && machine.statedPrice === undefined,
  );
  const repricedNames = new Set(repriced.map(({ name }) => name));
  const named = [
    ...Object.entries(earlier.nodePrices ?? {}).filter(([name]) => !repricedNames.has(name.trim())),
    ...Object.entries(later.nodePrices ?? {}),
  ];
  const rows = [
    ...(earlier.prices ?? []).filter((row) => !laterRows(row.instanceType).some((each) => covers(each, row))),
    ...(later.prices ?? []),
  ];
  // An earlier row that is more specific in another field would still win for these machines.
  const allRows = pricedRows(rows);
  const exact = repriced
    .filter((machine) =>
      matchingRows(allRows(machine.instanceType), machine).some((row) => !rowsFor(machine).includes(row)),
    )
    .flatMap((machine) =>
      rowsFor(machine).map((row) => ({
        ...row,
        region: machine.region ?? row.region,
        zone: machine.zone,
        os: machine.os,
      })),
    );
  const traffic = [...(earlier.trafficPrices ?? []), ...(later.trafficPrices ?? [])];
  const { nodePrices: _, prices: __, ...terms } = { ...earlier, ...later };
  return {
    ...terms,
    ...(named.length > 0 && { nodePrices: Object.fromEntries(named) }),
    ...(rows.length > 0 && { prices: [...rows, ...exact] }),
    ...(traffic.length > 0 && {
      trafficPrices: [
        ...new Map(traffic.map((each) => [JSON.stringify([each.from, each.to]), each])).values(),
      ],
    }),
  };
}

/** Whether a row prices every machine that another row of its type does. */
function covers(row: PriceRow, other: PriceRow): boolean {
  const capacityOf = ({ capacityType = 'on-demand' }: PriceRow): unknown =>
    normalizeCapacityType(capacityType);
  return (
    capacityOf(row) === capacityOf(other) &&
    PLACE_FIELDS.every((field) => {
      const spelt = field === 'os' ? normalizeOs : folded;
      const value = row[field];
      return value === undefined || spelt(value) === spelt(other[field] ?? '');
    })
  );
}
