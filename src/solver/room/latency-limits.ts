import type { CallRoute } from '../../model/network/call-delay.ts';
import type { Room, RoomLimit } from '../../model/problem/room-form.ts';
import type { Problem } from '../../model/problem.ts';
import { delayBetween, destinationsOf } from '../core/routing.ts';

/**
 * The latency limits of pending pods, for the replicas and places of a layout.
 *
 * A *template* is the index of a set of equal pods: a workload's running replicas, or its pending ones. A limit has one
 * *step* for each workload on its call or path. Its *choice* is the routing by which a caller picks among the callees,
 * such as the nearest. A limit with a choice has two steps, caller and callee. A path has a route for each *hop*.
 */
export class LatencyLimits {
  /** The pairs of locations that were looked up. */
  lookups = 0;
  readonly #problem: Problem;
  readonly #zones: Int32Array | undefined;
  readonly #limitsOf = new Map<number, RoomLimit[]>();
  /** Pods by location, without zeros, by template. */
  readonly #counts = new Map<number, Map<number, number>>();
  /** Pending pods without a place, by template. */
  readonly #waiting: Map<number, number>;
  /** The limit, or today's latency if that is more. */
  readonly #allowed = new Map<RoomLimit, number>();

  constructor(problem: Problem, { latency, pending }: Room) {
    const { limits = [], zones } = latency ?? {};
    this.#problem = problem;
    this.#zones = zones;
    this.#waiting = new Map(pending.map(({ template, count }) => [template, count]));
    for (const limit of limits)
      for (const template of new Set(limit.steps.flatMap((step) => [step.running, step.pending]))) {
        if (template < 0) continue;
        this.#limitsOf.set(template, [...this.of(template), limit]);
        this.#counts.set(template, new Map());
      }
    if (!latency) return;
    for (const [group, node] of problem.groupNode.entries())
      this.add(problem.groupWorkload[group], node, problem.groupCount[group]);
    for (const limit of limits) {
      const steps = limit.steps.map(({ running }) => this.#locations(running));
      const today = steps.every(({ length }) => length > 0) ? this.#longest(limit, steps) : 0;
      this.#allowed.set(limit, Math.max(limit.microseconds, today));
    }
  }

  /** The limits that have the template in one of their steps. */
  of(template: number): readonly RoomLimit[] {
    return this.#limitsOf.get(template) ?? [];
  }

  /** Places pods on a node. A negative count takes them back. */
  add(template: number, node: number, count: number): void {
    const counts = this.#counts.get(template);
    if (!counts) return;
    const location = this.#problem.location[node];
    const sum = (counts.get(location) ?? 0) + count;
    if (sum > 0) counts.set(location, sum);
    else counts.delete(location);
    this.#waiting.set(template, (this.#waiting.get(template) ?? 0) - count);
  }

  /** The first limit of the template that a placed pod misses. */
  missed(template: number): RoomLimit | undefined {
    return this.#limitsOf.get(template)?.find((limit) => {
      const { steps, choice } = limit;
      if (!steps.some(({ pending }) => this.#counts.get(pending)?.size)) return false;
      // The running callers count once every callee has its place, since the last may be the one near them.
      const isEarly = choice !== undefined && (this.#waiting.get(steps[1].pending) ?? 0) > 0;
      const locations = steps.map(({ running, pending }, step) =>
        this.#locations(pending).concat(isEarly && step === 0 ? [] : this.#locations(running)),
      );
      return this.#longest(limit, locations) > (this.#allowed.get(limit) as number);
    });
  }

  /** The first limit that one more pod on the node would miss. */
  refusal(template: number, node: number): RoomLimit | undefined {
    this.add(template, node, 1);
    const limit = this.missed(template);
    this.add(template, node, -1);
    return limit;
  }

  /** Infinite where it is unknown. */
  delay(from: number, to: number): number {
    this.lookups += 1;
    return delayBetween(this.#problem, from, to);
  }

  #locations(template: number): number[] {
    this.lookups += 2;
    return [...(this.#counts.get(template)?.keys() ?? [])];
  }

  /** A step without a pod adds nothing, so the result for a partly placed path is a lower bound. */
  #longest({ choice, hops = [] }: RoomLimit, steps: readonly number[][]): number {
    if (choice)
      return steps[1].length === 0
        ? 0
        : Math.max(0, ...steps[0].map((at) => this.#toChosen(choice, at, steps[1])));
    let longest = 0;
    let sums = new Map<number, number>();
    for (const [step, locations] of steps.entries()) {
      const route = hops[step - 1] ?? 'all';
      const next = new Map(route === 'all' ? locations.map((to) => [to, longest]) : []);
      for (const [from, sum] of sums)
        for (const to of destinationsOf(this.#problem, route, from, locations, this.#zones))
          next.set(to, Math.max(next.get(to) ?? 0, sum + this.delay(from, to)));
      sums = next;
      longest = Math.max(longest, ...sums.values());
    }
    return longest;
  }

  /** The longest delay from a caller's location to a callee that the routing may pick. */
  #toChosen(choice: CallRoute, caller: number, callees: readonly number[]): number {
    const reached = destinationsOf(this.#problem, choice, caller, callees, this.#zones);
    if (choice === 'nearest') this.lookups += callees.length - reached.length;
    return Math.max(...reached.map((callee) => this.delay(caller, callee)));
  }
}
