/** The neighbourhoods of the option `rebalance` that move one replica of a workload to a better node. */

import type { Problem, Schedule } from '../../model/problem.ts';
import { byLevels } from '../core/order.ts';
import { rowsOf } from '../core/schedule.ts';
import { type Faults, groupsOf } from '../costs/faults.ts';
import { better } from '../costs/levels.ts';
import { groupsByNode } from '../costs/progress.ts';
import { firstSlot } from '../search/fit.ts';
import { type ScheduleState, scheduleStateOf } from '../state/schedule-state.ts';
import { Ties } from '../state/ties.ts';
import { TargetClasses } from './target-classes.ts';

/** For one move: the full nodes on which room is made, the replicas that leave each, and the failed tests of the end state. */
const MOST = { fullNodes: 6, evictions: 4, refusals: 8 };

export class Rebalancing {
  readonly draft: ScheduleState;
  readonly faults: Faults;
  readonly ties: Ties;
  readonly #problem: Problem;
  readonly #groups: readonly number[][];
  readonly #isAllowed: ((schedule: Schedule) => boolean) | undefined;
  readonly #targets: TargetClasses;
  readonly #depth: number;
  #refusals = 0;

  /**
   * @param depth the last level of faults for which replicas are moved
   * @param isAllowed a further test of every change
   */
  constructor(
    problem: Problem,
    schedule: Schedule,
    depth: number,
    isAllowed?: (schedule: Schedule) => boolean,
  ) {
    this.draft = scheduleStateOf(problem, rowsOf(schedule), problem.maxSlots);
    this.faults = this.draft.faults as Faults;
    this.ties = new Ties(problem);
    this.#problem = problem;
    this.#depth = depth;
    this.#groups = groupsByNode(problem);
    this.#targets = new TargetClasses(problem, this.draft.hosted);
    this.#isAllowed = isAllowed;
  }

  get work(): number {
    const { changes, evaluations, asked } = this.draft;
    return 4 * changes + evaluations + asked + this.#targets.work;
  }

  /** Keeps a change if it succeeds and improves the plan. */
  attempt(change: () => boolean): boolean {
    const { draft } = this;
    const [mark, before] = [draft.mark(), draft.score()];
    if (change() && better(this.#problem, draft.score(), before)) {
      if (this.#isAllowed?.(draft.schedule()) ?? true) return true;
      this.#refusals += 1;
    }
    draft.rollBack(mark);
    return false;
  }

  /**
   * Moves replicas while that removes a fault, and then cancels or replaces each move of the workload if that is better.
   * It pauses after each.
   */
  *spread(workload: number): Generator<void> {
    const { draft } = this;
    const isUneven = (): boolean =>
      this.faults.talliesOf[workload].some(({ spread, faults }) => spread.fault <= this.#depth && faults > 0);
    while (isUneven() && (this.#relocate(workload) || this.#displace(workload))) {
      draft.settle();
      yield;
    }
    for (const [group, target, slot] of groupsOf(this.#problem, workload).flatMap((each) =>
      draft.rows.leaving(each),
    )) {
      const cancel = (): boolean => draft.takeBack(group, target, slot);
      if (!this.attempt(cancel) && isUneven()) this.attempt(() => cancel() && this.#relocate(workload));
      yield;
    }
  }

  /** The groups of the workload that have a replica left to move. */
  movable(workload: number): number[] {
    return groupsOf(this.#problem, workload).filter((group) => this.#mayLeave(group));
  }

  /** Moves a replica in the first slot that the rules allow. */
  send(group: number, target: number): boolean {
    const slot = firstSlot(this.draft, group, target);
    if (slot > 0) this.draft.move(group, target, slot, 1);
    return slot > 0;
  }

  isFull(group: number, node: number): boolean {
    const { draft } = this;
    return draft.isOpen(group, node) && !draft.fits(this.#problem.groupWorkload[group], node, draft.last + 1);
  }

  /** As `send`, after other replicas have left the target. If it fails, it changes nothing. */
  sendWithRoom(group: number, target: number): boolean {
    const { groupWorkload, demand, resources } = this.#problem;
    const mark = this.draft.mark();
    /** How much of the room that is lacking a replica would free. */
    const relief = (other: number): number => {
      let shares = 0;
      for (let k = 0; k < resources; k++) {
        const lack = demand[groupWorkload[group] * resources + k] - this.draft.free[target * resources + k];
        if (lack > 0) shares += Math.min(1, demand[groupWorkload[other] * resources + k] / lack);
      }
      return shares;
    };
    for (let evicted = 0; evicted < MOST.evictions && this.isFull(group, target); evicted++) {
      const others = this.#groups[target]
        .filter(
          (other) =>
            this.#mayLeave(other) && groupWorkload[other] !== groupWorkload[group] && relief(other) > 0,
        )
        .sort((a, b) => relief(b) - relief(a));
      if (!others.some((other) => this.#ranked([other], 0).some((move) => this.send(...move)))) break;
    }
    if (this.send(group, target)) return true;
    this.draft.rollBack(mark);
    return false;
  }

  #mayLeave(group: number): boolean {
    return (
      this.#problem.groupMovable[group] === 1 &&
      this.draft.left[group] > 0 &&
      this.draft.moves < this.#problem.maxMoves
    );
  }

  #relocate(workload: number): boolean {
    const enough = this.#refusals + MOST.refusals;
    for (const [group, target] of this.#ranked(this.movable(workload), -1)) {
      if (this.#refusals >= enough) break;
      if (firstSlot(this.draft, group, target) > 0 && this.attempt(() => this.send(group, target)))
        return true;
    }
    return false;
  }

  #displace(workload: number): boolean {
    return this.#ranked(this.movable(workload), -1)
      .filter((move) => this.isFull(...move))
      .take(MOST.fullNodes)
      .some((move) => this.attempt(() => this.sendWithRoom(...move)));
  }

  /**
   * The moves of these groups of one workload, by the faults that they leave. Among equals, a move from a fuller node
   * to an emptier one comes first. Nodes that the objective cannot tell apart are evaluated once.
   * @param most −1 for the moves that remove a fault, and 0 for all that do no harm
   */
  *#ranked(groups: readonly number[], most: -1 | 0): Generator<[group: number, target: number]> {
    if (groups.length === 0) return;
    const { draft, faults } = this;
    const { groupNode, groupWorkload, arrivalClass } = this.#problem;
    const workload = groupWorkload[groups[0]];
    const isTied = faults.limitsOf[workload].length > 0 || draft.latency.isTied(workload);
    const { classes, keyOf } = this.#targets.of(faults.talliesOf[workload], isTied);
    const { hosted } = draft;
    const sources = Map.groupBy(
      groups.toSorted((a, b) => hosted[groupNode[b]] - hosted[groupNode[a]]),
      (group) => `${arrivalClass[group]} ${keyOf(groupNode[group])}`,
    );
    draft.evaluations += groups.length + 2 * sources.size * classes.length;
    const pairs = [...sources.values()].flatMap((from) =>
      classes.flatMap((to) => {
        const sample =
          to.first === groupNode[from[0]] ? to.nodes().find((node) => node !== to.first) : to.first;
        if (sample === undefined) return [];
        faults.change(from[0], sample, 1);
        const after = [...faults.counts];
        faults.change(from[0], sample, -1);
        return byLevels(after.slice(0, this.#depth + 1), faults.counts) <= most ? { from, to, after } : [];
      }),
    );
    for (const { from, to } of pairs.sort((a, b) => byLevels(a.after, b.after)))
      for (const target of to.nodes()) if (draft.isOpen(from[0], target)) yield [from[0], target];
  }
}
