import type { PodPreference } from '../../model/problem/objective-terms.ts';
import type { Problem } from '../../model/problem.ts';
import { Histogram } from '../side-rules/histogram.ts';

/** Maintains the cost of missed preferences between replicas as moves are added and removed, in money units. */
export class PodPreferenceCounts {
  readonly #problem: Problem;
  /** The preferences that a workload has or is counted by, [workload]. */
  readonly #byWorkload: readonly PreferenceCount[][];
  total = 0;

  /** Starts from the placement before any move. */
  constructor(problem: Problem, preferences: readonly PodPreference[]) {
    this.#problem = problem;
    this.#byWorkload = Array.from({ length: problem.workloads }, () => []);
    for (const preference of preferences) {
      const count = new PreferenceCount(preference);
      for (const workload of new Set([...preference.counted, preference.workload])) {
        this.#byWorkload[workload].push(count);
        for (let group = problem.groupStart[workload]; group < problem.groupStart[workload + 1]; group++)
          count.change(workload, problem.groupNode[group], problem.groupCount[group]);
      }
      this.total += count.cost();
    }
  }

  /** The cost of the preferences that a workload's moves can change. */
  costAround(workload: number): number {
    return this.#byWorkload[workload].reduce((sum, preference) => sum + preference.cost(), 0);
  }

  /** Moves replicas of a group from their start node to a target. A negative count moves them back. */
  change(group: number, target: number, count: number): void {
    const { groupWorkload, groupNode } = this.#problem;
    const workload = groupWorkload[group];
    for (const preference of this.#byWorkload[workload]) {
      this.total -= preference.cost();
      preference.change(workload, groupNode[group], -count);
      preference.change(workload, target, count);
      this.total += preference.cost();
    }
  }
}

/** The counts of one preference. `PodPreference` defines the forms. */
class PreferenceCount {
  readonly #preference: PodPreference;
  readonly #counted: ReadonlySet<number>;
  /** The replicas of the workload that has the preference, and those of the counted workloads, [domain]. */
  readonly #own: Int32Array;
  readonly #copies: Int32Array;
  /** For `near` and `apart`: the replicas that miss the preference. */
  #misses = 0;
  /** For `spread`: a histogram of the counts per domain. */
  readonly #sizes = new Histogram();

  constructor(preference: PodPreference) {
    this.#preference = preference;
    this.#counted = new Set(preference.counted);
    this.#own = new Int32Array(preference.domains);
    this.#copies = new Int32Array(preference.domains);
    this.#sizes.add(0, preference.domains);
  }

  change(workload: number, node: number, count: number): void {
    const { form, domainOf, workload: holder } = this.#preference;
    const domain = domainOf[node];
    if (domain < 0) return;
    const isCounted = this.#counted.has(workload);
    if (form === 'spread') {
      if (!isCounted) return;
      this.#sizes.add(this.#copies[domain], -1);
      this.#copies[domain] += count;
      this.#sizes.add(this.#copies[domain], 1);
      return;
    }
    this.#misses -= this.#missesIn(domain);
    if (isCounted) this.#copies[domain] += count;
    if (workload === holder) this.#own[domain] += count;
    this.#misses += this.#missesIn(domain);
  }

  #missesIn(domain: number): number {
    const { form, workload } = this.#preference;
    const hasOther = this.#copies[domain] > (this.#counted.has(workload) ? 1 : 0);
    return hasOther === (form === 'apart') ? this.#own[domain] : 0;
  }

  cost(): number {
    const { form, price, maxSkew, domains } = this.#preference;
    if (form !== 'spread') return price * this.#misses;
    if (domains === 0) return 0;
    const allowed = this.#sizes.least() + maxSkew;
    let excess = 0;
    for (let size = this.#sizes.most(); size > allowed; size--)
      excess += (size - allowed) * this.#sizes.times(size);
    return price * excess;
  }
}
