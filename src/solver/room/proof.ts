/** Lower bounds for `makeRoom`. A value is `placedLevels`, followed by `costLevels`. */
import type { RoomBounds } from './bounds.ts';
import { enumerate } from './enumerate.ts';
import { gangsOf } from './gangs.ts';
import type { Layout } from './layout.ts';
import { isLess, placedLevels } from './ranking.ts';

/** Lower bounds for the plans that place no fewer pods. Only an exhaustive search bounds the cost of calls above 0. */
export interface RoomProof {
  readonly unmet: number;
  /** New nodes plus α · moves, in money units. */
  readonly cost: number;
  readonly moves: number;
  /** Whether every plan was tried, so that the plan's own levels are bounds. */
  readonly isExhaustive: boolean;
}

export const NO_PROOF: RoomProof = { unmet: 0, cost: 0, moves: 0, isExhaustive: false };

export class RoomProver {
  /** Falling. */
  readonly priorities: number[];
  readonly bounds: RoomBounds;
  /** The most pods with a place, of each priority and above. */
  readonly #most: number[];

  constructor(bounds: RoomBounds) {
    this.bounds = bounds;
    this.priorities = [...new Set(bounds.placeable.map(({ priority }) => priority))].sort((a, b) => b - a);
    this.#most = this.priorities.map((priority) => bounds.mostPlaced(priority));
  }

  /** Whether no plan places more pods. */
  isFull(value: readonly number[]): boolean {
    return this.#most.every((most, level) => most + value[level] <= 0);
  }

  isProved(value: readonly number[], { cost, moves, isExhaustive }: RoomProof): boolean {
    return isExhaustive || (this.isFull(value) && !isLess([cost, 0, moves], value.slice(-3)));
  }

  proofFor(value: readonly number[]): RoomProof {
    const { start } = this.bounds;
    const { problem, room } = start;
    const [cost, , moves] = value.slice(-3);
    const placed = -(value.at(-4) ?? 0);
    const wanted = room.pending.reduce((sum, { count }) => sum + count, 0);
    const missed = Math.max(0, ...this.#most.map((most, level) => most + value[level]));
    const cheapest = room.unbilled.reduce(
      (least, isNew, node) => (isNew ? Math.min(least, start.priceOfOpening(node)) : least),
      Infinity,
    );
    const enough = cheapest <= cost && problem.alpha > 0 ? Math.ceil(cost / problem.alpha) : moves;
    const without = this.bounds.leastMoves(
      placed,
      Math.max(1, Math.min(enough, problem.movableReplicas + 1)),
    );
    const withNew = cheapest <= cost ? Math.max(cheapest, this.bounds.leastNewPrice(placed)) : cheapest;
    return {
      unmet: Math.max(0, wanted - placed - missed),
      cost: Math.min(Math.floor(cost), withNew, Number.isFinite(without) ? problem.alpha * without : without),
      moves: cheapest <= cost ? 0 : Math.min(moves, without),
      isExhaustive: false,
    };
  }

  /**
   * Tries every set of moves with every choice of places.
   * @param best returns the value to beat, which `offer` may lower to that of the layout
   * @returns whether it finished
   */
  tryAll(layout: Layout, best: () => readonly number[], offer: () => void): boolean {
    const { state, problem } = layout;
    const gangs = gangsOf(this.bounds, -1);
    const pods = gangs.flatMap((gang) => gang.map((pod, at) => ({ pod, skip: at === 0 ? gang.length : 0 })));
    // A further pod or move can make calls cheaper, so the hope counts none.
    const hopeOf = (next: number): number[] => [
      ...placedLevels(layout, this.priorities).map((value, level) => {
        const later = pods.slice(next).filter(({ pod }) => pod.priority >= this.priorities[level]);
        return Math.max(-this.#most[level], value - later.length);
      }),
      ...[layout.openedPrice + problem.alpha * state.moves, 0, state.moves],
    ];
    const isComplete = enumerate(layout, Number.POSITIVE_INFINITY, (isSpent) => {
      const assign = (next: number): void => {
        layout.evaluations += 40 + pods.length;
        if (isSpent() || !isLess(hopeOf(next), best())) return;
        if (next === pods.length) return void offer();
        const { pod, skip } = pods[next];
        for (let node = 0; node < layout.problem.nodes; node++) {
          if (!layout.place(pod, node)) continue;
          assign(next + 1);
          layout.rollBack(layout.changes.length - 1);
        }
        if (skip > 0) assign(next + skip);
      };
      assign(0);
      return isLess(hopeOf(0), best());
    });
    // A plan that needs more nodes of a pool than are listed pays for at least two.
    const { unlisted, bill } = layout.problem;
    const value = best();
    const isFull = this.isFull(value);
    return (
      isComplete &&
      !unlisted?.some(
        (count, n) =>
          count > 0 && !(isFull && 2 * bill[n] - this.bounds.start.unusedCover > (value.at(-3) ?? 0)),
      )
    );
  }
}
