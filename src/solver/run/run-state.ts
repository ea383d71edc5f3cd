/** The binary form of a run, which is stored between steps. Bounds may be infinite, so they are no JSON numbers. */
import { decode, encode } from '../core/codec.ts';
import type { Run } from './run-strategy.ts';

export function encodeRun(run: Run): Uint8Array<ArrayBuffer> {
  return encode({ ...run, bounds: Float64Array.from(run.bounds) });
}

export function decodeRun(stored: Uint8Array): Run {
  const run = decode<Run>(stored);
  return { ...run, bounds: Array.from(run.bounds) };
}
