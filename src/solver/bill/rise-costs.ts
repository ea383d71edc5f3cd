import type { LocalPrices } from '../../model/problem/objective-terms.ts';
import type { RiseOnlyCall } from '../../model/problem/traffic.ts';
import type { Problem, Schedule } from '../../model/problem.ts';
import { type Counts, forEachShare } from '../core/routing.ts';
import { placedBy, shift } from './communication.ts';

/** Maintains the cost of rise-only calls: by how much each one's charge exceeds today's. */
export class RiseCosts {
  readonly #traffic: Problem['traffic'];
  readonly #prices: LocalPrices;
  readonly #callsOf: readonly number[][];
  /** Replicas per location, without zeros, [workload]. */
  readonly #placed: readonly Map<number, number>[];
  /** [call][route] */
  readonly #today: number[][] = [];
  /** [call] */
  readonly #costs: Float64Array;
  total = 0;
  evaluations = 0;

  constructor(problem: Problem, prices: LocalPrices, schedule: Schedule) {
    this.#traffic = problem.traffic;
    this.#prices = prices;
    this.#placed = placedBy(problem, schedule);
    this.#callsOf = this.#placed.map(() => []);
    this.#costs = new Float64Array(problem.traffic.length);
    for (const [call, { from, to, riseOnly }] of problem.traffic.entries()) {
      if (!riseOnly) continue;
      const { routes, callers, callees } = riseOnly;
      this.#today[call] = routes.map((_, route) => this.#charge(call, route, callers, callees));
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
    for (const call of this.#callsOf[workload]) sum += this.#rise(call) - this.#costs[call];
    shift(placed, to, -1);
    shift(placed, from, 1);
    return sum;
  }

  #update(call: number): void {
    const cost = this.#rise(call);
    this.total += cost - this.#costs[call];
    this.#costs[call] = cost;
  }

  #rise(call: number): number {
    const { from, to } = this.#traffic[call];
    const today = this.#today[call];
    let most = 0;
    for (let route = 0; route < today.length; route++)
      most = Math.max(most, this.#charge(call, route, this.#placed[from], this.#placed[to]) - today[route]);
    return most;
  }

  /** Each caller pays the mean price of the replicas that it reaches. @param index of one of the call's routes */
  #charge(call: number, index: number, callers: Counts, callees: Counts): number {
    const { routes, zoneOfLocation } = this.#traffic[call].riseOnly as RiseOnlyCall;
    const route = routes[index];
    const { price, step } = this.#prices;
    this.evaluations += 2 + callers.size * callees.size;
    let charge = 0;
    for (const [g, count] of callers) {
      let steps = 0;
      let reached = 0;
      const add = (h: number, replicas: number): void => {
        steps += replicas * (price(call, g, h) / step);
        reached += replicas;
      };
      if (route) forEachShare(route, g, callees, zoneOfLocation, add);
      else for (const [h, replicas] of callees) add(h, replicas);
      charge += count * step * Math.floor(steps / reached);
    }
    return charge;
  }
}
