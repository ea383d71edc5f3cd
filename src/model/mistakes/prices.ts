/** Prices and commitments in another unit or scope than their fields have. */
import { canonicalCommitment } from '../bill/canonical.ts';
import { coverageOf, instanceOf } from '../bill/coverage.ts';
import { timesUsual, usualPrice } from '../bill/usual-price.ts';
import { formatMoney, money } from '../decimal.ts';
import type { Commitment } from '../snapshot/bill.ts';
import { labelOf } from '../snapshot/instances.ts';
import { DEFAULT_CURRENCY, type Snapshot } from '../snapshot.ts';
import type { Mistake } from './mistake.ts';

/** No hour of a node costs this many times the usual price, which is about 8 USD for each vCPU. A month does. */
const MOST_TIMES_USUAL = 170;
/** USD per GB. The clouds' dearest routes cost less than half of this, and one cent that is written as 1 costs more. */
const MOST_PER_GB = 0.55;
const OTHER_CURRENCY = 'For another currency, set "currency"; XXX stands for none';

/** Only a price that is far too high is a mistake, because an owned machine may cost almost nothing. */
export function monthlyPrices({ nodes, currency = DEFAULT_CURRENCY }: Snapshot): Mistake[] {
  return nodes.flatMap((node, n) =>
    (timesUsual(node.pricePerHour, currency, usualPrice(node.allocatable)) ?? 0) > MOST_TIMES_USUAL
      ? {
          path: ['nodes', n, 'pricePerHour'],
          message: `Node ${node.name}: pricePerHour is ${node.pricePerHour} ${currency}. Is that the price of a month? Divide it by 730. ${OTHER_CURRENCY}`,
        }
      : [],
  );
}

export function trafficInCents({
  trafficPrices = [],
  currency = DEFAULT_CURRENCY,
}: Pick<Snapshot, 'trafficPrices' | 'currency'>): Mistake[] {
  return trafficPrices.flatMap(({ from, to, pricePerGB, estimated }, i) =>
    !estimated && (timesUsual(pricePerGB, currency, MOST_PER_GB) ?? 0) > 1
      ? {
          path: ['trafficPrices', i, 'pricePerGB'],
          message: `Traffic from ${from} to ${to}: pricePerGB is ${pricePerGB} ${currency}. Is that in cents, or for a TB? ${OTHER_CURRENCY}`,
        }
      : [],
  );
}

/** A discount below 1 % was written as a fraction. */
export function fractionalDiscounts({ commitments = [] }: Pick<Snapshot, 'commitments'>): Mistake[] {
  return commitments
    .flatMap((commitment, c) => [
      { ...commitment, path: ['commitments', c] },
      ...(commitment.discounts ?? []).map((each, d) => ({
        ...each,
        path: ['commitments', c, 'discounts', d],
      })),
    ])
    .flatMap(({ discountPercent = 0, path }) => {
      const percent = money(discountPercent);
      if (percent === 0n || percent >= money(1)) return [];
      const [given, meant] = [formatMoney(percent), formatMoney(100n * percent)];
      return {
        path: [...path, 'discountPercent'],
        message: `A commitment's discountPercent is ${given}, which is less than 1 %. For ${meant} %, write ${meant}. For next to none, write 0`,
      };
    });
}

/** No provider's commitment covers another's nodes. */
export function commitmentsOfSeveralClouds({
  nodes,
  commitments = [],
}: Pick<Snapshot, 'nodes' | 'commitments'>): Mistake[] {
  const instances = commitments.length > 0 ? nodes.flatMap((node) => instanceOf(node) ?? []) : [];
  return commitments.map(canonicalCommitment).flatMap((commitment, c) => {
    const typed = instances.filter(coverageOf(commitment).rate).filter(({ type }) => type);
    const [first] = typed;
    // Within a cloud's region, a type of another form shows no other provider.
    const isShared = typed.some(
      ({ type, region }) =>
        type?.cloud !== first.type?.cloud && (region !== first.region || (type?.cloud && first.type?.cloud)),
    );
    const message = `The commitment of ${commitment.spendPerHour} per hour would count in several clouds. Add cloud: aws, azure or google, or add its region`;
    return isShared ? { path: ['commitments', c], message } : [];
  });
}

/** The commitments whose fee covers no node, each with its terms as a `subject`. */
export function unmatchedCommitments({
  nodes,
  commitments = [],
}: Pick<Snapshot, 'nodes' | 'commitments'>): (Mistake & { subject: string })[] {
  if (commitments.length === 0) return [];
  const instances = nodes.flatMap((node) => instanceOf(node) ?? []);
  const hint = nodes.some((node) => labelOf(node, 'instanceType'))
    ? ''
    : ' No node has the label node.kubernetes.io/instance-type.';
  return commitments.map(canonicalCommitment).flatMap((commitment: Commitment, c) => {
    const { rate, capacity } = coverageOf(commitment);
    if (capacity.isZero || instances.some(rate)) return [];
    const { instanceType, spendPerHour, cloud, family, region, zone } = commitment;
    const subject = [instanceType ?? `${spendPerHour} per hour`, cloud, family, region, zone]
      .filter(Boolean)
      .join(', ');
    const message = `The commitment (${subject}) matches no priced on-demand node, so its fee covers nothing.${hint}`;
    return { path: ['commitments', c], subject, message };
  });
}

/** Clusters may share a list of commitments, so an unused one is a mistake only if all are unused. */
export function noCommitmentMatches(snapshot: Pick<Snapshot, 'nodes' | 'commitments'>): Mistake[] {
  // Only the scope can be mistaken. A cluster may run on spot nodes alone for a while, or lack its prices.
  const nodes = snapshot.nodes.map((node) => ({
    ...node,
    capacityType: undefined,
    pricePerHour: 1,
    licencePerHour: undefined,
  }));
  const unmatched = unmatchedCommitments({ ...snapshot, nodes });
  return unmatched.length === snapshot.commitments?.length
    ? unmatched.map(({ path, message }) => ({
        path,
        message: `${message} Correct its type or place, or remove it`,
      }))
    : [];
}
