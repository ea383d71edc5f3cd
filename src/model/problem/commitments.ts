/** Commitments in the solver's form. */
import { type Coverage, coveragesOf, coverStep, instanceOf, type Rate } from '../bill/coverage.ts';
import { Fraction } from '../bill/fraction.ts';
import { gcd } from '../decimal.ts';
import type { Node, Snapshot } from '../snapshot.ts';
import type { CostScale } from '../values/scale.ts';

/** One commitment. Amounts are in 10⁻¹² of the currency per hour. */
export interface CommitmentTerms {
  readonly fee: bigint;
  readonly capacity: Fraction;
  /** The capacity that one 10⁻¹² of node price takes, by class. */
  readonly rates: ReadonlyMap<number, Fraction>;
  /** Its classes, in the order in which they are covered. Those of one tier are covered in equal shares. */
  readonly tiers: readonly (readonly number[])[];
}

/**
 * The bill of a set of nodes is their prices, plus the fees, less the prices that commitments cover. The objective counts
 * the prices plus the *shortfall*: how much less is covered than `mostCovered`. That differs from the bill by a constant,
 * and is never below the sum of prices. So engines and bounds that know only prices remain valid.
 */
export interface Commitments {
  /** Nodes of one class are covered alike, in proportion to their prices; −1 where none covers, [node]. */
  readonly classOf: Int32Array;
  readonly classes: number;
  /** The part of a node's price that is never covered, [class]. Default 0. */
  readonly licences?: readonly bigint[];
  /** In the order in which they apply. */
  readonly terms: readonly CommitmentTerms[];
  readonly fees: bigint;
  /** An upper bound on the covered amount. */
  readonly mostCovered: bigint;
  /** The covered amount is rounded down to a multiple of this. */
  readonly step: bigint;
}

/** Undefined without commitments. @param nodes in the problem's order */
export function commitmentsOf({ commitments }: Snapshot, nodes: readonly Node[]): Commitments | undefined {
  const coverages = coveragesOf(commitments);
  if (coverages.length === 0) return undefined;
  const instances = nodes.map(instanceOf);
  const classes = new Map<string, { index: number; licence: bigint; rates: (Rate | undefined)[] }>();
  const classOf = Int32Array.from(instances, (instance) => {
    if (!instance) return -1;
    const rates = coverages.map(({ rate, capacity }): Rate | undefined => {
      const found = capacity.isZero ? undefined : rate(instance);
      return found && { rank: found.rank, weight: found.weight.over(new Fraction(instance.price)) };
    });
    if (!rates.some(Boolean)) return -1;
    const { licence = 0n } = instance;
    const key = [licence, ...rates.map((rate) => rate && `${rate.rank} ${rate.weight}`)].join();
    const found = classes.get(key) ?? { index: classes.size, licence, rates };
    classes.set(key, found);
    return found.index;
  });
  const terms = coverages.map((coverage, j) =>
    termsOf(
      coverage,
      [...classes.values()].map(({ rates }) => rates[j]),
    ),
  );
  const step = coverStep(instances);
  return {
    classOf,
    classes: classes.size,
    licences: Array.from(classes.values(), ({ licence }) => licence),
    terms,
    fees: terms.reduce((sum, { fee }) => sum + fee, 0n),
    mostCovered: Fraction.sum(terms.map(mostCoveredBy)).floor(step),
    step,
  };
}

function termsOf({ fee, capacity }: Coverage, byClass: readonly (Rate | undefined)[]): CommitmentTerms {
  const eligible = byClass.flatMap((rate, index) => (rate ? [{ index, ...rate }] : []));
  eligible.sort((a, b) => a.rank - b.rank);
  return {
    fee,
    capacity,
    rates: new Map(eligible.map(({ index, weight }) => [index, weight])),
    tiers: [...Map.groupBy(eligible, ({ rank }) => rank).values()].map((tier) =>
      tier.map(({ index }) => index),
    ),
  };
}

function mostCoveredBy({ capacity, rates }: CommitmentTerms): Fraction {
  const [lowest] = [...rates.values()].sort((a, b) => a.compare(b));
  return lowest ? capacity.over(lowest) : Fraction.ZERO;
}

/** The contribution of commitments to the range of the objective. */
export function commitmentScale(commitments: Commitments | undefined): CostScale {
  if (!commitments) return { price: 0n, weight: 0n };
  const { fees, mostCovered, step } = commitments;
  const price = gcd(fees, step);
  return { price, weight: (fees + mostCovered) / price };
}
