import { ReadError } from '../input/read-error.ts';
import type { JsonRecord } from '../input/record.ts';
import { suggestedMemory } from '../kubernetes/groups/instance-types.ts';
import { MAX_CELL_LENGTH, quoted, readCount, readPrice, toQuantity } from './cells.ts';
import { type Column, columnsOf } from './columns.ts';
import { providerRow } from './provider-lists.ts';
import { findTable, type Row } from './rows.ts';

type Warn = (text: string) => void;
type Fail = (message: string) => never;

/** The first cell of a spreadsheet's row of sums. */
const TOTAL = /^(grand |sub)?totals?:?$/i;
const NOT_OFFERED = /^(unavailable|N\/A\*)$/i;

/** A price table or a list of sizes as a price file's object; undefined if the text has no such header. @throws ReadError */
export function parsePriceTable(text: string, warn: Warn): JsonRecord | undefined {
  const table = findTable(text, (cells) => {
    const has = (field: string): boolean => fields.includes(field);
    const fields = cells.length > 500 ? [] : columnsOf(cells).map((column) => column?.field);
    return (
      (has('instanceType') && has('cpu') && has('memory')) ||
      (has('pricePerHour') && (has('instanceType') || has('node')))
    );
  });
  if (!table) return undefined;
  const [header, ...rows] = table.rows;
  if (rows.length === 0) warn('the price table has a header but no rows');
  const reader = new TableReader(header, table.delimiter, warn);
  for (const row of rows)
    if (row.cells.join() !== header.cells.join() && !TOTAL.test(row.cells[0])) reader.read(row);
  return reader.result();
}

class TableReader {
  readonly #headings: readonly string[];
  readonly #columns: readonly (Column | undefined)[];
  readonly #delimiter: string;
  readonly #warn: Warn;
  /** Whether the table is a provider's whole list, and no choice of the user's. */
  readonly #isFullList: boolean;
  readonly #hasPrices: boolean;
  readonly #prices: JsonRecord[] = [];
  readonly #nodePrices = new Map<string, string>();
  readonly #currencies = new Set<string>();
  /** Doubts are reported once, for their first cell. */
  readonly #doubts = new Map<string, string>();

  constructor({ cells, line }: Row, delimiter: string, warn: Warn) {
    this.#headings = cells;
    this.#columns = columnsOf(cells);
    this.#delimiter = delimiter;
    this.#warn = warn;
    const keys = this.#columns.map(
      (column) => column && `${column.label ?? column.field}${column.os ?? ''}${column.capacityType ?? ''}`,
    );
    const twice = keys.find((key, i) => key && keys.indexOf(key) < i);
    if (twice)
      throw new ReadError(`line ${line}, column ${keys.lastIndexOf(twice) + 1}: two columns give ${twice}`);
    this.#hasPrices = this.#columns.some((column) => column?.field === 'pricePerHour');
    this.#isFullList = !this.#hasPrices || cells.some((heading) => /^api name$/i.test(heading));
    const ignored = cells.filter((heading, i) => heading && !this.#columns[i]);
    if (ignored.length > 0 && !this.#isFullList)
      warn(`ignored the columns ${ignored.join(', ').slice(0, 500)}`);
    if (!this.#hasPrices && ignored.some((heading) => /price|cost/i.test(heading)))
      throw new ReadError(`line ${line}: no column gives a price per hour. Name it pricePerHour`);
  }

  read({ cells, line }: Row): void {
    if (cells.slice(this.#columns.length).some(Boolean))
      throw new ReadError(`line ${line}: ${cells.length} fields, but ${this.#columns.length} columns`);
    const row: Record<string, unknown> = {};
    const prices: JsonRecord[] = [];
    for (const [i, column] of this.#columns.entries()) {
      const cell = cells[i] ?? '';
      const place = `line ${line}, column ${i + 1} (${this.#headings[i]})`;
      const fail: Fail = (message) => {
        throw new ReadError(`${place}: ${message}`);
      };
      if (column && cell.length > MAX_CELL_LENGTH)
        fail(`${quoted(cell)} is longer than ${MAX_CELL_LENGTH} characters`);
      if (column?.field === 'pricePerHour') prices.push(...this.#price(cells, i, column, place, fail));
      else if (column && cell) Object.assign(row, this.#field(cell, column, row, place, fail));
    }
    this.#add(row, prices, (message) => {
      throw new ReadError(`line ${line}: ${message}`);
    });
  }

  result(): JsonRecord {
    for (const doubt of this.#doubts.values()) this.#warn(doubt);
    const [currency] = this.#currencies;
    return {
      ...(currency && { currency }),
      nodePrices: Object.fromEntries(this.#nodePrices),
      prices: this.#prices,
    };
  }

  #add(
    { node: cell, deprecated, currency, ...row }: JsonRecord,
    prices: readonly JsonRecord[],
    fail: Fail,
  ): void {
    if (currency) this.#currencies.add(`${currency}`.toUpperCase());
    if (this.#currencies.size > 1) fail(`prices are in both ${[...this.#currencies].join(' and ')}`);
    if (typeof cell === 'string') {
      // An apostrophe keeps a name such as 10.0.0.1 text in a spreadsheet.
      const node = cell.replace(/^'/, '');
      const amount = `${prices[0]?.['pricePerHour'] ?? ''}`;
      if ((this.#nodePrices.get(node) ?? amount) !== amount) fail(`${node} has two prices`);
      this.#nodePrices.set(node, amount);
    } else if (!row['instanceType']) fail('the instance type is missing');
    else if (!deprecated)
      for (const price of this.#hasPrices ? prices : [{}])
        this.#prices.push(this.#isFullList ? providerRow({ ...row, ...price }) : { ...row, ...price });
  }

  #field(
    cell: string,
    { field, unit, label }: Column,
    row: JsonRecord,
    place: string,
    fail: Fail,
  ): JsonRecord {
    switch (field) {
      case 'labels':
        return { labels: { ...(row['labels'] as object), [`${label}`]: cell } };
      case 'spot':
        if (/^(true|yes|y|x|1|spot)$/i.test(cell)) return { capacityType: 'spot' };
        if (!/^(false|no|n|0)$/i.test(cell))
          this.#doubt(
            field,
            `${place}: ignored, since ${quoted(cell)} is neither yes nor no. For prices, name it spotPricePerHour`,
          );
        return {};
      case 'deprecated':
        return { deprecated: /^(deprecated|obsolete|deleted|true|yes)$/i.test(cell) };
      case 'offer':
        return cell === 'on-request' ? { offer: cell } : {};
      case 'cpu':
      case 'gpu':
      case 'pods':
      case 'disks':
        return this.#isFullList && !/^\d/.test(cell)
          ? {}
          : { [field]: readCount(cell.replace(/^(\d+)\/\d+\w*.*/, '$1'), fail) };
      case 'memory':
      case 'ephemeralStorage': {
        const quantity = toQuantity(cell, unit) ?? fail(`${quoted(cell)} is not a size such as 16Gi`);
        if (Number(quantity) < 2 ** 26)
          this.#doubt(field, `${place}: ${cell} needs a unit, such as ${suggestedMemory(Number(quantity))}`);
        return { [field]: quantity };
      }
      default:
        return { [field]: cell };
    }
  }

  #price(cells: readonly string[], i: number, column: Column, place: string, fail: Fail): JsonRecord[] {
    const cell = cells[i] ?? '';
    const { os = this.#isFullList ? 'linux' : undefined, capacityType } = column;
    const scope = { ...(os && { os }), ...(capacityType && { capacityType }) };
    if (NOT_OFFERED.test(cell) || (cell === '' && (os || capacityType))) return [];
    if (cell === '') return [{ pricePerHour: '' }];
    this.#checkDecimalComma(cell, cells[i + 1] ?? '', i + 1, place, fail);
    const price = readPrice(cell, this.#delimiter === ';', fail);
    for (const currency of [price.currency, column.currency]) if (currency) this.#currencies.add(currency);
    const hours = price.hours ?? column.hours;
    if (hours === undefined)
      this.#doubt('period', `${place}: no period is given, so prices are taken as per hour`);
    return [
      {
        ...scope,
        pricePerHour: (hours ?? 1) === 1 ? price.amount : (Number(price.amount) / (hours ?? 1)).toFixed(9),
      },
    ];
  }

  /** An unquoted `0,192` spills into the next column, which nothing else would notice if that column is ignored. */
  #checkDecimalComma(cell: string, next: string, column: number, place: string, fail: Fail): void {
    if (
      this.#delimiter !== ',' ||
      this.#columns[column] ||
      !/^\D?\d+$/.test(cell) ||
      !/^\d{1,12}$/.test(next)
    )
      return;
    const message = `"${cell},${next}" looks like a price with a decimal comma: write ${cell}.${next}`;
    if (
      /^\D?0$/.test(cell) ||
      /^0./.test(next) ||
      /^$|note|comment|remark|description/i.test(this.#headings[column] ?? '')
    )
      fail(message);
    this.#doubt('comma', `${place}: ${message} if it is one`);
  }

  #doubt(kind: string, text: string): void {
    if (!this.#doubts.has(kind)) this.#doubts.set(kind, text);
  }
}
