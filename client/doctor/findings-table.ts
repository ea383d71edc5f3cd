import { wrapAnsi } from 'fast-wrap-ansi';
import { textTable } from '../terminal/text-table.ts';
import type { Finding } from './finding.ts';

/** Widest cells of objects, reasons and remedies, in characters. */
const WIDTHS = [34, 52, 40];
const NAMED = 3;

/** A row for each finding, in cells of several lines. */
export function findingsTable(findings: readonly Finding[]): string {
  if (findings.length === 0) return 'No problems found\n';
  const rows = findings.flatMap(({ severity, objects, reason, remedy }) => {
    const more = objects.length > NAMED ? ` and ${objects.length - NAMED} more` : '';
    const texts = [`${objects.slice(0, NAMED).join(', ')}${more}`, reason, remedy];
    const cells = texts.map((text, i) => wrapAnsi(text, WIDTHS[i]).split('\n'));
    return Array.from({ length: Math.max(...cells.map((lines) => lines.length)) }, (_, line) => [
      line === 0 ? severity : '',
      ...cells.map((lines) => lines[line] ?? ''),
    ]);
  });
  return `${textTable([['Severity', 'Object', 'Reason', 'What to do'], ...rows]).join('\n')}\n`;
}
