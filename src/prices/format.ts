import { z } from 'zod';
import { isRecord, recordAt } from '../input/record.ts';
import { PriceRow } from '../kubernetes/input/settings.ts';
import type { Given } from '../kubernetes/to-snapshot.ts';
import { AMOUNT_RULES } from '../model/input/amount-rules.ts';
import { inDocumentOrder } from '../model/input/document-order.ts';
import { ErrorList } from '../model/input/error-list.ts';
import { structureOf } from '../model/input/structure.ts';
import type { InputErrors } from '../model/input-error.ts';
import { Snapshot } from '../model/snapshot.ts';
import { Money } from '../model/values/amounts.ts';

/** The price file: rows by instance type alone, or an object that may also say the currency and prices by the names of nodes. */
export const Prices = z.strictObject({
  currency: Snapshot.shape.currency,
  nodePrices: z.record(z.string(), Money).optional(),
  prices: z.array(PriceRow).optional(),
});
const check = structureOf(Prices, AMOUNT_RULES);

export type GivenPrices = Pick<
  Given,
  'currency' | 'nodePrices' | 'prices' | 'nodeTotalHourlyCost' | 'estimatePrices' | 'unpin' | 'emptyDirs'
>;

export function readPrices(value: unknown): GivenPrices | InputErrors {
  const given = Array.isArray(value) ? { prices: value } : value;
  const errors = new ErrorList();
  check(given, [], errors);
  const { prices } = recordAt(given);
  for (const [i, row] of (Array.isArray(prices) ? prices : []).entries())
    if (isRecord(row) && !['pricePerHour', 'cpu', 'offer'].some((key) => key in row))
      errors.add(['prices', i], 'required', () => 'the field "pricePerHour" is missing');
  return errors.total === 0 ? (given as GivenPrices) : inDocumentOrder(given, '', [errors]);
}
