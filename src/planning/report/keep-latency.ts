/** Where a plan makes calls slower, a report says what the option `keepLatency` would cost. */

import { billOf } from '../../model/bill/statement.ts';
import { maxBigint } from '../../model/decimal.ts';
import type { Solve, Solved } from '../solve-request.ts';
import { billToday } from './bill-today.ts';
import { policyAim } from './calls.ts';
import type { Report } from './format.ts';
import { settingNames } from './setting-names.ts';
import { OPTIMIZING } from './steps.ts';
import { monthlyAmount, roughly, signedMoney } from './wording.ts';

export async function priceKeepLatency(first: Solved, solve: Solve): Promise<Report['keepLatency']> {
  const { snapshot, options } = first.request;
  const isSlower = first.plan.warnings.some(({ code }) => code === 'slower-calls');
  if (!isSlower || options.keepLatency || options.steps || !OPTIMIZING.includes(first.plan.options.strategy))
    return undefined;
  const plan = await solve({ snapshot, options: { ...options, keepLatency: true, savingCurve: false } });
  const [free, kept] = [first.plan, plan].map((each) => signedMoney(billOf(each).after));
  return {
    monthlyCost: monthlyAmount(maxBigint(0n, kept - free)),
    monthlySaving: monthlyAmount(billToday(first) - kept),
    moves: plan.objective.moves,
    flags: ['--keep-latency'],
  };
}

/** What the reader can do about slower calls and missed limits, as sentences without their full stops. */
export function latencyAdvice(
  report: Pick<Report, 'plan' | 'keepLatency' | 'currency' | 'reader'>,
): string[] {
  const { plan, reader } = report;
  const isLate = plan.network?.missed.length && !policyAim(plan) && !plan.options.rebalance;
  const remedy = isLate
    ? `further moves may meet the missed latency limits: try ${settingNames(reader, '--rebalance')}`
    : '';
  return [keepLatencyText(report), remedy].filter(Boolean);
}

function keepLatencyText({
  keepLatency: kept,
  currency,
  reader,
}: Pick<Report, 'keepLatency' | 'currency' | 'reader'>): string {
  if (!kept) return '';
  const cost =
    Number(kept.monthlyCost) > 0
      ? `${roughly(kept.monthlyCost)} ${currency} a month of the saving`
      : 'none of the saving';
  return `keeping calls as fast as today costs ${cost} (${settingNames(reader, ...kept.flags)})`;
}
