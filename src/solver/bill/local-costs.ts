import type { LocalRoute } from '../../model/network/routes.ts';
import type { LocalPrices } from '../../model/problem/objective-terms.ts';
import type { Problem, Schedule } from '../../model/problem.ts';
import { forEachShare } from '../core/routing.ts';
import { placedBy, shift } from './communication.ts';

/** Maintains the cost of calls with a local route. A caller pays the mean price of the replicas that it reaches. */
export class LocalCosts {
  readonly #problem: Problem;
  readonly #prices: LocalPrices;
  readonly #callsOf: readonly number[][];
  /** Replicas per location, without zeros, [workload]. */
  readonly #placed: readonly Map<number, number>[];
  /** [call] */
  readonly #costs: Float64Array;
  total = 0;
  evaluations = 0;

  constructor(problem: Problem, prices: LocalPrices, schedule: Schedule) {
    this.#problem = problem;
    this.#prices = prices;
    this.#placed = placedBy(problem, schedule);
    this.#callsOf = this.#placed.map(() => []);
    this.#costs = new Float64Array(problem.traffic.length);
    for (const [call, { from, to, route }] of problem.traffic.entries()) {
      if (!route) continue;
      this.#callsOf[from].push(call);
      this.#callsOf[to].push(call);
      this.#update(call);
    }
  }

  move(workload: number, from: number, to: number, count: number): void {
    if (from === to || this.#callsOf[workload].length === 0) return;
    shift(this.#placed[workload], from, -count);
    shift(this.#placed[workload], to, count);
    for (const call of this.#callsOf[workload]) this.#update(call);
  }

  /** The change in cost if one replica moves between two locations. */
  difference(workload: number, from: number, to: number): number {
    if (from === to || this.#callsOf[workload].length === 0) return 0;
    const placed = this.#placed[workload];
    shift(placed, from, -1);
    shift(placed, to, 1);
    let sum = 0;
    for (const call of this.#callsOf[workload])
      sum +=
        this.#problem.traffic[call].from === workload
          ? this.#ofCaller(call, to) - this.#ofCaller(call, from)
          : this.#ofCall(call) - this.#costs[call];
    shift(placed, to, -1);
    shift(placed, from, 1);
    return sum;
  }

  #update(call: number): void {
    const cost = this.#ofCall(call);
    this.total += cost - this.#costs[call];
    this.#costs[call] = cost;
  }

  #ofCall(call: number): number {
    let cost = 0;
    for (const [g, callers] of this.#placed[this.#problem.traffic[call].from])
      cost += callers * this.#ofCaller(call, g);
    return cost;
  }

  #ofCaller(call: number, g: number): number {
    const { traffic, routing } = this.#problem;
    const { to, route } = traffic[call];
    const { price, step } = this.#prices;
    let [steps, reached] = [0, 0];
    this.evaluations += 2 + this.#placed[to].size;
    forEachShare(route as LocalRoute, g, this.#placed[to], routing?.zoneOfLocation, (h, replicas) => {
      steps += replicas * (price(call, g, h) / step);
      reached += replicas;
    });
    return step * Math.floor(steps / reached);
  }
}
