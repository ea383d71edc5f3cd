import { type Problem, released, type Schedule } from '../../../model/problem.ts';
import { EMPTY_SCHEDULE, rowsOf } from '../../core/schedule.ts';
import type { IndexSet } from './index-set.ts';
import type { Replicas } from './replicas.ts';
import type { Witness } from './witness.ts';

/**
 * Whether replicas may leave a node that stays, to make room there.
 *
 * - `direct`: only to capacity that is free at the start, so that evictions never wait for each other.
 * - `chained`: anywhere. That may need more slots, or have no order at all.
 */
export type EvictionMode = 'none' | 'direct' | 'chained';

/** The parts of a `Packing` that evictions depend on. */
interface Packing {
  readonly problem: Problem;
  readonly replicas: Replicas;
  readonly witness: Witness;
  readonly open: IndexSet;
  readonly visitors: readonly (readonly number[])[];
  evaluations: number;
}

/** The evictions that a packing allows, and those that `unlock.ts` has fixed. */
export class Evictions {
  readonly mode: EvictionMode;
  /** The fixed moves, with their slots. */
  prefix: Schedule = EMPTY_SCHEDULE;
  /** 1 where a replica's move is in the prefix. */
  readonly fixed: Uint8Array;
  readonly #packing: Packing;
  /** Free capacity after the prefix, [node * resources + resource]. */
  free: Float64Array;

  constructor(packing: Packing, mode: EvictionMode) {
    const { capacity, use } = packing.problem;
    this.#packing = packing;
    this.mode = mode;
    this.fixed = new Uint8Array(packing.replicas.count);
    this.free = capacity.map((amount, at) => amount - use[at]);
  }

  /** Whether the replica may leave its home, which stays, for the target. */
  allows(replica: number, target: number): boolean {
    const { replicas, problem } = this.#packing;
    if (this.mode !== 'direct') return this.mode === 'chained';
    for (let k = 0; k < problem.resources; k++) {
      const amount = replicas.amounts[replicas.moved[replica] + k];
      if (amount > 0 && amount + this.#evictedTo(target, k) > this.free[target * problem.resources + k])
        return false;
    }
    return true;
  }

  /** Fixes the moves of some replicas. @param prefix these moves and those fixed before */
  fix(prefix: Schedule, replicas: readonly number[]): void {
    this.prefix = prefix;
    for (const replica of replicas) {
      this.fixed[replica] = 1;
      this.#packing.witness.fix(replica);
    }
    this.free = this.freeAfter(prefix);
  }

  /** The free capacity after some moves, [node * resources + resource]. */
  freeAfter(prefix: Schedule): Float64Array {
    const { problem } = this.#packing;
    const { resources, demand, groupWorkload, groupNode } = problem;
    const free = problem.capacity.map((amount, at) => amount - problem.use[at]);
    for (const [group, target, , count] of rowsOf(prefix))
      for (let k = 0; k < resources; k++) {
        free[target * resources + k] -= count * demand[groupWorkload[group] * resources + k];
        free[groupNode[group] * resources + k] += count * released(problem, group, k);
      }
    return free;
  }

  #evictedTo(target: number, resource: number): number {
    const { replicas, visitors, open } = this.#packing;
    let total = 0;
    for (const visitor of visitors[target])
      if (open.has(replicas.home[visitor]) && !this.fixed[visitor])
        total += replicas.amounts[replicas.moved[visitor] + resource];
    this.#packing.evaluations += visitors[target].length >> 2;
    return total;
  }
}
