import type { PodPreference } from '../model/problem/objective-terms.ts';
import type { Problem } from '../model/problem.ts';
import { Histogram } from './side-rules/histogram.ts';

/** What preferences between replicas cost, in money units, beside a schedule that changes. */
export class PodPreferenceCounts {
  readonly #problem: Problem;
  /** Those that a workload has, or is counted by, [workload]. */
  readonly #of: readonly PreferenceCount[][];
  total = 0;

  /** As everything starts. */
  constructor(problem: Problem, preferences: readonly PodPreference[]) {
    this.#problem = problem;
    this.#of = Array.from({ length: problem.workloads }, () => []);
    for (const preference of preferences) {
      const count = new PreferenceCount(preference);
      for (const workload of new Set([...preference.counted, preference.workload])) {
        this.#of[workload].push(count);
        for (let group = problem.groupStart[workload]; group < problem.groupStart[workload + 1]; group++)
          count.change(workload, problem.groupNode[group], problem.groupCount[group]);
      }
      this.total += count.cost();
    }
  }

  /** Moves replicas of a group from where they start to a node, or back when negative. */
  change(group: number, target: number, count: number): void {
    const { groupWorkload, groupNode } = this.#problem;
    const workload = groupWorkload[group];
    for (const preference of this.#of[workload]) {
      this.total -= preference.cost();
      preference.change(workload, groupNode[group], -count);
      preference.change(workload, target, count);
      this.total += preference.cost();
    }
  }
}

/** One of them: see `PodPreference` for what is counted. */
class PreferenceCount {
  readonly #preference: PodPreference;
  readonly #counted: ReadonlySet<number>;
  /** Own replicas, and counted copies, [domain]. */
  readonly #own: Int32Array;
  readonly #copies: Int32Array;
  /** Of `near` and `apart`: own replicas that do not have what they prefer. */
  #unkept = 0;
  /** Of `spread`: how many domains have so many copies. */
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
    this.#unkept -= this.#unkeptIn(domain);
    if (isCounted) this.#copies[domain] += count;
    if (workload === holder) this.#own[domain] += count;
    this.#unkept += this.#unkeptIn(domain);
  }

  #unkeptIn(domain: number): number {
    const { form, workload } = this.#preference;
    const hasOther = this.#copies[domain] > (this.#counted.has(workload) ? 1 : 0);
    return hasOther === (form === 'apart') ? this.#own[domain] : 0;
  }

  cost(): number {
    const { form, price, maxSkew, domains } = this.#preference;
    if (form !== 'spread') return price * this.#unkept;
    if (domains === 0) return 0;
    const enough = this.#sizes.least() + maxSkew;
    let excess = 0;
    for (let size = this.#sizes.most(); size > enough; size--)
      excess += (size - enough) * this.#sizes.times(size);
    return price * excess;
  }
}
