import type { Even } from '../../model/problem/side-rules.ts';
import type { DomainCounts } from './domain-counts.ts';
import type { Histogram } from './histogram.ts';
import type { RuleCounts } from './rule-counts.ts';

/**
 * Incremental check of the form `even`: after every slot, the replica counts of any two domains differ by at most
 * `most`.
 */
export class EvenCounts implements RuleCounts {
  readonly #rule: Even;
  readonly #counts: DomainCounts;
  /** A histogram of the domains' replica counts after each slot, [slot − 1]. */
  readonly #slots: Histogram[] = [];

  constructor(rule: Even, counts: DomainCounts) {
    this.#rule = rule;
    this.#counts = counts;
  }

  change(role: number, from: number, to: number, slot: number, count: number): void {
    if (from === to) return;
    this.#extendTo(slot);
    this.#tally(from, slot, -1);
    this.#tally(to, slot, -1);
    this.#counts.change(role, from, to, slot, count);
    this.#tally(from, slot, 1);
    this.#tally(to, slot, 1);
  }

  holds(from: number, to: number, slot: number): boolean {
    return from === to || this.#isWithin(this.#rule.most, slot);
  }

  may(role: number, from: number, to: number, slot: number): boolean {
    if (from === to) return true;
    this.#extendTo(slot);
    // One more move widens the gap between the highest and the lowest domain by at most 2.
    if (this.#isWithin(this.#rule.most - 2, slot)) return true;
    this.change(role, from, to, slot, 1);
    const holds = this.holds(from, to, slot);
    this.change(role, from, to, slot, -1);
    return holds;
  }

  #isWithin(most: number, slot: number): boolean {
    for (const counts of this.#slots.slice(slot - 1))
      if (counts.most() - (this.#rule.isLow ? 0 : counts.least()) > most) return false;
    return true;
  }

  #extendTo(slot: number): void {
    while (this.#slots.length < slot)
      this.#slots.push(this.#counts.histogram(this.#rule.domains, this.#slots.length + 1));
  }

  /** Adds a domain to the histograms of all slots from this one on, or removes it if `times` is −1. */
  #tally(domain: number, slot: number, times: number): void {
    if (domain < 0) return;
    this.#counts.seek(domain, slot);
    for (let t = slot; t <= this.#slots.length; t++, this.#counts.next())
      this.#slots[t - 1].add(this.#counts.after, times);
  }
}
