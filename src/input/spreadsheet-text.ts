/** A spreadsheet reads names such as `007`, `1e5`, `mar-1` or `true` as numbers, dates or truth values. */
const READ_AS_VALUE = /^(\d|(true|false)$|(jan|feb|mar|apr|may|jun|jul|aug|sep|oct|nov|dec)[a-z]*[-.]?\d)/i;

/** An apostrophe keeps a cell text. Amounts get none, so that a negative one stays a number. */
export function asText(text = ''): string {
  return /^[=+\-@\t\r＝＋－＠]/.test(text) || READ_AS_VALUE.test(text) ? `'${text}` : text;
}
