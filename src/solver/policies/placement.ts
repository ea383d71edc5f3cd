/**
 * The final placement that a policy edits, move by move. A move is made only if the placement then keeps all rules:
 * capacity, node restrictions, latency limits and topology rules. The order of the moves is left to `scheduler.ts`.
 * Nodes and workloads are indices, sorted by name.
 */
import { mayArrive, type Problem, type Schedule } from '../../model/problem.ts';
import { lowerBound } from '../core/order.ts';
import { rowsOf } from '../core/schedule.ts';
import { type ScheduleState, scheduleStateOf } from '../state/schedule-state.ts';
import type { Wanted } from './pending-moves.ts';

/** A move of one replica of a workload. */
export interface Step {
  readonly workload: number;
  readonly from: number;
  readonly to: number;
}

export function reversed({ workload, from, to }: Step): Step {
  return { workload, from: to, to: from };
}

/** A schedule's moves, one for each replica. */
export function stepsOf({ groupWorkload, groupNode }: Problem, schedule: Schedule): Step[] {
  return [...rowsOf(schedule)].flatMap(([group, to, , length]) =>
    Array.from({ length }, () => ({ workload: groupWorkload[group], from: groupNode[group], to })),
  );
}

/** A move that was made, with the data to undo it. */
interface JournalEntry extends Step {
  readonly group: number;
  readonly mark: number;
}

/** The two slots of the internal schedule: the moves of earlier rounds, and those of this one. */
const BEFORE = 1;
const NOW = 2;

export class Placement {
  readonly problem: Problem;
  readonly #draft: ScheduleState;
  /** The nodes that host replicas of a workload, sorted, and the count on each, [workload]. */
  readonly #nodes: number[][];
  readonly #counts: number[][];
  /** Workloads on a node, sorted, [node]. */
  readonly #hosted: number[][];
  /** Forbidden targets, as workload * nodes + node. */
  readonly #forbidden: ReadonlySet<number>;
  readonly #journal: JournalEntry[] = [];
  /**
   * The steps that a workload's own topology rules have refused since it last moved. Most steps that a search tries
   * are such repeats.
   */
  readonly #refused = new Map<number, Set<number>>();
  /** How often a workload's replicas have changed, for caches, [workload]. */
  readonly changes: Int32Array;
  /** The work units spent so far. */
  work = 0;
  #workLimit = Number.POSITIVE_INFINITY;

  /**
   * @param moved the moves of earlier rounds
   * @param closed forbidden targets, as workload * nodes + node
   */
  constructor(problem: Problem, moved: Schedule = new Int32Array(0), closed: Iterable<number> = []) {
    const { groups, groupWorkload, groupNode, groupCount } = problem;
    this.problem = problem;
    this.#draft = scheduleStateOf(withoutSlotRules(problem), [], NOW);
    this.changes = new Int32Array(problem.workloads);
    this.#forbidden = new Set(closed);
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

  /** Runs a search that ends once `isSpent`, which is after this many work units at the latest. */
  within<Result>(units: number, search: () => Result): Result {
    const outer = this.#workLimit;
    this.#workLimit = Math.min(outer, this.work + units);
    const result = search();
    this.#workLimit = outer;
    return result;
  }

  get workLeft(): number {
    return this.#workLimit - this.work;
  }

  get isSpent(): boolean {
    return this.workLeft <= 0;
  }

  /** Nodes that host replicas of a workload, sorted. */
  nodesOf(workload: number): readonly number[] {
    return this.#nodes[workload];
  }

  /** The number of replicas on each node of `nodesOf`. */
  countsOf(workload: number): readonly number[] {
    return this.#counts[workload];
  }

  /** A copy of the counts of a workload's replicas, by node. */
  replicasOf(workload: number): Map<number, number> {
    return new Map(this.#nodes[workload].map((node, i) => [node, this.#counts[workload][i]]));
  }

  /** Workloads with a replica on a node, sorted. */
  workloadsOn(node: number): readonly number[] {
    return this.#hosted[node];
  }

  /** The number of replicas of a workload on a node. */
  count(workload: number, node: number): number {
    const i = lowerBound(this.#nodes[workload], node);
    return this.#nodes[workload][i] === node ? this.#counts[workload][i] : 0;
  }

  /** A node's free capacity of a resource, in the problem's units. It is negative if the node starts overcommitted. */
  roomLeft(node: number, resource: number): number {
    return this.#draft.free[node * this.problem.resources + resource];
  }

  /** Whether one more replica of a workload fits on a node. */
  fits(workload: number, node: number): boolean {
    const { resources, demand } = this.problem;
    for (let k = 0; k < resources; k++) {
      const amount = demand[workload * resources + k];
      if (amount > 0 && this.roomLeft(node, k) < amount) return false;
    }
    return true;
  }

  /** A quick test before a swap. It is false only if the replica lacks room whichever replica of `leaving` goes. */
  mayFitInstead(workload: number, leaving: number, node: number): boolean {
    const { resources, demand, release, groupStart, groupNode } = this.problem;
    this.work += 0.05;
    for (let k = 0; k < resources; k++) {
      const amount = demand[workload * resources + k];
      let freed = demand[leaving * resources + k];
      if (release) {
        const end = groupStart[leaving + 1];
        // A replica that returns to its node takes its own requests again, which may be the smaller ones.
        if (groupNode[lowerBound(groupNode, node, groupStart[workload], groupStart[workload + 1])] === node)
          return true;
        for (
          let g = lowerBound(groupNode, node, groupStart[leaving], end);
          g < end && groupNode[g] === node;
          g++
        )
          freed = Math.max(freed, release[g * resources + k]);
      }
      if (amount > 0 && amount > this.roomLeft(node, k) + freed) return false;
    }
    return true;
  }

  /** The moves that `maxMoves` still allows. */
  get movesLeft(): number {
    return this.problem.maxMoves - this.#draft.moves;
  }

  /** Whether the replica is movable and may run on the node, whatever else runs there. */
  mayMove({ workload, from, to }: Step): boolean {
    this.work += 0.1;
    return from !== to && this.#replicaFor(workload, from, to) !== undefined;
  }

  /** The cost if one replica were elsewhere, whatever the rules say. `roomLeft` does not follow that replica. */
  costAfter({ workload, from, to }: Step, cost: (placement: Placement) => number): number {
    this.#count(workload, from, -1);
    this.#count(workload, to, 1);
    const after = cost(this);
    this.#count(workload, to, -1);
    this.#count(workload, from, 1);
    return after;
  }

  /**
   * Moves one replica if that keeps every rule.
   * @returns whether it moved
   */
  move(workload: number, from: number, to: number): boolean {
    this.work += 0.05;
    return this.fits(workload, to) && this.moveAll([{ workload, from, to }]);
  }

  /** Makes several moves at once, such as a swap. If the result breaks a rule, it makes none. */
  moveAll(steps: readonly Step[]): boolean {
    const mark = this.mark();
    this.work += 10 * steps.length;
    for (const step of steps)
      if (this.#refused.get(step.workload)?.has(this.#keyOf(step)) && isAlone(step, steps)) return false;
    const before = this.#draft.mark();
    const isApplied = steps.every((step) => this.#apply(step));
    if (isApplied && this.#holds(mark)) {
      for (const { workload, from, to } of steps) {
        this.#count(workload, from, -1);
        this.#count(workload, to, 1);
      }
      return true;
    }
    if (isApplied) this.#noteRefusals(this.#journal.slice(mark));
    this.#journal.length = mark;
    this.#draft.rollBack(before);
    return false;
  }

  /** The current position in the undo journal, for `rollBack`. */
  mark(): number {
    return this.#journal.length;
  }

  rollBack(mark: number): void {
    for (const { workload, from, to, mark: before } of this.#journal.splice(mark).reverse()) {
      this.#draft.rollBack(before);
      this.#count(workload, to, -1);
      this.#count(workload, from, 1);
    }
  }

  /** The moves from the start to this placement, as schedule rows whose slots have no meaning. */
  moved(): Schedule {
    return this.#draft.schedule();
  }

  /** The placement of the workloads that have moved, for the scheduler. */
  wanted(): Wanted {
    const { groupWorkload } = this.problem;
    const moved = new Set(Array.from(this.#draft.rows.all(), ([group]) => groupWorkload[group]));
    return new Map([...moved].sort((a, b) => a - b).map((workload) => [workload, this.replicasOf(workload)]));
  }

  #keyOf({ from, to }: Step): number {
    return from * this.problem.nodes + to;
  }

  #noteRefusals(made: readonly JournalEntry[]): void {
    for (const step of made) {
      const { workload, group, from, to } = step;
      const isKept = [from, to].every((node) => this.#draft.keepsOwnTopology(group, node, NOW));
      if (isKept || !isAlone(step, made)) continue;
      this.#refused.set(workload, (this.#refused.get(workload) ?? new Set<number>()).add(this.#keyOf(step)));
    }
  }

  /** Makes a move in the draft, checking all rules but those of `#holds`. On failure the caller must roll back. */
  #apply({ workload, from, to }: Step): boolean {
    if (from === to || this.#forbidden.has(workload * this.problem.nodes + to)) return false;
    const found = this.#replicaFor(workload, from, to);
    if (!found) return false;
    const { group, slot } = found;
    const { groupNode, location } = this.problem;
    const mark = this.#draft.mark();
    this.#journal.push({ workload, from, to, group, mark });
    if (slot > 0) this.#draft.move(group, from, slot, -1);
    if (groupNode[group] === to) {
      const { latency } = this.#draft;
      return !latency.isTied(workload) || latency.holdsBack(workload, location[to], location[from], NOW);
    }
    if (!this.#draft.mayReach(group, to, NOW)) return false;
    this.#draft.move(group, to, NOW, 1);
    return true;
  }

  /**
   * A replica on `from` that may go to `to`, and the slot in which it arrived, or 0. One that started on `to` is
   * preferred, because that cancels a move.
   */
  #replicaFor(workload: number, from: number, to: number): { group: number; slot: number } | undefined {
    const { groupStart, groupNode, groupMovable } = this.problem;
    const [first, end] = [groupStart[workload], groupStart[workload + 1]];
    let found: { group: number; slot: number } | undefined;
    for (const [group, , slot] of this.#draft.rows.arriving(from, first, end)) {
      if (groupNode[group] === to) return { group, slot };
      if (!found && mayArrive(this.problem, group, to)) found = { group, slot };
    }
    // Groups of a workload are sorted by node.
    for (
      let group = lowerBound(groupNode, from, first, end);
      group < end && groupNode[group] === from;
      group++
    ) {
      if (found) break;
      if (groupMovable[group] && this.#draft.left[group] > 0 && mayArrive(this.problem, group, to))
        found = { group, slot: 0 };
    }
    return found;
  }

  /** Whether the moves since a mark together keep `maxMoves`, capacity and the side rules. */
  #holds(mark: number): boolean {
    const { resources, demand, maxMoves } = this.problem;
    if (this.#draft.moves > maxMoves) return false;
    return this.#journal.slice(mark).every(({ workload, from, to, group }) => {
      for (let k = 0; k < resources; k++)
        if (demand[workload * resources + k] > 0 && this.roomLeft(to, k) < 0) return false;
      return this.#draft.keepsDomains(group, from, NOW) && this.#draft.keepsDomains(group, to, NOW);
    });
  }

  /** Adds replicas to a node, or takes them off it. */
  #count(workload: number, node: number, count: number): void {
    const [nodes, counts, hosted] = [this.#nodes[workload], this.#counts[workload], this.#hosted[node]];
    const i = lowerBound(nodes, node);
    if (nodes[i] !== node) {
      nodes.splice(i, 0, node);
      counts.splice(i, 0, 0);
      hosted.splice(lowerBound(hosted, workload), 0, workload);
    }
    this.changes[workload]++;
    this.#refused.delete(workload);
    counts[i] += count;
    if (counts[i] !== 0) return;
    nodes.splice(i, 1);
    counts.splice(i, 1);
    hosted.splice(lowerBound(hosted, workload), 1);
  }
}

/** Whether no other step moves the same workload. */
function isAlone(step: Step, steps: readonly Step[]): boolean {
  return steps.every((other) => other === step || other.workload !== step.workload);
}

/** The problem without its rules on single slots: no resource is transient, and only budgets of the whole plan remain. */
function withoutSlotRules(problem: Problem): Problem {
  return {
    ...problem,
    transient: new Uint8Array(problem.resources),
    budgets: problem.budgets.filter(({ over }) => over === 'plan'),
    sourcesPerSlot: Number.POSITIVE_INFINITY,
  };
}
