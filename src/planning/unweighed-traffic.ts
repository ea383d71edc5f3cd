import { signedMoney } from '../model/decimal.ts';
import type { Plan } from '../model/plan.ts';

/** The objective rounds traffic down, by less than one part in so many of its charges. */
const TRAFFIC_ROUNDING = 100n;

/** The hourly charges that a plan's bill has and its objective leaves out, because only their rise counts. */
export function unweighedTraffic({
  bill,
  objective,
  options,
}: Pick<Plan, 'bill' | 'objective' | 'options'>): bigint {
  if (!bill.traffic || !objective.traffic || options.rebalance) return 0n;
  const billed = signedMoney(bill.traffic.after);
  const left = billed - signedMoney(objective.traffic.after);
  return left * TRAFFIC_ROUNDING <= billed ? 0n : left;
}
