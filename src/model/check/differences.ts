import { pointer } from '../input-error.ts';
import { parseQuantity } from '../quantity.ts';
import { parseAmount } from '../score.ts';
import { isRecord, own } from '../values/records.ts';

/** A claimed figure that differs from the recomputed one. */
export interface Difference {
  /** RFC 6901 pointer into the plan. */
  pointer: string;
  message: string;
}

/** Fields whose text is an amount: `12.50` states the same as `12.5`. All other text is compared as it is. */
const AMOUNTS = new Set([
  'alpha',
  'cost',
  'peakCost',
  'before',
  'after',
  'saved',
  'savedPercent',
  'peak',
  'returnable',
  'listPricePerHour',
  'licencePerHour',
  'price',
  'disruption',
  'plan',
  'perMove',
  'preferencePrice',
  'communicationPrice',
  'value',
  'pricePerHour',
]);
/** Fields whose text is a Kubernetes quantity: `2000m` states the same as `2`. */
const QUANTITIES = new Set(['used', 'allocatable']);

/** Compares two JSON values field by field. A missing field is a difference too. */
export function differences(
  claimed: unknown,
  expected: unknown,
  path: readonly (string | number)[],
): Difference[] {
  if (Array.isArray(claimed) && Array.isArray(expected)) {
    const length = Math.max(claimed.length, expected.length);
    return Array.from({ length }, (_, i) => differences(claimed[i], expected[i], [...path, i])).flat();
  }
  if (isRecord(claimed) && isRecord(expected)) {
    return [...new Set([...Object.keys(claimed), ...Object.keys(expected)])].flatMap((key) =>
      differences(own(claimed, key), own(expected, key), [...path, key]),
    );
  }
  if (sameLeaf(claimed, expected, path.at(-1))) return [];
  return [{ pointer: pointer(path), message: `is ${written(claimed)}, expected ${written(expected)}` }];
}

function sameLeaf(claimed: unknown, expected: unknown, key: string | number | undefined): boolean {
  if (claimed === expected) return true;
  if (typeof claimed !== 'string' || typeof expected !== 'string' || typeof key !== 'string') return false;
  const read = AMOUNTS.has(key) ? parseAmount : QUANTITIES.has(key) ? parseQuantity : () => null;
  const amount = read(claimed);
  return amount !== null && amount === read(expected);
}

/** Longest piece of a claim that a message repeats. */
const MAX_QUOTE = 80;

function written(value: unknown): string {
  if (value === undefined) return 'nothing';
  const text = JSON.stringify(value);
  return text.length > MAX_QUOTE ? `${text.slice(0, MAX_QUOTE)}…` : text;
}
