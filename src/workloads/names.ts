/** An index, zero-padded to the width of the last one. */
export function digits(i: number, count: number): string {
  return String(i).padStart(String(Math.max(0, count - 1)).length, '0');
}
