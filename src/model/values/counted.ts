/**
 * A number of things in a message: `1 move`, `2 moves`.
 * @param things more than one of them; a name that is no plain word, such as that of a resource, stays as it is
 */
export function counted(count: number | bigint | string, things: string): string {
  const isOne = String(count) === '1' && /^[a-z ]+s$/.test(things);
  return `${count} ${isOne ? things.slice(0, -1) : things}`;
}
