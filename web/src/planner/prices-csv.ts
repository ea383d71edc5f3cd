import type { Snapshot } from '../../../src/model/snapshot.ts';
import { PRICE_COLUMNS, pricesInUse, priceTable } from '../../../src/prices/write.ts';
import { csvOf } from '../ui/csv.ts';

/** The prices in use, as a price file to edit. */
export function pricesCsv(snapshot: Snapshot): string {
  return csvOf(priceTable(pricesInUse(snapshot), [...PRICE_COLUMNS, 'currency']));
}
