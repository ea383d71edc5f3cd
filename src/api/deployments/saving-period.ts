/** A deployment's bills and its realized saving over some days, such as a month. */

import { z } from '@hono/zod-openapi';
import { formatMoney, signedMoney } from '../../model/decimal.ts';
import { Amount, Money } from '../../model/values/amounts.ts';
import { type Bill, type BillHistory, realizedSaving } from '../../planning/realized-saving.ts';
import { BILL_DAYS, DAY_MS, dayOf } from '../../store/deployment-bills.ts';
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
      'The part of `realized.total` that falls on these days. Absent if the stored bills do not reach back that far.',
    ),
    days: z
      .array(DailyBill)
      .describe(`The days with a known bill, oldest first. Bills are kept for ${BILL_DAYS} days.`),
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
  const days = dailyBills(ends, Math.max(first, dayOf(now) - BILL_DAYS), last);
  const currency = ends.findLast(({ day }) => day <= last)?.bill.currency;
  const period = { from: dateOf(first), to: dateOf(last), days };
  if (currency === undefined) return period;
  const [start, end] = [first * DAY_MS, Math.min(now, (last + 1) * DAY_MS)];
  const realized = realizedBetween(ends, start, end, last);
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

function dailyBills(ends: readonly DayEnd[], first: number, last: number): SavingPeriod['days'] {
  return Array.from({ length: Math.max(0, last - first + 1) }, (_, i) => first + i).flatMap((day) => {
    const bill = ends.findLast((end) => end.day <= day)?.bill;
    if (!bill) return [];
    const { currency, perHour, unpriced, isEstimated } = bill;
    return {
      date: dateOf(day),
      currency,
      perHour,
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
): bigint | undefined {
  const historyAfter = (day: number): BillHistory | undefined =>
    ends.findLast((each) => each.day <= day)?.history;
  const atEnd = historyAfter(lastDay);
  if (!atEnd) return ends.some(({ history }) => history && history.since < end) ? undefined : 0n;
  const total = signedMoney(realizedSaving(atEnd, end).total);
  if (atEnd.since >= start) return total;
  const atStart = historyAfter(dayOf(start) - 1);
  return atStart && total - signedMoney(realizedSaving(atStart, start).total);
}
