import { parseMoney } from '../model/decimal.ts';

/** An alert, in one form for all sources. */
export interface Alert {
  state: 'firing' | 'resolved' | 'below-threshold';
  /** The source's IDs of the incidents in this delivery. A delivery with only known IDs is a duplicate. */
  identities: string[];
  /** A one-line, human-readable summary. */
  summary: string;
  /** When it happened by the clock of the source, in milliseconds since 1970. */
  at: number | null;
  /** Spent, or forecast to be, in whole percent of the budget, rounded down. Null when the source does not say. */
  percentOfBudget: number | null;
}

const MAX_SUMMARY = 300;

/** The first non-empty text, as one line. */
export function summaryOf(...texts: (string | null | undefined)[]): string {
  const lines = texts.map((text) => (text ?? '').slice(0, 2 * MAX_SUMMARY).replace(/\s+/g, ' '));
  const line = lines.find((each) => each.trim() !== '') ?? '';
  return line.trim().slice(0, MAX_SUMMARY).toWellFormed();
}

/** The year 10000, which RFC 3339 cannot write. */
const END_OF_TIME = 253_402_300_800_000;

/** Parses an RFC 3339 time. Null if it is absent or invalid. */
export function timeOf(text: string | null | undefined): number | null {
  const time = Date.parse(text ?? '');
  return time > 0 && time < END_OF_TIME ? time : null;
}

/** An amount as budgets write it: `11,111.00`, with a sign of currency before it or not. */
const AMOUNT = /^\p{Sc}?\s*(\d{1,3}(?:,\d{3})+|\d+)(\.\d{1,12})?\d*$/u;

type Amount = string | number | null | undefined;

/** A whole percentage, rounded down. Null if an amount is missing or malformed, or the budget is zero. */
export function percentOf(spent: Amount, budget: Amount): number | null {
  const [part, whole] = [unitsOf(spent), unitsOf(budget)];
  if (part === null || whole === null || whole === 0n) return null;
  const percent = (part * 100n) / whole;
  return percent > 1_000_000n ? 1_000_000 : Number(percent);
}

function unitsOf(amount: Amount): bigint | null {
  // Rounding to six decimals removes floating-point noise.
  const text = typeof amount === 'number' ? amount.toFixed(6) : (amount ?? '').trim().slice(0, 60);
  const [, digits, fraction = ''] = AMOUNT.exec(text) ?? [];
  return digits === undefined ? null : parseMoney(digits.replaceAll(',', '') + fraction);
}

/** The largest known percentage; null if none is known. */
export function highestPercent(...percents: (number | null)[]): number | null {
  const known = percents.filter((percent) => percent !== null);
  return known.length > 0 ? Math.max(...known) : null;
}
