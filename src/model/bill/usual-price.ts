/** What a machine of some size usually costs. It tells apart readings of an amount that differ by a factor of hundreds. */
import { parseQuantity } from '../quantity.ts';
import { fromDollars } from './usual-rates.ts';

/** USD per hour. Nodes often leave their memory out, so each vCPU counts with at least that of a general-purpose type. */
const USUAL = { cpu: 0.032, memoryGi: 0.004, leastGiPerCpu: 4, device: 0.5 };
const DEVICE = /gpu|tpu|neuron|mig-/;

/** @returns USD per hour, or undefined without a whole vCPU */
export function usualPrice(size: Readonly<Record<string, unknown>>): number | undefined {
  const amountOf = (resource: string): number => Number(parseQuantity(`${size[resource]}`) ?? 0) / 1e9;
  const cpus = amountOf('cpu');
  if (!(cpus >= 1)) return undefined;
  const memoryGi = Math.max(amountOf('memory') / 2 ** 30, USUAL.leastGiPerCpu * cpus);
  const devices = Object.keys(size).reduce((sum, name) => sum + (DEVICE.test(name) ? amountOf(name) : 0), 0);
  return cpus * USUAL.cpu + memoryGi * USUAL.memoryGi + devices * USUAL.device;
}

/** An amount as a multiple of the usual one. @returns undefined without that, or without an exchange rate */
export function timesUsual(
  amount: string | number | undefined,
  currency: string,
  usualDollars: number | undefined,
): number | undefined {
  const ratio = Number(amount) / (Number(usualDollars) * Number(fromDollars('1', currency)));
  return Number.isFinite(ratio) ? ratio : undefined;
}
