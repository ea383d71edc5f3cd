import type { PodFilter, Reserve } from '../../model/problem/reserve-form.ts';
import { MOST_ZONES, podsOf, type ReservedProblem } from './scenarios.ts';

/** Counts pods per topology domain, and applies kube-scheduler's filters about other pods. */
export class FilterCounts {
  readonly #reserve: Reserve;
  readonly #nodes: readonly number[];
  readonly #talliesOf: readonly (readonly number[])[];
  /** Pods per zone, [tally * MOST_ZONES + zone]. */
  readonly #inZone: Int32Array;
  /** Pods per domain where there are many domains, without zeros, [tally]. */
  readonly #sparse: (Map<number, number> | undefined)[];
  /** The domains that have a pod, [tally]. */
  readonly #occupied: Int32Array;
  readonly #domains = new Map<Int32Array, number>();

  /** @param nodes those that exist; call `forgetDomains` after changing them */
  constructor(problem: ReservedProblem, nodes: readonly number[]) {
    const { talliesOf, zonings } = podsOf(problem);
    const { tallies } = problem.reserve;
    this.#reserve = problem.reserve;
    this.#nodes = nodes;
    this.#talliesOf = talliesOf;
    this.#inZone = new Int32Array(tallies.length * MOST_ZONES);
    this.#sparse = tallies.map(({ domainOf }) => (zonings.includes(domainOf) ? undefined : new Map()));
    this.#occupied = new Int32Array(tallies.length);
  }

  forgetDomains(): void {
    this.#domains.clear();
  }

  /** @returns the number of tallies that count the workload */
  add(workload: number, node: number, count: 1 | -1): number {
    const tallies = this.#talliesOf[workload];
    for (let i = 0; i < tallies.length; i++) {
      const tally = tallies[i];
      const domain = this.#reserve.tallies[tally].domainOf[node];
      if (domain < 0) continue;
      const sum = this.#countIn(tally, domain) + count;
      if (sum === 0 || sum === count) this.#occupied[tally] += count;
      const sparse = this.#sparse[tally];
      if (!sparse) this.#inZone[tally * MOST_ZONES + domain] = sum;
      else if (sum > 0) sparse.set(domain, sum);
      else sparse.delete(domain);
    }
    return tallies.length;
  }

  /** Whether a new pod of the workload passes its filters on the node. */
  allows(workload: number, node: number): boolean {
    for (const filter of this.#reserve.filters[workload]) if (!this.#passes(filter, node)) return false;
    return true;
  }

  #countIn(tally: number, domain: number): number {
    if (domain < 0) return 0;
    const sparse = this.#sparse[tally];
    return sparse ? (sparse.get(domain) ?? 0) : this.#inZone[tally * MOST_ZONES + domain];
  }

  #passes(filter: PodFilter, node: number): boolean {
    if (filter.kind === 'affinity') return this.#hasPartners(filter.tallies, filter.self, node);
    const { tally } = filter;
    const { domainOf } = this.#reserve.tallies[tally];
    const here = this.#countIn(tally, domainOf[node]);
    if (filter.kind === 'anti-affinity') return here === 0;
    // The pods that every domain must have, so that the skew allows one more here.
    const needed = here + filter.self - filter.maxSkew;
    if (domainOf[node] < 0 || needed <= 0) return domainOf[node] >= 0;
    const domains = this.#domains.get(domainOf) ?? this.#countDomains(domainOf);
    if (this.#occupied[tally] < domains || domains < filter.minDomains) return false;
    const sparse = this.#sparse[tally];
    if (sparse) return sparse.values().every((count) => count >= needed);
    for (let at = tally * MOST_ZONES; at < (tally + 1) * MOST_ZONES; at++)
      if (this.#inZone[at] > 0 && this.#inZone[at] < needed) return false;
    return true;
  }

  #hasPartners(tallies: readonly number[], self: number, node: number): boolean {
    const isFirst = self === 1 && tallies.every((tally) => this.#occupied[tally] === 0);
    return tallies.every((tally) => {
      const domain = this.#reserve.tallies[tally].domainOf[node];
      return domain >= 0 && (isFirst || this.#countIn(tally, domain) > 0);
    });
  }

  /** A lost node keeps its domain. */
  #countDomains(domainOf: Int32Array): number {
    const { size } = new Set(this.#nodes.map((node) => domainOf[node]).filter((domain) => domain >= 0));
    this.#domains.set(domainOf, size);
    return size;
  }
}
