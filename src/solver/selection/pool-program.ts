import { mayArrive, released } from '../../model/problem.ts';
import type { Mip } from '../core/mip.ts';
import { Program } from '../ilp/program.ts';
import { Sum } from '../ilp/sum.ts';
import { type EndLimit, endLimits } from '../side-rules/end-limits.ts';
import type { Fleet } from './fleet.ts';
import type { Inequality } from './inequality.ts';
import type { Pool } from './pools.ts';
import { fewestPerZone } from './rule-cuts.ts';

/** One node of a column in the program. */
interface Bin {
  readonly column: number;
  readonly node: number;
  /** The variable that says whether it is in use. */
  readonly used: number;
  /** Requests of the replicas that end there, by resource. */
  readonly loads: Sum[];
}

/**
 * The final placement of one pool as an integer program, with whole replicas: capacity per node, anti-affinity and
 * spread. It minimizes node prices and moves. Slots, latency and the reserve are left out, so it is a relaxation.
 */
export class PoolProgram {
  readonly mip: Mip;
  /** Money units in one unit of the objective. */
  readonly unit: number;
  readonly #fleet: Fleet;
  readonly #program: Program;
  readonly #bins: Bin[] = [];
  readonly #cost = new Sum();

  /**
   * @param cutoff money units that some plan spends on the pool, which limits the new nodes worth listing
   * @throws TooLarge with more than `nonZeros` coefficients
   */
  constructor(fleet: Fleet, pool: Pool, cutoff: number, nonZeros: number) {
    const { problem, available } = fleet;
    this.#fleet = fleet;
    this.#program = new Program(nonZeros);
    for (const column of pool.columns) this.#addBins(column, cutoff, pool.replicas);
    const limits = endLimits(problem);
    const fewest = new Map([...fleet.zonings].map((domainOf) => [domainOf, fewestPerZone(fleet, domainOf)]));
    const isFree = (w: number): boolean =>
      limits[w].length === 0 && [...fewest.values()].every((map) => !map.has(w));
    const { groupWorkload, demand, resources } = problem;
    // Workloads without rules are told apart by their requests alone.
    const items = Map.groupBy(pool.groups, (group) => {
      const w = groupWorkload[group];
      return isFree(w) ? demand.subarray(w * resources, (w + 1) * resources).join(' ') : w;
    });
    for (const groups of items.values()) {
      const w = groupWorkload[groups[0]];
      const count = groups.reduce((sum, group) => sum + problem.groupCount[group], 0);
      const placed = this.#addItem(groups, Math.min(count, ...limits[w].map(({ most }) => most)));
      for (const limit of limits[w]) this.#limitDomains(placed, limit);
      for (const [domainOf, least] of count === problem.replicas[w] ? fewest : [])
        if (least.has(w)) this.#fillDomains(placed, domainOf, least.get(w) as number);
    }
    for (const { node, used, loads } of this.#bins)
      for (const [k, load] of loads.entries())
        this.#program.atMost(load.add(used, -available[node * resources + k]), 0);
    this.mip = this.#program.minimise(this.#cost);
    this.unit = this.#cost.commonFactor();
  }

  /** The nodes of each column that a solution uses. */
  countsAt(values: Float64Array): number[] {
    const counts = this.#fleet.columns.map(() => 0);
    for (const { column, used } of this.#bins) counts[column] += values[used];
    return counts;
  }

  #addBins(column: number, cutoff: number, replicas: number): void {
    const { problem, columns } = this.#fleet;
    const { nodes, least, most } = columns[column];
    const price = problem.price[nodes[0]];
    const copies = Math.max(least, Math.min(most, replicas, price > 0 ? Math.floor(cutoff / price) : most));
    for (let copy = 0; copy < copies; copy++) {
      const used = this.#program.column(1);
      this.#cost.add(used, price);
      if (copy < least) this.#program.atMost(new Sum().add(used, -1), -1);
      else if (copy > 0) this.#program.atMost(new Sum().add(used, 1).add(used - 1, -1), 0);
      this.#bins.push({ column, node: nodes[0], used, loads: problem.resourceNames.map(() => new Sum()) });
    }
  }

  /** Places interchangeable replicas. @param most on one node @returns how many end in each bin */
  #addItem(groups: readonly number[], most: number): Sum[] {
    const { problem, available } = this.#fleet;
    const { resources, groupNode, groupCount, arrivalClass } = problem;
    const row = problem.groupWorkload[groups[0]] * resources;
    const demand = problem.demand.subarray(row, row + resources);
    const kinds = [...new Map(groups.map((group) => [arrivalClass[group], group])).values()];
    const atHome = Map.groupBy(groups, (group) => groupNode[group]);
    const total = new Sum();
    const placed = this.#bins.map(({ node, used, loads }) => {
      const here = new Sum();
      for (const group of atHome.get(node) ?? []) {
        const stay = this.#program.column(groupCount[group]);
        for (const [k, load] of loads.entries()) load.add(stay, released(problem, group, k));
        this.#program.indicate(new Sum().add(stay, 1), groupCount[group], used);
        here.add(stay, 1);
      }
      const fitting = demand.reduce(
        (least, amount, k) =>
          amount > 0 ? Math.min(least, Math.floor(available[node * resources + k] / amount)) : least,
        most,
      );
      if (fitting > 0 && kinds.some((group) => mayArrive(problem, group, node))) {
        const arrive = this.#program.column(fitting);
        for (const [k, load] of loads.entries()) load.add(arrive, demand[k]);
        this.#cost.add(arrive, problem.alpha);
        here.add(arrive, 1);
      }
      this.#program.indicate(here, problem.release ? most : fitting, used);
      total.addSum(here, -1);
      return here;
    });
    this.#program.atMost(total, -groups.reduce((sum, group) => sum + groupCount[group], 0));
    return placed;
  }

  /** The nodes of a column share their domain only in the fleet's zonings. Elsewhere the limit holds per node alone. */
  #limitDomains(placed: readonly Sum[], { domainOf, most }: EndLimit): void {
    if (this.#fleet.zonings.has(domainOf) && !this.#mayBeSplit(domainOf))
      for (const sum of this.#byDomain(placed, domainOf).values()) this.#program.atMost(sum, most);
  }

  #fillDomains(placed: readonly Sum[], domainOf: Int32Array, least: number): void {
    for (const [domain, sum] of this.#mayBeSplit(domainOf) ? [] : this.#byDomain(placed, domainOf))
      if (domain >= 0) this.#program.atMost(new Sum().addSum(sum, -1), -least);
  }

  /** Whether the unlisted nodes of a column could be domains of their own. */
  #mayBeSplit(domainOf: Int32Array): boolean {
    const inside = domainOf.filter((domain) => domain >= 0);
    return this.#fleet.problem.unlisted !== undefined && new Set(inside).size === inside.length;
  }

  #byDomain(placed: readonly Sum[], domainOf: Int32Array): Map<number, Sum> {
    const sums = new Map<number, Sum>();
    for (const [b, { node }] of this.#bins.entries())
      sums.set(domainOf[node], (sums.get(domainOf[node]) ?? new Sum()).addSum(placed[b], 1));
    return sums;
  }
}

/**
 * The cut that says that some pools cost at least `least` money units in nodes and moves. The master has one variable
 * for all moves, so those that removed nodes elsewhere force are taken off it.
 */
export function poolCut(
  { problem, columns }: Fleet,
  inPools: ReadonlySet<number>,
  least: number,
): Inequality {
  const residents = columns.map((column) => column.residents.reduce((sum, { count }) => sum + count, 0));
  const nodes = Float64Array.from(columns, ({ nodes: [node] }, c) =>
    inPools.has(c) ? problem.price[node] : problem.alpha * residents[c],
  );
  const elsewhere = nodes.reduce((sum, amount, c) => (inPools.has(c) ? sum : sum + amount), 0);
  return { nodes, moves: problem.alpha, slots: 0, least: least + elsewhere, isCapacity: false };
}
