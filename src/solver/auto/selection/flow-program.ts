import { released } from '../../../model/problem.ts';
import type { Task } from '../../task.ts';
import { DualSimplex } from './dual-simplex.ts';
import type { Fleet } from './fleet.ts';
import { type NodeClasses, sum } from './node-classes.ts';
import { runSimplex } from './run-simplex.ts';

/** Moves that a replica without a place counts for, per unit of its size. */
const UNPLACED = 1000;

/** The flow program's solution for a choice of nodes. It only guides: `cuts.ts` is valid for any prices. */
export interface Flow {
  /** Nodes of each column. */
  readonly counts: readonly number[];
  /** Moves per unit of a resource, [class * scarce resources + scarce resource]. */
  readonly prices: Float64Array;
  /** The most moves that a place for one replica is worth, [shape]. */
  readonly ceiling: Float64Array;
  readonly isFeasible: boolean;
}

/**
 * The Benders subproblem: for given nodes, the fewest moves if replicas were divisible and each node class one large
 * node. Per bundle and class, replicas arrive or are evicted; the replicas of removed nodes must all arrive somewhere.
 */
export class FlowProgram {
  readonly #fleet: Fleet;
  readonly #classes: NodeClasses;
  readonly #simplex: DualSimplex;
  readonly #bundleOf: Int32Array;
  /** A replica as a multiple of its bundle's mean, [shape]. */
  readonly #share: Float64Array;
  readonly #ceiling: Float64Array;
  /** Variables per bundle: arrivals by class, evictions by class, replicas without a place. */
  readonly #stride: number;

  constructor(fleet: Fleet, nodeClasses: NodeClasses) {
    const { shapes, problem } = fleet;
    const { classes, bundles, sizes, resources, admitted } = nodeClasses;
    this.#fleet = fleet;
    this.#classes = nodeClasses;
    this.#bundleOf = new Int32Array(shapes.length);
    this.#share = new Float64Array(shapes.length);
    this.#ceiling = new Float64Array(shapes.length);
    const stride = 2 * classes.length + 1;
    this.#stride = stride;
    const line = (): Float64Array => new Float64Array(bundles.length * stride);
    const [cost, upper] = [line(), line()];
    const balances = bundles.map(line);
    const capacities = Array.from({ length: classes.length * resources.length }, line);
    for (const [b, members] of bundles.entries()) {
      const count = sum(members.map((s) => shapes[s].count));
      const mean = resources.map((_, r) => sum(members.map((s) => sizes[s][r] * shapes[s].count)) / count);
      const unplaced = (b + 1) * stride - 1;
      cost[unplaced] = UNPLACED * (sum(mean) + 0.01);
      upper[unplaced] = 2 * count;
      balances[b][unplaced] = 1;
      for (const s of members) {
        this.#bundleOf[s] = b;
        this.#share[s] = (sum(sizes[s]) + 0.01) / (sum(mean) + 0.01);
        this.#ceiling[s] = cost[unplaced] * this.#share[s];
      }
      for (const q of classes.keys()) {
        const [arrive, evict] = [b * stride + q, b * stride + classes.length + q];
        cost[arrive] = 1;
        upper[arrive] = members.some((s) => admitted[q][s]) ? 2 * count : 0;
        balances[b][arrive] = 1;
        balances[b][evict] = -1;
        for (const [r, amount] of mean.entries()) {
          capacities[q * resources.length + r][arrive] = -amount;
          capacities[q * resources.length + r][evict] = amount;
        }
      }
    }
    this.#simplex = new DualSimplex(cost, line(), upper);
    for (const row of [...balances, ...capacities]) this.#simplex.addRow(row, 0, 4 * problem.movableReplicas);
  }

  /** @param counts nodes of each column, whole or not */
  *solve(counts: readonly number[]): Task<Flow> {
    const { bundles, resources, unit } = this.#classes;
    this.#setBounds(counts);
    yield* runSimplex(this.#simplex);
    const prices = this.#simplex
      .duals()
      .slice(bundles.length)
      .map((dual, at) => (dual > 0 ? dual / unit[at % resources.length] : 0));
    const isFeasible = bundles.every((_, b) => this.#simplex.value[(b + 1) * this.#stride - 1] < 1e-6);
    return { counts, prices, ceiling: this.#ceiling, isFeasible };
  }

  /** Every replica needs a place; those of kept nodes are taken off afterwards. */
  #addDemand(counts: readonly number[], firstRow: number): void {
    const add = (s: number, count: number): void => {
      this.#simplex.lower[firstRow + this.#bundleOf[s]] += count * this.#share[s];
    };
    for (const [s, { conditional, count }] of this.#fleet.shapes.entries()) {
      if (conditional) {
        const removed = 1 - Math.min(...conditional.columns.map((c) => counts[c]));
        add(s, removed);
        add(conditional.instead, -removed);
      } else add(s, count);
    }
  }

  #setBounds(counts: readonly number[]): void {
    const { problem, columns, available } = this.#fleet;
    const { classes, bundles, resources, unit } = this.#classes;
    const { lower, upper } = this.#simplex;
    const stride = this.#stride;
    const firstRow = bundles.length * stride;
    lower.fill(0, firstRow);
    this.#addDemand(counts, firstRow);
    for (const b of bundles.keys()) upper.fill(0, b * stride + classes.length, (b + 1) * stride - 1);
    for (const [q, members] of classes.entries()) {
      for (const c of members) {
        const { nodes, residents } = columns[c];
        const kept = Math.max(0, counts[c]);
        for (const { shape, count } of residents) {
          const b = this.#bundleOf[shape];
          upper[b * stride + classes.length + q] += kept * count * this.#share[shape];
          lower[firstRow + b] -= kept * count * this.#share[shape];
        }
        for (let r = 0; kept > 0 && r < resources.length; r++) {
          let free = available[nodes[0] * problem.resources + resources[r]];
          for (const { group, count } of residents) free -= count * released(problem, group, resources[r]);
          lower[firstRow + bundles.length + q * resources.length + r] -= (kept * free) / unit[r];
        }
      }
    }
  }
}
