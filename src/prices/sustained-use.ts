/** Google's sustained-use discount, for nodes that run the whole month. */

import type { ClusterNode } from '../kubernetes/objects/node.ts';
import { MILLIONTH } from '../model/bill/coverage.ts';
import { formatMoney, money } from '../model/decimal.ts';

/** Percent off the list price, by machine series. `custom-` without a series is N1. */
const PERCENT: ReadonlyMap<string, bigint> = new Map(
  Object.entries({ n1: 30n, custom: 30n, n2: 20n, n2d: 20n, c2: 20n }),
);

/** 0 for the types of other series and clouds. */
export function sustainedUsePercent(instanceType = ''): bigint {
  const [, series = ''] =
    /^([a-z\d]+)-(?:standard|high|custom|\w+mem|\d)/.exec(instanceType.toLowerCase()) ?? [];
  return PERCENT.get(series) ?? 0n;
}

type Machine = Pick<ClusterNode, 'instanceType' | 'os' | 'capacityType'>;

/** Spot nodes get no discount, and neither does a Windows licence. */
export function earnsDiscount({ instanceType, os, capacityType }: Machine): boolean {
  return capacityType !== 'spot' && os !== 'windows' && sustainedUsePercent(instanceType) > 0n;
}

/** What a machine costs. A list price that earns the discount is kept beside the discounted one. */
export function payable(
  amount: string,
  isList: boolean,
  machine: Machine,
): { pricePerHour: string; listPricePerHour?: string } {
  if (!isList || !earnsDiscount(machine)) return { pricePerHour: amount };
  const percent = sustainedUsePercent(machine.instanceType);
  const discount = ((money(amount) * percent) / 100n / MILLIONTH) * MILLIONTH;
  return { pricePerHour: formatMoney(money(amount) - discount), listPricePerHour: amount };
}
