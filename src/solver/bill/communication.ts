/** The communication cost: a price per pair of a calling and a called replica, which depends on their locations. */
import type { Communication } from '../../model/problem/objective-terms.ts';
import type { Problem, Schedule } from '../../model/problem.ts';
import { EMPTY_SCHEDULE, rowsOf } from '../core/schedule.ts';
import { CostTable } from './cost-table.ts';

/** Replicas per location after a schedule, without zeros, [workload]. */
export function placedBy(problem: Problem, schedule: Schedule): Map<number, number>[] {
  const { groups, groupCount, groupNode, groupWorkload, location } = problem;
  const placed = Array.from({ length: problem.workloads }, () => new Map<number, number>());
  for (let group = 0; group < groups; group++)
    shift(placed[groupWorkload[group]], location[groupNode[group]], groupCount[group]);
  for (const [group, target, , count] of rowsOf(schedule)) {
    shift(placed[groupWorkload[group]], location[groupNode[group]], -count);
    shift(placed[groupWorkload[group]], location[target], count);
  }
  return placed;
}

/** Adds replicas to a location, or removes them. */
export function shift(counts: Map<number, number>, location: number, count: number): void {
  const left = (counts.get(location) ?? 0) + count;
  if (left === 0) counts.delete(location);
  else counts.set(location, left);
}

/** With more locations, updating a table of costs for all of them takes longer than it saves. */
const FEW_LOCATIONS = 6;

/** Maintains the cost as replicas move, in money units. */
export class CommunicationCosts {
  readonly #problem: Problem;
  readonly #communication: Communication;
  /** Pairs of a location and the replicas there, flat and without zeros, [workload]. */
  readonly #placed: readonly number[][];
  /** The calls that have a price per pair, [workload]. */
  readonly #callsOf: Communication['callsOf'];
  /** Set by `tabulate`. It then replaces `#placed`. */
  #table: CostTable | undefined;
  total = 0;
  evaluations = 0;

  constructor(problem: Problem, communication: Communication, schedule = EMPTY_SCHEDULE) {
    this.#problem = problem;
    this.#communication = communication;
    const placed = placedBy(problem, schedule);
    this.#placed = placed.map((counts) => [...counts].flat());
    const { callsOf, routed, delay } = communication;
    const isPriced = (call: number): boolean =>
      !problem.traffic[call].route && (delay !== undefined || !routed?.calls[call]);
    this.#callsOf = routed || problem.routing ? callsOf.map((calls) => calls.filter(isPriced)) : callsOf;
    for (const [call, { from, to }] of problem.traffic.entries())
      for (const [g, callers] of isPriced(call) ? placed[from] : [])
        for (const [h, callees] of placed[to])
          this.total += callers * callees * communication.price(call, g, h);
  }

  /** Moves replicas of a workload between two locations. */
  shift(workload: number, from: number, to: number, count: number): void {
    if (from === to || this.#callsOf[workload].length === 0) return;
    this.total += count * this.difference(workload, from, to);
    if (this.#table) this.#table.shift(workload, from, to, count);
    else {
      this.#add(workload, from, -count);
      this.#add(workload, to, count);
    }
  }

  /** Speeds up a long search. No result changes. */
  tabulate(): void {
    if (this.#problem.locations <= FEW_LOCATIONS)
      this.#table ??= new CostTable(this.#problem, this.#communication, this.#callsOf, this.#placed);
  }

  /** The change in cost if one replica of a workload moves between two locations. */
  difference(workload: number, from: number, to: number): number {
    if (!this.#table) return this.#differenceByCall(workload, from, to);
    this.evaluations += this.#table.evaluations[workload];
    return this.#table.difference(workload, from, to);
  }

  #differenceByCall(workload: number, from: number, to: number): number {
    const { price } = this.#communication;
    const calls = this.#callsOf[workload];
    let sum = 0;
    for (let i = 0; i < calls.length; i++) {
      const call = calls[i];
      const { from: caller, to: callee } = this.#problem.traffic[call];
      const partners = this.#placed[caller === workload ? callee : caller];
      this.evaluations += 1 + partners.length / 4;
      for (let at = 0; at < partners.length; at += 2) {
        const other = partners[at];
        const each =
          caller === workload
            ? price(call, to, other) - price(call, from, other)
            : price(call, other, to) - price(call, other, from);
        sum += partners[at + 1] * each;
      }
    }
    return sum;
  }

  #add(workload: number, location: number, count: number): void {
    const placed = this.#placed[workload];
    let at = 0;
    while (at < placed.length && placed[at] !== location) at += 2;
    if (at === placed.length) placed.push(location, 0);
    placed[at + 1] += count;
    if (placed[at + 1] !== 0) return;
    placed[at] = placed[placed.length - 2];
    placed[at + 1] = placed[placed.length - 1];
    placed.pop();
    placed.pop();
  }
}
