import type { Problem } from '../../model/problem.ts';
import { LinkLoads } from '../core/link-loads.ts';
import type { Start } from './start.ts';

/** Incremental check of the rules bandwidth and uplink-bandwidth. */
export class LinkCounts {
  readonly #problem: Problem;
  /** The link loads during each slot, with old and new copies, [(slot − 1) * stride]. The last entry is the final placement. */
  readonly #slots: LinkLoads[];
  /** Under local routes, a copy that leaves can add load too, so the loads after each slot have entries of their own. */
  readonly #stride: number;

  constructor(problem: Problem, { arrived }: Start) {
    this.#problem = problem;
    this.#stride = problem.routing ? 2 : 1;
    const loads = LinkLoads.of(problem);
    for (const [workload, rows] of arrived) {
      for (const [group, target, , count] of rows) {
        loads.add(workload, target, count);
        loads.add(workload, problem.groupNode[group], -count);
      }
    }
    this.#slots = [loads];
  }

  binds(workload: number): boolean {
    return this.#slots[0].isTalking(workload);
  }

  may(group: number, target: number, slot: number): boolean {
    if (!this.binds(this.#problem.groupWorkload[group])) return true;
    this.change(group, target, slot, 1);
    const holds = this.holds(group, slot);
    this.change(group, target, slot, -1);
    return holds;
  }

  /** Whether no link is overloaded from a slot on, after `change`. */
  holds(group: number, slot: number): boolean {
    if (!this.binds(this.#problem.groupWorkload[group])) return true;
    for (let at = (slot - 1) * this.#stride; at < this.#slots.length; at++)
      if (this.#slots[at].overloaded > 0) return false;
    return true;
  }

  change(group: number, target: number, slot: number, count: number): void {
    const { groupWorkload, groupNode } = this.#problem;
    const workload = groupWorkload[group];
    if (!this.binds(workload)) return;
    const first = (slot - 1) * this.#stride;
    while (this.#slots.length <= first + 1) this.#slots.push(this.#slots[this.#slots.length - 1].clone());
    for (let at = first; at < this.#slots.length; at++) {
      this.#slots[at].add(workload, target, count);
      if (at > first) this.#slots[at].add(workload, groupNode[group], -count);
    }
  }
}
