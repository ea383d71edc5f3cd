import { type Problem, released } from '../../model/problem.ts';

/** Capacity less use. Every placement that is judged needs this, and a typed array's `map` is several times slower. */
export function freeAmounts(capacity: Float64Array, use: Float64Array, least = -Infinity): Float64Array {
  const free = new Float64Array(capacity.length);
  for (let at = 0; at < free.length; at++) free[at] = Math.max(least, capacity[at] - use[at]);
  return free;
}

/** Free capacity per slot, for the rules node-capacity and transient-capacity. */
export class FreeCapacity {
  readonly #problem: Problem;
  /** Free capacity in the final placement, [node * resources + resource]. */
  readonly end: Float64Array;
  /**
   * One such array per slot, counting both the old and the new copy of a moving replica, [slot − 1]. Later slots
   * equal `end`.
   */
  readonly #during: Float64Array[] = [];

  constructor(problem: Problem, use: Float64Array) {
    this.#problem = problem;
    this.end = freeAmounts(problem.capacity, use);
  }

  /**
   * The earliest slot from which a replica of the workload fits on the target; infinite if it does not fit in the end.
   * @param last the last slot in use; later ones equal the final placement
   */
  firstFit(workload: number, target: number, last: number): number {
    const { resources, demand } = this.#problem;
    let first = 1;
    for (let k = 0; k < resources; k++) {
      const amount = demand[workload * resources + k];
      if (amount === 0) continue;
      const at = target * resources + k;
      if (this.end[at] < amount) return Number.POSITIVE_INFINITY;
      for (let t = last; t >= first; t--) {
        if (this.#during[t - 1][at] >= amount) continue;
        first = t + 1;
        break;
      }
    }
    return first;
  }

  /** Whether no resource that the workload requests is overused on the target in a slot that has moves. */
  holds(workload: number, target: number, slot: number): boolean {
    const { resources, demand } = this.#problem;
    for (let k = 0; k < resources; k++)
      if (demand[workload * resources + k] > 0 && this.#during[slot - 1][target * resources + k] < 0)
        return false;
    return true;
  }

  /** Whether the capacity that a replica frees in a slot stays unused in all later slots. */
  isStillFree(group: number, slot: number, last: number): boolean {
    const { resources, groupNode } = this.#problem;
    for (let k = 0; k < resources; k++) {
      const amount = released(this.#problem, group, k);
      if (amount === 0) continue;
      const at = groupNode[group] * resources + k;
      for (let t = this.#firstWithout(k, slot); t < last; t++) if (this.#during[t][at] < amount) return false;
    }
    return true;
  }

  /** Records `count` moves in a slot. A negative count cancels them. */
  shift(group: number, target: number, slot: number, count: number): void {
    while (this.#during.length < slot) this.#during.push(this.end.slice());
    const { resources, demand, groupWorkload, groupNode } = this.#problem;
    for (let k = 0; k < resources; k++) {
      const taken = demand[groupWorkload[group] * resources + k] * count;
      const freed = released(this.#problem, group, k) * count;
      if (taken !== 0) {
        const at = target * resources + k;
        for (let t = slot - 1; t < this.#during.length; t++) this.#during[t][at] -= taken;
        this.end[at] -= taken;
      }
      if (freed === 0) continue;
      const at = groupNode[group] * resources + k;
      for (let t = this.#firstWithout(k, slot); t < this.#during.length; t++) this.#during[t][at] += freed;
      this.end[at] += freed;
    }
  }

  /** The index of the first slot in which the old copies of a move no longer hold the resource. */
  #firstWithout(resource: number, slot: number): number {
    return this.#problem.transient[resource] ? slot : slot - 1;
  }
}

/**
 * Counts the resources of a node that `repair` still finds overcommitted.
 * @param free free capacity in the final placement
 */
export function overfullOn(
  { repair, resources, capacity }: Problem,
  free: Float64Array,
  node: number,
): number {
  let over = 0;
  for (let cell = node * resources; repair && cell < (node + 1) * resources; cell++)
    if (capacity[cell] - free[cell] > (repair.overfull.get(cell) ?? Number.POSITIVE_INFINITY)) over += 1;
  return over;
}
