import type { FoundNode } from './places.ts';

const [POSITIVE, UNKNOWN] = [1, 2];

/** The samples of 0 from one node to another. */
interface Zeros {
  readonly from: FoundNode;
  readonly to: FoundNode;
  readonly count: number;
  readonly newestSeconds: number | undefined;
  /** Whether they only fill a table's unused half, if its values are round trips. */
  readonly isFiller: boolean;
}

/** Holds back samples of 0 until the opposite direction is known. Rows are typed arrays, because a table may have millions. */
export class ZeroSamples {
  readonly #size: number;
  readonly #nodes: FoundNode[] = [];
  /** For each pair of nodes, flags for the kinds of its other samples. */
  readonly #others: Uint8Array[] = [];
  readonly #counts: Uint32Array[] = [];
  readonly #newest: Uint32Array[] = [];
  #hasBothHalves = false;

  /** @param size the greatest number of nodes */
  constructor(size: number) {
    this.#size = size;
  }

  add(from: FoundNode, to: FoundNode, seconds: number | undefined): void {
    this.#nodes[from.index] = from;
    this.#nodes[to.index] = to;
    this.#counts[from.index] ??= new Uint32Array(this.#size);
    this.#counts[from.index][to.index]++;
    if (seconds === undefined) return;
    this.#newest[from.index] ??= new Uint32Array(this.#size);
    this.#newest[from.index][to.index] = Math.max(this.#newest[from.index][to.index], seconds);
  }

  /** Notes a sample that is positive, or has no value. */
  noteOther({ index: from }: FoundNode, { index: to }: FoundNode, isPositive: boolean): void {
    this.#others[from] ??= new Uint8Array(this.#size);
    this.#others[from][to] |= isPositive ? POSITIVE : UNKNOWN;
    this.#hasBothHalves ||= isPositive && from !== to && this.#has(POSITIVE, to, from);
  }

  /** Hands out all samples of 0, and forgets them. */
  *take(): Generator<Zeros> {
    // In a table with a half of zeros, the 0 opposite an empty cell is no measurement either.
    const isHalfFilled =
      !this.#hasBothHalves && this.#pairs().some(([from, to]) => this.#has(POSITIVE, to, from));
    for (const [from, to] of this.#pairs()) {
      const facesGap = isHalfFilled && this.#has(UNKNOWN, to, from) && !this.#counts[to]?.[from];
      yield {
        from: this.#nodes[from],
        to: this.#nodes[to],
        count: this.#counts[from][to],
        newestSeconds: this.#newest[from]?.[to],
        isFiller: !this.#has(POSITIVE, from, to) && (this.#has(POSITIVE, to, from) || facesGap),
      };
    }
    this.#counts.length = 0;
  }

  #has(flag: number, from: number, to: number): boolean {
    return ((this.#others[from]?.[to] ?? 0) & flag) > 0;
  }

  *#pairs(): Generator<[from: number, to: number]> {
    for (const [from, row] of this.#counts.entries())
      for (let to = 0; row && to < row.length; to++) if (row[to] > 0) yield [from, to];
  }
}
