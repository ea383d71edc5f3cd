/** Where a group's replicas in each location go. Different locations get different targets, while there are enough. */
export class LocationMap {
  readonly #target: Int32Array;
  /** Counts the groups, so that starting anew clears nothing. */
  #generation = 0;
  /** The last generation in which the location had a target, and in which it was one, [location]. */
  readonly #mapped: Int32Array;
  readonly #taken: Int32Array;

  constructor(locations: number) {
    this.#target = new Int32Array(locations);
    this.#mapped = new Int32Array(locations);
    this.#taken = new Int32Array(locations);
  }

  /** Forgets all targets, and sets the first. */
  startWith(from: number, to: number): void {
    this.#generation += 1;
    this.#set(from, to);
  }

  /** A location without a target gets the first candidate that is not taken, or else the first of all. */
  targetOf(from: number, candidates: readonly number[]): number {
    if (this.#mapped[from] !== this.#generation)
      this.#set(from, candidates.find((to) => this.#taken[to] !== this.#generation) ?? candidates[0]);
    return this.#target[from];
  }

  #set(from: number, to: number): void {
    this.#target[from] = to;
    this.#mapped[from] = this.#generation;
    this.#taken[to] = this.#generation;
  }
}
