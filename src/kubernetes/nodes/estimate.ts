import { formatMoney, money } from '../../model/decimal.ts';
import { type Amounts, ONE } from '../input/amounts.ts';
import { builtInType } from '../machines/built-in.ts';

/** USD per hour. 2 vCPUs and 8 GiB come to 0.096, the price of an AWS m5.large in us-east-1. */
export const RATES = {
  cpu: '0.032',
  memoryGi: '0.004',
  gpu: '1',
  windowsCpu: '0.046',
  spotPercent: 35n,
} as const;

/**
 * The built-in list price of a known instance type, and flat rates for any other.
 * @param cards the physical GPUs, if the capacity counts slices of them
 */
export function estimatePrice(
  capacity: Amounts,
  capacityType: string,
  os: string,
  instanceType?: string,
  cards?: number,
): string | undefined {
  // Kubelets report slightly less than the nominal size, and not the same on every node of a type.
  const whole = (resource: string, unit = ONE): bigint => ((capacity.get(resource) ?? 0n) + unit - 1n) / unit;
  const known = builtInType(instanceType);
  const cpus = known ? BigInt(known.cpu) : whole('cpu');
  if (cpus === 0n) return undefined;
  const offered = [...capacity.keys()]
    .filter((name) => name.endsWith('/gpu'))
    .reduce((sum, name) => sum + whole(name), 0n);
  const base = known
    ? money(known.price.toFixed(6))
    : cpus * money(RATES.cpu) + whole('memory', ONE << 30n) * money(RATES.memoryGi);
  // Google attaches GPUs to ordinary types, and bills them on top.
  const machine = base + (known?.gpus ? 0n : BigInt(cards ?? offered) * money(RATES.gpu));
  const licence = os === 'windows' ? cpus * money(RATES.windowsCpu) : 0n;
  return formatMoney((capacityType === 'spot' ? (machine * RATES.spotPercent) / 100n : machine) + licence);
}
