import type { Commitments } from '../../model/problem/commitments.ts';
import type { Problem } from '../../model/problem.ts';
import { perObject } from '../../model/values/memoized.ts';
import { type Cover, coverable, coverOf } from './cover.ts';

/** Searches revisit few sets of nodes, and exact fractions are slow. Shortfalls by the usage of each class. */
const shortfalls = perObject((_: Commitments) => new Map<string, number>());
const MAX_CACHED = 5000;

/**
 * The cost of a set of nodes in the objective, in money units per hour. Every engine sums node prices here.
 *
 * The total is the sum of `Problem.price` plus the shortfall of `Commitments`. That is never negative, so a bound on the
 * sum is a bound on the total.
 */
export class NodeBill {
  readonly #problem: Problem;
  #sum = 0;
  /** Prices of the nodes in use or kept, [class]. */
  readonly #usage: Float64Array;
  /** Undefined when it must be computed again. */
  #shortfall: number | undefined;

  /** @param hosted replicas by node; a node that hosts any is in use */
  constructor(problem: Problem, hosted: ArrayLike<number>) {
    const { commitments, kept } = problem;
    this.#problem = problem;
    this.#usage = new Float64Array(commitments?.classes ?? 0);
    for (let node = 0; node < problem.nodes; node++) {
      if (hosted[node] > 0) this.open(node);
      if (commitments && kept[node] && commitments.classOf[node] >= 0)
        this.#usage[commitments.classOf[node]] += coverable(problem, node);
    }
  }

  get total(): number {
    const { commitments } = this.#problem;
    if (!commitments) return this.#sum;
    this.#shortfall ??= this.#lookUp(commitments);
    return this.#sum + this.#shortfall;
  }

  /** Undefined without commitments. */
  get cover(): Cover | undefined {
    const { commitments, moneyUnit } = this.#problem;
    return (
      commitments &&
      coverOf(
        commitments,
        [...this.#usage].map((units) => BigInt(units) * moneyUnit),
      )
    );
  }

  /** Adds a node that was not in use. */
  open(node: number): void {
    this.#count(node, 1);
  }

  /** What a node that is not in use would add to the total. */
  priceOfAdding(node: number): number {
    const before = this.total;
    const shortfall = this.#shortfall;
    this.open(node);
    const price = this.total - before;
    this.close(node);
    this.#shortfall = shortfall;
    return price;
  }

  /** Removes a node that was in use. */
  close(node: number): void {
    this.#count(node, -1);
  }

  #count(node: number, sign: 1 | -1): void {
    const { price, kept, commitments } = this.#problem;
    this.#sum += sign * price[node];
    if (!commitments || kept[node] || commitments.classOf[node] < 0) return;
    this.#usage[commitments.classOf[node]] += sign * coverable(this.#problem, node);
    this.#shortfall = undefined;
  }

  #lookUp(commitments: Commitments): number {
    const known = shortfalls(commitments);
    const key = this.#usage.join();
    const shortfall =
      known.get(key) ??
      Number((commitments.mostCovered - (this.cover?.covered ?? 0n)) / this.#problem.moneyUnit);
    if (known.size >= MAX_CACHED) known.clear();
    known.set(key, shortfall);
    return shortfall;
  }
}
