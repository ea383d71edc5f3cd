/** What it costs to keep the room for an outage that a plan gives up. */
import { madeFatal } from '../../model/advice/outage-effects.ts';
import { maxBigint, signedMoney } from '../../model/decimal.ts';
import { keepsAllNodes } from '../../model/options/goals.ts';
import type { Solve, Solved } from '../solve-request.ts';
import type { Report } from './format.ts';
import { figureText, limitField, priceSetting } from './price-setting.ts';
import { forSafeguard } from './step-effort.ts';
import { monthlyAmount } from './wording.ts';

/** Adds the price of the smallest level whose room the plan gives up. It takes one search. */
export async function withOutageCost(
  resilience: Report['resilience'],
  solved: Solved,
  solve: Solve,
): Promise<Report['resilience']> {
  const { request, plan, skipsReserveCost } = solved;
  const lost = resilience.outages?.find((one) => madeFatal(one).length > 0);
  if (!lost || request.options.steps || skipsReserveCost || keepsAllNodes(plan.options)) return resilience;
  const { snapshot, options } = forSafeguard(solved);
  const part = `${lost.level}Loss` as const;
  const reserve = { ...(options.reserve !== 'none' && options.reserve), [part]: true };
  const { plan: kept } = await priceSetting({ snapshot, options: { ...options, reserve } }, plan, solve);
  // A plan echoes only the levels that it keeps.
  if (!kept?.options.reserve?.[part]) return resilience;
  const extra = maxBigint(signedMoney(kept.bill.after) - signedMoney(plan.bill.after), 0n);
  const figure = { monthlyCost: monthlyAmount(extra), ...(extra > 0n && limitField('at-most', kept)) };
  return {
    ...resilience,
    outages: resilience.outages?.map((one) => (one === lost ? { ...one, ...figure } : one)),
  };
}

/** Such as `Keeping room to lose a zone (zone-loss) costs 300 USD a month`. */
export function outageCostText({ resilience, currency }: Pick<Report, 'resilience' | 'currency'>): string {
  const { level, monthlyCost, limit } =
    resilience.outages?.find((one) => one.monthlyCost !== undefined) ?? {};
  if (monthlyCost === undefined) return '';
  return `Keeping room to lose a ${level} (${level}-loss) costs ${figureText(monthlyCost, limit)} ${currency} a month`;
}
