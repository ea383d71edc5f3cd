/** The prices that the flags name. */

import type { PriceBook } from '../../src/prices/format.ts';
import { readPriceFile } from '../prices/file.ts';
import { warner } from '../terminal/layout.ts';
import { sanitized } from '../terminal/sanitize.ts';
import { TERMINAL } from '../terminal/terminal.ts';
import type { ClusterValues } from './flags.ts';
import { costsOfOpenCost, costsOfPrometheus } from './node-costs.ts';

export type Warn = (text: string) => void;
export const warnOnStderr: Warn = warner(sanitized(TERMINAL));

/** The prices from the price file, and from OpenCost or Prometheus. */
export async function pricesOf(values: ClusterValues, warn?: Warn): Promise<PriceBook> {
  const { prices, opencost, prometheus } = values;
  const given = pricesFrom(prices, warn);
  const samples = [
    ...(opencost === undefined ? [] : await costsOfOpenCost(opencost)),
    // Use only one source, because the two differ for a minute after a price change.
    ...(prometheus === undefined || opencost !== undefined ? [] : await costsOfPrometheus(prometheus)),
  ];
  return samples.length === 0 ? given : { ...given, nodeTotalHourlyCost: samples };
}

export function pricesFrom(file: string | undefined, warn: Warn = warnOnStderr): PriceBook {
  return file === undefined ? {} : readPriceFile(file, warn);
}
