import { mayArrive, type Problem, type Schedule } from '../../model/problem.ts';
import { NodeBill } from '../bill/node-bill.ts';
import { TrafficCosts } from '../bill/traffic-costs.ts';
import { PodPreferenceCounts } from '../pod-preferences.ts';
import { initialProgress } from '../progress.ts';
import type { Rng } from '../rng.ts';
import { rowsOf } from '../schedule.ts';
import { IndexSet, removeAt } from './index-set.ts';
import { MoveBudgets } from './move-budgets.ts';
import type { Replicas } from './replicas.ts';
import { Separation } from './separation.ts';
import { Witness } from './witness.ts';

/**
 * Whether replicas may leave a node that stays, to make room there. `direct` sends them only to room that is free at
 * the start, so that they never wait for each other; `chained` may need more slots, or find no order at all.
 */
export type Evictions = 'none' | 'direct' | 'chained';

export interface PackingOptions {
  readonly evictions: Evictions;
  /** No eviction may make the plan longer than this. */
  readonly slots: number;
  /** How many times its final temperature the annealing starts at. */
  readonly heat: number;
  /** Money units for a move; above 0. */
  readonly alpha: number;
}

/** Looks at a replica or node in one work unit. */
const EVALUATIONS_PER_UNIT = 30;

/** A final placement under construction. Nodes may be overloaded; every other rule is kept move by move. */
export class Packing {
  readonly problem: Problem;
  readonly replicas: Replicas;
  readonly random: Rng;
  readonly options: PackingOptions;
  /** Where each replica ends. */
  readonly node: Int32Array;
  /** The movable replicas that end on each node: those that start there, and those that arrive. */
  readonly stayers: number[][];
  readonly visitors: number[][];
  /** All replicas that end on each node. */
  readonly hosted: Int32Array;
  /** Negative where overloaded, [node * resources + resource]. */
  readonly free: Float64Array;
  /** The nodes chosen to stay. */
  readonly open: IndexSet;
  readonly overloaded: IndexSet;
  /** 1 where a replica's move could not be scheduled, so that it is not tried again. */
  readonly frozen: Uint8Array;
  readonly separation: Separation;
  readonly witness: Witness;
  readonly budgets: MoveBudgets;
  /** Room that is kept free for the reserve and counts as used, by node. */
  readonly heldBack = new Map<number, Float64Array>();
  evaluations = 0;
  readonly #bill: NodeBill;
  /** Money units for where replicas end, as far as replica and node alone decide. */
  #placeCosts = 0;
  readonly #pods: PodPreferenceCounts | undefined;
  readonly #communication: TrafficCosts | undefined;
  readonly #position: Int32Array;
  /** Open nodes by arrival class, made on demand. */
  #targets: (number[] | undefined)[] = [];
  /** Replica, node, witness target and slot before each move; or −1, node, whether it was open, 0. */
  readonly #journal: number[] = [];

  constructor(problem: Problem, replicas: Replicas, random: Rng, options: PackingOptions, start: Schedule) {
    this.problem = problem;
    this.replicas = replicas;
    this.random = random;
    this.options = options;
    this.node = replicas.home.slice();
    this.stayers = replicas.residents.map((list) => [...list]);
    this.visitors = replicas.residents.map(() => []);
    this.#position = new Int32Array(replicas.count);
    for (const list of this.stayers) for (const [at, replica] of list.entries()) this.#position[replica] = at;
    this.hosted = initialProgress(problem).hosted;
    this.free = problem.capacity.map((amount, at) => Math.max(0, amount - problem.use[at]));
    this.open = new IndexSet(problem.nodes);
    this.overloaded = new IndexSet(problem.nodes);
    this.frozen = new Uint8Array(replicas.count);
    this.witness = new Witness(problem, replicas);
    this.separation = new Separation(
      problem,
      replicas,
      this.node,
      new Set(this.witness.draft.problem.domainRules),
    );
    this.budgets = new MoveBudgets(problem);
    this.#bill = new NodeBill(problem, this.hosted);
    this.#pods = problem.preferences && new PodPreferenceCounts(problem, problem.preferences.pods);
    this.#communication = problem.communication && new TrafficCosts(problem, problem.communication);
    const next = replicas.first.slice();
    for (const [group, target, slot, count] of rowsOf(start)) {
      for (let i = 0; i < count; i++) {
        this.witness.set(next[group], target, slot);
        this.#place(next[group]++, target);
      }
    }
    for (const [node, count] of this.hosted.entries()) this.open.set(node, count > 0);
  }

  /** The objective without slots, up to a constant. */
  get value(): number {
    return this.#bill.total + this.#placeCosts + this.options.alpha * this.budgets.moves + this.couplingCost;
  }

  /** The part of the value that depends on several replicas at once. */
  get couplingCost(): number {
    return (this.#pods?.total ?? 0) + (this.#communication?.total ?? 0);
  }

  /** Money units that the replica costs on the node by preferences and repair, more than at home. */
  placeCost(replica: number, node: number): number {
    const { preferences, repair, surcharge, arrivalClass, nodes } = this.problem;
    const group = this.replicas.group[replica];
    const home = this.replicas.home[replica];
    if (node === home) return 0;
    const row = arrivalClass[group] * nodes;
    const unkept = preferences ? preferences.places[row + node] - preferences.places[row + home] : 0;
    return repair?.misplaced[group] ? unkept - surcharge : unkept;
  }

  /** Work units spent since the last call. */
  takeWork(): number {
    const { draft } = this.witness;
    const evaluations =
      this.evaluations * Math.max(1, this.problem.resources / 4) + this.separation.evaluations / 2;
    const work = evaluations / EVALUATIONS_PER_UNIT + draft.asked + draft.changes;
    this.evaluations = this.separation.evaluations = draft.asked = draft.changes = 0;
    return work;
  }

  /** The open nodes that the replica's own demands allow. */
  targetsOf(replica: number): readonly number[] {
    const group = this.replicas.group[replica];
    return this.#targets[this.problem.arrivalClass[group]] ?? this.#listTargets(group);
  }

  setOpen(node: number, isOpen: boolean): void {
    if (isOpen === this.open.has(node)) return;
    this.#journal.push(-1, node, Number(!isOpen), 0);
    this.open.set(node, isOpen);
    this.#targets = [];
  }

  /** Ends the replica on another node if every rule but the node's capacity allows it. */
  tryMove(replica: number, target: number): boolean {
    const { witness } = this;
    const home = this.replicas.home[replica];
    const slots = this.open.has(home) ? this.options.slots : this.problem.maxSlots;
    this.evaluations += 3;
    if (target !== home && !this.#mayArrive(replica, target, slots)) return false;
    const known = witness.target[replica];
    const slot = witness.slot[replica];
    if (!witness.tryMove(replica, target, slot > 0 ? Math.max(slot, this.options.slots) : slots))
      return false;
    this.#journal.push(replica, this.node[replica], known, slot);
    this.#place(replica, target);
    return true;
  }

  /** Sets the room that a node keeps free. It is at most the room at the start, and is not rolled back. */
  holdBack(node: number, amounts: Float64Array): void {
    const free = this.free.subarray(node * amounts.length, (node + 1) * amounts.length);
    const before = this.heldBack.get(node);
    for (const [k, amount] of amounts.entries()) free[k] -= amount - (before?.[k] ?? 0);
    this.heldBack.set(node, amounts);
    this.overloaded.set(
      node,
      free.some((amount) => amount < 0),
    );
  }

  /** A point to roll back to. */
  mark(): number {
    return this.#journal.length;
  }

  rollBack(mark: number): void {
    const journal = this.#journal;
    for (let at = journal.length - 4; at >= mark; at -= 4) {
      if (journal[at] < 0) {
        this.open.set(journal[at + 1], journal[at + 2] === 1);
        this.#targets = [];
      } else {
        this.witness.set(journal[at], journal[at + 2], journal[at + 3]);
        this.#place(journal[at], journal[at + 1]);
      }
    }
    journal.length = mark;
  }

  /** Forgets the journal: mark 0 is now the present placement. */
  commit(): void {
    this.#journal.length = 0;
  }

  #listTargets(group: number): number[] {
    const targets = this.open.members.filter((node) => mayArrive(this.problem, group, node));
    this.#targets[this.problem.arrivalClass[group]] = targets;
    this.evaluations += this.open.members.length;
    return targets;
  }

  #mayArrive(replica: number, target: number, slots: number): boolean {
    const { problem, replicas } = this;
    const group = replicas.group[replica];
    const home = replicas.home[replica];
    if (this.frozen[replica] || !mayArrive(problem, group, target)) return false;
    if (this.node[replica] === home && !this.budgets.allows(problem.groupWorkload[group], slots))
      return false;
    const evictions = this.open.has(home) ? this.options.evictions : 'chained';
    if (evictions === 'none') return false;
    for (let k = 0; k < problem.resources; k++) {
      const amount = replicas.amounts[replicas.moved[replica] + k];
      if (amount === 0) continue;
      const at = target * problem.resources + k;
      const available = problem.capacity[at] - problem.use[at];
      // `free` forgives a node the excess that it starts with, which holds only while nothing arrives.
      if (available < 0 || amount > problem.capacity[at]) return false;
      if (evictions === 'direct' && amount + this.#evictedTo(target, k) > available) return false;
    }
    return this.separation.allows(replica, target);
  }

  #evictedTo(target: number, resource: number): number {
    const { amounts, moved, home } = this.replicas;
    let total = 0;
    for (const visitor of this.visitors[target])
      if (this.open.has(home[visitor])) total += amounts[moved[visitor] + resource];
    this.evaluations += this.visitors[target].length >> 2;
    return total;
  }

  #place(replica: number, target: number): void {
    const source = this.node[replica];
    const home = this.replicas.home[replica];
    removeAt((source === home ? this.stayers : this.visitors)[source], this.#position, replica);
    this.#position[replica] = (target === home ? this.stayers : this.visitors)[target].push(replica) - 1;
    this.node[replica] = target;
    this.#count(replica, source, -1);
    this.#count(replica, target, 1);
    this.evaluations += this.#pods || this.#communication ? 40 : 5;
  }

  #count(replica: number, node: number, count: 1 | -1): void {
    const { problem, replicas, free } = this;
    const row = replicas.rowOn(replica, node);
    let isOverloaded = false;
    for (let k = 0, at = node * problem.resources; k < problem.resources; k++, at++) {
      free[at] -= count * replicas.amounts[row + k];
      if (free[at] < 0) isOverloaded = true;
    }
    this.overloaded.set(node, isOverloaded);
    this.hosted[node] += count;
    if (count > 0 && this.hosted[node] === 1) this.#bill.open(node);
    else if (this.hosted[node] === 0) this.#bill.close(node);
    const group = replicas.group[replica];
    if (node === replicas.home[replica]) this.budgets.add(problem.groupWorkload[group], -count);
    else {
      this.#placeCosts += count * this.placeCost(replica, node);
      this.#pods?.change(group, node, count);
      this.#communication?.change(group, node, count);
    }
  }
}
