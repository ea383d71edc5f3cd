import type { Communication, RoutedCalls } from '../../model/problem/objective-terms.ts';
import type { Problem, Schedule } from '../../model/problem.ts';
import { CommunicationCosts, placedBy } from '../communication.ts';
import { EMPTY_SCHEDULE } from '../schedule.ts';

/** Maintains all costs of calls in the objective as replicas move, in money units. */
export class TrafficCosts {
  readonly #problem: Problem;
  readonly #pairs: CommunicationCosts;
  /** The billed part of `#pairs`, which may be the same object. */
  readonly #billed: CommunicationCosts | undefined;
  readonly #routed: RoutedCosts | undefined;

  constructor(problem: Problem, communication: Communication, schedule = EMPTY_SCHEDULE) {
    const { billed, delay, routed, callsOf } = communication;
    this.#problem = problem;
    this.#pairs = new CommunicationCosts(problem, communication, schedule);
    this.#billed = billed && (delay ? new CommunicationCosts(problem, billed, schedule) : this.#pairs);
    this.#routed = routed && new RoutedCosts(problem, routed, callsOf, schedule);
  }

  get total(): number {
    return this.#pairs.total + (this.#routed?.total ?? 0);
  }

  /** The terms of a `Score`. */
  get terms(): { communication: number; traffic?: number } {
    if (!this.#billed) return { communication: this.total };
    return { communication: this.total, traffic: this.#billed.total + (this.#routed?.total ?? 0) };
  }

  /** Moves replicas of a group from their start node to a target. A negative count moves them back. */
  change(group: number, target: number, count: number): void {
    const { groupWorkload, groupNode, location } = this.#problem;
    this.shift(groupWorkload[group], location[groupNode[group]], location[target], count);
  }

  /** Moves replicas of a workload between locations. */
  shift(workload: number, from: number, to: number, count: number): void {
    this.#pairs.shift(workload, from, to, count);
    if (this.#billed !== this.#pairs) this.#billed?.shift(workload, from, to, count);
    this.#routed?.move(workload, from, to, count);
  }

  /** The change in cost if one replica of a workload moves between two locations. */
  difference(workload: number, from: number, to: number): number {
    return this.#pairs.difference(workload, from, to) + (this.#routed?.difference(workload, from, to) ?? 0);
  }
}

/** The location that zone-local routing picks for a caller in g. */
export function nearestOf(isNearer: RoutedCalls['isNearer'], g: number, places: Iterable<number>): number {
  let nearest = -1;
  for (const h of places) if (nearest < 0 || isNearer(g, h, nearest)) nearest = h;
  return nearest;
}

/** Charges of calls with zone-local routing. They depend on which locations have a callee, not on how many. */
class RoutedCosts {
  readonly #traffic: Problem['traffic'];
  readonly #routed: RoutedCalls;
  readonly #callsOf: readonly (readonly number[])[];
  /** Replicas per location, without zeros, [workload]. */
  readonly #placed: readonly Map<number, number>[];
  readonly #costs: Float64Array;
  total = 0;

  constructor(problem: Problem, routed: RoutedCalls, callsOf: Communication['callsOf'], schedule: Schedule) {
    this.#traffic = problem.traffic;
    this.#routed = routed;
    this.#callsOf = callsOf.map((calls) => calls.filter((call) => routed.calls[call]));
    this.#placed = placedBy(problem, schedule);
    this.#costs = new Float64Array(problem.traffic.length);
    for (const call of this.#costs.keys()) if (routed.calls[call]) this.#update(call);
  }

  move(workload: number, from: number, to: number, count: number): void {
    if (from === to || this.#callsOf[workload].length === 0) return;
    this.#shift(workload, from, -count);
    this.#shift(workload, to, count);
    for (const call of this.#callsOf[workload]) this.#update(call);
  }

  difference(workload: number, from: number, to: number): number {
    const before = this.total;
    this.move(workload, from, to, 1);
    const after = this.total;
    this.move(workload, from, to, -1);
    return after - before;
  }

  #shift(workload: number, place: number, count: number): void {
    const counts = this.#placed[workload];
    const left = (counts.get(place) ?? 0) + count;
    if (left === 0) counts.delete(place);
    else counts.set(place, left);
  }

  #update(call: number): void {
    const { from, to } = this.#traffic[call];
    const { price, isNearer } = this.#routed;
    const callees = this.#placed[to];
    let cost = 0;
    for (const [g, callers] of this.#placed[from])
      cost += callers * price(call, g, callees.has(g) ? g : nearestOf(isNearer, g, callees.keys()));
    this.total += cost - this.#costs[call];
    this.#costs[call] = cost;
  }
}
