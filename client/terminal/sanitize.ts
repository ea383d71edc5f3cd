import { stripVTControlCharacters } from 'node:util';
import { colour, type Terminal } from './terminal.ts';

/** Control characters other than tab and newline, and bidirectional overrides. */
const CONTROL = /(?![\t\n])[\p{Cc}\u202A-\u202E\u2066-\u2069]/gu;
// biome-ignore lint/suspicious/noControlCharactersInRegex: the sequences that `colour` writes
const OWN_STYLES = /(\u001b\[(?:1|22|3[1239])m)/;

/** Text from servers and files must not move the cursor, clear the screen or set the title. */
function printable(text: string): string {
  const parts = colour('red', '.') === '.' ? [text] : text.split(OWN_STYLES);
  return parts
    .map((part, i) => (i % 2 === 1 ? part : stripVTControlCharacters(part).replace(CONTROL, '')))
    .join('');
}

export function sanitized(terminal: Terminal): Terminal {
  return {
    ...terminal,
    out: (text) => terminal.out(printable(text)),
    say: (text) => terminal.say(printable(text)),
    confirm: (question) => terminal.confirm(printable(question)),
  };
}
