import type { RoutedCalls } from '../../model/problem/objective-terms.ts';
import type { Problem, Schedule } from '../../model/problem.ts';
import { placedBy } from './communication.ts';

/** A call as one of its workloads sees it. */
interface End {
  /** Where the counts of the other workload begin. */
  readonly partner: number;
  readonly isCaller: boolean;
  /** For a caller without a callee in its location. */
  readonly price: number;
}

/**
 * Charges of calls with reach `nearest` where all traffic between locations has one price. It then does not matter which
 * callee is the nearest, so a move takes constant time for each call, however many locations there are.
 */
export class FlatRateCosts {
  readonly #locations: number;
  /** [workload * locations + location] */
  readonly #counts: Int32Array;
  readonly #endsOf: readonly End[][];
  total = 0;
  evaluations = 0;

  constructor(problem: Problem, routed: RoutedCalls, schedule: Schedule) {
    const { locations, traffic } = problem;
    const placed = placedBy(problem, schedule);
    this.#locations = locations;
    this.#counts = new Int32Array(placed.length * locations);
    this.#endsOf = placed.map(() => []);
    for (const [w, counts] of placed.entries())
      for (const [g, count] of counts) this.#counts[w * locations + g] = count;
    for (const [call, { from, to }] of traffic.entries()) {
      if (!routed.calls[call]) continue;
      const price = routed.price(call, 0, 1);
      this.#endsOf[from].push({ partner: to * locations, isCaller: true, price });
      this.#endsOf[to].push({ partner: from * locations, isCaller: false, price });
      for (const [g, callers] of placed[from]) if (!placed[to].has(g)) this.total += callers * price;
    }
  }

  move(workload: number, from: number, to: number, count: number): void {
    this.total +=
      count < 0 ? this.difference(workload, to, from, -count) : this.difference(workload, from, to, count);
    this.#counts[workload * this.#locations + from] -= count;
    this.#counts[workload * this.#locations + to] += count;
  }

  difference(workload: number, from: number, to: number, count = 1): number {
    const [counts, ends] = [this.#counts, this.#endsOf[workload]];
    if (from === to || count === 0 || ends.length === 0) return 0;
    const leaves = Number(counts[workload * this.#locations + from] === count);
    const enters = Number(counts[workload * this.#locations + to] === 0);
    let sum = 0;
    for (const { partner, isCaller, price } of ends) {
      const here = counts[partner + from];
      const there = counts[partner + to];
      sum +=
        price *
        (isCaller ? count * (Number(there === 0) - Number(here === 0)) : leaves * here - enters * there);
    }
    this.evaluations += 2 + ends.length / 2;
    return sum;
  }
}
