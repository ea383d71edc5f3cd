import { type LinearBill, leastBill, linearBill, type NodeCounts, overflowsAt } from '../bill/linear-bill.ts';
import type { DualSimplex } from './dual-simplex.ts';
import type { Fleet } from './fleet.ts';

/**
 * The bill in the master: a price per column of nodes. Commitments add continuous variables after those of moves and
 * slots: one per overflow of `LinearBill`, and a last one that is fixed at the constant.
 */
export class BillColumns {
  /** Money units for one node, [column]. */
  readonly prices: readonly number[];
  /** The further variables, whose unit is `scale` money units. */
  readonly variables: readonly { readonly cost: number; readonly lower: number; readonly upper: number }[];
  readonly #linear: LinearBill;
  /** One node of each column. */
  readonly #nodes: readonly number[];
  readonly #scale: number;

  constructor({ problem, columns }: Fleet, scale: number) {
    const linear = linearBill(problem);
    this.#linear = linear;
    this.#nodes = columns.map(({ nodes }) => nodes[0]);
    this.#scale = scale;
    this.prices = this.#nodes.map(linear.priceOf);
    const most = overflowsAt(linear, this.#counts(columns.map((column) => column.most)));
    const constant = linear.constant / scale;
    this.variables = problem.commitments
      ? [
          ...linear.overflows.map(({ isPaid }, j) => ({
            cost: Number(isPaid),
            lower: 0,
            upper: 1 + most[j] / scale,
          })),
          { cost: Math.sign(constant), lower: Math.abs(constant), upper: Math.abs(constant) },
        ]
      : [];
  }

  /** Money units for the given number of nodes in each column. */
  priceOf(point: readonly number[]): number {
    return leastBill(this.#linear, this.#counts(point));
  }

  addRows(simplex: DualSimplex): void {
    const first = this.#nodes.length + 2;
    for (const [j, { rows }] of this.#linear.overflows.entries()) {
      for (const { constant, weightOf, inputs } of rows) {
        const row = new Float64Array(first + this.variables.length);
        row.set(this.#nodes.map((node) => -weightOf(node) / this.#scale));
        for (const input of inputs) row[first + input] = -1;
        row[first + j] = 1;
        simplex.addRow(
          row,
          constant / this.#scale,
          Math.max(0, constant / this.#scale) + this.variables[j].upper,
        );
        simplex.operations += 40 * row.length;
      }
    }
  }

  #counts(point: readonly number[]): NodeCounts {
    return this.#nodes.map((node, c) => [node, point[c]]);
  }
}
