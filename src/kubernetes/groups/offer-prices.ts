import { formatMoney, money } from '../../model/decimal.ts';
import { DEFAULT_CURRENCY, type Snapshot } from '../../model/snapshot.ts';
import { builtInType } from '../machines/built-in.ts';
import { PRICE_LISTS } from '../machines/machine-type.ts';
import { normalizeCapacityType } from '../nodes/capacity-type.ts';
import { estimatePrice, RATES } from '../nodes/estimate.ts';
import type { ClusterNode } from '../nodes/node.ts';
import { folded, matchingRows, normalizeOs, type PriceRow } from '../prices.ts';
import { GPU, type InstanceType } from './instance-types.ts';
import type { Site } from './sites.ts';

export type OfferPrice = { amount: string; isEstimated: boolean } | { missing: string };

/** Prices of new nodes. A doubt raises the price or leaves the type out, so that it never becomes a saving. */
export class OfferPrices {
  readonly #nodePrices: ReadonlyMap<string, string>;
  readonly #byType: ReadonlyMap<string, readonly PriceRow[]>;
  /** The factor for estimated prices; undefined where they cannot be compared with the node prices. */
  readonly #scale: number | undefined;
  /** Whether rows without an `os` also hold for Windows. */
  readonly #isOsNeutral: boolean;
  readonly #warn: (text: string) => void;
  readonly #estimates = new Map<string, string>();

  /** @param rows those of the catalog, then those of the price file */
  constructor(
    rows: readonly PriceRow[],
    snapshot: Snapshot,
    workers: readonly ClusterNode[],
    warn: (text: string) => void,
  ) {
    this.#warn = warn;
    this.#byType = Map.groupBy(rows, ({ instanceType }) => folded(instanceType));
    this.#nodePrices = new Map(
      snapshot.nodes.flatMap(({ name, pricePerHour }) =>
        pricePerHour === undefined ? [] : [[name, `${pricePerHour}`]],
      ),
    );
    const ratios = workers
      .filter(
        (node) =>
          builtInType(node.instanceType) && node.capacityType === 'on-demand' && !node.capacity.get(GPU),
      )
      .map(
        ({ name, capacity, os, instanceType }) =>
          Number(this.#nodePrices.get(name)) / Number(estimatePrice(capacity, 'on-demand', os, instanceType)),
      )
      .filter((ratio) => ratio > 0)
      .sort((a, b) => a - b);
    const median = ratios.at(ratios.length >> 1);
    // A discount on the running types need not cover other types, but a more expensive region affects them
    // all.
    this.#scale =
      (snapshot.currency ?? DEFAULT_CURRENCY) === DEFAULT_CURRENCY ? Math.max(1, median ?? 1) : median;
    this.#isOsNeutral =
      !rows.some(({ os }) => normalizeOs(os ?? '') === 'windows') &&
      workers.some(
        (node) =>
          node.os === 'windows' &&
          matchingRows(this.#rowsOf(node.instanceType), node).some(
            ({ pricePerHour }) => Number(pricePerHour) === Number(this.#nodePrices.get(node.name)),
          ),
      );
  }

  /** @param mayEstimateSpot whether a type without a spot row gets the usual share of its on-demand price */
  of(type: InstanceType, site: Site, mayEstimateSpot: boolean): OfferPrice {
    const rows = this.#rowsOf(type.name);
    const listed = this.#listed(rows, type, site);
    const found = listed ?? this.#estimated(rows, type, site, mayEstimateSpot);
    const running = this.#running(type, site);
    if (running === undefined) return found;
    if ('missing' in found)
      return listed || rows.length > 0 ? found : { amount: running, isEstimated: false };
    if (!found.isEstimated && Number(found.amount) >= Number(running)) return found;
    // A type must have a single price, or a node would be replaced by an identical one.
    if (!found.isEstimated)
      this.#warn(
        `The catalog prices ${type.name} at ${found.amount}, but a running node of that type costs ${running}. The higher price is used.`,
      );
    return { amount: running, isEstimated: false };
  }

  /** The note that goes with estimated offers. */
  describeEstimate({ builtIn }: InstanceType): string {
    const list = builtIn && PRICE_LISTS[builtIn.cloud];
    const source = list ? `list prices in ${list.region} of ${list.date}` : 'their sizes';
    const scale = this.#scale?.toFixed(2) ?? '1.00';
    const scaled = scale === '1.00' ? '' : `, times ${scale} to match the running nodes`;
    return `Prices of new nodes are estimated from ${source}${scaled}. For current ones, run restow prices --catalog.`;
  }

  #rowsOf(name = ''): readonly PriceRow[] {
    return (this.#byType.get(folded(name)) ?? []).filter(({ pricePerHour }) => pricePerHour !== undefined);
  }

  #listed(rows: readonly PriceRow[], { name }: InstanceType, site: Site): OfferPrice | undefined {
    const matching = matchingRows(rows, site);
    if (matching.length === 0) return undefined;
    if (site.os === 'windows' && matching[0].os === undefined && !this.#isOsNeutral)
      return { missing: 'they have no Windows price' };
    const amounts = matching.map(({ pricePerHour = 0 }) => Number(pricePerHour));
    if (amounts.includes(0)) return { missing: 'their price is 0' };
    const highest = Math.max(...amounts);
    if (amounts.some((amount) => amount !== highest))
      this.#warn(`There are several prices for ${name}. The highest is used for new nodes.`);
    return { amount: `${matching[amounts.indexOf(highest)].pricePerHour}`, isEstimated: false };
  }

  #estimated(
    rows: readonly PriceRow[],
    type: InstanceType,
    site: Site,
    mayEstimateSpot: boolean,
  ): OfferPrice {
    const onDemand =
      site.capacityType === 'spot' && mayEstimateSpot && site.os === 'linux'
        ? this.#listed(rows, type, { ...site, capacityType: 'on-demand' })
        : undefined;
    if (
      onDemand &&
      'amount' in onDemand &&
      !rows.some(({ capacityType = '' }) => normalizeCapacityType(capacityType) === 'spot')
    )
      return { amount: formatMoney((money(onDemand.amount) * RATES.spotPercent) / 100n), isEstimated: true };
    // A type that the catalog prices elsewhere, or in another way, may not exist here.
    if (type.rows.some(({ pricePerHour }) => pricePerHour !== undefined) && type.running.length === 0)
      return {
        missing: `they have no ${site.capacityType} price for ${site.os} in ${site.region ?? site.zone ?? 'this region'}`,
      };
    if (site.capacityType === 'spot' && !mayEstimateSpot) return { missing: 'they have no spot price' };
    // Flat rates are far off for burstable, GPU and metal types.
    if (this.#scale === undefined || (type.kind && !type.builtIn)) return { missing: 'they have no price' };
    const key = `${type.name} ${site.capacityType} ${site.os}`;
    let amount = this.#estimates.get(key);
    if (amount === undefined) {
      const estimate = Number(estimatePrice(type.capacity, site.capacityType, site.os, type.name));
      amount = formatMoney(money((estimate * this.#scale).toFixed(6)));
      this.#estimates.set(key, amount);
    }
    return { amount, isEstimated: true };
  }

  #running({ running, capacity }: InstanceType, site: Site): string | undefined {
    if (running.length === 0) return undefined;
    const alike = running.filter(
      (node) => node.os === site.os && node.capacityType === site.capacityType && node.region === site.region,
    );
    // Google bills attached GPUs on top of the type.
    const plain = alike.filter((node) => capacity.get(GPU) || !node.capacity.get(GPU));
    const nodes = plain.length > 0 ? plain : alike;
    const here = nodes.filter(({ zone }) => zone === site.zone);
    return (here.length > 0 ? here : nodes)
      .flatMap(({ name }) => this.#nodePrices.get(name) ?? [])
      .reduce<string | undefined>(
        (most, price) => (Number(price) > Number(most ?? 0) ? price : most),
        undefined,
      );
  }
}
