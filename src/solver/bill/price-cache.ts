import type { Communication } from '../../model/problem/objective-terms.ts';
import type { Problem } from '../../model/problem.ts';
import { perObject } from '../../model/values/memoized.ts';

/** A power of two. With six locations, the cache stays below a megabyte, however many calls there are. */
const MOST_ROWS = 2 ** 14;

/** A direct-mapped cache of the prices of calls. A row has one end in a given location, and the other in each. */
export class PriceCache {
  readonly prices: Float64Array;
  readonly #price: Communication['price'];
  readonly #locations: number;
  /** What each row holds, or −1. */
  readonly #keys: Int32Array;

  /** All searches of a problem share one cache. */
  static readonly of = perObject(
    (communication: Communication, problem: Problem) => new PriceCache(problem, communication),
  );

  private constructor({ traffic, locations }: Problem, { price }: Communication) {
    this.#price = price;
    this.#locations = locations;
    this.#keys = new Int32Array(Math.min(MOST_ROWS, 2 * traffic.length * locations)).fill(-1);
    this.prices = new Float64Array(this.#keys.length * locations);
  }

  /** Where a row starts in `prices`. The rows of one call never evict each other. */
  rowOf(call: number, isCaller: boolean, location: number): number {
    const key = (2 * call + (isCaller ? 1 : 0)) * this.#locations + location;
    const row = key & (MOST_ROWS - 1);
    const start = row * this.#locations;
    if (this.#keys[row] !== key) {
      this.#keys[row] = key;
      this.#fill(start, call, isCaller, location);
    }
    return start;
  }

  #fill(start: number, call: number, isCaller: boolean, own: number): void {
    for (let other = 0; other < this.#locations; other++)
      this.prices[start + other] = isCaller ? this.#price(call, own, other) : this.#price(call, other, own);
  }
}
