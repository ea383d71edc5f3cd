/**
 * A count with its noun: `1 move`, `2 moves`.
 * @param things the plural. A name that is not a plain word, such as a resource's, is left unchanged.
 */
export function counted(count: number | bigint | string, things: string): string {
  const isOne = String(count) === '1' && /^[a-z ]+s$/.test(things);
  return `${count} ${isOne ? things.slice(0, -1) : things}`;
}
