import type { Fleet } from './fleet.ts';
import { activity, type Inequality } from './inequality.ts';
import type { SelectionModel } from './master.ts';
import { ceilingRows } from './rule-cuts.ts';

export interface NodeChange {
  readonly opened: readonly number[];
  readonly closed: readonly number[];
}

/** Nodes of each column that pass a test. */
export function countsOf({ columns }: Fleet, isCounted: (node: number) => boolean): number[] {
  return columns.map(({ nodes }) => nodes.filter(isCounted).length);
}

/** A set of open nodes that a local search changes. It refuses changes that the master's cuts show to be infeasible. */
export class NodeChoice {
  readonly fleet: Fleet;
  readonly #cuts: readonly Inequality[];
  readonly #slacks: number[];
  /** Columns whose nodes would need a larger reserve than those that are open. */
  readonly #tooLarge: ReadonlySet<number>;

  /** @param learned Benders cuts */
  constructor(
    { fleet, fixedCuts, lossCases }: SelectionModel,
    learned: readonly Inequality[],
    isOpen: (node: number) => boolean,
  ) {
    const point = [...countsOf(fleet, isOpen), 0, 0];
    const loss = lossCases.findLast(({ unused }) => unused.every((c) => point[c] === 0));
    const lossIn = ({ nodes, survivesLoss }: Inequality): number =>
      survivesLoss && loss?.largest.length
        ? loss.largest.reduce((a, c) => Math.min(a, nodes[c]), Infinity)
        : 0;
    this.fleet = fleet;
    this.#cuts = [...fixedCuts, ...ceilingRows(fleet), ...learned].filter(
      ({ moves, slots }) => moves + slots === 0,
    );
    this.#slacks = this.#cuts.map((cut) => Math.max(0, activity(cut, point) - cut.least - lossIn(cut)));
    this.#tooLarge = new Set(loss?.unused);
  }

  get cuts(): number {
    return this.#cuts.length;
  }

  mayOpen(node: number): boolean {
    return !this.#tooLarge.has(this.fleet.columnOf[node]);
  }

  mayClose(node: number): boolean {
    return this.fleet.columns[this.fleet.columnOf[node]]?.least === 0;
  }

  allows(change: NodeChange): boolean {
    return this.#cuts.every((cut, i) => this.#slacks[i] + this.#effect(change, cut) >= 0);
  }

  apply(change: NodeChange): void {
    for (const [i, cut] of this.#cuts.entries()) this.#slacks[i] += this.#effect(change, cut);
  }

  #effect({ opened, closed }: NodeChange, { nodes }: Inequality): number {
    let effect = 0;
    for (const node of opened) effect += nodes[this.fleet.columnOf[node]];
    for (const node of closed) effect -= nodes[this.fleet.columnOf[node]];
    return effect;
  }
}
