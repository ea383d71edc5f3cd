import { formatMoney } from '../../model/decimal.ts';
import type { Problem } from '../../model/problem.ts';

/** 10⁻¹² of the currency, from money units of the problem. */
export function moneyUnits(problem: Problem, units: number): bigint {
  return BigInt(units) * problem.moneyUnit;
}

/** An exact decimal, from money units of the problem. */
export function moneyText(problem: Problem, units: number): string {
  return formatMoney(moneyUnits(problem, units));
}

/**
 * How much of what is demanded is not met, from the objective's price: one surcharge is more than everything else.
 */
export function unmetIn({ surcharge }: Problem, price: number): number {
  return surcharge > 0 ? Math.floor(price / surcharge) : 0;
}

/** What nodes and commitments cost, from the price of a `Score`: without surcharges, with the bills of kept nodes. */
export function billOf(problem: Problem, price: number): number {
  const { bill, kept, surcharge, commitments, moneyUnit } = problem;
  const standing = bill.reduce((sum, amount, n) => (kept[n] ? sum + amount : sum), 0);
  const offset = commitments ? Number((commitments.fees - commitments.mostCovered) / moneyUnit) : 0;
  return price - unmetIn(problem, price) * surcharge + standing + offset;
}
