import { parseDocument } from '../input/documents.ts';
import { ReadError } from '../input/read-error.ts';
import { isRecord } from '../input/record.ts';
import { parseMoney } from '../model/decimal.ts';
import { counted } from '../model/values/counted.ts';
import { parsePriceCsv } from './csv.ts';
import { type GivenPrices, readPrices } from './format.ts';

type Warn = (text: string) => void;

/** Finer than any price list, and coarse enough for exact sums over a large cluster. */
const DECIMALS = 9;

/** Reads a price file or a catalog in JSON, YAML or CSV. @throws ReadError */
export function parsePrices(text: string, warn: Warn): GivenPrices {
  const value = parsePriceCsv(text, warn) ?? parseDocument(text);
  if (typeof value !== 'object' || value === null)
    throw new ReadError('expected JSON, YAML, or CSV with the columns instanceType and pricePerHour');
  const prices = readPrices(tidied(Array.isArray(value) ? { prices: value } : { ...value }, warn));
  if (!('errors' in prices)) return prices;
  const lines = prices.errors.map(
    ({ pointer, code, message }) => `  ${pointer || '(root)'}: ${message} [${code}]`,
  );
  const rest = prices.total > lines.length ? [`  and ${prices.total - lines.length} more`] : [];
  throw new ReadError([counted(prices.total, 'errors'), ...lines, ...rest].join('\n'));
}

/** Drops prices that are not filled in yet, and rounds the results of floating-point arithmetic. */
function tidied(file: Record<string, unknown>, warn: Warn): unknown {
  let blank = 0;
  let rounded = 0;
  const tidy = (given: unknown): unknown[] => {
    const price = typeof given === 'string' ? given.trim() : given;
    if (price === null || price === '') {
      blank++;
      return [];
    }
    const isNumeric =
      (typeof price === 'number' || typeof price === 'string') && /^[\d.]+(e[+-]?\d+)?$/i.test(String(price));
    if (!isNumeric || !(Number(price) < 1e12) || parseMoney(price) !== null) return [price];
    const text = Number(price).toFixed(DECIMALS);
    if (Number(text) !== Number(price)) rounded++;
    return [text];
  };
  const { prices, nodePrices } = file;
  if (Array.isArray(prices))
    file['prices'] = prices.flatMap((row) =>
      isRecord(row) && 'pricePerHour' in row
        ? tidy(row['pricePerHour']).map((pricePerHour) => ({ ...row, pricePerHour }))
        : [row],
    );
  if (isRecord(nodePrices))
    file['nodePrices'] = Object.fromEntries(
      Object.entries(nodePrices).flatMap(([name, price]) => tidy(price).map((each) => [name, each])),
    );
  if (blank > 0) warn(`skipped ${counted(blank, 'blank prices')}`);
  if (rounded > 0) warn(`rounded ${counted(rounded, 'prices')} to ${DECIMALS} decimals`);
  return file;
}
