/** A deployment's bills and its realized saving over some days, such as a month. */

import { z } from '@hono/zod-openapi';
import { formatMoney } from '../../model/decimal.ts';
import { Amount, Money } from '../../model/values/amounts.ts';
import type { Bill } from '../../planning/bill-format.ts';
import { type BillHistory, heldUntil, todayOf } from '../../planning/bill-history.ts';
import { costOfDay, DAY_MS, dayOf, type Meter, metered, SILENT_DAYS } from '../../planning/bill-meter.ts';
import { assessSaving, totalUntil } from '../../planning/realized-saving.ts';
import { BILL_DAYS } from '../../store/deployment-bills.ts';
import { moment } from '../http/moments.ts';
import { RequestProblem } from '../http/problem.ts';

const Day = z.iso.date();

export const PeriodQuery = z.strictObject({
  from: Day.optional().describe(
    `The first day of \`period\`, in UTC. Default: ${BILL_DAYS} days before its last.`,
  ),
  to: Day.optional().describe('The last day of `period`, which is included. Default: today.'),
});

const DailyBill = z
  .strictObject({
    date: Day.describe('The day, in UTC.'),
    currency: z.string().describe('ISO 4217 code.'),
    perHour: Amount.describe(
      'The hourly bill at the end of that day. A bill holds until a changed snapshot arrives.',
    ),
    cost: Amount.optional().describe(
      'What the day cost: each bill, for the time that it held. Absent for days that a release up to 0.18 recorded.',
    ),
    isPartial: z
      .boolean()
      .optional()
      .describe(
        'True if `cost` covers only a part of the day, as it does today and on the day of the first upload.',
      ),
    isUncompared: z
      .boolean()
      .optional()
      .describe(
        'True if the day realizes nothing, because some of its hours cannot be compared with the baseline.',
      ),
    unpricedNodes: z.int().describe('Nodes that the bill leaves out.'),
    isEstimated: z.boolean().optional().describe('True if the prices of nodes are estimated.'),
  })
  .meta({ id: 'DailyBill', description: "A deployment's bill on one day." });

export const SavingPeriod = z
  .strictObject({
    from: Day.describe('The first day.'),
    to: Day.describe('The last day, which is today at the latest.'),
    currency: z
      .string()
      .optional()
      .describe('That of the last bill, and of both sums. Absent without a bill.'),
    promised: Money.optional().describe('What the applied plans promised for these days, as in `items`.'),
    realized: Amount.optional().describe(
      'The part of `realized.total` that falls on these days. Absent if the stored bills do not reach back that far, no day has a bill, or these days cannot be compared with a baseline of one moment or in another currency.',
    ),
    days: z
      .array(DailyBill)
      .describe(
        `The days with a known bill, oldest first. A bill holds for up to ${SILENT_DAYS} days without an upload, and is kept for ${BILL_DAYS} days.`,
      ),
  })
  .meta({
    id: 'SavingPeriod',
    description: 'The figures of the days between `from` and `to`, if the request has either.',
  });
export type SavingPeriod = z.infer<typeof SavingPeriod>;

/** The last upload of a day. */
export interface DayEnd {
  readonly day: number;
  readonly bill: Bill;
  readonly history: BillHistory | undefined;
  /** Undefined if an earlier release recorded the day. */
  readonly meter: Meter | undefined;
  /** When the bill stops holding, unless a later day has another one before then. */
  readonly end: number;
}

/**
 * @param ends oldest first
 * @param promisedUntil the total that plans in a currency promised up to a time
 * @throws RequestProblem
 */
export function periodOf(
  { from, to }: z.infer<typeof PeriodQuery>,
  ends: readonly DayEnd[],
  now: number,
  promisedUntil: (currency: string, time: number) => bigint,
): SavingPeriod {
  const last = dayOf(Math.min(now, to ? Date.parse(to) : now));
  const first = from ? dayOf(Date.parse(from)) : last - BILL_DAYS + 1;
  if (first > last) throw new RequestProblem('invalid-parameter', `from: ${from} is after ${dateOf(last)}.`);
  const days = dailyBills(ends, Math.max(first, dayOf(now) - BILL_DAYS), last, now);
  const currency = ends.findLast(({ day }) => day <= last)?.bill.currency;
  const period = { from: dateOf(first), to: dateOf(last), days };
  if (currency === undefined) return period;
  const [start, end] = [first * DAY_MS, Math.min(now, (last + 1) * DAY_MS)];
  const realized = days.length > 0 ? realizedBetween(ends, start, end, last, currency) : undefined;
  return {
    ...period,
    currency,
    promised: formatMoney(promisedUntil(currency, end) - promisedUntil(currency, start)),
    ...(realized !== undefined && { realized: formatMoney(realized) }),
  };
}

function dateOf(day: number): string {
  return moment(day * DAY_MS).replace(/T.*/, '');
}

function dailyBills(ends: readonly DayEnd[], first: number, last: number, now: number): SavingPeriod['days'] {
  return Array.from({ length: Math.max(0, last - first + 1) }, (_, i) => first + i).flatMap((day) => {
    const end = ends.findLast((each) => each.day <= day);
    if (!end || day * DAY_MS >= end.end) return [];
    const { currency, perHour, unpriced, isEstimated } = end.bill;
    // A day without an upload has one bill throughout.
    const meter = end.day < day ? metered(undefined, end.bill, day * DAY_MS) : end.meter;
    const measured = meter && costOfDay(meter, day, now);
    const history = end.history && heldUntil(end.history, Math.min(now, (day + 1) * DAY_MS - 1));
    return {
      date: dateOf(day),
      currency,
      perHour,
      ...(measured && { cost: measured.cost }),
      ...(measured?.isWhole === false && { isPartial: true }),
      ...(history && todayOf(history).isSkipped && { isUncompared: true }),
      unpricedNodes: unpriced,
      ...(isEstimated && { isEstimated }),
    };
  });
}

/** A day's last history holds until the next upload, so it gives the running sum at each midnight before that. */
function realizedBetween(
  ends: readonly DayEnd[],
  start: number,
  end: number,
  lastDay: number,
  currency: string,
): bigint | undefined {
  // The next day may be the first to show that the bill varies.
  const isVarying = ({ day, history, meter }: DayEnd): boolean =>
    day >= dayOf(start) &&
    day <= lastDay + 1 &&
    history !== undefined &&
    assessSaving(history, history.at, meter).unknown === 'varying-bill';
  const totalAt = (time: number, day: number): { total: bigint; since: number } | undefined => {
    const { history, end: held = time } = ends.findLast((each) => each.day <= day) ?? {};
    if (history?.baseline.currency === currency)
      return { total: totalUntil(history, Math.min(time, held)), since: history.since };
    const { other } = history ?? {};
    return other?.baseline.currency === currency
      ? { total: totalUntil(other, other.at), since: other.since }
      : undefined;
  };
  if (ends.some(isVarying)) return undefined;
  const atEnd = totalAt(end, lastDay);
  if (!atEnd) return ends.some(({ history }) => history && history.since < end) ? undefined : 0n;
  if (atEnd.since >= start) return atEnd.total;
  const atStart = totalAt(start, dayOf(start) - 1);
  return atStart && atEnd.total - atStart.total;
}
