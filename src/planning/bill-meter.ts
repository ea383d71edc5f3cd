/** Sums a changing hourly bill into the cost of each day. A bill holds until the next one is seen. Days are those of UTC. */
import { formatMoney, maxBigint, minBigint, money } from '../model/decimal.ts';
import {
  type Bill,
  hasSameNodeSource,
  hasSameTrafficSource,
  jointEffect,
  type Pricing,
} from './bill-format.ts';

export const HOUR_MS = 3_600_000n;
export const DAY_MS = 86_400_000;
/** A mean covers up to a week, so that it has each weekday once. */
export const MEAN_DAYS = 7;
/** How long a bill holds without an upload. Five weeks leave no gap between monthly uploads. */
export const SILENT_DAYS = 35;

/** The time within a day whose bills were priced alike. */
interface Span {
  readonly pricing: Pricing;
  readonly ms: number;
  /** In 10⁻¹² of the currency × milliseconds per hour, so that nothing is rounded. */
  readonly total: string;
  /** The part of `total` that traffic caused. */
  readonly traffic: string;
  /** Its lowest and its highest hourly bill. Releases up to 0.19 did not store them. */
  readonly least?: string | undefined;
  readonly most?: string | undefined;
}

interface MeteredDay {
  readonly day: number;
  readonly spans: readonly Span[];
}

/** Stored by the server and the agent. Times are milliseconds since 1970. */
export interface Meter {
  readonly latest: Bill;
  readonly at: number;
  /** The costs up to `at`, of its day and the week before. Oldest first. */
  readonly days: readonly MeteredDay[];
  /** If the meter started anew on the day of `at`, after a long silence: when the bill before that had ended. */
  readonly silentSince?: number | undefined;
}

/** The days since 1970. */
export function dayOf(time: number): number {
  return Math.floor(time / DAY_MS);
}

/** The end of the last day that has a bill, unless another upload follows this one. */
export function endOfBill(lastUpload: number): number {
  return (dayOf(lastUpload) + SILENT_DAYS + 1) * DAY_MS;
}

/**
 * Sums the previous bill up to now, and goes on with a new one.
 * @param end when the previous bill stops holding
 */
export function metered(meter: Meter | undefined, latest: Bill, now: number, end = now): Meter {
  if (!meter) return { latest, at: now, days: [] };
  if (end < now) return { latest, at: now, days: [], silentSince: end };
  const at = Math.max(now, meter.at);
  const silentSince = dayOf(at) === dayOf(meter.at) ? meter.silentSince : undefined;
  return { latest, at, days: daysUntil(meter, at), ...(silentSince && { silentSince }) };
}

/** The meter without the days before that of its last bill. */
export function lastDayOf(meter: Meter): Meter {
  return { ...meter, days: meter.days.filter(({ day }) => day === dayOf(meter.at)) };
}

/** The costs of the day of `time` up to then, and of the week before. */
function daysUntil({ latest, at, days }: Meter, time: number): MeteredDay[] {
  const first = dayOf(time) - MEAN_DAYS;
  return Array.from({ length: MEAN_DAYS + 1 }, (_, i) => first + i).flatMap((day) => {
    const stored = days.find((each) => each.day === day)?.spans ?? [];
    const ms = Math.min(time, (day + 1) * DAY_MS) - Math.max(at, day * DAY_MS);
    const spans = ms > 0 ? withTime(stored, latest, ms) : stored;
    return spans.length > 0 ? { day, spans } : [];
  });
}

function withTime(spans: readonly Span[], { perHour, traffic, ...pricing }: Bill, ms: number): Span[] {
  const same = spans.find(
    (each) => pricesNodesAlike(each.pricing, pricing) && hasSameTrafficSource(each.pricing, pricing),
  );
  const add = (sum = '0', rate = '0'): string => `${BigInt(sum) + money(rate) * BigInt(ms)}`;
  const span = {
    pricing: joined([pricing, same?.pricing ?? pricing]),
    ms: (same?.ms ?? 0) + ms,
    total: add(same?.total, perHour),
    traffic: add(same?.traffic, traffic),
    least: formatMoney(minBigint(money(perHour), same ? rangeOf(same).least : money(perHour))),
    most: formatMoney(maxBigint(money(perHour), same ? rangeOf(same).most : 0n)),
  };
  return [...spans.filter((each) => each !== same), span];
}

function rangeOf({ least, most, total, ms }: Span): { least: bigint; most: bigint } {
  const mean = BigInt(total) / BigInt(ms);
  return least && most ? { least: money(least), most: money(most) } : { least: mean, most: mean };
}

/** A bill that has just got its missing prices is not averaged with those that lacked them. */
function pricesNodesAlike(one: Pricing, other: Pricing): boolean {
  return (
    one.currency === other.currency &&
    hasSameNodeSource(one, other) &&
    one.unpriced > 0 === other.unpriced > 0
  );
}

/**
 * The pricing of a sum over bills that were priced alike. The first one is the latest.
 * @param ofTraffic those whose traffic counts
 */
function joined(pricings: readonly Pricing[], ofTraffic = pricings): Pricing {
  return {
    ...pricings[0],
    unpriced: Math.max(...pricings.map(({ unpriced }) => unpriced)),
    nodeRules: jointEffect(pricings.map(({ nodeRules }) => nodeRules)),
    replyShares: jointEffect(ofTraffic.map(({ replyShares }) => replyShares)),
  };
}

function sumOf(spans: readonly Span[], field: 'ms' | 'total' | 'traffic'): bigint {
  return spans.reduce((sum, span) => sum + BigInt(span[field]), 0n);
}

/**
 * What a day has cost up to `now`, in the currency of the last bill.
 * @param meter as it was after the last bill of that day, or of an earlier one
 */
export function costOfDay(meter: Meter, day: number, now: number): { cost: string; isWhole: boolean } {
  const days = daysUntil(meter, Math.min(now, (day + 1) * DAY_MS));
  const all = days.find((each) => each.day === day)?.spans ?? [];
  const spans = all.filter(({ pricing }) => pricing.currency === meter.latest.currency);
  return {
    cost: formatMoney(sumOf(spans, 'total') / HOUR_MS),
    isWhole: sumOf(spans, 'ms') === BigInt(DAY_MS),
  };
}

export interface Mean {
  readonly bill: Bill;
  readonly days: number;
  /** The highest bill less the lowest. */
  readonly swing: bigint;
  /** Whether its traffic is that of whole days too. */
  readonly hasWholeTraffic: boolean;
}

/** The days in the week before `now` that have a bill for every hour. @param since days that began earlier do not count */
export function wholeDays(meter: Meter, now: number, since = 0): MeteredDay[] {
  return daysUntil(meter, now).filter(
    ({ day, spans }) => day * DAY_MS >= since && sumOf(spans, 'ms') === BigInt(DAY_MS),
  );
}

/** The mean of the last of these days whose nodes were priced alike throughout. */
export function lastUniformDay(days: readonly MeteredDay[]): Bill | undefined {
  const last = days.findLast(({ spans }) =>
    spans.every(({ pricing }) => pricesNodesAlike(pricing, spans[0].pricing)),
  );
  return last && meanOf([last], { ...last.spans[last.spans.length - 1].pricing, perHour: '0' }).bill;
}

/**
 * The mean bill of those days whose nodes were priced as they are in the bill `like`.
 * @param baseline if that bill and some days can be compared with it, only those days count. Otherwise a machine
 * that stopped for a moment would give the whole week another source than a baseline of 0.18.
 * @returns undefined without such a day
 */
export function meanBill(days: readonly MeteredDay[], like: Bill, baseline?: Pricing): Mean | undefined {
  const alike = days.filter(({ spans }) => spans.every(({ pricing }) => pricesNodesAlike(pricing, like)));
  if (alike.length === 0) return undefined;
  const isComparable = (pricing: Pricing): boolean => !baseline || hasSameNodeSource(baseline, pricing);
  const comparable = alike.filter((day) => day.spans.every(({ pricing }) => isComparable(pricing)));
  return meanOf(isComparable(like) && comparable.length > 0 ? comparable : alike, like);
}

/** The mean bill of today's hours up to `now`. Undefined if some have no bill, or are priced unlike the last. */
export function meanOfToday(meter: Meter, now: number): Bill | undefined {
  const today = daysUntil(meter, now).filter(
    ({ day, spans }) => day === dayOf(now) && sumOf(spans, 'ms') === BigInt(now % DAY_MS),
  );
  return meanBill(today, meter.latest)?.bill;
}

/** Traffic counts only where its prices had the source of `like`: on whole days, or else for some hours. */
function meanOf(days: readonly MeteredDay[], { perHour: _, traffic: lastTraffic, ...like }: Bill): Mean {
  const spans = days.flatMap((day) => day.spans);
  const nodes = (sumOf(spans, 'total') - sumOf(spans, 'traffic')) / sumOf(spans, 'ms');
  const isAlike = ({ pricing }: Span): boolean => hasSameTrafficSource(pricing, like);
  const ofWholeDays = days.flatMap((day) => (day.spans.every(isAlike) ? day.spans : []));
  const alike = ofWholeDays.length > 0 ? ofWholeDays : spans.filter(isAlike);
  const traffic = alike.length > 0 ? sumOf(alike, 'traffic') / sumOf(alike, 'ms') : money(lastTraffic ?? 0);
  const pricingsOf = (some: readonly Span[]): Pricing[] => [like, ...some.map(({ pricing }) => pricing)];
  const bill = {
    ...joined(pricingsOf(spans), pricingsOf(alike)),
    perHour: formatMoney(nodes + traffic),
    ...(like.hasTraffic && { traffic: formatMoney(traffic) }),
  };
  const bills = spans.flatMap((span) => Object.values(rangeOf(span)));
  const swing = bills.reduce((a, b) => maxBigint(a, b)) - bills.reduce((a, b) => minBigint(a, b));
  return { bill, days: days.length, swing, hasWholeTraffic: ofWholeDays.length > 0 };
}
