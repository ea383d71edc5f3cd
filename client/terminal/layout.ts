import { wrapAnsi } from 'fast-wrap-ansi';
import type { ReportWarning } from '../../src/planning/report/format.ts';
import { joinedWarnings } from '../../src/planning/report/warning-text.ts';
import type { Terminal } from './terminal.ts';

const LABEL_WIDTH = 10;

export function widthOf({ columns, env }: Terminal): number {
  return Math.max(40, columns || Number(env['COLUMNS']) || 80);
}

/** A label, and a text that wraps beside it. */
export function labelled(label: string, text: string, width: number, indent = LABEL_WIDTH): string {
  return (
    label.padEnd(indent) +
    wrapAnsi(text, width - indent, { hard: true }).replaceAll('\n', `\n${' '.repeat(indent)}`)
  );
}

/** One message for all warnings of a cause. */
export function condensed(warnings: readonly ReportWarning[], characters = 70): string[] {
  return joinedWarnings(warnings, characters).map(({ message }) => message);
}

/** Joins each flag with its value, so that no line ends between them. */
export function withValues(words: readonly string[]): string[] {
  const isValue = (i: number): boolean => /^-./.test(words[i - 1]) && /^[^-]/.test(words[i] ?? '');
  return words.flatMap((word, i) => (isValue(i) ? [] : isValue(i + 1) ? `${word} ${words[i + 1]}` : word));
}

/** A command that can be pasted into a shell, continued over lines where it is too wide. */
export function shellCommand(words: readonly string[], width: number): string {
  const isWindows = process.platform === 'win32';
  const quoted = (word: string): string => (isWindows ? `"${word}"` : `'${word.replaceAll("'", "'\\''")}'`);
  // PowerShell reads a comma or a leading @ as syntax.
  const plain = isWindows ? /^[\w%+=:./-]+$/ : /^[\w@%+=:,./-]+$/;
  const lines = [' '];
  for (const word of withValues(words.map((each) => (plain.test(each) ? each : quoted(each))))) {
    if (!isWindows && `${lines.at(-1)} ${word} \\`.length > width) lines.push('   ');
    lines[lines.length - 1] += ` ${word}`;
  }
  return lines.join(' \\\n');
}

export function warner(terminal: Terminal): (text: string) => void {
  return (text) => terminal.say(labelled('Warning:', text, widthOf(terminal), 9));
}

/** The lines of a text, indented by the width of its label. */
export function wrapped(text: string, width: number, label = ''): string[] {
  return labelled(label, text, width, label.length).split('\n');
}
