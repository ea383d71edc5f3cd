/** A latency table with a row for each measurement. */
import { encodingFault } from '../input/bytes.ts';
import type { NumberFormat } from '../input/number-format.ts';
import { type Header, TOTAL } from '../input/table-rows.ts';
import { show } from '../model/values/error-list.ts';
import { parseTimestamp } from '../model/values/timestamp.ts';
import { latencyIn, NUMBER_AND_UNIT, UNKNOWN, unitNamed } from './delay-cells.ts';
import type { Measurements } from './measured-delays.ts';

/** Microseconds in one unit of the column of that name. */
export const UNIT_COLUMNS = { microseconds: 1, milliseconds: 1e3, seconds: 1e6 } as const;

/** Such as `ms`, `latency_ms` and `rtt (ms)`, but not `jitter_ms`. */
const LATENCY_COLUMN = /^(?:(?:latency|rtt|delay|ping|round[ _-]?trip)(?:[ _([-]+|(?=ms$)))?(\p{L}+)[)\]]?$/u;

interface Columns {
  readonly from: number;
  readonly to: number;
  readonly latency: number;
  readonly unit: number;
  /** -1 when there is none. */
  readonly time: number;
}

/**
 * The header names the columns in any order: `from`, `to`, a unit such as `milliseconds` or `latency_ms`, and optionally
 * `time` (Unix seconds or ISO 8601). Other columns are ignored, and an empty latency is unknown.
 */
export class PairTable {
  readonly header: Header;
  readonly #columns: Columns;

  /** @returns undefined if the header lacks a column */
  static under(header: Header): PairTable | undefined {
    const names = header.cells.map((cell) => cell.toLowerCase());
    const [from, to, time] = ['from', 'to', 'time'].map((name) => names.indexOf(name));
    if (from < 0 || to < 0) return undefined;
    const spelledOut = Object.entries(UNIT_COLUMNS).filter(([name]) => names.includes(name));
    const abbreviated = names.flatMap((name) => {
      const unit = unitNamed(LATENCY_COLUMN.exec(name)?.[1] ?? '');
      return unit ? [[name, unit] as const] : [];
    });
    const latencies = spelledOut.length > 0 ? spelledOut : abbreviated;
    if (latencies.length !== 1) return undefined;
    const [[name, unit]] = latencies;
    return new PairTable(header, { from, to, latency: names.indexOf(name), unit, time });
  }

  private constructor(header: Header, columns: Columns) {
    this.header = header;
    this.#columns = columns;
  }

  latencyCells(cells: readonly string[]): readonly string[] {
    return [cells[this.#columns.latency] ?? ''];
  }

  /** @returns what is wrong with the row */
  readRow(cells: readonly string[], format: NumberFormat, measurements: Measurements): string | undefined {
    const { from, to, latency, unit, time } = this.#columns;
    const [source, target, value] = [cells[from], cells[to], cells[latency]];
    if (!(source && target) && TOTAL.test(cells.find(Boolean) ?? '')) return undefined;
    const count = this.header.cells.length;
    if (cells.length > count || cells.length <= Math.max(from, to, latency))
      return `expected ${count} fields, found ${cells.length}`;
    if (source === '' || target === '') return `"${source === '' ? 'from' : 'to'}" is empty`;
    const stated = encodingFault(source) ?? encodingFault(target) ?? microsecondsIn(value, unit, format);
    if (typeof stated === 'string') return stated;
    const moment = cells[time] ?? '';
    const seconds = moment === '' ? undefined : secondsOf(moment);
    if (seconds !== undefined && !(seconds >= 0 && seconds < 2 ** 32))
      return `${show(moment)} is not a Unix time in seconds`;
    measurements.add([source], [target], stated, seconds);
    return undefined;
  }
}

/** A unit after the number overrides the column's. @returns NaN if it is unknown, or else what is wrong with the cell */
function microsecondsIn(cell: string, ofColumn: number, format: NumberFormat): number | string {
  if (UNKNOWN.test(cell)) return Number.NaN;
  const [, number, word = ''] = NUMBER_AND_UNIT.exec(cell) ?? [];
  const own = unitNamed(word);
  const latency = latencyIn(own ? number : cell, own ?? ofColumn, format);
  return typeof latency === 'string' ? latency : latency * (own ?? ofColumn);
}

function secondsOf(moment: string): number {
  const seconds = Number(moment);
  return Number.isNaN(seconds) ? parseTimestamp(moment) / 1000 : seconds;
}
