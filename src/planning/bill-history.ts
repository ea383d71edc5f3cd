/** The bills since a cluster's first run: their baseline, and the running sum of what they fall below it. */
import { formatMoney, maxBigint, money, signedMoney } from '../model/decimal.ts';
import {
  type Bill,
  hasSameNodeSource,
  hasSameTrafficSource,
  nodeCharges,
  type Pricing,
} from './bill-format.ts';
import { DAY_MS, dayOf, MEAN_DAYS } from './bill-meter.ts';

/**
 * Stored by the server and the agent. It is a running sum, because old snapshots are deleted. Times are milliseconds
 * since 1970. Sums are in 10⁻¹² of the currency × milliseconds per hour, so that nothing is rounded.
 */
export interface BillHistory {
  /** The mean bill of the whole days before the first run. Without a whole day, the last bill before it. */
  readonly baseline: Bill;
  /** The last bill before the first run, if `baseline` is a mean. */
  readonly lastBefore?: Bill | undefined;
  /** For a mean: its highest bill less its lowest. Releases up to 0.19 did not store it. */
  readonly swing?: string | undefined;
  /** When a later run has set the baseline anew. */
  readonly basedAt?: number | undefined;
  /** When the last run was first seen. Releases up to 0.18 did not store it. */
  readonly ranAt?: number | undefined;
  readonly since: number;
  readonly latest: Bill;
  readonly at: number;
  /** Saved up to `at`. */
  readonly accrued: string;
  /** The part of `accrued` that falls on the day of `at`. */
  readonly today?: DaySum | undefined;
  /** For the baseline of a moment: how far the bill has risen within each of the last days, apart from runs. */
  readonly rises?: readonly Rise[] | undefined;
  /** The history under another source of prices, which goes on if the bills return to that source. */
  readonly other?: BillHistory | undefined;
  /** On a server: the number of the last claim before `latest`. */
  readonly claims?: number | undefined;
}

interface DaySum {
  readonly day: number;
  readonly accrued: string;
  /** Set if some of its hours cannot be compared. The others would be set against the mean of all hours. */
  readonly isSkipped?: true | undefined;
}

interface Rise {
  readonly day: number;
  /** The greatest hourly saving of the day so far. */
  readonly best: string;
  /** The most that the saving has fallen below that. */
  readonly amount: string;
}

/** A run may add nodes before it removes others, so a rise this soon after its start is its own. */
const RUN_MS = 3_600_000;

export function hasSameSource(earlier: Pricing, later: Pricing): boolean {
  return earlier.currency === later.currency && hasSameNodeSource(earlier, later);
}

/**
 * Two bills are compared only in the parts whose prices have the same source, because any other difference comes from
 * the prices, and not from the cluster.
 * @returns undefined if more nodes are unpriced than before, or the nodes' prices have another source or currency
 */
export function rateOf(before: Bill, after: Bill): bigint | undefined {
  if (after.unpriced > before.unpriced || !hasSameSource(before, after)) return undefined;
  if (hasSameTrafficSource(before, after)) return money(before.perHour) - money(after.perHour);
  const [was, is] = [before, after].map(nodeCharges);
  return was === undefined || is === undefined ? undefined : was - is;
}

/** How much the bill varied in the days of the baseline. 0 for that of a moment. */
export function swingOf({ baseline, lastBefore = baseline, swing }: BillHistory): bigint {
  if (swing !== undefined) return money(swing);
  const difference = money(baseline.perHour) - money(lastBefore.perHour);
  return difference < 0n ? -difference : difference;
}

export function skipped(time: number): DaySum {
  return { day: dayOf(time), accrued: '0', isSkipped: true };
}

/** The history in which the day of `at` realizes nothing. */
export function withDaySkipped(history: BillHistory): BillHistory {
  const accrued = BigInt(history.accrued) - BigInt(todayOf(history).accrued);
  return { ...history, accrued: `${accrued}`, today: skipped(history.at) };
}

export function todayOf({ today, at }: BillHistory): DaySum {
  return today?.day === dayOf(at) ? today : { day: dayOf(at), accrued: '0' };
}

/** The history once its latest bill has held until `time`. */
export function heldUntil(given: BillHistory, time: number): BillHistory {
  if (time <= given.at) return given;
  const rate = rateOf(given.baseline, given.latest);
  const history = rate === undefined ? withDaySkipped(given) : given;
  const today = todayOf(history);
  const saved = (from: number, to: number): bigint => (rate ?? 0n) * BigInt(Math.max(0, to - from));
  const [midnight, lastMidnight] = [(today.day + 1) * DAY_MS, dayOf(time) * DAY_MS];
  const ofFirstDay = today.isSkipped ? 0n : saved(history.at, Math.min(time, midnight));
  const accrued = `${BigInt(history.accrued) + ofFirstDay + saved(midnight, time)}`;
  const later = { ...history, at: time, accrued };
  if (time < midnight)
    return { ...later, today: { ...today, accrued: `${BigInt(today.accrued) + ofFirstDay}` } };
  if (rate === undefined && time > lastMidnight) return { ...later, today: skipped(time) };
  return { ...later, today: { day: dayOf(time), accrued: `${saved(lastMidnight, time)}` } };
}

/** The history whose baseline has this source of prices, if there is one. Within a currency, both share one sum. */
export function underSource(history: BillHistory, pricing: Pricing): BillHistory {
  const { other, ...own } = history;
  if (!other || hasSameSource(own.baseline, pricing) || !hasSameSource(other.baseline, pricing))
    return history;
  const { latest, at, ranAt, claims, since, accrued, today } = own;
  const sum = own.baseline.currency === other.baseline.currency && { since, accrued, today };
  return { ...other, ...sum, latest, at, ranAt, claims, other: own };
}

/** The rises of the last days, with the one that a new bill brings at `at`. A mean has all hours, and needs none. */
export function risesWith(history: BillHistory, next: Bill): BillHistory['rises'] {
  const { baseline, lastBefore, latest, at, since, ranAt = since, basedAt = since, rises = [] } = history;
  const rate = rateOf(baseline, next);
  if (lastBefore || rate === undefined) return history.rises;
  const day = dayOf(at);
  const earlier = rises.filter((each) => each.day < day && each.day >= day - MEAN_DAYS);
  const own = rises.find((each) => each.day === day);
  const last = own ? signedMoney(own.best) : (rateOf(baseline, latest) ?? rate);
  const best = at - ranAt < RUN_MS || rate > last ? rate : last;
  // On the day of the run, a bill that climbs back to the baseline shows that its nodes have returned.
  const rise = day === dayOf(basedAt) && rate >= 0n ? 0n : best - rate;
  const amount = own && money(own.amount) > rise ? own.amount : formatMoney(rise);
  return [...earlier, { day, best: formatMoney(best), amount }];
}

/** The greatest rise in the days that a mean up to `now` covers, and since. */
export function recentRise({ rises = [] }: BillHistory, now: number): bigint {
  return rises
    .filter(({ day }) => day >= dayOf(now) - MEAN_DAYS)
    .reduce((most, { amount }) => maxBigint(most, money(amount)), 0n);
}
