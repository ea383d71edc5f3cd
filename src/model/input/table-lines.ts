/** The limit on a table's lines. Readers check it first, because splitting a huge line into cells exhausts the memory. */

/** Enough for a latency table's 2,000 locations, with names of 253 characters. */
export const MAX_LINE_LENGTH = 520_000;
export const LINE_TOO_LONG = `a table's line may have at most ${MAX_LINE_LENGTH} characters`;

export function isOverlong(line: string): boolean {
  return line.length > MAX_LINE_LENGTH;
}
