import type { Communication } from '../../model/problem/objective-terms.ts';
import { leastRequest, type Problem } from '../../model/problem.ts';
import { memoized } from '../../model/values/memoized.ts';
import type { Mip } from '../core/mip.ts';
import { locationLimits } from '../costs/location-limits.ts';
import { Program } from '../ilp/program.ts';
import { Sum } from '../ilp/sum.ts';
import { type CallLink, callLinksOf } from './call-links.ts';
import type { Fleet } from './fleet.ts';
import type { Inequality } from './inequality.ts';
import type { SelectionModel } from './master.ts';
import { addMaster } from './master-rows.ts';
import { blendsOf, type Measure } from './measures.ts';
import { groupsOf } from './rule-cuts.ts';

/** Costs are scaled to at most this, because the tolerances of HiGHS are absolute. */
const LARGEST_COST = 1024;
/** A mean replica has so many steps of a blend. Requests are rounded down to steps, and room up. */
const BLEND_STEPS = 2 ** 16;

/**
 * The master problem with the cost of calls, as a linear program. It counts the replicas n(r) of each workload in each
 * region, whose capacity is pooled. A call between N and M replicas is a transport problem over its pairs of replicas:
 *
 *    Σ_s pairs(r, s) = M · n(r),   Σ_r pairs(r, s) = N · m(s)
 *
 * Every plan that moves something is a solution, with pairs(r, s) = n(r) · m(s), and costs no less than that solution.
 */
export class TrafficProgram {
  readonly mip: Mip;
  /** Money units in one unit of the objective. */
  readonly unit: number;
  readonly #fleet: Fleet;
  readonly #program: Program;
  readonly #regionOf: readonly number[];
  readonly #regions: readonly number[];
  /** The variables: nodes in use of each column, and the numbers of moves and slots. */
  readonly #point: readonly number[];
  readonly #blends: readonly Measure[];
  /** The requests less the room, [region][resources, then blends]. */
  readonly #overloads: readonly Sum[][];
  /** The replicas that end in each region, [workload][region]. */
  readonly #counts: readonly Sum[][];
  /** The most replicas of a workload that end in some regions together, under a spread over regions or clouds. */
  readonly #limitsOf: (workload: number) => { regions: number[]; most: number }[];

  /**
   * @param model must list all of its nodes
   * @param regionOf [location]
   * @param cuts inequalities of the master
   * @throws TooLarge with more than `nonZeros` coefficients
   */
  constructor(
    model: SelectionModel,
    communication: Communication,
    regionOf: readonly number[],
    cuts: readonly Inequality[],
    nonZeros: number,
  ) {
    const { fleet } = model;
    const { problem, columns } = fleet;
    const program = new Program(nonZeros);
    const { point, cost } = addMaster(program, fleet, cuts);
    this.#fleet = fleet;
    this.#program = program;
    this.#point = point;
    this.#regionOf = regionOf;
    this.#regions = [...new Set(regionOf)];
    const nodesByRegion = Map.groupBy(problem.location.keys(), (node) => this.#regionOfNode(node));
    this.#blends = blendsOf(model, [...nodesByRegion.values()]);
    const sizes = problem.resources + this.#blends.length;
    this.#overloads = this.#regions.map(() => Array.from({ length: sizes }, () => new Sum()));
    for (const c of columns.keys()) this.#addRoom(c);
    const unmoved = new Sum().addConstant(problem.movableReplicas).add(point[columns.length], -1);
    const admitting = memoized((arrivalClass: number) => this.#admitting(problem, arrivalClass));
    this.#counts = Array.from(problem.replicas, (_, w) => this.#addWorkload(w, admitting, unmoved));
    for (const sum of [unmoved, ...this.#overloads.flat()]) program.atMost(sum, 0);
    const limits = locationLimits(problem);
    this.#limitsOf = memoized((w: number) =>
      limits(w)
        .filter(({ locations }) => locations.size > 1)
        .map(({ locations, most }) => ({
          regions: this.#regions.filter((r) => regionOf.every((own, g) => own !== r || locations.has(g))),
          most,
        })),
    );
    for (const [w, counts] of this.#counts.entries())
      for (const { regions, most } of this.#limitsOf(w))
        program.atMost(
          regions.reduce((sum, r) => sum.addSum(counts[r], 1), new Sum()),
          most,
        );
    for (const link of callLinksOf(problem, communication, regionOf)) this.#addCall(link, cost);

    const mip = program.minimise(cost);
    let scale = 1;
    while (cost.largest() > LARGEST_COST * scale * cost.commonFactor()) scale *= 2;
    this.mip = { ...mip, cost: mip.cost.map((each) => each / scale), integer: new Uint8Array(mip.columns) };
    this.unit = scale * cost.commonFactor();
  }

  /** The nodes of each column in a solution, rounded, then its moves and slots. */
  countsAt(values: Float64Array): number[] {
    return this.#point.map((variable) => Math.round(values[variable]));
  }

  /** The replicas in each region in a solution, [workload * regions + region]. */
  sharesAt(values: Float64Array): Float64Array {
    return Float64Array.from(this.#counts.flat(), (count) => count.at(values));
  }

  #withBlends(amounts: Float64Array, round: (steps: number) => number): number[] {
    return [...amounts, ...this.#blends.map((blend) => round(BLEND_STEPS * blend(amounts, 0)))];
  }

  #regionOfNode(node: number): number {
    return this.#regionOf[this.#fleet.problem.location[node]];
  }

  /** Where locations are many, a column has empty nodes of several regions, and its count is shared among them. */
  #addRoom(c: number): void {
    const { problem, columns, available } = this.#fleet;
    const { nodes } = columns[c];
    const byRegion = Map.groupBy(nodes, (node) => this.#regionOfNode(node));
    const at = nodes[0] * problem.resources;
    const room = this.#withBlends(
      available.subarray(at, at + problem.resources),
      (steps) => Math.ceil(steps) + 1,
    );
    const surplus = new Sum().add(this.#point[c], -1);
    for (const [region, { length }] of byRegion) {
      const used = byRegion.size === 1 ? this.#point[c] : this.#program.column(length);
      surplus.add(used, 1);
      for (const [k, overload] of this.#overloads[region].entries()) overload.add(used, -room[k]);
    }
    this.#program.atMost(surplus, 0);
  }

  #admitting({ nodes, arrivable }: Problem, arrivalClass: number): ReadonlySet<number> {
    const regions = new Set<number>();
    for (let node = 0; node < nodes; node++)
      if (arrivable[arrivalClass * nodes + node]) regions.add(this.#regionOfNode(node));
    return regions;
  }

  /**
   * Shares a workload's movable replicas among the regions. Those that stay need their node and their region.
   * @param unmoved loses the replicas that stay
   * @returns all of its replicas in each region
   */
  #addWorkload(w: number, admitting: (arrivalClass: number) => ReadonlySet<number>, unmoved: Sum): Sum[] {
    const { problem, columnOf } = this.#fleet;
    const { groupNode, groupCount, groupMovable, arrivalClass } = problem;
    const groups = groupsOf(problem, [w]);
    const movable = groups.filter((group) => groupMovable[group]);
    const replicasIn = (some: readonly number[]): number =>
      some.reduce((sum, one) => sum + groupCount[one], 0);
    const unplaced = new Sum().addConstant(-replicasIn(movable));
    const counts = this.#regions.map((region) => {
      const startsHere = (group: number): boolean => this.#regionOfNode(groupNode[group]) === region;
      const count = new Sum().addConstant(
        replicasIn(groups.filter((group) => !groupMovable[group] && startsHere(group))),
      );
      const comers = movable.filter(
        (group) => startsHere(group) || admitting(arrivalClass[group]).has(region),
      );
      if (comers.length === 0) return count;
      const here = this.#program.column(replicasIn(comers));
      unplaced.add(here, 1);
      const least = Float64Array.from(problem.resourceNames, (_, k) =>
        comers.reduce((amount, group) => Math.min(amount, leastRequest(problem, group, k)), Infinity),
      );
      for (const [k, amount] of this.#withBlends(least, Math.floor).entries())
        this.#overloads[region][k].add(here, amount);
      const residents = movable.filter(startsHere);
      if (residents.length > 0) {
        const staying = this.#program.column(replicasIn(residents));
        const homeless = new Sum().add(staying, 1);
        for (const group of residents)
          homeless.add(this.#point[columnOf[groupNode[group]]], -groupCount[group]);
        this.#program.atMost(homeless, 0);
        this.#program.atMost(new Sum().add(staying, 1).add(here, -1), 0);
        unmoved.add(staying, -1);
      }
      return count.add(here, 1);
    });
    this.#program.equate(unplaced);
    return counts;
  }

  #addCall({ from, to, prices, spread }: CallLink, cost: Sum): void {
    if (!spread && prices.every((price) => price === 0)) return;
    const program = this.#program;
    const { replicas } = this.#fleet.problem;
    const sent = this.#counts[from].map((count) => new Sum().addSum(count, -replicas[to]));
    const received = this.#counts[to].map((count) => new Sum().addSum(count, -replicas[from]));
    const together = new Sum();
    const between = this.#regions.map(() => this.#regions.map(() => new Sum()));
    for (const r of this.#regions)
      for (const s of this.#regions) {
        const most = program.most(this.#counts[from][r]) * program.most(this.#counts[to][s]);
        const addPairs = (price: number): number => {
          const pairs = program.column(most);
          sent[r].add(pairs, 1);
          received[s].add(pairs, 1);
          between[r][s].add(pairs, 1);
          cost.add(pairs, price);
          return pairs;
        };
        const price = prices[r * this.#regions.length + s];
        if (most === 0 || price === Infinity) continue;
        const pairs = addPairs(price);
        if (!spread || r !== s || spread.apart[r] === price) continue;
        together.add(pairs, 1);
        if (spread.apart[r] < Infinity) addPairs(spread.apart[r]);
      }
    for (const sum of [...sent, ...received]) program.equate(sum);
    if (spread) program.atMost(together, spread.together);
    this.#limitPairs(from, to, (r, s) => between[r][s]);
    this.#limitPairs(to, from, (s, r) => between[r][s]);
  }

  /** Where at most L replicas of a workload end, each replica of its partner has at most L pairs. */
  #limitPairs(own: number, partner: number, pairsOf: (own: number, partner: number) => Sum): void {
    for (const { regions, most } of this.#limitsOf(own))
      for (const [s, count] of this.#counts[partner].entries())
        this.#program.atMost(
          regions.reduce((sum, r) => sum.addSum(pairsOf(r, s), 1), new Sum().addSum(count, -most)),
          0,
        );
  }
}
