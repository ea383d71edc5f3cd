import { CsvError, parse } from 'csv-parse/browser/esm/sync';
import { ReadError } from '../input/read-error.ts';
import type { JsonRecord } from '../input/record.ts';

/** Headings, in lower case and without punctuation, by the field they stand for. */
const HEADINGS: Readonly<Record<string, RegExp>> = {
  instanceType: /^(instance|machine|vm)(type|size)$/,
  node: /^node(name)?$/,
  pricePerHour: /^((price|cost)(perhour|hour)|hourly(price|cost))$/,
  capacityType: /^capacitytype$/,
  region: /^region$/,
  zone: /^(availability)?zone$/,
  os: /^(os|operatingsystem)$/,
  currency: /^currency$/,
  cpu: /^v?cpus?$/,
  memory: /^memory$/,
  gpu: /^gpus?$/,
  pods: /^(max)?pods$/,
  arch: /^arch(itecture)?$/,
};
const SYMBOLS: Readonly<Record<string, string>> = { $: 'USD', '€': 'EUR', '£': 'GBP' };

function fieldOf(heading: string): string | undefined {
  const name = heading.toLowerCase().replaceAll(/[^a-z]/g, '');
  return Object.keys(HEADINGS).find((field) => HEADINGS[field].test(name));
}

/** A price table as a price file's object; undefined if the text has no such header. @throws ReadError */
export function parsePriceCsv(text: string, warn: (text: string) => void): JsonRecord | undefined {
  const lines = text.split(/\r\n?|\n/);
  // Spreadsheets may have titles above the header.
  for (const [index, line] of lines.slice(0, 20).entries())
    for (const delimiter of [',', ';', '\t', '|']) {
      const fields = line.split(delimiter).map((cell) => (/[:{#]/.test(cell) ? undefined : fieldOf(cell)));
      if (fields.includes('pricePerHour') && (fields.includes('instanceType') || fields.includes('node')))
        return readTable(rowsOf(lines.fill('', 0, index).join('\n'), delimiter), delimiter, warn);
    }
  return undefined;
}

interface Row {
  readonly record: string[];
  readonly info: { readonly lines: number };
}

function rowsOf(text: string, delimiter: string): Row[] {
  try {
    return parse(text, {
      delimiter,
      info: true,
      trim: true,
      comment: '#',
      comment_no_infix: true,
      relax_column_count: true,
      relax_quotes: true,
      skip_records_with_empty_values: true,
    }) as unknown as Row[];
  } catch (error) {
    throw error instanceof CsvError ? new ReadError(error.message) : error;
  }
}

function readTable([header, ...rows]: Row[], delimiter: string, warn: (text: string) => void): JsonRecord {
  const fields = header.record.map(fieldOf);
  const twice = fields.find((field, i) => field && fields.indexOf(field) < i);
  if (twice) throw new ReadError(`line ${header.info.lines}: two columns give ${twice}`);
  if (rows.length === 0) warn('the price table has a header but no rows');
  const ignored = header.record.filter((heading, i) => heading && !fields[i]);
  if (ignored.length > 0) warn(`ignored the columns ${ignored.join(', ')}`);
  const prices: JsonRecord[] = [];
  const nodePrices = new Map<string, string>();
  const currencies = new Set<string>();
  for (const { record, info } of rows.filter((row) => row.record.join() !== header.record.join())) {
    const fail = (message: string): never => {
      throw new ReadError(`line ${info.lines}: ${message}`);
    };
    if (record.slice(fields.length).some(Boolean))
      fail(`${record.length} fields, but ${fields.length} columns`);
    const cells = fields.flatMap((field, i) =>
      field && record[i] ? [[field, record[i].trim()] as const] : [],
    );
    const { node, currency, pricePerHour = '', ...row } = Object.fromEntries(cells);
    const { amount, unit } = readAmount(pricePerHour, delimiter, fail);
    currencies.add((currency ?? unit).toUpperCase()).delete('');
    if (currencies.size > 1) fail(`prices are in both ${[...currencies].join(' and ')}`);
    if ((nodePrices.get(node) ?? amount) !== amount) fail(`${node} has two prices`);
    if (node) nodePrices.set(node, amount);
    else if (row['instanceType']) prices.push({ ...row, pricePerHour: amount });
    else fail('the instance type is missing');
  }
  const [currency] = currencies;
  return { ...(currency && { currency }), nodePrices: Object.fromEntries(nodePrices), prices };
}

function readAmount(
  cell: string,
  delimiter: string,
  fail: (message: string) => never,
): { amount: string; unit: string } {
  if (cell === '') return { amount: '', unit: '' };
  const [, before, digits, after] =
    /^([$€£]|[A-Z]{3})?\s*\+?(\d*[.,]?\d+(?:[eE][+-]?\d+)?)\s*([$€£]|[A-Z]{3})?$/.exec(cell) ??
    fail(`"${cell.slice(0, 40)}" is not a price such as 0.096`);
  if (delimiter !== ';' && /^[1-9]\d{0,2},\d{3}$/.test(digits))
    fail(`"${digits}" is ambiguous: write ${digits.replace(',', '.')} or ${digits.replace(',', '')}`);
  const unit = before ?? after ?? '';
  return { amount: digits.replace(',', '.'), unit: SYMBOLS[unit] ?? unit };
}
