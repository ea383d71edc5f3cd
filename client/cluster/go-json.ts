/**
 * JSON as Go writes it. The API server compares the bytes of a patch's `test` with its own encoding of the object,
 * so a string with one of these characters is equal only if it is escaped alike.
 */
export function goJson(value: unknown): string {
  return JSON.stringify(value).replace(
    /[<>&\u2028\u2029]/g,
    (character) => `\\u${character.charCodeAt(0).toString(16).padStart(4, '0')}`,
  );
}
