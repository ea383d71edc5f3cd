import type { AtMost, Partner } from '../../model/problem/side-rules.ts';
import { COUNTED, type DomainCounts } from './domain-counts.ts';

/**
 * The counters of one topology rule. `role` holds the workload's bits from `domain-counts.ts`, and `from` and `to` are
 * domains, or −1 for a node in none.
 */
export interface RuleCounts {
  /** Records moves without checking them. A negative count removes them. */
  change(role: number, from: number, to: number, slot: number, count: number): void;
  /** Whether the rule holds from a slot on, after a change between two domains. */
  holds(from: number, to: number, slot: number): boolean;
  /** Whether one more replica may move. */
  may(role: number, from: number, to: number, slot: number): boolean;
}

/**
 * The forms `at-most` and `partner`, which test one domain at a time: where a subject arrives, there are at most
 * `most` copies, or at least one.
 */
export class OneDomainCounts implements RuleCounts {
  readonly #rule: AtMost | Partner;
  readonly #counts: DomainCounts;
  /** Counted replicas that have moved. No domain has more copies than these plus the highest count at the start. */
  #moved = 0;

  constructor(rule: AtMost | Partner, counts: DomainCounts) {
    this.#rule = rule;
    this.#counts = counts;
  }

  change(role: number, from: number, to: number, slot: number, count: number): void {
    if (role & COUNTED) this.#moved += count;
    this.#counts.change(role, from, to, slot, count);
  }

  holds(from: number, to: number, slot: number): boolean {
    return this.#holdsIn(to, slot) && (from === to || this.#holdsIn(from, slot));
  }

  may(role: number, from: number, to: number, slot: number): boolean {
    const rule = this.#rule;
    if (rule.form === 'at-most' && this.#counts.peak + this.#moved < rule.most) return true;
    this.#counts.change(role, from, to, slot, 1);
    const holds = this.holds(from, to, slot);
    this.#counts.change(role, from, to, slot, -1);
    return holds;
  }

  #holdsIn(domain: number, slot: number): boolean {
    if (domain < 0) return true;
    const rule = this.#rule;
    const counts = this.#counts;
    counts.seek(domain, slot);
    do {
      if (counts.arrivals === 0) continue;
      if (rule.form === 'partner') {
        if (counts.fewest < 1) return false;
      } else if ((rule.when === 'during' ? counts.most : counts.after) > rule.most) return false;
    } while (counts.nextTouched());
    return true;
  }
}
