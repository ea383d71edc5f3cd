/** Money as people have it: many decimals, currencies with large numbers, extreme prices, and several commitments. */
import type { Commitment } from '../../src/model/snapshot/bill.ts';
import type { Node, Snapshot } from '../../src/model/snapshot.ts';
import { sum } from '../../src/solver/core/sum.ts';
import { REGION, TYPE } from './bill.ts';
import { multiCloud } from './multi-cloud.ts';
import { type Random, random } from './random.ts';

const rounded = (amount: number, decimals: number): number => Number(amount.toFixed(decimals));
const monthly = (dollars: number): number => Math.ceil(730 * dollars) / 730;

/** A currency, and how an hourly price in dollars is written in it. */
const FORMS: readonly [string, (dollars: number) => number][] = [
  ['USD', (dollars) => rounded(monthly(dollars), 12)],
  ['USD', (dollars) => rounded(monthly(dollars), 9)],
  ['EUR', (dollars) => rounded(dollars / 1.08, 12)],
  ['JPY', (dollars) => rounded(149.37 * dollars, 4)],
  ['IDR', (dollars) => rounded(16_253 * dollars, 2)],
];
const USUAL = { 'm5.large': 0.096, 'm5.2xlarge': 0.384, 'c5.4xlarge': 0.68, 'r5.8xlarge': 2.016 };
const EXTREME = { 'p5.48xlarge': 98.32, 't4g.nano': 0.0042 };

/** New prices, and one to five commitments. A third of the snapshots have a very expensive and a very cheap node. */
export function withRealMoney(snapshot: Snapshot, seed: number): Snapshot {
  const draw = random(seed + 41_000_003);
  const [currency, convert] = draw.pick(FORMS);
  const extreme = draw.chance(0.33) ? draw.shuffled(Object.entries(EXTREME)) : [];
  const nodes = snapshot.nodes.map((node, n): Node => {
    const [type, dollars] = extreme[n] ?? draw.pick(Object.entries(USUAL));
    const [region, level] = n % 2 === 0 ? ['east', 1] : ['west', 1.17];
    const labels = { ...node.labels, [TYPE]: type, [REGION]: region };
    return { ...node, labels, pricePerHour: convert(level * dollars) };
  });
  const count = draw.int(1, 5);
  const share = draw.pick([0.1, 0.2, 0.45, 0.8]) / count;
  const commitments = Array.from({ length: count }, () => drawCommitment(draw, nodes, share));
  const trafficPrices = snapshot.trafficPrices?.map((price) => ({
    ...price,
    pricePerGB: convert(Number(price.pricePerGB)),
  }));
  return { ...snapshot, currency, nodes, commitments, ...(trafficPrices && { trafficPrices }) };
}

/** @param share the part of its nodes' prices that a spend commitment covers */
function drawCommitment(draw: Random, nodes: readonly Node[], share: number): Commitment {
  const { labels = {}, pricePerHour } = draw.pick(nodes);
  const region = labels[REGION];
  if (draw.chance(0.15))
    return {
      instanceType: labels[TYPE],
      count: 1,
      region,
      pricePerHour: rounded(0.6 * Number(pricePerHour), 4),
    };
  const isRegional = draw.chance(0.3);
  const covered = nodes.filter((node) => !isRegional || node.labels?.[REGION] === region);
  const bill = sum(covered.map((node) => Number(node.pricePerHour)));
  const discountPercent = draw.pick([21, 24, 27.5, 28, 46]);
  const spendPerHour = Math.max(0.001, rounded(share * bill * (1 - discountPercent / 100), 3));
  return { spendPerHour, discountPercent, ...(isRegional && { region }) };
}

/** Three to seven nodes in two clouds, with calls, so that the default strategy asks HiGHS. */
export function smallWithRealMoney(seed: number): Snapshot {
  return withRealMoney(multiCloud(seed, 3 + (seed % 3)), seed);
}
