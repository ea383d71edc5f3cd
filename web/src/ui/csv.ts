import { stringify } from 'csv-stringify/browser/esm/sync';

/** @param rows records, or lists of cells with the headings first */
export function csvOf(rows: object[]): string {
  return stringify(rows, { header: !Array.isArray(rows[0]), bom: true, record_delimiter: 'windows' });
}
