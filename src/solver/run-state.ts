/**
 * The binary form of a run, which is stored between steps: four lengths, the bounds as doubles, the schedule as 32-bit
 * integers, the other fields as JSON, and the strategy's own checkpoint.
 */
import type { Run } from './run-strategy.ts';

const HEADER_BYTES = 16;

export function encodeRun({ state, best, bounds, ...rest }: Run): Uint8Array<ArrayBuffer> {
  const json = new TextEncoder().encode(JSON.stringify(rest));
  const parts = [
    Uint32Array.of(bounds.length, best.length, json.length, state.length),
    Float64Array.from(bounds),
    best,
    json,
    state,
  ];
  const bytes = new Uint8Array(parts.reduce((sum, { byteLength }) => sum + byteLength, 0));
  let at = 0;
  for (const { buffer, byteOffset, byteLength } of parts) {
    bytes.set(new Uint8Array(buffer, byteOffset, byteLength), at);
    at += byteLength;
  }
  return bytes;
}

/** Does not validate, because the bytes always come from `encodeRun` of the same solver version. */
export function decodeRun(stored: Uint8Array): Run {
  // Typed arrays need aligned bytes, and stored bytes may not be aligned, so they are copied.
  const { buffer } = stored.slice();
  const [bounds, best, json, state] = new Uint32Array(buffer, 0, 4);
  const bestAt = HEADER_BYTES + 8 * bounds;
  const jsonAt = bestAt + 4 * best;
  const rest: Omit<Run, 'state' | 'best' | 'bounds'> = JSON.parse(
    new TextDecoder().decode(new Uint8Array(buffer, jsonAt, json)),
  );
  return {
    ...rest,
    bounds: Array.from(new Float64Array(buffer, HEADER_BYTES, bounds)),
    best: new Int32Array(buffer.slice(bestAt, jsonAt)),
    state: new Uint8Array(buffer.slice(jsonAt + json, jsonAt + json + state)),
  };
}
