/** The claims that the terminal, the reports and the page all make about a plan. */
import { RATES } from '../../src/kubernetes/nodes/estimate.ts';
import { money } from '../../src/model/decimal.ts';
import type { Plan } from '../../src/model/plan.ts';
import { counted } from '../../src/model/values/counted.ts';
import type { Blocker } from '../planning/pins.ts';
import { percent } from '../terminal/plan-table.ts';

export const HOURS_PER_MONTH = 730;
export const ESTIMATE = `estimated at ${RATES.cpu} USD per vCPU, ${RATES.memoryGi} per GiB and ${RATES.gpu} per GPU an hour, spot at ${RATES.spotPercent} %`;

const CENTS = new Intl.NumberFormat('en-US', { minimumFractionDigits: 2, maximumFractionDigits: 2 });

/** As `money`, but a saving may be negative. */
function signedMoney(amount: string | number): bigint {
  return String(amount).startsWith('-') ? -money(String(amount).slice(1)) : money(amount);
}

export function perMonth(perHour: bigint | string | number): string {
  const units = typeof perHour === 'bigint' ? perHour : signedMoney(perHour);
  return CENTS.format(Number(units * BigInt(HOURS_PER_MONTH)) / Number(money(1)));
}

export function monthly(perHour: bigint | string, { cost, assumptions }: Plan): string {
  return `${assumptions?.estimatedPrices ? 'an estimated ' : ''}${perMonth(perHour)} ${cost.currency} per month`;
}

export function sentence(text: string): string {
  return `${text.charAt(0).toUpperCase()}${text.slice(1)}.`;
}

export function disruption({
  objective,
  downtime,
}: {
  objective: Pick<Plan['objective'], 'moves' | 'slots'>;
  downtime: number;
}): string {
  if (objective.moves === 0) return 'none';
  const down = downtime === 0 ? 'no downtime' : `${counted(downtime, 'replicas')} with downtime`;
  return `${counted(objective.moves, 'moves')} in ${counted(objective.slots, 'slots')}, ${down}`;
}

export function status(
  { status, objective, binding, options, violations = [], assumptions }: Plan,
  lacksPrices: boolean,
): string {
  if (violations.length > 0) return `infeasible: ${counted(violations.length, 'broken rules')}`;
  const open = objective.levels.find(({ gap }) => Number(gap) > 0);
  const proof =
    status === 'optimal' || !open
      ? 'proved optimal'
      : `${open.name === 'weighted' ? '' : `${open.name} `}gap at most ${percent(open.gap)}`;
  const prices = lacksPrices ? 'known' : assumptions?.estimatedPrices ? 'estimated' : 'given';
  const limits = binding.length > 0 ? `; limited by ${binding.join(', ')}` : '';
  return `checked; ${proof} for the existing ${options.openable ? 'and catalog ' : ''}nodes, the movable pods and the ${prices} prices${limits}`;
}

export function pinnedShare(price: bigint, plan: Plan): string {
  const bill = money(plan.cost.before);
  const isPriced = bill > 0n && !plan.warnings.some(({ code }) => code === 'no-price');
  return `pins hold ${isPriced ? `${(price * 100n) / bill} % of the bill, ` : ''}${monthly(price, plan)}`;
}

export function effectOfLifting({ saving, price }: Blocker, plan: Plan): string {
  if (saving === undefined) return `frees up to ${monthly(price, plan)}`;
  return saving > 0n ? `saves ${monthly(saving, plan)} more` : 'gave no further saving on its own';
}
