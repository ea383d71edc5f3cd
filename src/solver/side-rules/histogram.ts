/** A multiset of small non-negative integers, with a fast minimum and maximum. */
export class Histogram {
  readonly #counts: number[] = [];
  /** Bounds on the minimum and maximum, which `least` and `most` tighten lazily. */
  #least = 0;
  #most = -1;

  add(value: number, times: number): void {
    while (value >= this.#counts.length) this.#counts.push(0);
    this.#counts[value] += times;
    if (times <= 0) return;
    if (value < this.#least) this.#least = value;
    if (value > this.#most) this.#most = value;
  }

  times(value: number): number {
    return this.#counts[value] ?? 0;
  }

  /** The minimum. The histogram must not be empty. */
  least(): number {
    while (this.#counts[this.#least] === 0) this.#least += 1;
    return this.#least;
  }

  /** The maximum; −1 if the histogram is empty. */
  most(): number {
    while (this.#most >= 0 && this.#counts[this.#most] === 0) this.#most -= 1;
    return this.#most;
  }
}
