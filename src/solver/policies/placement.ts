import { mayArrive, type Problem, type Schedule } from '../../model/problem.ts';
import { rowsOf } from '../schedule.ts';
import { type ScheduleState, scheduleStateOf } from '../state/schedule-state.ts';
import type { Wanted } from './pending-moves.ts';

/** One replica of a workload goes from one node to another. */
export interface Step {
  readonly workload: number;
  readonly from: number;
  readonly to: number;
}

/** A step that was taken, and what it takes to undo it. */
interface Taken extends Step {
  readonly group: number;
  readonly mark: number;
}

/** What has moved before has left nothing behind, and steps are taken beside it. */
const BEFORE = 1;
const NOW = 2;

/**
 * Where replicas are to be, as a policy changes it step by step. A step is only taken where the placement then keeps all
 * rules: room, who may be where, latency limits, and what replicas ask of each other. How to get there is left to the
 * scheduler. Nodes and workloads are indices, sorted by name.
 */
export class Placement {
  readonly problem: Problem;
  readonly #draft: ScheduleState;
  /** Nodes that host replicas of a workload, sorted, and how many each, [workload]. */
  readonly #nodes: number[][];
  readonly #counts: number[][];
  /** Workloads on a node, sorted, [node]. */
  readonly #hosted: number[][];
  /** Where the scheduler has found no way to, [workload * nodes + node]. */
  readonly #closed: ReadonlySet<number>;
  readonly #taken: Taken[] = [];
  /** What has been looked at and tried, in work units. */
  work = 0;

  /** @param moved rows of a schedule that has been carried out */
  constructor(problem: Problem, moved: Schedule = new Int32Array(0), closed: Iterable<number> = []) {
    const { groups, groupWorkload, groupNode, groupCount } = problem;
    this.problem = problem;
    this.#draft = scheduleStateOf(inTheEnd(problem), [], NOW);
    this.#closed = new Set(closed);
    this.#nodes = Array.from({ length: problem.workloads }, () => []);
    this.#counts = Array.from({ length: problem.workloads }, () => []);
    this.#hosted = Array.from({ length: problem.nodes }, () => []);
    for (let group = 0; group < groups; group++)
      this.#count(groupWorkload[group], groupNode[group], groupCount[group]);
    for (const [group, target, , count] of rowsOf(moved)) {
      this.#draft.move(group, target, BEFORE, count);
      this.#count(groupWorkload[group], groupNode[group], -count);
      this.#count(groupWorkload[group], target, count);
    }
  }

  /** Nodes that host replicas of a workload, sorted. */
  nodesOf(workload: number): readonly number[] {
    return this.#nodes[workload];
  }

  /** How many replicas there are on each of `nodesOf`. */
  countsOf(workload: number): readonly number[] {
    return this.#counts[workload];
  }

  /** Workloads with a replica on a node, sorted. */
  workloadsOn(node: number): readonly number[] {
    return this.#hosted[node];
  }

  /** How many replicas of a workload are on a node. */
  count(workload: number, node: number): number {
    const i = atLeast(this.#nodes[workload], node);
    return this.#nodes[workload][i] === node ? this.#counts[workload][i] : 0;
  }

  /** What is free of a resource on a node, in units of the problem; below 0 where a node is overcommitted from the start. */
  roomLeft(node: number, resource: number): number {
    return this.#draft.free[node * this.problem.resources + resource];
  }

  /** Whether one more replica of a workload has room on a node. */
  fits(workload: number, node: number): boolean {
    const { resources, demand } = this.problem;
    for (let k = 0; k < resources; k++) {
      const amount = demand[workload * resources + k];
      if (amount > 0 && this.roomLeft(node, k) < amount) return false;
    }
    return true;
  }

  /** How many more replicas may leave where they were at the start. */
  get movesLeft(): number {
    return this.problem.maxMoves - this.#draft.moves;
  }

  /** Moves one replica where that keeps every rule. @returns whether it did */
  move(workload: number, from: number, to: number): boolean {
    this.work += 0.05;
    return this.fits(workload, to) && this.moveAll([{ workload, from, to }]);
  }

  /** Moves several at once, such as two that change places, or none of them where a rule would be broken then. */
  moveAll(steps: readonly Step[]): boolean {
    const mark = this.mark();
    this.work += 10 * steps.length;
    if (steps.every((step) => this.#take(step)) && this.#holds(mark)) return true;
    this.rollBack(mark);
    return false;
  }

  /** A point to roll back to. */
  mark(): number {
    return this.#taken.length;
  }

  rollBack(mark: number): void {
    for (const { workload, from, to, mark: before } of this.#taken.splice(mark).reverse()) {
      this.#draft.rollBack(before);
      this.#count(workload, to, -1);
      this.#count(workload, from, 1);
    }
  }

  /** Who is not where it was at the start, as rows of a schedule that says nothing about the way. */
  moved(): Schedule {
    return this.#draft.schedule();
  }

  /** The same for the scheduler. */
  wanted(): Wanted {
    const { groupWorkload } = this.problem;
    const moved = new Set(Array.from(this.#draft.rows.all(), ([group]) => groupWorkload[group]));
    const countsOf = (workload: number) =>
      new Map(this.#nodes[workload].map((node, i) => [node, this.#counts[workload][i]]));
    return new Map([...moved].sort((a, b) => a - b).map((workload) => [workload, countsOf(workload)]));
  }

  /** Moves a replica if all rules but those about room and domains let it, and counts it. */
  #take({ workload, from, to }: Step): boolean {
    if (from === to || this.#closed.has(workload * this.problem.nodes + to)) return false;
    const found = this.#replicaFor(workload, from, to);
    if (!found) return false;
    const { group, slot } = found;
    const { groupNode, location } = this.problem;
    const mark = this.#draft.mark();
    this.#taken.push({ workload, from, to, group, mark });
    this.#count(workload, from, -1);
    this.#count(workload, to, 1);
    if (slot > 0) this.#draft.move(group, from, slot, -1);
    if (groupNode[group] === to) {
      const { latency } = this.#draft;
      return !latency.isTied(workload) || latency.holdsBack(workload, location[to], location[from], NOW);
    }
    if (!this.#draft.mayReach(group, to, NOW)) return false;
    this.#draft.move(group, to, NOW, 1);
    return true;
  }

  /** A replica on one node that may be on the other, and in which slot it came; who comes home has not moved at all and is preferred. */
  #replicaFor(workload: number, from: number, to: number): { group: number; slot: number } | undefined {
    const { groupStart, groupNode, groupMovable, groupWorkload } = this.problem;
    const [first, end] = [groupStart[workload], groupStart[workload + 1]];
    let found: { group: number; slot: number } | undefined;
    for (const [group, , slot] of this.#draft.rows.arriving(from)) {
      if (groupWorkload[group] !== workload) continue;
      if (groupNode[group] === to) return { group, slot };
      if (!found && mayArrive(this.problem, group, to)) found = { group, slot };
    }
    // Groups of a workload are sorted by node.
    for (
      let group = atLeast(groupNode, from, first, end);
      group < end && groupNode[group] === from;
      group++
    ) {
      if (found) break;
      if (groupMovable[group] && this.#draft.left[group] > 0 && mayArrive(this.problem, group, to))
        found = { group, slot: 0 };
    }
    return found;
  }

  /** Whether all steps since a mark, taken together, keep the rules about room, domains and the plan as a whole. */
  #holds(mark: number): boolean {
    const { resources, demand, maxMoves } = this.problem;
    if (this.#draft.moves > maxMoves) return false;
    return this.#taken.slice(mark).every(({ workload, from, to, group }) => {
      for (let k = 0; k < resources; k++)
        if (demand[workload * resources + k] > 0 && this.roomLeft(to, k) < 0) return false;
      return this.#draft.keepsDomains(group, from, NOW) && this.#draft.keepsDomains(group, to, NOW);
    });
  }

  /** Adds replicas to a node, or takes them off it. */
  #count(workload: number, node: number, count: number): void {
    const [nodes, counts, hosted] = [this.#nodes[workload], this.#counts[workload], this.#hosted[node]];
    const i = atLeast(nodes, node);
    if (nodes[i] !== node) {
      nodes.splice(i, 0, node);
      counts.splice(i, 0, 0);
      hosted.splice(atLeast(hosted, workload), 0, workload);
    }
    counts[i] += count;
    if (counts[i] !== 0) return;
    nodes.splice(i, 1);
    counts.splice(i, 1);
    hosted.splice(atLeast(hosted, workload), 1);
  }
}

/** The first place in a part of a sorted list whose value is not below another; its end when there is none. */
function atLeast(sorted: ArrayLike<number>, value: number, start = 0, end = sorted.length): number {
  let [low, high] = [start, end];
  while (low < high) {
    const middle = (low + high) >> 1;
    if (sorted[middle] < value) low = middle + 1;
    else high = middle;
  }
  return low;
}

/** The same problem without a way between start and end: old copies are gone at once, and a slot has no budget. */
function inTheEnd(problem: Problem): Problem {
  return {
    ...problem,
    transient: new Uint8Array(problem.resources),
    budgets: problem.budgets.filter(({ over }) => over === 'plan'),
    sourcesPerSlot: Number.POSITIVE_INFINITY,
  };
}
