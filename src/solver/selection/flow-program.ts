import { released } from '../../model/problem.ts';
import { sum } from '../core/sum.ts';
import type { Task } from '../core/task.ts';
import { DualSimplex } from './dual-simplex.ts';
import type { Fleet } from './fleet.ts';
import type { NodeClasses } from './node-classes.ts';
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

/** Replicas of bundle `b` that arrive in class `q`, or with a negative sign leave it. */
type Variable = Readonly<Record<'b' | 'q' | 'sign' | 'cost' | 'upper', number>>;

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
  /** The variable for evictions, or −1 without residents, [bundle * classes + class]. */
  readonly #evictions: Int32Array;
  /** The first variables are the replicas of each bundle without a place. The activities of the rows follow the last. */
  readonly #firstRow: number;

  constructor(fleet: Fleet, nodeClasses: NodeClasses) {
    const { shapes, problem, columns } = fleet;
    const { classes, bundles, sizes, resources, admitted } = nodeClasses;
    this.#fleet = fleet;
    this.#classes = nodeClasses;
    this.#bundleOf = new Int32Array(shapes.length);
    this.#share = new Float64Array(shapes.length);
    this.#ceiling = new Float64Array(shapes.length);
    this.#evictions = new Int32Array(bundles.length * classes.length).fill(-1);
    const variables: Variable[] = [];
    const means = bundles.map((members, b) => {
      const count = sum(members.map((s) => shapes[s].count));
      const mean = resources.map((_, r) => sum(members.map((s) => sizes[s][r] * shapes[s].count)) / count);
      const cost = UNPLACED * (sum(mean) + 0.01);
      variables.push({ b, q: -1, sign: 1, cost, upper: 2 * count });
      for (const s of members) {
        this.#bundleOf[s] = b;
        this.#share[s] = (sum(sizes[s]) + 0.01) / (sum(mean) + 0.01);
        this.#ceiling[s] = cost * this.#share[s];
      }
      return mean;
    });
    for (const [q, members] of classes.entries()) {
      for (const [b, bundle] of bundles.entries())
        if (bundle.some((s) => admitted[q][s]))
          variables.push({ b, q, sign: 1, cost: 1, upper: variables[b].upper });
      const hosted = members.flatMap((c) => columns[c].residents.map(({ shape }) => this.#bundleOf[shape]));
      for (const b of new Set(hosted))
        this.#evictions[b * classes.length + q] = variables.push({ b, q, sign: -1, cost: 0, upper: 0 }) - 1;
    }
    this.#firstRow = variables.length;
    const line = (): Float64Array => new Float64Array(variables.length);
    const [costs, uppers] = [line(), line()];
    const rows = Array.from({ length: bundles.length + classes.length * resources.length }, line);
    for (const [j, { b, q, sign, cost, upper }] of variables.entries()) {
      costs[j] = cost;
      uppers[j] = upper;
      rows[b][j] = sign;
      for (let r = 0; q >= 0 && r < resources.length; r++)
        rows[bundles.length + q * resources.length + r][j] = -sign * means[b][r];
    }
    this.#simplex = new DualSimplex(costs, line(), uppers);
    for (const row of rows) this.#simplex.addRow(row, 0, 4 * problem.movableReplicas);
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
    const isFeasible = bundles.every((_, b) => this.#simplex.value[b] < 1e-6);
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
    const firstRow = this.#firstRow;
    lower.fill(0, firstRow);
    this.#addDemand(counts, firstRow);
    for (const variable of this.#evictions) if (variable >= 0) upper[variable] = 0;
    for (const [q, members] of classes.entries()) {
      for (const c of members) {
        const { nodes, residents } = columns[c];
        const kept = counts[c];
        if (kept <= 0) continue;
        for (const { shape, count } of residents) {
          const b = this.#bundleOf[shape];
          upper[this.#evictions[b * classes.length + q]] += kept * count * this.#share[shape];
          lower[firstRow + b] -= kept * count * this.#share[shape];
        }
        for (let r = 0; r < resources.length; r++) {
          let free = available[nodes[0] * problem.resources + resources[r]];
          for (const { group, count } of residents) free -= count * released(problem, group, resources[r]);
          lower[firstRow + bundles.length + q * resources.length + r] -= (kept * free) / unit[r];
        }
      }
    }
  }
}
