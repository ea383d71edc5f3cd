/**
 * A schedule under construction, with counters that tell at once whether one more move breaks a rule.
 *
 * The schedule is a set of rows [group, target node, slot, count]. Changes are journalled, so a search can try
 * moves and roll them back. All answers depend on the rows alone, so a search can resume from them.
 */

import { mayArrive, type Problem } from '../../model/problem.ts';
import { NodeBill } from '../bill/node-bill.ts';
import { TrafficCosts } from '../bill/traffic-costs.ts';
import { EMPTY_SCHEDULE, type ScheduleRow, toSchedule } from '../core/schedule.ts';
import { Faults } from '../costs/faults.ts';
import type { Score } from '../costs/levels.ts';
import { type MissedLimits, missedPrice, unrepairedLimits } from '../costs/missed-limits.ts';
import { PodPreferenceCounts } from '../costs/pod-preferences.ts';
import { costOfPlaces } from '../costs/preferences.ts';
import { initialProgress } from '../costs/progress.ts';
import { type SideCounts, sideCountsOf } from '../side-rules/side-counts.ts';
import { FreeCapacity, overfullOn } from './free-capacity.ts';
import { LatencyConstraints } from './latency-constraints.ts';
import { Rows } from './rows.ts';

/** The work of one update of the side rules, in queries. */
const QUERIES_PER_CHANGE = 4;

export class ScheduleState {
  readonly problem: Problem;
  readonly rows: Rows;
  readonly latency: LatencyConstraints;
  readonly #sideRules: SideCounts | undefined;
  /** The highest slot that a row may use. */
  readonly slots: number;
  readonly #capacity: FreeCapacity;
  /** Replicas that do not move, [group]. */
  readonly left: Int32Array;
  /** Replicas in the final placement, [node]. */
  readonly hosted: Int32Array;
  /** Replicas that move here, [node]. */
  readonly arrived: Int32Array;
  /** Moves in each slot, [slot − 1]. */
  readonly #movesIn: Int32Array;
  readonly #bill: NodeBill;
  /** The cost of missed node preferences in the final placement, in money units. */
  #nodePreferences: number;
  readonly #podPreferences: PodPreferenceCounts | undefined;
  readonly #communication: TrafficCosts | undefined;
  /** Violations that the option `repair` asks to fix and that remain. */
  #unrepaired: number;
  readonly #limits: MissedLimits | undefined;
  /** Undefined without the option `rebalance`. */
  readonly faults: Faults | undefined;
  moves = 0;
  /** Last slot with a row. */
  last = 0;
  /** Row updates so far. This and the next two counters measure work. */
  changes = 0;
  /** Target nodes evaluated. */
  evaluations = 0;
  /** Queries of the side rules. */
  asked = 0;
  /** The part of `asked` that local routes took. */
  routeQueries = 0;
  /** Moves refused by a side rule alone. Unlike a lack of capacity, such a refusal may not recur. */
  refusals = 0;
  readonly #journal: number[] = [];

  constructor(problem: Problem, slots: number) {
    this.problem = problem;
    this.slots = slots;
    const { use, left, hosted } = initialProgress(problem);
    this.rows = new Rows(problem.groups, problem.nodes);
    this.latency = new LatencyConstraints(problem);
    this.#sideRules = sideCountsOf(problem);
    this.#capacity = new FreeCapacity(problem, use);
    this.left = left;
    this.hosted = hosted;
    this.arrived = new Int32Array(problem.nodes);
    this.#movesIn = new Int32Array(slots);
    this.#bill = new NodeBill(problem, hosted);
    const { places = undefined, pods = [] } = problem.preferences ?? {};
    this.#nodePreferences = places ? costOfPlaces(problem, places, EMPTY_SCHEDULE) : 0;
    this.#podPreferences = pods.length > 0 ? new PodPreferenceCounts(problem, pods) : undefined;
    this.#communication = problem.communication && new TrafficCosts(problem, problem.communication);
    this.#unrepaired = problem.repair?.most ?? 0;
    this.#limits = unrepairedLimits(problem);
    this.faults = problem.rebalance && new Faults(problem);
  }

  /** Money units per hour of the nodes in use in the end. */
  get price(): number {
    return this.#bill.total;
  }

  /** Free capacity in the final placement, [node * resources + resource]. */
  get free(): Float64Array {
    return this.#capacity.end;
  }

  /** The score of the schedule without its empty slots. */
  score(): Score {
    let slots = 0;
    for (let slot = 0; slot < this.last; slot++) if (this.#movesIn[slot] > 0) slots += 1;
    const price =
      this.price + this.problem.surcharge * this.#unrepaired + missedPrice(this.problem, this.#limits);
    const preferences = this.#nodePreferences + (this.#podPreferences?.total ?? 0);
    const calls = this.#communication?.terms ?? { communication: 0 };
    const score = { price, preferences, ...calls, moves: this.moves, slots };
    return this.faults ? { ...score, faults: [...this.faults.counts] } : score;
  }

  schedule(): Int32Array {
    return toSchedule(this.rows.all());
  }

  /** Whether every rule lets one more replica of a group move to a node in a slot. */
  may(group: number, target: number, slot: number): boolean {
    return (
      this.fits(this.problem.groupWorkload[group], target, slot) &&
      this.left[group] > 0 &&
      this.isOpen(group, target) &&
      this.mayReach(group, target, slot) &&
      this.keepsSides(group, target, slot)
    );
  }

  /**
   * Whether the group may move to the target at all: the rules movable, node-not-ready, moved, max-moves and
   * `mayArrive`.
   */
  isOpen(group: number, target: number): boolean {
    const { groupMovable, groupNode, maxMoves } = this.problem;
    if (!groupMovable[group] || groupNode[group] === target || this.moves >= maxMoves) return false;
    return mayArrive(this.problem, group, target);
  }

  /** Whether the rule latency allows the move. */
  mayReach(group: number, target: number, slot: number): boolean {
    const { groupWorkload, groupNode, location } = this.problem;
    const workload = groupWorkload[group];
    if (!this.latency.isTied(workload)) return true;
    const [start, now] = [location[groupNode[group]], location[target]];
    if (start === now) return this.latency.allowance(workload, start, slot) > 0;
    return this.latency.may(workload, start, now, slot, 1);
  }

  /** Checks the budgets alone, which is cheaper than `keepsSides`. */
  isWithinBudgets(group: number, slot: number): boolean {
    if (!this.#sideRules || this.#sideRules.isWithinBudgets(group, slot)) return true;
    this.refusals += 1;
    return false;
  }

  /** Checks the side rules: budgets, pool minimums, topology rules, paths and bandwidth. */
  keepsSides(group: number, target: number, slot: number): boolean {
    if (!this.#sideRules) return true;
    const isKept = this.#sideRules.may(group, target, slot);
    this.asked += 1;
    this.#countRouteQueries(this.#sideRules);
    if (isKept) return true;
    this.refusals += 1;
    return false;
  }

  /**
   * Whether a replica of the workload fits on the target from the slot on: the rules node-capacity and
   * transient-capacity.
   */
  fits(workload: number, target: number, slot: number): boolean {
    return this.firstFit(workload, target) <= slot;
  }

  /** Whether the target is within capacity in a slot, in every resource that the workload requests. */
  keepsCapacity(workload: number, target: number, slot: number): boolean {
    return this.#capacity.holds(workload, target, slot);
  }

  /** The earliest slot from which a replica of the workload fits on the target. It may exceed `slots`. */
  firstFit(workload: number, target: number): number {
    return this.#capacity.firstFit(workload, target, this.last);
  }

  /** The preference cost of a replica on the target less that on its source, without terms that involve other replicas. */
  strain(group: number, target: number): number {
    const { preferences, arrivalClass, nodes, groupNode } = this.problem;
    if (!preferences) return 0;
    const at = arrivalClass[group] * nodes;
    return preferences.places[at + target] - preferences.places[at + groupNode[group]];
  }

  /** Adds a move without checking any rule. A negative count removes it. */
  move(group: number, target: number, slot: number, count: number): void {
    this.#change(group, target, slot, count);
    this.#journal.push(group, target, slot, count);
  }

  /** Adds moves that latency limits allow only together, if every rule then holds. Otherwise changes nothing. */
  moveTogether(moves: readonly (readonly [group: number, target: number])[], slot: number): boolean {
    const mark = this.mark();
    const isAdded = moves.every(([group, target]) => {
      const fits = this.fits(this.problem.groupWorkload[group], target, slot);
      if (!fits || this.left[group] === 0 || !this.isOpen(group, target)) return false;
      this.move(group, target, slot, 1);
      return true;
    });
    if (isAdded && this.holdsAround(moves, slot)) return true;
    this.rollBack(mark);
    return false;
  }

  /** Whether latency and the side rules hold from a slot on, after rows of these groups and targets have changed. */
  holdsAround(moves: readonly (readonly [group: number, target: number])[], slot: number): boolean {
    const workloads = new Set(moves.map(([group]) => this.problem.groupWorkload[group]));
    this.asked += moves.length + QUERIES_PER_CHANGE * workloads.size;
    return (
      moves.every(([group, target]) => this.keepsDomains(group, target, slot)) &&
      [...workloads].every((workload) => this.latency.holds(workload, slot))
    );
  }

  /** Cancels the move of one replica, unless other moves depend on it for capacity, latency or a side rule. */
  takeBack(group: number, target: number, slot: number): boolean {
    const source = this.problem.groupNode[group];
    if (this.arrived[source] > 0 && !this.#capacity.isStillFree(group, slot, this.last)) return false;
    this.move(group, target, slot, -1);
    if (this.#keepsLatencyAfterCancel(group, target) && this.keepsDomains(group, target, slot)) return true;
    this.move(group, target, slot, 1);
    return false;
  }

  /** Whether the side rules hold from a slot on, after a row of the group, node and slot has changed. */
  keepsDomains(group: number, node: number, slot: number): boolean {
    if (!this.#sideRules) return true;
    const isKept = this.#sideRules.holds(group, node, slot);
    this.#countRouteQueries(this.#sideRules);
    return isKept;
  }

  /** The part of `keepsDomains` that depends on the group's workload alone. */
  keepsOwnTopology(group: number, node: number, slot: number): boolean {
    return this.#sideRules?.holdsOwnTopology(group, node, slot) ?? true;
  }

  #countRouteQueries(sideRules: SideCounts): void {
    const queries = sideRules.takeQueries();
    this.asked += queries;
    this.routeQueries += queries;
  }

  #keepsLatencyAfterCancel(group: number, target: number): boolean {
    const { groupWorkload, groupNode, location } = this.problem;
    const workload = groupWorkload[group];
    const [start, now] = [location[groupNode[group]], location[target]];
    if (!this.latency.isTied(workload) || start === now) return true;
    return this.latency.holdsBack(workload, start, now);
  }

  /** The current position in the undo journal, for `rollBack`. */
  mark(): number {
    return this.#journal.length;
  }

  rollBack(mark: number): void {
    while (this.#journal.length > mark) {
      const at = this.#journal.length - 4;
      const [group, target, slot, count] = this.#journal.slice(at);
      this.#journal.length = at;
      this.#change(group, target, slot, -count);
    }
  }

  /** Commits all changes by clearing the undo journal. */
  settle(): void {
    this.#journal.length = 0;
  }

  #change(group: number, target: number, slot: number, count: number): void {
    const { groupWorkload, groupNode, location, repair } = this.problem;
    const source = groupNode[group];
    const workload = groupWorkload[group];
    this.changes += 1;
    this.rows.change(group, target, slot, count);
    if (repair) this.#unrepaired -= this.#overfullOn(source, target);
    this.#capacity.shift(group, target, slot, count);
    if (repair) this.#unrepaired += this.#overfullOn(source, target) - (repair.misplaced[group] ? count : 0);
    if (this.#sideRules) {
      this.asked += QUERIES_PER_CHANGE;
      this.#sideRules.change(group, target, slot, count);
    }
    if (this.problem.preferences) this.#nodePreferences += count * this.strain(group, target);
    this.#podPreferences?.change(group, target, count);
    this.#communication?.change(group, target, count);
    this.faults?.change(group, target, count);
    this.#limits?.shift(workload, location[source], location[target], count);
    this.left[group] -= count;
    this.moves += count;
    this.#movesIn[slot - 1] += count;
    if (slot > this.last) this.last = slot;
    while (this.last > 0 && this.#movesIn[this.last - 1] === 0) this.last -= 1;
    if (this.hosted[target] === 0) this.#bill.open(target);
    if (this.hosted[source] === 0) this.#bill.open(source);
    this.arrived[target] += count;
    this.hosted[target] += count;
    this.hosted[source] -= count;
    if (this.hosted[target] === 0) this.#bill.close(target);
    if (this.hosted[source] === 0) this.#bill.close(source);
    this.latency.change(workload, location[source], location[target], slot, count);
  }

  #overfullOn(...nodes: number[]): number {
    return nodes.reduce((sum, node) => sum + overfullOn(this.problem, this.free, node), 0);
  }
}

/** The state of a schedule with these rows, which are not checked. */
export function scheduleStateOf(problem: Problem, rows: Iterable<ScheduleRow>, slots: number): ScheduleState {
  const draft = new ScheduleState(problem, slots);
  for (const [group, target, slot, count] of rows) draft.move(group, target, slot, count);
  draft.settle();
  return draft;
}
