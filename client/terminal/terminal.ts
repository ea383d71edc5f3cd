import { createInterface } from 'node:readline/promises';
import { styleText } from 'node:util';

/** A command's input and output. Results go to `out`, progress and warnings to `say`. */
export interface Terminal {
  out(text: string): void;
  /** A line on standard error. */
  say(text: string): void;
  /** @returns whether the user said yes; false without an interactive terminal */
  confirm(question: string): Promise<boolean>;
  /** Width of standard output, if it is a terminal. */
  readonly columns?: number | undefined;
  /** Shows a line of progress until the next output. */
  status?(text: string): void;
  readonly env: Readonly<Record<string, string | undefined>>;
}

let hasStatus = false;

function status(text: string): void {
  if (!process.stderr.isTTY || (!hasStatus && text === '')) return;
  process.stderr.cursorTo(0);
  process.stderr.write(text.slice(0, (process.stderr.columns || 80) - 1));
  process.stderr.clearLine(1);
  hasStatus = text !== '';
}

export const TERMINAL: Terminal = {
  out(text) {
    status('');
    process.stdout.write(text);
  },
  say(text) {
    status('');
    process.stderr.write(`${text}\n`);
  },
  status,
  columns: process.stdout.columns,
  async confirm(question) {
    if (!process.stdin.isTTY) return false;
    const lines = createInterface({ input: process.stdin, output: process.stderr });
    try {
      return /^y(es)?$/i.test((await lines.question(`${question} [y/N] `)).trim());
    } finally {
      lines.close();
    }
  },
  env: process.env,
};

/** Colours text if standard error supports it. NO_COLOR and FORCE_COLOR are respected. */
export function colour(style: 'green' | 'red' | 'yellow' | 'bold', text: string): string {
  return styleText(style, text, { stream: process.stderr });
}
