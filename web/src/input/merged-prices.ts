import { ReadError } from '../../../src/input/read-error.ts';
import { DEFAULT_CURRENCY } from '../../../src/model/snapshot.ts';
import type { PriceBook } from '../../../src/prices/format.ts';

/** A CSV file has no place for these, so those of an earlier file stay. `sustainedUse` goes with the prices that it describes. */
const LASTING_TERMS = ['commitments', 'trafficPrices'];

export function mergedPrices(files: readonly File[], read: (file: File) => PriceBook): PriceBook | undefined {
  let merged: PriceBook | undefined;
  for (const file of files) {
    const later = read(file);
    const terms = Object.entries(merged ?? {}).filter(
      ([name]) => LASTING_TERMS.includes(name) && !(name in later),
    );
    const [was, is] = [merged, later].map((prices) => prices?.currency ?? DEFAULT_CURRENCY);
    if (terms.length > 0 && was !== is)
      throw new ReadError(
        `${file.name}: its prices are in ${is}, and the earlier price file is in ${was}. Remove one of them`,
      );
    merged = { ...Object.fromEntries(terms), ...later };
  }
  return merged;
}
