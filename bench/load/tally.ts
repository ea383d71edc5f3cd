import type { Answer } from './caller.ts';

/** The results of one kind of request. */
export class Tally {
  readonly #times: number[] = [];
  good = 0;
  /** Responses 429 and 503 with `Retry-After`. */
  putOff = 0;
  /** All other responses, by error. */
  readonly errors = new Map<string, number>();

  add({ status, retryAfter, milliseconds }: Answer): void {
    if (status >= 200 && status < 300) {
      this.good++;
      this.#times.push(milliseconds);
    } else if ((status === 429 || status === 503) && retryAfter !== undefined) this.putOff++;
    else this.fail(String(status));
  }

  fail(what: string): void {
    this.errors.set(what, (this.errors.get(what) ?? 0) + 1);
  }

  get failed(): number {
    return [...this.errors.values()].reduce((sum, count) => sum + count, 0);
  }

  get requests(): number {
    return this.good + this.putOff + this.failed;
  }

  /** A latency quantile of the successful responses, in milliseconds. */
  within(share: number): number {
    const sorted = this.#times.toSorted((a, b) => a - b);
    return sorted[Math.min(sorted.length - 1, Math.floor(share * sorted.length))] ?? Number.NaN;
  }
}
