import { lowerBound } from '../core/order.ts';

/** The domain of each replica, such as its node or zone. Memory grows with the replicas, not with the domains. */
export class ReplicaDomains {
  /** Each workload has a sorted range of it, with one spare place for a replica that arrives before it leaves. */
  readonly #domains: Int32Array;
  readonly #first: Int32Array;
  readonly #end: Int32Array;

  /** Starts without any replica. @param replicas [workload] */
  constructor(replicas: ArrayLike<number>) {
    this.#first = new Int32Array(replicas.length + 1);
    for (let w = 0; w < replicas.length; w++) this.#first[w + 1] = this.#first[w] + replicas[w] + 1;
    this.#end = this.#first.slice();
    this.#domains = new Int32Array(this.#first[replicas.length]);
  }

  count(workload: number, domain: number): number {
    return this.#positionOf(workload, domain + 1) - this.#positionOf(workload, domain);
  }

  /** The counts of the domains that a workload uses. */
  countsOf(workload: number): number[] {
    const counts: number[] = [];
    for (let at = this.#first[workload]; at < this.#end[workload]; at += counts[counts.length - 1])
      counts.push(this.count(workload, this.#domains[at]));
    return counts;
  }

  /** Adds a replica, or removes one that is there. @returns the count before */
  change(workload: number, domain: number, by: 1 | -1): number {
    const domains = this.#domains;
    const end = this.#end[workload];
    const next = this.#positionOf(workload, domain + 1);
    const before = next - this.#positionOf(workload, domain);
    if (next < end) domains.copyWithin(next + by, next, end);
    if (by > 0) domains[next] = domain;
    this.#end[workload] += by;
    return before;
  }

  /** The first position with this domain or a later one. */
  #positionOf(workload: number, domain: number): number {
    return lowerBound(this.#domains, domain, this.#first[workload], this.#end[workload]);
  }
}
