import type { Problem, Schedule } from '../../../model/problem.ts';
import { Rng } from '../../core/rng.ts';
import type { Task } from '../../core/task.ts';
import { hasReserve } from '../../reserve/scenarios.ts';
import { openKept } from '../packing/open-close.ts';
import { Packing } from '../packing/packing.ts';
import { replicasOf } from '../packing/replicas.ts';
import { guidingAlpha, type State } from '../state.ts';
import { lacksMargin, ReserveRepair } from './reserve-repair.ts';
import { Swaps } from './swaps.ts';

/** Of each level of the annealing. */
const STEPS_PER_OVERLOAD = 100;
/** Swaps that may repair the reserve before its room is gathered again. */
const PATIENCE = 200;
/** In moves: what it is worth to take one mean replica off a node that holds the reserve's room. */
const PULL = 1.2;
const GATHERING_LEVELS = 15;

/** A packing that changes a schedule as little as it can: leaving a replica's place there counts as a further move. */
export class Adjustment {
  readonly packing: Packing;
  readonly #earlier: Int32Array;
  readonly #swaps: Swaps;
  #repair: ReserveRepair | undefined;

  constructor(problem: Problem, { random }: State, schedule: Schedule, slots: number) {
    const options = {
      alpha: guidingAlpha(problem),
      evictions: 'chained',
      slots: slots + 1,
      heat: 1,
    } as const;
    this.packing = new Packing(problem, replicasOf(problem), new Rng(random), options, schedule);
    openKept(this.packing);
    this.#earlier = this.packing.node.slice();
    this.#swaps = new Swaps(this.packing, this.#earlier);
  }

  get isUnchanged(): boolean {
    return this.packing.node.every((node, replica) => node === this.#earlier[replica]);
  }

  /** @returns whether swaps have removed all overload */
  relieve(): Task<boolean> {
    const { overloaded, problem } = this.packing;
    return this.#swaps.pack(
      STEPS_PER_OVERLOAD * overloaded.members.length,
      new Float64Array(problem.nodes),
      0,
    );
  }

  /**
   * Repairs the reserve on the open nodes. Pods that come and go scatter its room, so after each failure that is gathered
   * on the emptiest node of each location. @returns whether every scenario then succeeds
   */
  *secure(gatherings: number): Task<boolean> {
    const { packing } = this;
    const { problem, replicas, open, hosted } = packing;
    if (!hasReserve(problem)) return true;
    this.#repair ??= new ReserveRepair(problem, packing, this.#swaps);
    for (let left = gatherings; ; left--) {
      this.#repair.reset();
      const isRepaired = yield* this.#repair.run(PATIENCE);
      yield this.#repair.takeWork();
      if (isRepaired || left === 0 || lacksMargin(packing)) return isRepaired;
      const pull = new Float64Array(problem.nodes);
      const emptiest = open.members.filter((node) => hosted[node] > 0);
      emptiest.sort((a, b) => packing.roomOn(b) - packing.roomOn(a) || a - b);
      for (const [node] of Map.groupBy(emptiest, (node) => problem.location[node]).values())
        pull[node] = PULL;
      const mark = packing.mark();
      if (!(yield* this.#swaps.pack(replicas.count, pull, GATHERING_LEVELS))) packing.rollBack(mark);
    }
  }
}
