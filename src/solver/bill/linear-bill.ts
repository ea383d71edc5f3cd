/**
 * `NodeBill` as a linear program, for the integer programs and the bounds.
 *
 * Each commitment has a variable for its *overflow*: the node prices that it leaves uncovered. Its inputs are the nodes that
 * no earlier commitment matches, and the overflows of the earlier commitments that share nodes with it. For any price λ of
 * its capacity,
 *
 *   overflow ≥ Σ min(price, λ · weight) over its inputs − λ · capacity.
 *
 * This holds for every way of covering, so also for the clouds' order. It is exact where scopes are nested or disjoint and
 * each commitment has one discount.
 */
import { Fraction } from '../../model/bill/fraction.ts';
import type { Commitments, CommitmentTerms } from '../../model/problem/commitments.ts';
import type { Problem } from '../../model/problem.ts';
import { coverable } from './cover.ts';

/** overflow ≥ constant + Σ weightOf(node in use) + Σ overflows of `inputs`, in money units. */
export interface OverflowRow {
  readonly constant: number;
  weightOf(node: number): number;
  /** Positions of earlier overflows. */
  readonly inputs: readonly number[];
}

export interface Overflow {
  readonly rows: readonly OverflowRow[];
  /** Whether it is paid, because no later commitment covers it. */
  isPaid: boolean;
}

/** `NodeBill.total` ≥ constant + Σ priceOf(node in use) + Σ paid overflows. No coefficient is negative. */
export interface LinearBill {
  readonly constant: number;
  priceOf(node: number): number;
  readonly overflows: readonly Overflow[];
}

/** The most values of λ, and so rows, for one commitment. */
const MAX_ROWS = 8;

export function linearBill(problem: Problem): LinearBill {
  const { commitments, price, kept, moneyUnit } = problem;
  if (!commitments) return { constant: 0, priceOf: (node) => price[node], overflows: [] };
  const { classOf } = commitments;
  const overflows: Overflow[] = [];
  /** The overflow that each class ends in so far. */
  const owner = new Int32Array(commitments.classes).fill(-1);
  for (const terms of commitments.terms.filter(({ rates }) => rates.size > 0)) {
    const before = owner.slice();
    const inputs = new Set([...terms.rates.keys()].map((k) => before[k]).filter((input) => input >= 0));
    for (const input of inputs) overflows[input].isPaid = false;
    for (const [k, input] of before.entries())
      if (terms.rates.has(k) || inputs.has(input)) owner[k] = overflows.length;
    const rows = breakpoints(terms).map((rate) => rowOf(problem, commitments, terms, before, rate));
    overflows.push({ rows, isPaid: true });
  }
  const keptUsage = classOf.reduce(
    (sum, k, node) => (kept[node] && k >= 0 ? sum + coverable(problem, node) : sum),
    0,
  );
  return {
    constant: Number(commitments.mostCovered / moneyUnit) - keptUsage,
    priceOf: (node) =>
      classOf[node] < 0 || kept[node] ? price[node] : price[node] - coverable(problem, node),
    overflows,
  };
}

/** The rates 1/λ at which the bound can be tight, lowest first. */
function breakpoints({ rates }: CommitmentTerms): Fraction[] {
  const all = [...new Map([...rates.values()].map((rate) => [String(rate), rate])).values()];
  all.sort((a, b) => a.compare(b));
  const count = Math.min(MAX_ROWS, all.length);
  return Array.from({ length: count }, (_, i) => all[Math.floor((i * all.length) / count)]);
}

/** @param owner the earlier overflow that each class ends in, or −1 */
function rowOf(
  problem: Problem,
  { classOf }: Commitments,
  { rates, capacity }: CommitmentTerms,
  owner: Int32Array,
  breakpoint: Fraction,
): OverflowRow {
  const { kept, moneyUnit } = problem;
  const inputs = new Set([...rates.keys()].map((k) => owner[k]).filter((input) => input >= 0));
  // An overflow has no fractional coefficient: it is dropped where a part of it would count less than in full.
  for (const [k, rate] of rates) if (rate.compare(breakpoint) < 0) inputs.delete(owner[k]);
  const weight = (node: number): number => {
    const rate = rates.get(classOf[node]);
    if (!rate || owner[classOf[node]] >= 0) return 0;
    if (rate.compare(breakpoint) >= 0) return coverable(problem, node);
    return Number(new Fraction(BigInt(coverable(problem, node))).times(rate).over(breakpoint).floor());
  };
  const allowance = Number(capacity.over(breakpoint).ceil(moneyUnit) / moneyUnit);
  return {
    constant: kept.reduce((sum, isKept, node) => (isKept ? sum + weight(node) : sum), -allowance),
    weightOf: (node) => (kept[node] ? 0 : weight(node)),
    inputs: [...inputs],
  };
}

/** Nodes in use, each with the number of its copies. */
export type NodeCounts = readonly (readonly [node: number, count: number])[];

/** The least value of each overflow. */
export function overflowsAt({ overflows }: LinearBill, counts: NodeCounts): number[] {
  const values: number[] = [];
  for (const { rows } of overflows) {
    const sides = rows.map(
      ({ constant, weightOf, inputs }) =>
        counts.reduce((sum, [node, count]) => sum + count * weightOf(node), constant) +
        inputs.reduce((sum, input) => sum + values[input], 0),
    );
    values.push(Math.max(0, ...sides));
  }
  return values;
}

/** No set that contains these nodes has a lower `NodeBill.total`. */
export function leastBill(linear: LinearBill, counts: NodeCounts): number {
  const prices = counts.reduce((sum, [node, count]) => sum + count * linear.priceOf(node), linear.constant);
  return overflowsAt(linear, counts).reduce(
    (sum, value, j) => (linear.overflows[j].isPaid ? sum + value : sum),
    prices,
  );
}
