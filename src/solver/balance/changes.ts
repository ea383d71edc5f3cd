/** The changes to a schedule that keep its bill, moves and slots: another target, or another node to remove. */
import type { Problem, Schedule } from '../../model/problem.ts';
import type { IsFixed } from '../group-finder.ts';
import { rowsOf } from '../schedule.ts';
import { ScheduleState } from '../state/schedule-state.ts';
import { type Imbalance, LARGE_GAIN } from './imbalance.ts';

/** Tries to lower the measure by at least this much. Otherwise it changes nothing. */
export type Change = (leastGain: number) => boolean;

/** The move of one replica. */
type Move = readonly [group: number, target: number, slot: number];

/** The most targets that are compared for one replica, and full nodes on which room is made for it. */
const MOST = { targets: 64, fullNodes: 6 };

export class Changes {
  readonly #problem: Problem;
  readonly #measure: Imbalance;
  readonly #state: ScheduleState;
  readonly #score: string;
  readonly #slots: readonly number[];
  /** Extended resources, such as GPUs. Their nodes and pods are left packed, so that large pods still fit. */
  readonly #scarce: readonly number[];
  readonly #journal: (readonly [Move, 1 | -1])[] = [];
  /** The nodes that may receive replicas. */
  #targets: number[] = [];
  /** Targets evaluated. */
  work = 0;

  constructor(problem: Problem, schedule: Schedule, measure: Imbalance) {
    const rows = [...rowsOf(schedule)];
    this.#problem = problem;
    this.#measure = measure;
    this.#slots = [...new Set(rows.map(([, , slot]) => slot))];
    this.#state = new ScheduleState(problem, this.#slots.length);
    this.#scarce = [...problem.resourceNames.keys()].filter(
      (k) => k < problem.requested && isDevice(problem.resourceNames[k]),
    );
    for (const move of movesIn(rows)) this.#apply(move, 1);
    this.#score = JSON.stringify(this.#state.score());
  }

  schedule(): Schedule {
    return this.#state.schedule();
  }

  mark(): number {
    return this.#journal.length;
  }

  rollBack(mark: number): void {
    for (const [move, by] of this.#journal.splice(mark).reverse()) this.#change(move, by > 0 ? -1 : 1);
  }

  /** For each node that is emptied: keeping it, and emptying an equal one in its place. */
  exchanges(): Change[] {
    const { hosted } = this.#state;
    const occupied = [...new Set(this.#problem.groupNode)].sort((a, b) => a - b);
    const groupsOn = Map.groupBy(this.#problem.groupNode.keys(), (group) => this.#problem.groupNode[group]);
    const { price, drained, groupCount, groupMovable } = this.#problem;
    const candidates = occupied.filter(
      (node) => !drained[node] && !this.#hasScarce(node) && groupsOn.get(node)?.every((g) => groupMovable[g]),
    );
    const own = (node: number): number[] => groupsOn.get(node) ?? [];
    const equal = Map.groupBy(
      candidates,
      (n) => `${price[n]} ${own(n).reduce((sum, g) => sum + groupCount[g], 0)}`,
    );
    return [...equal.values()].flatMap((nodes) =>
      nodes.map(
        (node): Change =>
          (leastGain) => {
            const others = hosted[node] === 0 ? nodes.filter((other) => hosted[other] > 0) : [];
            return this.#sample(others, node).some((other) =>
              this.#attempt(leastGain, () => this.#exchange(own(node), other, own(other))),
            );
          },
      ),
    );
  }

  /** For each move: another target. */
  retargets(isFixed?: IsFixed): Change[] {
    return movesIn([...this.#state.rows.all()]).map(
      (move): Change =>
        (leastGain) => {
          const [group, target, slot] = move;
          const isPlanned = this.#state.rows
            .leaving(group)
            .some((row) => row[1] === target && row[2] === slot);
          if (!isPlanned || isFixed?.(group, target) || this.#hasScarce(target)) return false;
          if (this.#measure.mostGain(group, target) < leastGain) return false;
          this.#findTargets();
          return (
            this.#attempt(leastGain, () => this.#retarget(move)) ||
            (leastGain >= LARGE_GAIN && !isFixed && this.#displace(move))
          );
        },
    );
  }

  #attempt(leastGain: number, change: () => boolean): boolean {
    const [mark, before] = [this.mark(), this.#measure.total];
    const isBetter =
      change() &&
      before - this.#measure.total >= leastGain &&
      JSON.stringify(this.#state.score()) === this.#score;
    if (!isBetter) this.rollBack(mark);
    return isBetter;
  }

  #retarget(move: Move): boolean {
    const [group, target, slot] = move;
    this.#apply(move, -1);
    return this.#place(group, [slot]) && this.#state.holdsAround([[group, target]], slot);
  }

  /** Sends a replica to a full node on which it keeps a preference, and places that node's arrivals anew. */
  #displace(move: Move): boolean {
    const [group, , slot] = move;
    const before = this.#measure.total;
    this.#apply(move, -1);
    const wanted = this.#ranked(group).filter(({ total }) => before - total >= LARGE_GAIN);
    this.rollBack(this.mark() - 1);
    return wanted.slice(0, MOST.fullNodes).some(({ node }) =>
      this.#attempt(LARGE_GAIN, () => {
        const others = movesIn(this.#state.rows.arriving(node));
        for (const each of [move, ...others]) this.#apply(each, -1);
        if (!this.#state.may(group, node, slot)) return false;
        this.#apply([group, node, slot], 1);
        const left = [move, ...others].map(([each, from]) => [each, from] as const);
        const isPlaced = others
          .sort((a, b) => this.#size(b[0]) - this.#size(a[0]))
          .every(([other, , at]) => this.#place(other, [at, ...this.#slots]));
        return isPlaced && this.#state.holdsAround(left, 1);
      }),
    );
  }

  /** Cancels the moves of the groups that now stay, and places all replicas of the other node anew. */
  #exchange(staying: readonly number[], other: number, leaving: readonly number[]): boolean {
    const { rows, left } = this.#state;
    const arrivals = movesIn(rows.arriving(other));
    for (const move of movesIn(staying.flatMap((group) => rows.leaving(group)))) this.#apply(move, -1);
    this.#findTargets(other);
    for (const move of movesIn(rows.arriving(other))) this.#apply(move, -1);
    const homeless = [
      ...leaving.flatMap((group) => Array<number>(left[group]).fill(group)),
      ...arrivals.map(([group]) => group).filter((group) => !staying.includes(group)),
    ];
    return homeless
      .sort((a, b) => this.#size(b) - this.#size(a))
      .every((group) => this.#place(group, this.#slots));
  }

  /** The largest share that a replica takes of any resource of its node. */
  #size(group: number): number {
    const { demand, capacity, resources, requested, groupWorkload, groupNode } = this.#problem;
    const [row, at] = [groupWorkload[group] * resources, groupNode[group] * resources];
    return Math.max(
      0,
      ...Array.from({ length: requested }, (_, k) => demand[row + k] / (capacity[at + k] || 1)),
    );
  }

  /** Moves a replica to the target with the lowest measure that the rules allow. */
  #place(group: number, slots: readonly number[]): boolean {
    for (const { node } of this.#ranked(group)) {
      const slot = slots.find((each) => this.#state.may(group, node, each));
      if (slot === undefined) continue;
      this.#apply([group, node, slot], 1);
      return true;
    }
    return false;
  }

  #ranked(group: number): { node: number; total: number }[] {
    const open = this.#targets.filter((node) => this.#state.isOpen(group, node));
    const ranked = this.#measure.totalsAfter(group, this.#sample(open, group));
    this.work += ranked.length + (this.#targets.length >> 4);
    return ranked.sort((a, b) => a.total - b.total);
  }

  #findTargets(except = -1): void {
    const { hosted } = this.#state;
    this.#targets = [];
    for (let n = 0; n < hosted.length; n++)
      if (hosted[n] > 0 && n !== except && !this.#hasScarce(n)) this.#targets.push(n);
    this.work += hosted.length >> 4;
  }

  /** Every so many nodes, from a start that differs by seed. */
  #sample(nodes: readonly number[], seed: number): number[] {
    const step = Math.ceil(nodes.length / MOST.targets);
    return nodes.filter((_, i) => (i + seed) % step === 0);
  }

  #hasScarce(node: number): boolean {
    const { capacity, resources } = this.#problem;
    return this.#scarce.some((k) => capacity[node * resources + k] > 0);
  }

  #apply(move: Move, by: 1 | -1): void {
    this.#change(move, by);
    this.#journal.push([move, by]);
  }

  #change([group, target, slot]: Move, by: 1 | -1): void {
    this.#state.move(group, target, slot, by);
    this.#state.settle();
    this.#measure.change(group, target, by);
  }
}

function movesIn(rows: readonly (readonly [number, number, number, number])[]): Move[] {
  return rows.flatMap(([group, target, slot, count]) => Array<Move>(count).fill([group, target, slot]));
}

/** Network interfaces are an extended resource too, but every node has them. */
function isDevice(resource: string): boolean {
  return resource.includes('/') && !resource.startsWith('vpc.amazonaws.com/');
}
