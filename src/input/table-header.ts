/** Finds a table's header below its titles. */
import { isOverlong } from '../model/input/table-lines.ts';
import { ReadError } from './read-error.ts';
import { ALIGNED, DELIMITERS, type Header, headerOf, type Row, RowReader } from './table-rows.ts';

/** Spreadsheets may have titles above the header. */
export const TITLE_LINES = 20;

/** Two or more spaces between words, as between aligned columns. */
const COLUMN_GAP = /[^\s,;|] {2,}[^\s,;|]/;
const DECIMAL = /^\p{Sc}?\d+[.,]\d+\p{Sc}?$/u;

/**
 * Each of the first lines, split in each way. Those with a delimiter come first. Splitting at spaces is a guess, because
 * a title may hold words such as "node" and "price".
 */
export function headerCandidates(lines: readonly string[]): Header[] {
  const first = lines.slice(0, TITLE_LINES).map((line) => (isOverlong(line) ? '' : line));
  return [
    ...first.flatMap((text, i) => DELIMITERS.flatMap((delimiter) => headerOf(text, i + 1, delimiter) ?? [])),
    ...first.flatMap((text, i) => (isDelimited(text) ? [] : (headerOf(text, i + 1, ALIGNED) ?? []))),
  ];
}

function isDelimited(line: string): boolean {
  const text = line.trim();
  return DELIMITERS.some((each) => text.includes(each)) && !COLUMN_GAP.test(text);
}

/** The first row below a header. Undefined if there is none, or if it is malformed. */
export function firstRowBelow(header: Header, lines: readonly string[]): Row | undefined {
  const reader = new RowReader(header);
  try {
    for (const line of lines.slice(header.line)) {
      const [row] = reader.read([line], false);
      if (row) return row;
    }
  } catch (error) {
    if (!(error instanceof ReadError)) throw error;
  }
  return undefined;
}

export function hasColumnGaps({ text }: Header): boolean {
  return COLUMN_GAP.test(text);
}

/**
 * The first of the rows with known headings that has no amount. Words with single spaces between them come last,
 * because a title looks the same.
 */
export function chooseHeader(candidates: readonly Header[]): Header | undefined {
  const headers = candidates.filter(({ cells }) => !cells.some((cell) => DECIMAL.test(cell)));
  return headers.find((header) => header.delimiter !== ALIGNED || hasColumnGaps(header)) ?? headers[0];
}
