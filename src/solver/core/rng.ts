import type { Problem } from '../../model/problem.ts';

/** −ln of evenly spaced probabilities, rounded so that no platform's last digit matters. */
export const EXPONENTIAL = Float64Array.from(
  { length: 1024 },
  (_, i) => Math.round(-1024 * Math.log((i + 0.5) / 1024)) / 1024,
);

/** A xorshift32 generator (Marsaglia, Xorshift RNGs, 2003). Its state is one word, which makes checkpoints simple. */
export class Rng {
  /** Never 0. */
  state: number;

  constructor(state: number) {
    this.state = state | 0 || 1;
  }

  /** A whole number from 0 to `below` − 1. */
  below(below: number): number {
    let x = this.state;
    x ^= x << 13;
    x ^= x >>> 17;
    x ^= x << 5;
    this.state = x;
    return Math.floor(((x >>> 0) / 2 ** 32) * below);
  }

  /** An exponentially distributed number with mean 1. */
  exponential(): number {
    return EXPONENTIAL[this.below(EXPONENTIAL.length)];
  }
}

/** A seed that depends on the problem alone: FNV-1a over its main arrays. */
export function seedOf({ price, capacity, groupNode, groupCount, groupWorkload }: Problem): number {
  let hash = 0x811c9dc5;
  for (const list of [price, capacity, groupWorkload, groupNode, groupCount]) {
    for (const value of list) hash = Math.imul(hash ^ (value | 0), 0x01000193);
  }
  return hash;
}
