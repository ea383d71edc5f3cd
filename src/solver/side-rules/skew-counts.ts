/**
 * Incremental check of topology spread, the form `skew` of `model/problem/forms.ts`.
 *
 * During a slot, U(d) is the most copies in domain d at once and L(d) the fewest. A subject may arrive in d if U(d) −
 * L(d') ≤ maxSkew for every other domain d'. Its own old copy adds 1 to L(d') if it is still there.
 *
 * Histograms of U and L per slot give the extremes without a scan of the domains. Single arrivals are examined only if
 * the extremes are too far apart.
 */
import type { Skew } from '../../model/problem/side-rules.ts';
import { COUNTED, type DomainCounts, RECREATE, SUBJECT } from './domain-counts.ts';
import { Histogram } from './histogram.ts';
import type { RuleCounts } from './rule-counts.ts';

/** The counts of one slot. */
interface SlotSkew {
  /** L of every domain. */
  readonly fewest: Histogram;
  /** U of the domains where subjects arrive. */
  readonly most: Histogram;
  /** The number of arriving subjects, by target domain and domain of the old copy (`#keyOf`). */
  arrivals: Map<number, number> | undefined;
}

export class SkewCounts implements RuleCounts {
  readonly #rule: Skew;
  readonly #counts: DomainCounts;
  readonly #slots: SlotSkew[] = [];
  /** Scratch space of `#readSourceCounts`, [slot]. */
  readonly #sourceCounts: number[] = [];

  constructor(rule: Skew, counts: DomainCounts) {
    this.#rule = rule;
    this.#counts = counts;
  }

  change(role: number, from: number, to: number, slot: number, count: number): void {
    while (this.#slots.length < slot) this.#slots.push(this.#newSlot());
    this.#tally(from, slot, -1);
    if (from !== to) this.#tally(to, slot, -1);
    this.#counts.change(role, from, to, slot, count);
    this.#tally(from, slot, 1);
    if (from !== to) this.#tally(to, slot, 1);
    if (!(role & SUBJECT) || to < 0) return;
    const at = this.#slots[slot - 1];
    const arrivals = at.arrivals ?? new Map<number, number>();
    at.arrivals = arrivals;
    const key = this.#keyOf(to, oldCopyDomain(role, from, to));
    const arrived = (arrivals.get(key) ?? 0) + count;
    if (arrived === 0) arrivals.delete(key);
    else arrivals.set(key, arrived);
  }

  holds(_from: number, _to: number, slot: number): boolean {
    for (let t = slot; t <= this.#slots.length; t++) if (!this.#holdsAt(t)) return false;
    return true;
  }

  may(role: number, from: number, to: number, slot: number): boolean {
    while (this.#slots.length < slot) this.#slots.push(this.#newSlot());
    const known = this.#quickCheck(role, from, to, slot);
    if (known !== undefined) return known;
    this.change(role, from, to, slot, 1);
    const holds = this.holds(from, to, slot);
    this.change(role, from, to, slot, -1);
    return holds;
  }

  /** Decides on one more move from the extremes alone, which usually suffices; undefined if it must be tried. */
  #quickCheck(role: number, from: number, to: number, slot: number): boolean | undefined {
    const counts = this.#counts;
    const added = role & COUNTED ? 1 : 0;
    this.#readSourceCounts(added === 1 ? from : -1, slot);
    if (to >= 0) counts.seek(to, slot);
    for (let t = slot; t <= this.#slots.length; t++, counts.next()) {
      const arrives = to >= 0 && ((t === slot && (role & SUBJECT) !== 0) || counts.arrivals > 0);
      const own = arrives ? counts.most + added : -1;
      const highest = Math.max(own, this.#slots[t - 1].most.most());
      if (highest < 0 || highest - this.#lowest(t, this.#sourceCounts[t]) <= this.#rule.maxSkew) continue;
      // A move within a domain may add no copy, and with few lowest domains it matters which they are.
      const isSure = from !== to && this.#hasManyLowest(t) && own - this.#lowest(t) > this.#rule.maxSkew;
      return isSure ? false : undefined;
    }
    return true;
  }

  /** Stores L of the source domain after one more replica has left it, for every slot from this one on. */
  #readSourceCounts(from: number, slot: number): void {
    if (from >= 0) this.#counts.seek(from, slot);
    for (let t = slot; t <= this.#slots.length; t++, this.#counts.next())
      this.#sourceCounts[t] = from >= 0 ? this.#counts.fewest - 1 : Number.POSITIVE_INFINITY;
  }

  #lowest(slot: number, atMost = Number.POSITIVE_INFINITY): number {
    return this.#rule.isLow ? 0 : Math.min(atMost, this.#slots[slot - 1].fewest.least());
  }

  /** Whether a lowest domain remains after excluding three: the target, the source and that of an old copy. */
  #hasManyLowest(slot: number): boolean {
    const { fewest } = this.#slots[slot - 1];
    return this.#rule.isLow || fewest.times(fewest.least()) > 3;
  }

  #holdsAt(slot: number): boolean {
    const { maxSkew, isLow } = this.#rule;
    const { fewest, most, arrivals } = this.#slots[slot - 1];
    const highest = most.most();
    if (highest < 0) return true;
    if (isLow) return highest <= maxSkew;
    const lowest = fewest.least();
    if (highest - lowest <= maxSkew) return true;
    // An arrival can ignore at most two domains: its target, and the one that holds its old copy.
    if (fewest.times(lowest) > 2) return false;
    for (const key of arrivals?.keys() ?? []) if (!this.#allowsArrival(key, slot, lowest)) return false;
    return true;
  }

  /** Whether an arrival keeps the skew against every domain that it cannot ignore. */
  #allowsArrival(key: number, slot: number, lowest: number): boolean {
    const { domains, maxSkew } = this.#rule;
    const counts = this.#counts;
    counts.seek(Math.floor(key / (domains + 1)), slot);
    const least = counts.most - maxSkew;
    let ignored = counts.fewest < least ? 1 : 0;
    const own = (key % (domains + 1)) - 1;
    if (own >= 0) {
      counts.seek(own, slot);
      if (counts.fewest === least - 1) ignored += 1;
    }
    let below = 0;
    for (let value = lowest; value < least && below <= ignored; value++)
      below += this.#slots[slot - 1].fewest.times(value);
    return below <= ignored;
  }

  #keyOf(to: number, own: number): number {
    return to * (this.#rule.domains + 1) + own + 1;
  }

  /** Adds a domain to the histograms of all slots from this one on, or removes it if `times` is −1. */
  #tally(domain: number, slot: number, times: number): void {
    if (domain < 0) return;
    const counts = this.#counts;
    counts.seek(domain, slot);
    for (let t = slot; t <= this.#slots.length; t++, counts.next()) {
      const { fewest, most } = this.#slots[t - 1];
      fewest.add(counts.fewest, times);
      if (counts.arrivals > 0) most.add(counts.most, times);
    }
  }

  /** The counts of a new last slot, which has no moves yet. */
  #newSlot(): SlotSkew {
    const fewest = this.#counts.histogram(this.#rule.domains, this.#slots.length + 1);
    return { fewest, most: new Histogram(), arrivals: undefined };
  }
}

/** The domain in which the old copy of a move still counts; −1 if there is none. */
function oldCopyDomain(role: number, from: number, to: number): number {
  return role & COUNTED && !(role & RECREATE) && from !== to ? from : -1;
}
