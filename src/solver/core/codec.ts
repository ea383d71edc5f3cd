/** JSON with typed arrays as bytes: the length of the text, the text, then the arrays in the order in which it names them. */

const ARRAYS = { Uint8Array, Int32Array, Float64Array } as const;
const HEADER_BYTES = 4;

export function encode(value: object): Uint8Array<ArrayBuffer> {
  const parts: Uint8Array[] = [];
  const text = JSON.stringify(value, (_, member: unknown) => {
    if (!ArrayBuffer.isView(member)) return member;
    parts.push(new Uint8Array(member.buffer, member.byteOffset, member.byteLength));
    return { array: member.constructor.name, bytes: member.byteLength };
  });
  parts.unshift(new TextEncoder().encode(text));
  const bytes = new Uint8Array(parts.reduce((sum, { length }) => sum + length, HEADER_BYTES));
  new DataView(bytes.buffer).setUint32(0, parts[0].length);
  let at = HEADER_BYTES;
  for (const part of parts) {
    bytes.set(part, at);
    at += part.length;
  }
  return bytes;
}

/** Only ever given what `encode` of the same solver version made. */
export function decode<Value>(bytes: Uint8Array): Value {
  let at = HEADER_BYTES + new DataView(bytes.buffer, bytes.byteOffset).getUint32(0);
  const text = new TextDecoder().decode(bytes.subarray(HEADER_BYTES, at));
  return JSON.parse(text, (_, member: { array?: keyof typeof ARRAYS; bytes: number } | null) => {
    if (!member?.array) return member;
    const { buffer } = new Uint8Array(bytes.subarray(at, at + member.bytes));
    at += member.bytes;
    return new ARRAYS[member.array](buffer);
  }) as Value;
}
