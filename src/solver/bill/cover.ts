import { MILLIONTH } from '../../model/bill/coverage.ts';
import { Fraction } from '../../model/bill/fraction.ts';
import type { Commitments } from '../../model/problem/commitments.ts';
import type { Problem } from '../../model/problem.ts';

/** In 10⁻¹² of the currency per hour. */
export interface Cover {
  /** The node prices that commitments cover. */
  readonly covered: bigint;
  /** The fees of commitments that go unused. */
  readonly unused: bigint;
}

/** Applies the commitments in order. @param usage prices of the nodes in use, in 10⁻¹² of the currency, by class */
export function coverOf({ terms, step }: Commitments, usage: readonly bigint[]): Cover {
  const uncovered = usage.map((amount) => new Fraction(amount));
  let unused = Fraction.ZERO;
  for (const { fee, capacity, rates, tiers } of terms) {
    let left = capacity;
    for (const tier of tiers) {
      const used = tier.filter((k) => !uncovered[k].isZero);
      const needed = Fraction.sum(used.map((k) => uncovered[k].times(rates.get(k) as Fraction)));
      const stays = needed.compare(left) > 0 ? needed.minus(left).over(needed) : Fraction.ZERO;
      for (const k of used) uncovered[k] = uncovered[k].times(stays);
      left = stays.isZero ? left.minus(needed) : Fraction.ZERO;
      if (left.isZero) break;
    }
    if (!left.isZero) unused = unused.plus(new Fraction(fee).times(left).over(capacity));
  }
  const total = new Fraction(usage.reduce((sum, amount) => sum + amount, 0n));
  return { covered: total.minus(Fraction.sum(uncovered)).floor(step), unused: unused.floor(MILLIONTH) };
}

/** The part of a node's price that commitments may cover, in money units. */
export function coverable({ bill, commitments, moneyUnit }: Problem, node: number): number {
  const licence = commitments?.licences?.[commitments.classOf[node]];
  // The unit divides the price and its coverable part, and so their difference.
  return licence ? bill[node] - Number(licence / moneyUnit) : bill[node];
}
