/** The prices that the flags name. */

import { EMPTY_DIR_POLICIES } from '../../src/kubernetes/pins/empty-dirs.ts';
import { UNPIN_VALUES } from '../../src/model/snapshot/assumptions.ts';
import { nameList } from '../../src/model/values/name-list.ts';
import type { GivenPrices } from '../../src/prices/format.ts';
import { readPriceFile } from '../prices/file.ts';
import { oneOf } from '../terminal/flags.ts';
import { warner } from '../terminal/layout.ts';
import { sanitized } from '../terminal/sanitize.ts';
import { TERMINAL } from '../terminal/terminal.ts';
import type { ClusterValues } from './flags.ts';
import { costsOfOpenCost, costsOfPrometheus } from './node-costs.ts';

export type Warn = (text: string) => void;
export const warnOnStderr: Warn = warner(sanitized(TERMINAL));

function settingsOf({
  unpin,
  'empty-dirs': emptyDirs,
  'cross-regions': crossRegions,
}: ClusterValues): GivenPrices {
  return {
    ...(crossRegions && { crossRegions }),
    ...(unpin && {
      unpin: unpin.flatMap(nameList).map((pin) => oneOf('unpin', pin, UNPIN_VALUES)),
    }),
    ...(emptyDirs !== undefined && { emptyDirs: oneOf('empty-dirs', emptyDirs, EMPTY_DIR_POLICIES) }),
  };
}

/** The prices from the price file, and from OpenCost or Prometheus. */
export async function pricesOf(values: ClusterValues, warn?: Warn): Promise<GivenPrices> {
  const { prices, opencost, prometheus } = values;
  const given = { ...settingsOf(values), ...pricesFrom(prices, warn) };
  const samples = [
    ...(opencost === undefined ? [] : await costsOfOpenCost(opencost)),
    // Use only one source, because the two differ for a minute after a price change.
    ...(prometheus === undefined || opencost !== undefined ? [] : await costsOfPrometheus(prometheus)),
  ];
  return samples.length === 0 ? given : { ...given, nodeTotalHourlyCost: samples };
}

export function pricesFrom(file: string | undefined, warn: Warn = warnOnStderr): GivenPrices {
  return file === undefined ? {} : readPriceFile(file, warn);
}
