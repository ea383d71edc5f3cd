/**
 * Chooses new nodes with which a cluster has room for the outages of its reserve. Survival depends on the set of nodes,
 * and hardly on the placement. The choice is generous, since the search then drops the nodes that it does not need.
 */
import { checkRule } from '../check/index.ts';
import { type IndexedSnapshot, indexSnapshot } from '../check/indexed-snapshot.ts';
import { choosesNode } from '../check/node-affinity.ts';
import { beyondHelp, type Outage, outagesAt } from '../check/outages.ts';
import { idleNodes, Scenarios } from '../check/reserve-scenarios.ts';
import type { NewPod } from '../check/simulated-scheduler.ts';
import { inForce } from '../options/in-force.ts';
import { openedName, poolNameOf } from '../options/openable.ts';
import type { ResolvedOptions } from '../options.ts';
import { schedulerTerms } from '../scheduling/borders.ts';
import { untolerated } from '../scheduling/node-selection.ts';
import type { OpenablePool } from '../snapshot/node-groups.ts';
import { outageLevels, type PlaceLevel } from '../snapshot/reserve.ts';
import type { Snapshot } from '../snapshot.ts';

/** Rounds of new nodes for one outage, and those in a row that may place no further pod, as under a spread. */
const ROUNDS = { most: 40, idle: 2 };
/** The Pending pods by which the types are compared. */
const SAMPLE = 200;

export function missingNodes(snapshot: Snapshot, options: ResolvedOptions): string[] {
  const market = new Market(snapshot, options);
  let rented: string[] = [];
  for (const level of outageLevels(options.reserve))
    for (const { place } of outagesAt(market.offers, level))
      rented = market.enoughFor(level, place, rented) ?? rented;
  return rented;
}

class Market {
  /** The cluster with one node of every pool. */
  readonly offers: IndexedSnapshot;
  readonly #snapshot: Snapshot;
  readonly #options: ResolvedOptions;
  readonly #pools: readonly OpenablePool[];
  readonly #withOffers: Scenarios;
  /** Pools that a limit on their group, or on types, rules out. */
  readonly #barred = new Set<OpenablePool>();

  constructor(snapshot: Snapshot, options: ResolvedOptions) {
    this.#snapshot = snapshot;
    this.#options = options;
    // Room on spot nodes can vanish at any time.
    this.#pools = (options.openable ?? []).filter(
      ({ count, capacityType }) => count > 0 && capacityType !== 'spot',
    );
    [this.offers, this.#withOffers] = this.#clusterWith(this.#pools.map(({ name }) => openedName(name, 1)));
  }

  /** These nodes and further ones with which the place can be lost. Undefined if the pools do not suffice. */
  enoughFor(level: PlaceLevel, place: string, start: readonly string[]): string[] | undefined {
    const outageIn = (indexed: IndexedSnapshot) =>
      outagesAt(indexed, level).find((one) => one.place === place);
    const outage = outageIn(this.offers) as Outage;
    const stuck = beyondHelp(outage, this.#withOffers);
    let rented = [...start];
    let fewest = Number.POSITIVE_INFINITY;
    for (let round = 0, idle = 0; round < ROUNDS.most; round++) {
      const [indexed, cluster] = this.#clusterWith(rented);
      const lost = outageIn(indexed);
      const pending = lost ? cluster.afterLoss(lost, stuck).pending : [];
      if (pending.length === 0) return rented;
      idle = pending.length < fewest ? 0 : idle + 1;
      fewest = Math.min(fewest, pending.length);
      const more = idle > ROUNDS.idle ? rented : this.#withMoreFor(pending, outage, rented);
      if (more.length === rented.length) break;
      rented = more;
    }
    return undefined;
  }

  /** Adds nodes in every other place, so that the places stay even. They hold about half of the pods. */
  #withMoreFor(
    pending: readonly NewPod[],
    { level, nodes: lost }: Outage,
    start: readonly string[],
  ): string[] {
    const places = this.offers.placesAt(level);
    const step = Math.ceil(pending.length / SAMPLE);
    const sample = pending.filter((_, i) => i % step === 0);
    const useful = this.#pools
      .map((pool) => ({ pool, node: this.offers.findNode(openedName(pool.name, 1)) as number }))
      .filter(({ node }) => !lost.has(node) && places[node] !== undefined)
      .map(({ pool, node }) => ({ pool, place: places[node], pods: this.#fitting(sample, node) }))
      .filter(({ pods }) => pods > 0)
      .sort((a, b) => Number(a.pool.pricePerHour) / a.pods - Number(b.pool.pricePerHour) / b.pods);
    const byPlace = Map.groupBy(useful, ({ place }) => place);
    let rented = [...start];
    for (const offers of byPlace.values())
      for (const { pool, pods } of offers) {
        const more = this.#withSome(pool, Math.ceil(pending.length / pods / byPlace.size / 2), rented);
        if (!more) continue;
        rented = more;
        break;
      }
    return rented;
  }

  /** Adds up to so many nodes of a pool. Undefined if it may add none. */
  #withSome(pool: OpenablePool, wanted: number, rented: readonly string[]): string[] | undefined {
    const taken = rented.filter((name) => poolNameOf(name) === pool.name).length;
    for (
      let length = Math.min(wanted, pool.count - taken);
      length > 0 && !this.#barred.has(pool);
      length >>= 1
    ) {
      const more = [...rented, ...Array.from({ length }, (_, i) => openedName(pool.name, taken + i + 1))];
      if (this.#isAllowed(more)) return more;
    }
    this.#barred.add(pool);
    return undefined;
  }

  #isAllowed(newNodes: string[]): boolean {
    if (!this.#snapshot.alternatives?.limits?.length && !this.#options.typesPerGroup) return true;
    const options = { ...this.#optionsWith(newNodes), reserve: { newNodes } };
    const claim = { slots: [], reserve: { nodes: newNodes.map((node) => ({ node })) } };
    return (['group-limit', 'types-per-group'] as const).every(
      (rule) => checkRule(rule, this.#snapshot, options, claim).length === 0,
    );
  }

  /** How many of the pods an empty node takes, by their requests, selectors and tolerations. */
  #fitting(pods: readonly NewPod[], node: number): number {
    const { nodes, workloads, resources, allocatable } = this.offers;
    const free = allocatable.slice(node * resources.length, (node + 1) * resources.length);
    let count = 0;
    for (const { workload } of pods) {
      const facts = { ...workloads[workload], nodeTerms: schedulerTerms(workloads[workload].nodeTerms) };
      if (facts.requests.some(({ resource, units }) => units > (free[resource] ?? units))) continue;
      if (!choosesNode(facts, nodes[node]) || untolerated(nodes[node].taints, facts.tolerations)) continue;
      for (const { resource, units } of facts.requests) free[resource] &&= free[resource] - units;
      count += 1;
    }
    return count;
  }

  /** The options whose pools hold just these nodes. */
  #optionsWith(rented: readonly string[]): ResolvedOptions {
    const byPool = Map.groupBy(rented, poolNameOf);
    const openable = this.#pools.flatMap((pool) => {
      const count = byPool.get(pool.name)?.length;
      return count ? { ...pool, count } : [];
    });
    return { ...this.#options, openable };
  }

  #clusterWith(rented: readonly string[]): [IndexedSnapshot, Scenarios] {
    const options = this.#optionsWith(rented);
    const indexed = indexSnapshot(inForce(this.#snapshot, options, rented));
    return [indexed, new Scenarios(indexed, options, [], idleNodes(indexed, options).union(new Set(rented)))];
  }
}
