import type { Problem } from '../../model/problem.ts';

/** One end of a latency limit between two workloads. */
export interface Tie {
  readonly partner: number;
  readonly isCaller: boolean;
  /** Microseconds. */
  readonly limit: number;
}

/**
 * Tells which replicas must change location together. Every limit is treated as one between all pairs of replicas,
 * and a path as equal shares of its limit between neighbours. That only guides the searches, so no rule or bound may
 * rely on it.
 */
export class Ties {
  readonly #problem: Problem;
  readonly #ties: Tie[][];
  /** Filled on demand, [location]. */
  readonly #byDistance: (number[] | undefined)[] = [];

  constructor(problem: Problem) {
    this.#problem = problem;
    this.#ties = new Array<Tie[]>(problem.workloads).fill([]);
    for (const [call, from] of problem.callFrom.entries())
      this.#add(from, problem.callTo[call], problem.callLimit[call]);
    for (const { workloads, limit } of problem.paths)
      for (let i = 1; i < workloads.length; i++)
        this.#add(workloads[i - 1], workloads[i], limit / (workloads.length - 1));
  }

  of(workload: number): readonly Tie[] {
    return this.#ties[workload];
  }

  /**
   * Whether the limit holds between a replica that went from `start` to `now` and a partner that went from
   * `otherStart` to `other`. All four are locations. A latency that was already over the limit may stay, but not
   * grow.
   */
  allows({ isCaller, limit }: Tie, start: number, now: number, otherStart: number, other: number): boolean {
    if (now === start && other === otherStart) return true;
    const { delay } = this.#problem;
    const latency = isCaller ? delay(now, other) : delay(other, now);
    if (latency < 0) return false;
    return latency <= limit || latency <= (isCaller ? delay(start, otherStart) : delay(otherStart, start));
  }

  /** The longer latency of both directions. It is infinite if neither is known. */
  distance(g: number, h: number): number {
    const longer = Math.max(this.#problem.delay(g, h), this.#problem.delay(h, g));
    return longer < 0 ? Number.POSITIVE_INFINITY : longer;
  }

  /** Whether all limits of the workload hold between two locations, as they usually do between the zones of a region. */
  isNear(workload: number, g: number, h: number): boolean {
    const distance = this.distance(g, h);
    return g === h || this.#ties[workload].every(({ limit }) => distance <= limit);
  }

  /** The locations at a known distance from this one: itself, and then the nearest first. */
  around(location: number): readonly number[] {
    this.#byDistance[location] ??= [
      location,
      ...[...new Array(this.#problem.locations).keys()]
        .filter((other) => other !== location && Number.isFinite(this.distance(location, other)))
        .sort((a, b) => this.distance(location, a) - this.distance(location, b)),
    ];
    return this.#byDistance[location];
  }

  /** The workloads that limits connect to this one, directly or not, itself included. */
  componentOf(workload: number): Set<number> {
    const component = new Set([workload]);
    for (const w of component) for (const { partner } of this.#ties[w]) component.add(partner);
    return component;
  }

  #add(from: number, to: number, limit: number): void {
    this.#append(from, { partner: to, isCaller: true, limit });
    this.#append(to, { partner: from, isCaller: false, limit });
  }

  #append(workload: number, tie: Tie): void {
    if (this.#ties[workload].length === 0) this.#ties[workload] = [];
    this.#ties[workload].push(tie);
  }
}
