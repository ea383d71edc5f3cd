import { gcd } from '../../model/decimal.ts';
import { mayArrive, released } from '../../model/problem.ts';
import type { Fleet } from './fleet.ts';

/** Tests of a shape on a column, after which the analysis gives up. Giving up only weakens the bound. */
const MOST_TESTS = 2_000_000;

/**
 * The columns whose node no order of moves can empty. A new copy needs free capacity before the old one is removed, so a
 * cluster in which every node has run out of some resource may be locked however little it uses in total.
 *
 * This is a reachability analysis. It starts with no moves, and adds each move that fits into the capacity which the
 * moves found so far could free at most. By induction over the slots, no plan has a move outside the fixed point.
 */
export function lockedColumns(fleet: Fleet): number[] {
  const reach = new Reach(fleet);
  while (reach.grow()) if (reach.tests > MOST_TESTS) return [];
  return [...fleet.columns.keys()].filter((c) => !reach.mayEmpty(c));
}

class Reach {
  tests = 0;
  readonly #fleet: Fleet;
  /** The resources that both copies hold during a move. The others may be swapped within one slot. */
  readonly #resources: number[];
  /** The shapes that may move, and the columns that may receive a replica. */
  readonly #mobile = new Set<number>();
  readonly #targets = new Set<number>();
  /** By resource: the unit in which capacity changes hands, and how much all targets together can take. */
  readonly #unit: number[];
  #intake: number[];

  constructor(fleet: Fleet) {
    const { transient } = fleet.problem;
    this.#fleet = fleet;
    this.#resources = [...transient.keys()].filter((k) => transient[k]);
    this.#unit = Array.from(transient, () => 0);
    this.#intake = this.#unit.slice();
  }

  /** @returns whether a shape or a target was added */
  grow(): boolean {
    const { columns, shapes } = this.#fleet;
    const before = this.#mobile.size + this.#targets.size;
    const mostFree = columns.map((_, c) =>
      this.#unit.map((_, k) => this.#freeAtStart(c, k) + this.#outflow(c, k)),
    );
    const fits = (s: number, c: number): boolean => this.#fits(s, c, mostFree[c]);
    for (let s = 0; s < shapes.length && this.tests <= MOST_TESTS; s++)
      if (!this.#mobile.has(s) && columns.some((_, c) => fits(s, c))) this.#addShape(s);
    for (let c = 0; c < columns.length && this.tests <= MOST_TESTS; c++)
      if (!this.#targets.has(c) && shapes.some((_, s) => fits(s, c))) this.#targets.add(c);
    this.#intake = this.#unit.map((_, k) =>
      [...this.#targets].reduce((sum, c) => sum + this.#intakeOf(c, k), 0),
    );
    return this.#mobile.size + this.#targets.size > before || this.tests > MOST_TESTS;
  }

  mayEmpty(column: number): boolean {
    return (
      this.#fleet.columns[column].residents.every(({ shape }) => this.#mobile.has(shape)) &&
      this.#resources.every((k) => this.#outflow(column, k) === this.#mobileUse(column, k))
    );
  }

  #addShape(shape: number): void {
    this.#mobile.add(shape);
    for (const [k, amount] of this.#fleet.shapes[shape].demand.entries())
      this.#unit[k] = Number(gcd(BigInt(this.#unit[k]), BigInt(amount)));
  }

  #fits(shape: number, column: number, free: readonly number[]): boolean {
    const { problem, columns, shapes } = this.#fleet;
    const { group, demand } = shapes[shape];
    this.tests += 1;
    return (
      mayArrive(problem, group, columns[column].nodes[0]) &&
      this.#resources.every((k) => demand[k] === 0 || demand[k] <= free[k])
    );
  }

  /** The most that leaves a node, less what arrives. It must fit into what the other targets have free at the start. */
  #outflow(column: number, k: number): number {
    const use = this.#mobileUse(column, k);
    // A replica that shrinks as it moves frees more than it takes.
    if (this.#fleet.problem.release) return use;
    return Math.min(use, this.#intake[k] - (this.#targets.has(column) ? this.#intakeOf(column, k) : 0));
  }

  #mobileUse(column: number, k: number): number {
    const { problem, columns } = this.#fleet;
    let use = 0;
    for (const { shape, group, count } of columns[column].residents)
      if (this.#mobile.has(shape)) use += count * released(problem, group, k);
    this.tests += columns[column].residents.length;
    return use;
  }

  #intakeOf(column: number, k: number): number {
    const free = Math.max(0, this.#freeAtStart(column, k));
    return this.#fleet.columns[column].most * (free - (free % (this.#unit[k] || 1)));
  }

  #freeAtStart(column: number, k: number): number {
    const { problem, columns } = this.#fleet;
    const at = columns[column].nodes[0] * problem.resources + k;
    return problem.capacity[at] - problem.use[at];
  }
}
