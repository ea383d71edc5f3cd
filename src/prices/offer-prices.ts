import { ReadError } from '../input/read-error.ts';
import type { CatalogSource } from '../kubernetes/groups/catalog.ts';
import type { OfferPrice, OfferPricing } from '../kubernetes/groups/group-offers.ts';
import { GPU, type InstanceType, isGpuNode } from '../kubernetes/groups/instance-types.ts';
import type { Site } from '../kubernetes/groups/sites.ts';
import { builtInType } from '../kubernetes/machines/built-in.ts';
import { PRICE_LISTS } from '../kubernetes/machines/machine-type.ts';
import { cloudOfType } from '../kubernetes/machines/names.ts';
import { normalizeCapacityType } from '../kubernetes/objects/capacity-type.ts';
import { cloudOf } from '../kubernetes/objects/cloud-regions.ts';
import type { ClusterNode } from '../kubernetes/objects/node.ts';
import type { PriceRow } from '../kubernetes/settings.ts';
import { formatMoney, money } from '../model/decimal.ts';
import { isEstimate } from '../model/snapshot/price-source.ts';
import { DEFAULT_CURRENCY, type Node, type Snapshot } from '../model/snapshot.ts';
import { memoized } from '../model/values/memoized.ts';
import { estimatePrice, RATES } from './estimate.ts';
import { PriceLevels, SAFETY_MARGIN } from './price-levels.ts';
import { matchingRows, normalizeOs, pricedRows } from './rows.ts';
import type { PriceSources } from './sources.ts';
import { earnsDiscount, payable } from './sustained-use.ts';

/** A price before any discount. */
type Quote =
  { amount: string; isEstimated: boolean; isList: boolean } | Extract<OfferPrice, { missing: string }>;
type Twin = Extract<Quote, { amount: string }> & { pricePerHour: string };

/** Prices of new nodes. A doubt raises the price or leaves the type out, so that it never becomes a saving. */
class OfferPrices implements OfferPricing {
  readonly #nodes: ReadonlyMap<string, Node>;
  /** Offers are compared with the running nodes at list prices, and discounted afterwards. */
  readonly #nodePrices: ReadonlyMap<string, string>;
  readonly #rowsOf: ReturnType<typeof pricedRows>;
  readonly #estimatedNodes: ReadonlySet<ClusterNode>;
  /** Whether all running nodes have list prices. Estimates follow those, so they are list prices too. */
  readonly #areListPrices: boolean;
  /** Without this assumption, a node's list price stands beside some other discount, which new nodes do not get. */
  readonly #hasDiscounts: boolean;
  readonly #levels: PriceLevels;
  readonly #clusterLevels: PriceLevels;
  /** The purchase options for which a node in the region has a real price. */
  readonly #statedOptions: ReadonlySet<string>;
  /** Whether rows without an `os` also hold for Windows. */
  readonly #isOsNeutral: boolean;
  /** Many small providers have no spot nodes, so only a row of prices offers theirs. */
  readonly #sellsSpot: boolean;
  /** Other clouds may name their types like those of AWS, as in OpenStack's `m1.medium`. */
  readonly #isOtherCloud: boolean;
  readonly #warn: (text: string) => void;
  /** By purchase option, operating system and type. Sites share these estimates. */
  readonly #estimates = memoized((_capacityType: string) =>
    memoized((_os: string) => new Map<string, string>()),
  );

  /**
   * @param rows those of the catalog, then those of the price file
   * @param workers those in the region of the new nodes
   * @param cluster the workers of all regions
   */
  constructor(
    rows: readonly PriceRow[],
    snapshot: Snapshot,
    workers: readonly ClusterNode[],
    warn: (text: string) => void,
    cluster: readonly ClusterNode[] = workers,
  ) {
    this.#warn = warn;
    this.#sellsSpot = workers.some(
      (node) => node.capacityType === 'spot' || cloudOf(node) || !node.instanceType,
    );
    this.#isOtherCloud = isOtherCloud(workers);
    this.#rowsOf = pricedRows(rows);
    this.#nodes = new Map(snapshot.nodes.map((node) => [node.name, node]));
    this.#nodePrices = new Map(
      snapshot.nodes.flatMap(({ name, pricePerHour, listPricePerHour = pricePerHour }) =>
        listPricePerHour === undefined ? [] : [[name, `${listPricePerHour}`]],
      ),
    );
    const { estimatedPrices, sustainedUse = false } = snapshot.assumptions ?? {};
    this.#hasDiscounts = sustainedUse;
    const isPriced = ({ name }: ClusterNode): boolean => this.#nodePrices.has(name);
    this.#estimatedNodes = new Set(
      cluster.filter(
        (node) => estimatedPrices && (!isPriced(node) || isEstimate(this.#nodes.get(node.name) ?? {})),
      ),
    );
    this.#areListPrices =
      sustainedUse && cluster.every((node) => !earnsDiscount(node) || !isPriced(node) || this.#isList(node));
    const levelsOf = (nodes: readonly ClusterNode[]): PriceLevels =>
      new PriceLevels(
        nodes.map((node) => ({
          node,
          price: Number(this.#nodePrices.get(node.name)),
          isEstimated: this.#estimatedNodes.has(node),
          isList: this.#isList(node),
          onDemandPrice: this.#onDemandPriceOf(node),
        })),
        snapshot,
        this.#areListPrices,
      );
    this.#levels = levelsOf(workers);
    this.#clusterLevels = workers.length < cluster.length ? levelsOf(cluster) : this.#levels;
    const stated = workers.filter(
      (node) =>
        Number(this.#nodePrices.get(node.name)) > 0 && !this.#estimatedNodes.has(node) && !isGpuNode(node),
    );
    this.#statedOptions = new Set(stated.map(({ capacityType }) => capacityType));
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

  of(type: InstanceType, site: Site, mayEstimateSpot: boolean): OfferPrice {
    const quote = this.#quote(type, site, mayEstimateSpot);
    if ('missing' in quote) return quote;
    const { amount, isEstimated, isList } = quote;
    return { amount, isEstimated, payable: payable(amount, isList, { ...site, instanceType: type.name }) };
  }

  #quote(type: InstanceType, site: Site, mayEstimateSpot: boolean): Quote {
    const rows = this.#rowsOf(type.name);
    const listed = this.#listed(rows, type, site);
    const found = listed ?? this.#estimated(rows, type, site, mayEstimateSpot && this.#sellsSpot);
    const twin = this.#running(type, site);
    if (twin === undefined) return found;
    const running = twin.amount;
    if ('missing' in found && !found.flatRate && (listed || rows.length > 0)) return found;
    if (listed && 'amount' in listed) {
      const { pricePerHour } = payable(listed.amount, listed.isList, { ...site, instanceType: type.name });
      if (Number(pricePerHour) >= Number(twin.pricePerHour)) return listed;
      // A type must have a single price, or a node would be replaced by an identical one.
      this.#warn(
        `The catalog prices ${type.name} at ${listed.amount}, but a running node of that type costs ${running}. The higher price is used.`,
      );
    } else if (twin.isEstimated) {
      const amount = this.#raised(running, found, type, site);
      if (Number(amount) > Number(running)) return { amount, isEstimated: true, isList: twin.isList };
    }
    return { amount: running, isEstimated: false, isList: twin.isList };
  }

  #isList({ name }: ClusterNode): boolean {
    return this.#hasDiscounts && this.#nodes.get(name)?.listPricePerHour !== undefined;
  }

  get isSpotOverpriced(): boolean {
    return this.#levels.isSpotOverpriced;
  }

  describeEstimate({ builtIn, kind }: InstanceType): string {
    const list = builtIn && PRICE_LISTS[builtIn.cloud];
    const source = list ? `list prices in ${list.region} of ${list.date}` : 'their sizes';
    const scale = this.#level('on-demand', (levels) => levels.onDemand())?.toFixed(2) ?? '1.00';
    const spotScale = this.#level('spot', (levels) => levels.spot(kind === 'gpu'))?.toFixed(2) ?? scale;
    const factors = [
      scale !== '1.00' && `times ${scale}`,
      spotScale !== scale && `times ${spotScale} for spot nodes`,
    ].filter(Boolean);
    const scaled = factors.length > 0 ? `, ${factors.join(', and ')} to match the running nodes` : '';
    return `Prices of new nodes are estimated from ${source}${scaled}. For current ones, run restow prices --catalog.`;
  }

  describeMargin(spotTypes: readonly InstanceType[]): string | undefined {
    const causes = [
      spotTypes.some(({ kind }) => this.#levels.hasSpotMargin(kind === 'gpu')) && 'spot nodes',
      this.#levels.hasArmMargin && 'unknown Arm families',
    ].filter(Boolean);
    return causes.length > 0
      ? `Estimated prices of new nodes include a safety factor of ${SAFETY_MARGIN}, because list prices say little about ${causes.join(' and ')}. That may hide a saving. A catalog with prices removes the factor.`
      : undefined;
  }

  /** The estimate of a running type rises like any other, or plans would move to the type that has no real price. */
  #raised(running: string, found: Quote, type: InstanceType, site: Site): string {
    const amount = scaled(running, this.#levelOf(type, site));
    const isHigher =
      site.capacityType === 'spot' && 'amount' in found && Number(found.amount) > Number(amount);
    return isHigher ? found.amount : amount;
  }

  #levelOf({ name, kind }: InstanceType, { capacityType, os }: Site): number | undefined {
    return this.#level(capacityType, (levels) =>
      capacityType === 'spot' ? levels.spot(kind === 'gpu') : levels.onDemand(name, os),
    );
  }

  /** A region without real prices is not cheaper than the cluster, or plans would move there. */
  #level(capacityType: string, factorIn: (levels: PriceLevels) => number | undefined): number | undefined {
    const own = factorIn(this.#levels);
    if (own && this.#statedOptions.has(capacityType)) return own;
    return Math.max(own ?? 0, factorIn(this.#clusterLevels) ?? 0) || undefined;
  }

  #onDemandPriceOf(node: ClusterNode): number | undefined {
    if (node.capacityType !== 'spot' || node.os !== 'linux') return undefined;
    const [row] = matchingRows(this.#rowsOf(node.instanceType), { ...node, capacityType: 'on-demand' });
    return Number(row?.pricePerHour) || undefined;
  }

  #listed(rows: readonly PriceRow[], { name }: InstanceType, site: Site): Quote | undefined {
    const matching = matchingRows(rows, site);
    if (matching.length === 0) return undefined;
    if (site.os === 'windows' && matching[0].os === undefined && !this.#isOsNeutral)
      return { missing: 'they have no Windows price' };
    const amounts = matching.map(({ pricePerHour = 0 }) => Number(pricePerHour));
    if (amounts.includes(0)) return { missing: 'their price is 0' };
    const highest = Math.max(...amounts);
    if (amounts.some((amount) => amount !== highest))
      this.#warn(`There are several prices for ${name}. The highest is used for new nodes.`);
    const { pricePerHour, sustainedUse: isList = this.#areListPrices } = matching[amounts.indexOf(highest)];
    return { amount: `${pricePerHour}`, isEstimated: false, isList };
  }

  #estimated(rows: readonly PriceRow[], type: InstanceType, site: Site, mayEstimateSpot: boolean): Quote {
    const onDemand =
      site.capacityType === 'spot' && mayEstimateSpot && site.os === 'linux'
        ? this.#listed(rows, type, { ...site, capacityType: 'on-demand' })
        : undefined;
    if (
      onDemand &&
      'amount' in onDemand &&
      !rows.some(({ capacityType = '' }) => normalizeCapacityType(capacityType) === 'spot')
    ) {
      const usual = formatMoney((money(onDemand.amount) * RATES.spotPercent) / 100n);
      const amount = scaled(
        usual,
        this.#level('spot', (levels) => levels.spotFromStated(type.kind === 'gpu')),
      );
      return { amount, isEstimated: true, isList: false };
    }
    // A type that the catalog prices elsewhere, or in another way, may not exist here.
    if (type.rows.some(({ pricePerHour }) => pricePerHour !== undefined) && type.running.length === 0)
      return {
        missing: `they have no ${site.capacityType} price for ${site.os} in ${site.region ?? site.zone ?? 'this region'}`,
      };
    if (site.capacityType === 'spot' && !mayEstimateSpot) return { missing: 'they have no spot price' };
    const level = this.#levelOf(type, site);
    // Flat rates are far off for burstable, GPU and metal types.
    if (!level || (type.kind && !type.builtIn)) return { missing: 'they have no price' };
    const estimates = this.#estimates(site.capacityType)(site.os);
    let amount = estimates.get(type.name);
    if (amount === undefined) {
      const estimate = Number(estimatePrice(type.capacity, site.capacityType, site.os, type.name)?.amount);
      amount = rounded(estimate * level);
      estimates.set(type.name, amount);
    }
    // A flat rate cannot compete with the list prices of the same cloud.
    if (!type.builtIn && cloudOfType(type.name) && !this.#isOtherCloud)
      return { missing: 'they have no price', flatRate: amount };
    return { amount, isEstimated: true, isList: this.#areListPrices };
  }

  /** The highest price of such a node in the cluster. */
  #running({ running, capacity }: InstanceType, site: Site): Twin | undefined {
    if (running.length === 0) return undefined;
    const alike = running.filter(
      (node) => node.os === site.os && node.capacityType === site.capacityType && node.region === site.region,
    );
    // Google bills attached GPUs on top of the type.
    const plain = alike.filter((node) => capacity.get(GPU) || !node.capacity.get(GPU));
    const nodes = plain.length > 0 ? plain : alike;
    const here = nodes.filter(({ zone }) => zone === site.zone);
    const twins = here.length > 0 ? here : nodes;
    const priceOf = (node: ClusterNode | undefined): number =>
      Number(this.#nodes.get(node?.name ?? '')?.pricePerHour ?? 0);
    const dearest = twins.reduce<ClusterNode | undefined>(
      (most, node) => (priceOf(node) > priceOf(most) ? node : most),
      undefined,
    );
    if (!dearest) return undefined;
    const pricePerHour = `${this.#nodes.get(dearest.name)?.pricePerHour}`;
    return {
      amount: `${this.#nodePrices.get(dearest.name)}`,
      pricePerHour,
      isList: this.#isList(dearest),
      isEstimated: twins.every((node) => this.#estimatedNodes.has(node)),
    };
  }
}

function isOtherCloud(workers: readonly ClusterNode[]): boolean {
  const ids = workers
    .map(({ object }) => object.claimed.at('spec').at('providerID').raw)
    .filter((id) => typeof id === 'string');
  return (
    ids.some(Boolean) &&
    !ids.some((id) => /^(aws|azure|gce):/.test(id)) &&
    !workers.some(({ instanceType }) => builtInType(instanceType))
  );
}

function scaled(amount: string, factor = 1): string {
  return factor === 1 ? amount : rounded(Number(amount) * factor);
}

function rounded(amount: number): string {
  return formatMoney(money(amount.toFixed(6)));
}

/**
 * The rows of the types on offer, and the prices of new nodes in each region.
 * @param snapshot has the prices of its nodes
 * @throws ReadError if the catalog is in another currency
 */
export function offerPricing(
  snapshot: Snapshot,
  book: PriceSources,
  catalog: PriceSources = book,
): { rows: readonly PriceRow[] } & Pick<CatalogSource, 'pricesIn'> {
  const { prices: rows = [], currency } = catalog;
  const expected = snapshot.currency ?? DEFAULT_CURRENCY;
  if (currency !== undefined && currency !== expected)
    throw new ReadError(`the catalog is in ${currency}, the node prices are in ${expected}`);
  const flagged = ({ prices = [], sustainedUse = book.sustainedUse }: PriceSources): PriceRow[] =>
    prices.map((row) => ({ ...row, sustainedUse: row.sustainedUse ?? sustainedUse }));
  const listed = pricedRows(rows);
  // The price file fills in the types that the catalog lists without a price.
  const all = [
    ...flagged(catalog),
    ...flagged(book).filter(({ instanceType }) => listed(instanceType).length === 0),
  ];
  return {
    rows,
    pricesIn: (workers, cluster, warn) => new OfferPrices(all, snapshot, workers, warn, cluster),
  };
}
