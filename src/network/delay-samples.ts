import { LIMITS } from '../model/limits.ts';

/** Highest latency that a snapshot takes: one hour. */
export const MOST_MICROSECONDS = 3_600_000_000;

/** A measurement from one place to another. */
export interface MeasuredPair {
  from: number;
  to: number;
  /** The median of all samples. */
  microseconds: number;
  samples: number;
  /** Unix time of the latest sample; undefined where no sample has one. */
  newestSeconds: number | undefined;
}

/**
 * Latency samples between up to 2,000 locations, at 8 bytes each. A sample packs the pair into its high word and
 * the microseconds into its low word, so one numeric sort groups and orders them.
 */
export class DelaySamples {
  /** Two words a sample, the low one first: JavaScript runs on little-endian machines alone. */
  #words = new Uint32Array(2_048);
  #count = 0;
  readonly #newest: (Uint32Array | undefined)[] = [];

  /** @param microseconds whole, up to {@link MOST_MICROSECONDS} */
  add(from: number, to: number, microseconds: number, seconds: number | undefined): void {
    if (2 * this.#count === this.#words.length) {
      const longer = new Uint32Array(2 * this.#words.length);
      longer.set(this.#words);
      this.#words = longer;
    }
    this.#words[2 * this.#count] = microseconds;
    this.#words[2 * this.#count + 1] = from * LIMITS.latencyLocations + to;
    this.#count++;
    if (seconds === undefined) return;
    const row = this.#newest[from] ?? new Uint32Array(LIMITS.latencyLocations);
    this.#newest[from] = row;
    row[to] = Math.max(row[to], seconds);
  }

  /** Every pair that was measured, by `from` and then `to`. */
  *pairs(): Generator<MeasuredPair> {
    new BigUint64Array(this.#words.buffer, 0, this.#count).sort();
    const keyAt = (sample: number) => this.#words[2 * sample + 1];
    for (let start = 0, end = 0; start < this.#count; start = end) {
      while (end < this.#count && keyAt(end) === keyAt(start)) end++;
      const from = Math.floor(keyAt(start) / LIMITS.latencyLocations);
      const to = keyAt(start) % LIMITS.latencyLocations;
      const low = this.#words[2 * ((start + end - 1) >> 1)];
      const high = this.#words[2 * ((start + end) >> 1)];
      yield {
        from,
        to,
        // Halves round up.
        microseconds: Math.ceil((low + high) / 2),
        samples: end - start,
        newestSeconds: this.#newest[from]?.[to] || undefined,
      };
    }
  }
}
