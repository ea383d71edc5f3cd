import { maxBigint } from '../../model/decimal.ts';
import { parseQuantity } from '../../model/quantity.ts';
import type { Unvalidated } from './unvalidated.ts';

/** Amounts by resource, in billionths. */
export type Amounts = ReadonlyMap<string, bigint>;

export const NO_AMOUNTS: Amounts = new Map();

/** The quantity 1, in billionths. */
export const ONE = 1_000_000_000n;
const MILLI = ONE / 1000n;

/**
 * Reads a ResourceList. A malformed or negative quantity is an error, never zero. Amounts are rounded up to
 * thousandths, as the API server does (pkg/apis/core/v1/defaults.go, SetDefaults_ResourceList).
 * @param step the rounding step; 1 for amounts that must not be rounded up
 */
export function readAmounts(list: Unvalidated<Record<string, string | number>>, step = MILLI): Amounts {
  const amounts = new Map<string, bigint>();
  for (const [resource, quantity] of list.entries()) {
    const { raw } = quantity;
    const nano = typeof raw === 'string' || typeof raw === 'number' ? parseQuantity(raw) : null;
    if (nano === null) quantity.fault('format', 'not a Kubernetes quantity');
    else if (nano < 0n) quantity.fault('range', 'a negative quantity');
    else amounts.set(resource, ((nano + step - 1n) / step) * step);
  }
  return amounts;
}

export function plus(a: Amounts, b: Amounts): Amounts {
  return merged(a, b, (x, y) => x + y);
}

/** The larger amount of each resource. */
export function larger(a: Amounts, b: Amounts): Amounts {
  return merged(a, b, maxBigint);
}

/** Merges two sets of amounts, resource by resource. */
function merged(a: Amounts, b: Amounts, merge: (x: bigint, y: bigint) => bigint): Amounts {
  if (b.size === 0) return a;
  if (a.size === 0) return b;
  const both = new Map(a);
  for (const [resource, amount] of b) both.set(resource, merge(both.get(resource) ?? 0n, amount));
  return both;
}
