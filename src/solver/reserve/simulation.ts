import type { PodFilter } from '../../model/problem/reserve-form.ts';
import { applyRows, initialProgress } from '../progress.ts';
import { Rng } from '../rng.ts';
import type { ScheduleRow } from '../schedule.ts';
import {
  lossOf,
  MOST_ZONES,
  type Pod,
  podsOf,
  type ReservedProblem,
  residentsAfter,
  restrictedIn,
  type Scenario,
} from './scenarios.ts';

/**
 * kube-scheduler takes pods in any order and prefers empty nodes, so these orders are unfavourable:
 *
 * - `cautious`: the smallest pods first, each on the emptiest node. It leaves the least room for large pods.
 * - `crowding`: restricted pods late. The others prefer a zone with few replicas of their workload, as they do under the
 *   default topology spread. That is usually the lost node's zone, whose room the restricted pods need.
 * - A number: the same choice of nodes, in a random order with this seed in which restricted pods tend to be late.
 *
 * The other two take the largest pods first.
 */
export type Order = 'cautious' | 'crowding' | number | 'spread' | 'tight';

export interface Run {
  /** In the order of binding. */
  readonly bound: readonly (readonly [pod: Pod, node: number])[];
  readonly pending: readonly Pod[];
}

/** Makes room for a pod by raising `Simulation.free`. Returns the node, or −1. */
export type MakeRoom = (pod: Pod, allows: (node: number) => boolean) => number;

/** Once a pod has a node, only this many of the emptiest nodes are compared with it. */
const COMPARED = 16;
/** Under the default topology spread, a replica in a node's zone weighs about as much as this share of the node in use. */
const REPLICA_IN_ZONE = 0.4;
/** In the order `crowding`, one unrestricted pod in this many waits for the restricted ones. */
const LATE_EVERY = 4;
/** Evaluations after which an exhaustive search for a binding gives up. */
const MOST_EXHAUSTIVE = 200_000;
/** Evaluations of a node or pod per work unit. */
const EVALUATIONS_PER_UNIT = 50;

/** Schedules the pods of the reserve's scenarios into a final placement. */
export class Simulation {
  readonly problem: ReservedProblem;
  readonly residents: readonly (readonly Pod[])[];
  /** Between runs, [node * resources + resource]. */
  readonly free: Float64Array;
  /** The requests of the pods placed in the current run, [node * resources + resource]. */
  readonly taken: Float64Array;
  /** The nodes that exist, the emptiest first. */
  readonly nodes: number[];
  /** `replicasFitting` as of the last sorting, [node]. */
  readonly #emptiness: Float64Array;
  #spare: readonly number[] = [];
  #evaluations: number;
  /** Pods per domain, without zeros, [tally]. */
  readonly #counts: Map<number, number>[];
  readonly #domains = new Map<Int32Array, number>();
  readonly #talliesOf: readonly (readonly number[])[];
  readonly #weight: Float64Array;
  /** The locations, if they are few enough to be zones, and their replicas, [workload * zones + location]. */
  readonly #zones: number;
  readonly #inZone: Int32Array;
  readonly #ranking: Float64Array;

  /** @param spare empty nodes that stay, beside those that the options keep */
  constructor(problem: ReservedProblem, rows: readonly ScheduleRow[], spare: Iterable<number>) {
    const { reserve } = problem;
    const end = initialProgress(problem);
    applyRows(problem, end, rows);
    this.problem = problem;
    this.residents = residentsAfter(problem, rows);
    this.free = reserve.capacity.map((amount, at) => Math.max(0, amount - end.use[at]));
    this.taken = new Float64Array(this.free.length);
    this.#emptiness = new Float64Array(problem.nodes);
    this.nodes = [...end.hosted.keys()].filter((n) => end.hosted[n] > 0 || problem.kept[n]);
    ({ talliesOf: this.#talliesOf, weight: this.#weight, ranking: this.#ranking } = podsOf(problem));
    this.#counts = reserve.tallies.map(() => new Map());
    this.#zones = problem.locations <= MOST_ZONES ? problem.locations : 0;
    this.#inZone = new Int32Array(problem.workloads * this.#zones);
    this.#evaluations = 20 * problem.groups + 10 * problem.nodes;
    for (const node of this.nodes) for (const pod of this.residents[node]) this.#count(pod, node, 1);
    this.sortNodes();
    this.setSpare([...spare].filter((node) => end.hosted[node] === 0 && !problem.kept[node]));
  }

  /** Replaces the empty nodes that stay. */
  setSpare(spare: readonly number[]): void {
    const { nodes } = this;
    for (const node of this.#spare) nodes.splice(nodes.indexOf(node), 1);
    for (const node of spare) {
      const emptiness = this.#emptiness;
      emptiness[node] = this.replicasFitting(node);
      const at = nodes.findIndex((other) => (emptiness[other] - emptiness[node] || node - other) < 0);
      nodes.splice(at < 0 ? nodes.length : at, 0, node);
    }
    this.#spare = spare;
    this.#domains.clear();
    this.#evaluations += 20 * spare.length;
  }

  /** Every scenario that the reserve demands: node losses, the fullest node first, then the scale-up and rollouts. */
  scenarios(): Scenario[] {
    const { reserve } = this.problem;
    const { growth, rollouts } = podsOf(this.problem);
    const losses = this.nodes
      .filter((node) => reserve.losable[node])
      .map((node) => lossOf(reserve, node, this.residents[node]))
      .map((loss) => ({ loss, load: loss.pods.reduce((sum, { size }) => sum + size, 0) }))
      .sort((a, b) => b.load - a.load || a.loss.lost - b.loss.lost);
    return [...losses.map(({ loss }) => loss), growth, ...rollouts].filter(({ pods }) => pods.length > 0);
  }

  /** Call after changing `free`. */
  sortNodes(): void {
    const emptiness = this.#emptiness;
    for (const node of this.nodes) emptiness[node] = this.replicasFitting(node);
    this.nodes.sort((a, b) => emptiness[b] - emptiness[a] || a - b);
    this.#evaluations += 10 * this.nodes.length;
  }

  /** Mean replicas that fit on the node, counting the resources that it has. */
  replicasFitting(node: number): number {
    const { resources, requested, reserve } = this.problem;
    let available = Number.MAX_SAFE_INTEGER;
    for (let k = 0, at = node * resources; k < requested; k++, at++)
      if (reserve.capacity[at] > 0)
        available = Math.min(available, (this.free[at] - this.taken[at]) * this.#weight[k]);
    return available;
  }

  run(scenario: Scenario, order: Order, makeRoom?: MakeRoom): Run {
    const { lost } = scenario;
    const bound: [Pod, number][] = [];
    const tryAll = (waiting: readonly Pod[], last?: MakeRoom): Pod[] =>
      waiting.filter((pod) => {
        const allows = this.#filterOf(pod, lost);
        let node = this.#choose(pod, allows, order);
        if (node < 0 && last) node = last(pod, allows);
        if (node < 0) return true;
        this.#take(pod, node, 1);
        bound.push([pod, node]);
        return false;
      });
    for (const pod of this.residents[lost] ?? []) this.#count(pod, lost, -1);
    let pending = this.#queue(scenario, order);
    // A pod that was bound may satisfy the affinity or spread constraint of one before it.
    for (let before = Number.POSITIVE_INFINITY; pending.length > 0 && pending.length < before; ) {
      before = pending.length;
      pending = tryAll(pending, makeRoom);
    }
    for (const [pod, node] of bound) this.#take(pod, node, -1);
    for (const pod of this.residents[lost] ?? []) this.#count(pod, lost, 1);
    return { bound, pending };
  }

  /** False only if no order and no choice of nodes binds all pods. A search that takes too long says yes. */
  mayBind({ lost, pods }: Scenario): boolean {
    const { resources, demand, reserve } = this.problem;
    const limit = this.#evaluations + MOST_EXHAUSTIVE;
    const fits = ({ workload }: Pod, node: number): boolean =>
      demand
        .subarray(workload * resources, (workload + 1) * resources)
        .every((amount, k) => amount <= this.free[node * resources + k] - this.taken[node * resources + k]);
    // The order matters only to rules about other pods.
    const isOrdered = pods.some(({ workload }) => reserve.filters[workload].length > 0);
    const bind = (waiting: readonly Pod[]): boolean =>
      waiting.length === 0 ||
      this.#evaluations > limit ||
      [...new Set(isOrdered ? waiting : waiting.slice(-1))].some((pod) => {
        const allows = this.#filterOf(pod, lost);
        this.#evaluations += 50 + 10 * this.nodes.length;
        return this.nodes
          .filter((node) => fits(pod, node) && allows(node))
          .some((node) => {
            this.#take(pod, node, 1);
            const isBound = bind(waiting.toSpliced(waiting.lastIndexOf(pod), 1));
            this.#take(pod, node, -1);
            return isBound;
          });
      });
    for (const pod of this.residents[lost] ?? []) this.#count(pod, lost, -1);
    const isPossible = bind(pods);
    for (const pod of this.residents[lost] ?? []) this.#count(pod, lost, 1);
    return isPossible;
  }

  /** The work units since the last call. */
  takeWork(): number {
    const work = this.#evaluations / EVALUATIONS_PER_UNIT;
    this.#evaluations = 0;
    return work;
  }

  #queue(scenario: Scenario, order: Order): readonly Pod[] {
    const { pods } = scenario;
    if (!followsScheduler(order)) return order === 'cautious' ? pods : pods.toReversed();
    const isRestricted = restrictedIn(scenario);
    if (typeof order === 'number') {
      const random = new Rng(Math.imul(order + 1, 0x9e3779b1));
      const ranked = pods.map((pod) => ({ pod, rank: random.below(1000) + (isRestricted(pod) ? 500 : 0) }));
      return ranked.sort((a, b) => a.rank - b.rank).map(({ pod }) => pod);
    }
    const others = pods.filter((pod) => !isRestricted(pod)).reverse();
    const isLate = (_: Pod, i: number): boolean => (i + 1) % LATE_EVERY === 0;
    return [
      ...others.filter((pod, i) => !isLate(pod, i)),
      ...pods.filter(isRestricted),
      ...others.filter(isLate),
    ];
  }

  #choose({ workload, leastShare }: Pod, allows: (node: number) => boolean, order: Order): number {
    const { nodes } = this;
    const emptiness = this.#emptiness;
    const isScored = followsScheduler(order);
    const sign = order === 'tight' ? -1 : 1;
    let best = -1;
    let bestScore = Number.NEGATIVE_INFINITY;
    let i = 0;
    for (; i < nodes.length && (best < 0 || i < COMPARED || sign < 0); i++) {
      const node = nodes[i];
      if (emptiness[node] < leastShare || (!isScored && sign > 0 && emptiness[node] <= bestScore)) break;
      let score = this.#schedulerScore(workload, node);
      if (!isScored && score > Number.NEGATIVE_INFINITY) score = sign * this.replicasFitting(node);
      if (score <= bestScore || !allows(node)) continue;
      best = node;
      bestScore = score;
    }
    this.#evaluations += 16 + i;
    return best;
  }

  /** The share of the node that stays free, less the weight of the workload's replicas in its zone. −∞ if the pod does not fit. */
  #schedulerScore(workload: number, node: number): number {
    const { resources, demand, location } = this.problem;
    let score = 0;
    for (let k = 0, at = node * resources; k < resources; k++, at++) {
      const left = this.free[at] - this.taken[at] - demand[workload * resources + k];
      if (left < 0) return Number.NEGATIVE_INFINITY;
      if (this.#ranking[at] > 0) score += left * this.#ranking[at];
    }
    return this.#zones > 0
      ? score - REPLICA_IN_ZONE * this.#inZone[workload * this.#zones + location[node]]
      : score;
  }

  #filterOf({ workload, allowed }: Pod, lost: number): (node: number) => boolean {
    const filters = this.problem.reserve.filters[workload];
    if (filters.length > 0) this.#evaluations += 20;
    return (node) => {
      if (node === lost || allowed[node] !== 1) return false;
      for (const filter of filters) if (!this.#passes(filter, node)) return false;
      return true;
    };
  }

  #passes(filter: PodFilter, node: number): boolean {
    const { tallies } = this.problem.reserve;
    if (filter.kind === 'affinity') {
      const isFirst = filter.self === 1 && filter.tallies.every((tally) => this.#counts[tally].size === 0);
      return filter.tallies.every((tally) => {
        const domain = tallies[tally].domainOf[node];
        return domain >= 0 && (isFirst || this.#counts[tally].has(domain));
      });
    }
    const { domainOf } = tallies[filter.tally];
    const counts = this.#counts[filter.tally];
    if (filter.kind === 'anti-affinity') return !counts.has(domainOf[node]);
    // The pods that every domain must have, so that the skew allows one more here.
    const needed = (counts.get(domainOf[node]) ?? 0) + filter.self - filter.maxSkew;
    if (domainOf[node] < 0 || needed <= 0) return domainOf[node] >= 0;
    const domains = this.#domainsIn(domainOf);
    if (counts.size < domains || domains < filter.minDomains) return false;
    for (const count of counts.values()) if (count < needed) return false;
    return true;
  }

  /** A lost node keeps its domain. */
  #domainsIn(domainOf: Int32Array): number {
    const domains =
      this.#domains.get(domainOf) ?? new Set(this.nodes.map((n) => domainOf[n]).filter((d) => d >= 0)).size;
    if (!this.#domains.has(domainOf)) this.#evaluations += 2 * this.nodes.length;
    this.#domains.set(domainOf, domains);
    return domains;
  }

  #take(pod: Pod, node: number, count: 1 | -1): void {
    const { resources, demand } = this.problem;
    for (let k = 0; k < resources; k++)
      this.taken[node * resources + k] += count * demand[pod.workload * resources + k];
    this.#count(pod, node, count);
  }

  #count({ workload }: Pod, node: number, count: 1 | -1): void {
    if (this.#zones > 0) this.#inZone[workload * this.#zones + this.problem.location[node]] += count;
    for (const tally of this.#talliesOf[workload]) {
      const domain = this.problem.reserve.tallies[tally].domainOf[node];
      const sum = (this.#counts[tally].get(domain) ?? 0) + count;
      if (sum > 0 && domain >= 0) this.#counts[tally].set(domain, sum);
      else this.#counts[tally].delete(domain);
      this.#evaluations += 3;
    }
  }
}

function followsScheduler(order: Order): boolean {
  return order === 'crowding' || typeof order === 'number';
}
