import { leastRequest, mayArrive } from '../../model/problem.ts';
import type { Mip } from '../core/mip.ts';
import { Program } from '../ilp/program.ts';
import { Sum } from '../ilp/sum.ts';
import type { Fleet } from './fleet.ts';
import type { Inequality } from './inequality.ts';
import { addMaster } from './master-rows.ts';
import { groupsOf } from './rule-cuts.ts';
import type { TiedGroups } from './tied-groups.ts';

/** Only the largest groups are placed whole. The others fill the gaps about as well as if they were divisible. */
const MOST_GROUPS = 20;

/**
 * The master problem with a region for each large group of tied workloads, as an integer program. The master alone pools
 * the capacity of all regions, which is far too optimistic where one group fills a node or two. This is a relaxation too:
 * it pools capacity within a region, and has no slots.
 */
export class RegionProgram {
  readonly mip: Mip;
  /** Money units in one unit of the objective. */
  readonly unit: number;
  readonly #fleet: Fleet;
  readonly #program: Program;
  /** The variables: nodes in use of each column, and the numbers of moves and slots. */
  readonly #point: readonly number[];

  /**
   * @param cuts inequalities of the master
   * @throws TooLarge with more than `nonZeros` coefficients
   */
  constructor(
    fleet: Fleet,
    partitions: readonly TiedGroups[],
    cuts: readonly Inequality[],
    nonZeros: number,
  ) {
    const program = new Program(nonZeros);
    const { point, cost } = addMaster(program, fleet, cuts);
    this.#fleet = fleet;
    this.#program = program;
    this.#point = point;
    for (const tied of partitions) this.#addRegions(tied);
    this.mip = program.minimise(cost);
    this.unit = cost.commonFactor();
  }

  /** The nodes of each column in a solution, then its moves and slots. */
  countsAt(values: Float64Array): number[] {
    return this.#point.map((variable) => values[variable]);
  }

  #addRegions(tied: TiedGroups): void {
    const { problem, columns, available } = this.#fleet;
    const regions = Map.groupBy(columns.keys(), (c) => tied.regionOf[problem.location[columns[c].nodes[0]]]);
    const overloads = [...regions.values()].map((members) =>
      problem.resourceNames.map((_, k) =>
        members.reduce(
          (sum, c) => sum.add(this.#point[c], -available[columns[c].nodes[0] * problem.resources + k]),
          new Sum(),
        ),
      ),
    );
    // Replicas move if their node is removed, and otherwise if their group leaves the region.
    const moves = new Sum().addConstant(problem.movableReplicas).add(this.#point[columns.length], -1);
    for (const [c, { residents }] of columns.entries())
      for (const { count } of residents) moves.add(this.#point[c], -count);
    for (const groups of this.#largest(tied))
      moves.add(this.#place(groups, [...regions.values()], overloads), 1);
    for (const sum of [moves, ...overloads.flat()]) this.#program.atMost(sum, 0);
  }

  /** The replica groups of the largest tied groups, by their share of the scarcest resource. */
  #largest(tied: TiedGroups): number[][] {
    const { problem } = this.#fleet;
    const totals = problem.resourceNames.map((_, k) =>
      problem.capacity.reduce((sum, amount, at) => (at % problem.resources === k ? sum + amount : sum), 1),
    );
    return tied.groups
      .map((workloads) => groupsOf(problem, workloads))
      .map((groups) => ({
        groups,
        size: Math.max(...totals.map((all, k) => this.#requests(groups, k) / all)),
      }))
      .sort((a, b) => b.size - a.size)
      .slice(0, MOST_GROUPS)
      .map(({ groups }) => groups);
  }

  /** The least that the movable replicas of some groups request of a resource, whether they move or stay. */
  #requests(groups: readonly number[], k: number): number {
    const { problem } = this.#fleet;
    return groups.reduce((sum, group) => {
      const amount = leastRequest(problem, group, k);
      return sum + problem.groupMovable[group] * problem.groupCount[group] * amount;
    }, 0);
  }

  /**
   * Lets a tied group choose one region, and adds its requests to that region's overload.
   * @returns the variable for its replicas that leave a node which stays
   */
  #place(groups: readonly number[], regions: readonly number[][], overloads: readonly Sum[][]): number {
    const { problem, columns, columnOf } = this.#fleet;
    const { groupNode, groupCount, groupMovable } = problem;
    const replicas = groups.reduce((sum, group) => sum + groupCount[group], 0);
    const chosen = new Sum();
    const evicted = groups.reduce(
      (sum, group) => sum.add(this.#point[columnOf[groupNode[group]]], groupCount[group]),
      new Sum(),
    );
    for (const [r, members] of regions.entries()) {
      const isHome = members.includes(columnOf[groupNode[groups[0]]]);
      const mayEnter = (group: number): boolean =>
        groupMovable[group] === 1 && members.some((c) => mayArrive(problem, group, columns[c].nodes[0]));
      if (!isHome && !groups.every(mayEnter)) continue;
      const isThere = this.#program.column(1);
      chosen.add(isThere, -1);
      if (isHome) evicted.add(isThere, -replicas);
      for (const [k, overload] of overloads[r].entries()) overload.add(isThere, this.#requests(groups, k));
    }
    this.#program.atMost(chosen, -1);
    return this.#program.amount([evicted]);
  }
}
