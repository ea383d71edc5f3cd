import type { Communication } from '../model/problem/objective-terms.ts';
import type { Problem, Schedule } from '../model/problem.ts';
import { EMPTY_SCHEDULE, rowsOf } from './schedule.ts';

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

function shift(counts: Map<number, number>, location: number, count: number): void {
  const left = (counts.get(location) ?? 0) + count;
  if (left === 0) counts.delete(location);
  else counts.set(location, left);
}

/** What communication costs in the objective, in money units, beside a schedule that changes. */
export class CommunicationCosts {
  readonly #problem: Problem;
  readonly #communication: Communication;
  /** Replicas per location, [workload]. */
  readonly #placed: readonly Map<number, number>[];
  total = 0;

  constructor(problem: Problem, communication: Communication, schedule = EMPTY_SCHEDULE) {
    this.#problem = problem;
    this.#communication = communication;
    this.#placed = placedBy(problem, schedule);
    for (const [call, { from }] of problem.traffic.entries())
      for (const [g, count] of this.#placed[from]) this.total += count * this.#priceOf(call, from, g);
  }

  /** Moves replicas of a group from where they start to a node, or back when negative. */
  change(group: number, target: number, count: number): void {
    const { groupWorkload, groupNode, location } = this.#problem;
    this.shift(groupWorkload[group], location[groupNode[group]], location[target], count);
  }

  /** Moves replicas of a workload between locations. */
  shift(workload: number, start: number, now: number, count: number): void {
    if (start === now) return;
    this.total += count * this.difference(workload, start, now);
    shift(this.#placed[workload], start, -count);
    shift(this.#placed[workload], now, count);
  }

  /** How much more one replica of a workload costs in one location than in another, all others where they are. */
  difference(workload: number, from: number, to: number): number {
    let sum = 0;
    for (const call of this.#communication.callsOf[workload])
      sum += this.#priceOf(call, workload, to) - this.#priceOf(call, workload, from);
    return sum;
  }

  /** What a call costs for one replica of one of its workloads in a location. */
  #priceOf(call: number, workload: number, place: number): number {
    const { from, to } = this.#problem.traffic[call];
    const { price } = this.#communication;
    let sum = 0;
    if (workload === from) for (const [h, count] of this.#placed[to]) sum += count * price(call, place, h);
    else for (const [g, count] of this.#placed[from]) sum += count * price(call, g, place);
    return sum;
  }
}

/** Money units per hour after a schedule. */
export function communicationAfter(problem: Problem, schedule: Schedule): number {
  const { communication } = problem;
  return communication ? new CommunicationCosts(problem, communication, schedule).total : 0;
}
