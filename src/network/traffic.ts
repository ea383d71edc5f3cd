import { type Counted, upTo } from './counter.ts';

/** The time span of all series, in Unix milliseconds, and their scrape interval. */
export interface Window {
  readonly from: number;
  readonly to: number;
  readonly interval: number;
}

/** @returns undefined without a series */
export function windowOf(counted: readonly Counted[]): Window | undefined {
  let from = Number.POSITIVE_INFINITY;
  let to = 0;
  const intervals: number[] = [];
  for (const each of counted) {
    from = Math.min(from, each.from);
    to = Math.max(to, each.to);
    if (each.interval > 0) intervals.push(each.interval);
  }
  intervals.sort((a, b) => a - b);
  return counted.length === 0 ? undefined : { from, to, interval: intervals[intervals.length >> 1] ?? 0 };
}

/** Rates are counted in 10⁻¹⁵ per second, so that adding them in any order gives the same. */
export const RATE_SCALE = 15;
/** Billionths per millisecond. */
const RATE = 10n ** BigInt(RATE_SCALE - 9 + 3);

/** A series of a call, and the replica that reported it. */
export interface CountedSeries {
  readonly counter: string;
  readonly counted: Counted;
  readonly pod: string | undefined;
}

export interface Traffic {
  /** Per second, in 10⁻¹⁵. */
  rate: bigint;
  /** Counters that were reset, and series that came or went, as those of a pod that was replaced. */
  restarts: number;
  /** Rate that restarts may hide; undefined: no bound is known. */
  hidden: bigint | undefined;
}

/**
 * Combines the series of one call. A series that covers the window is divided by its own time span, because pods
 * are scraped at different moments. A shorter one is divided by the whole window, so that a replaced pod does not
 * double the traffic.
 */
export function trafficOf(series: readonly CountedSeries[], { from, to, interval }: Window): Traffic {
  // Tolerate a missed scrape at either end, but never as much as half the window.
  const slack = Math.min(2 * interval, (to - from) / 2);
  const isFirst = ({ counted }: CountedSeries) => counted.from - from < slack;
  const isLast = ({ counted }: CountedSeries) => to - counted.to < slack;
  // Use the span that the series cover, which may be a scrape shorter at each end.
  const start = series.filter(isFirst).reduce((all, { counted }) => Math.min(all, counted.from), to);
  const end = series.filter(isLast).reduce((all, { counted }) => Math.max(all, counted.to), from);
  const whole = (end > from ? end : to) - (start < to ? start : from);
  const traffic: Traffic = { rate: 0n, restarts: 0, hidden: 0n };
  for (const each of series) {
    const { counted } = each;
    const [isLate, isGone] = [!isFirst(each), !isLast(each)];
    const time = BigInt(isLate || isGone ? whole : counted.to - counted.from);
    if (time === 0n) continue;
    traffic.rate += (counted.increase * RATE) / time;
    traffic.restarts += counted.resets + (isLate || isGone ? 1 : 0);
    const hidden = hiddenOf(counted, isLate, isGone, interval);
    const isBounded = hidden !== undefined && traffic.hidden !== undefined;
    traffic.hidden = isBounded ? (traffic.hidden ?? 0n) + (hidden * RATE) / time : undefined;
  }
  return traffic;
}

/** An upper bound on uncounted traffic: at resets, before a new pod's first scrape, and after an old pod's last. */
function hiddenOf(
  { hidden, first, peak }: Counted,
  isLate: boolean,
  isGone: boolean,
  interval: number,
): bigint | undefined {
  if (hidden === undefined || (isGone && peak === undefined)) return undefined;
  return hidden + (isLate ? first : 0n) + (isGone ? upTo((peak ?? 0) * interval) : 0n);
}

/**
 * Rounds a rate to 10⁻ᵈᵉᶜⁱᵐᵃˡˢ, and a non-zero one to at least 1. Halves round up, even if a division left them a
 * billionth short.
 */
export function roundedRate(rate: bigint, decimals: number): bigint {
  if (rate === 0n) return 0n;
  const unit = 10n ** BigInt(RATE_SCALE - decimals);
  const nearest = (rate + unit / 2n + 1_000_000n) / unit;
  return nearest === 0n ? 1n : nearest;
}
