import type { Problem } from '../../model/problem.ts';

/**
 * What a set of nodes costs in the objective, in money units per hour. Every engine sums node prices here.
 *
 * The total is never below the sum of `Problem.price` over the nodes, so a bound on that sum is a bound on the total.
 */
export class NodeBill {
  readonly #price: Float64Array;
  #sum = 0;

  /** @param hosted replicas by node; a node that hosts any is in use */
  constructor(problem: Problem, hosted: ArrayLike<number>) {
    this.#price = problem.price;
    for (let node = 0; node < problem.nodes; node++) if (hosted[node] > 0) this.open(node);
  }

  get total(): number {
    return this.#sum;
  }

  /** Adds a node that was not in use. */
  open(node: number): void {
    this.#sum += this.#price[node];
  }

  /** Removes a node that was in use. */
  close(node: number): void {
    this.#sum -= this.#price[node];
  }
}
