/**
 * Random changes that bring callers and callees together. A proposal is built on free capacity and the measure of calls
 * alone, which is cheap. `Changes.reassign` then asks the rules about the few that gain.
 */
import { mayArrive, type Problem } from '../../model/problem.ts';
import type { IsFixed } from '../core/group-finder.ts';
import type { Rng } from '../core/rng.ts';
import { sum } from '../core/sum.ts';
import type { Changes, Move, Reassignment } from './changes.ts';
import { type Locality, MISSED_LIMIT } from './locality.ts';

/** One proposal in so many exchanges nodes, moves whole workloads, or only repacks a location. */
const ONE_IN = { exchange: 40, gather: 20, repack: 8 };
/** The random candidates among which a node, or a replica to displace, is chosen. */
const SAMPLE = 4;
/** The most replicas that are gathered at once. */
const MOST_GATHERED = 12;

export interface Proposal {
  readonly replicas: readonly Reassignment[];
  /** The change in the measure of calls. */
  readonly change: number;
}

export class Proposals {
  readonly #problem: Problem;
  readonly #changes: Changes;
  readonly #locality: Locality;
  readonly #rng: Rng;
  readonly #isFixed: IsFixed | undefined;
  /** The capacity that the proposal takes, [node * resources + resource]. */
  readonly #taken: Float64Array;
  /** The nodes that a plan may empty or open, and those of them with the same price and number of replicas, [node]. */
  readonly #exchangeable: readonly number[];
  readonly #equals: (readonly number[] | undefined)[] = [];
  #proposal: Reassignment[] = [];
  #lifted: Move[] = [];
  /** The replicas of the proposal that have no node yet. */
  #homeless: Reassignment[] = [];
  #heat = 0;

  constructor(problem: Problem, changes: Changes, locality: Locality, rng: Rng, isFixed?: IsFixed) {
    this.#problem = problem;
    this.#changes = changes;
    this.#locality = locality;
    this.#rng = rng;
    this.#isFixed = isFixed;
    this.#taken = new Float64Array(problem.capacity.length);
    const classes = changes.equalNodes([...problem.kept.keys()].filter((node) => !problem.kept[node]));
    this.#exchangeable = classes.flat();
    for (const nodes of classes) for (const node of nodes) this.#equals[node] = nodes;
  }

  /**
   * A proposal that keeps the spread and changes the measure of calls by at most `allowed`, if this draw finds one.
   * @param heat the size of the noise in its choices
   * @param keepsRoom whether every node must keep the free capacity that it has
   */
  draw(allowed: number, heat: number, keepsRoom: boolean): Proposal | undefined {
    const { groupWorkload, resources } = this.#problem;
    const locality = this.#locality;
    const before = locality.total;
    this.#heat = heat;
    const isExchange = !this.#isFixed && !keepsRoom && this.#rng.below(ONE_IN.exchange) === 0;
    const isBuilt = isExchange ? this.#exchange() : this.#approach();
    const proposal = this.#proposal;
    this.#changes.work += 0.25 + proposal.length + locality.takeWork();
    if (proposal.length === 0) return undefined;
    const change = locality.total - before;
    let isGood =
      isBuilt &&
      change <= allowed &&
      proposal.every(({ group }) => locality.spread.holds(groupWorkload[group]));
    for (const { group, from, to } of proposal) {
      locality.shift(groupWorkload[group], to, from);
      for (let k = 0; k < resources; k++) {
        if (keepsRoom && (this.#taken[from * resources + k] > 0 || this.#taken[to * resources + k] > 0))
          isGood = false;
        this.#taken[from * resources + k] = this.#taken[to * resources + k] = 0;
      }
    }
    [this.#proposal, this.#lifted, this.#homeless] = [[], [], []];
    return isGood ? { replicas: proposal.filter(({ from, to }) => from !== to), change } : undefined;
  }

  /** Sends one moving replica, or all of its workload and of a partner, to or near another node. */
  #approach(): boolean {
    const { groupWorkload, location } = this.#problem;
    const move = this.#any(this.#changes.arrivals[this.#anyTarget()] ?? []);
    if (!move || !this.#isFree(move)) return false;
    const [workload, from] = [groupWorkload[move[0]], move[1]];
    if (this.#rng.below(ONE_IN.gather) === 0) return this.#gather(workload) && this.#placeHomeless([]);
    const target = this.#targetFor(workload);
    if (target === from || !this.#mayEnd(move[0], target)) return false;
    if (!this.#locality.spread.allows(workload, from, target) && this.#rng.below(ONE_IN.repack) > 0)
      return false;
    const isWorthIt =
      location[from] === location[target]
        ? this.#heat > 0 && this.#rng.below(ONE_IN.repack) === 0
        : this.#locality.difference(workload, from, target) < 2 * this.#heat;
    return isWorthIt && this.#send(this.#lift(move), target) && this.#placeHomeless([]);
  }

  /** A limit is met only once all replicas are near, so single moves show no gain on the way there. */
  #gather(workload: number): boolean {
    const { groupWorkload, location, roundTrip, longestRoundTrip } = this.#problem;
    const anchor = this.#targetFor(workload);
    const distance = (node: number): number => {
      const time = roundTrip(location[anchor], location[node]);
      return time < 0 ? longestRoundTrip + 1 : time;
    };
    const partner = this.#any(this.#locality.partners[workload]);
    const moves = [workload, ...(partner !== undefined && this.#rng.below(2) ? [partner] : [])]
      .flatMap((each) => this.#changes.movesOf[each].slice(0, MOST_GATHERED))
      .filter((move) => this.#isFree(move) && location[move[1]] !== location[anchor]);
    return moves
      .map((move) => this.#lift(move))
      .every((replica) => {
        const { group, from } = replica;
        let nearest = from;
        for (let i = 0; i < 2 * SAMPLE && nearest !== anchor; i++) {
          const node = i === 0 ? anchor : this.#anyTarget();
          const isAllowed =
            this.#mayEnd(group, node) && this.#locality.spread.allows(groupWorkload[group], from, node);
          if (isAllowed && distance(node) < distance(nearest)) nearest = node;
        }
        return this.#send(replica, nearest);
      });
  }

  /** Empties one or two nodes that stay, and uses others with the same price and replicas in their place. */
  #exchange(): boolean {
    const changes = this.#changes;
    const { price, groupNode } = this.#problem;
    const first = this.#anyTarget();
    const drawn = this.#rng.below(2)
      ? [this.#any(this.#equals[first]?.filter((node) => !changes.isUsed(node)) ?? [])]
      : Array.from({ length: 3 }, () => this.#any(this.#exchangeable));
    const nodes = [...new Set([first, ...drawn])].filter((node) => node !== undefined);
    const [closed, opened] = [true, false].map((isUsed) =>
      nodes.filter((node) => changes.isUsed(node) === isUsed),
    );
    const isBalanced = (of: (node: number) => number): boolean => sum(closed.map(of)) === sum(opened.map(of));
    if (
      !this.#equals[first] ||
      !isBalanced((node) => price[node]) ||
      !isBalanced((node) => changes.residents[node])
    )
      return false;
    for (const node of opened) for (const move of changes.movesFrom(node)) this.#put(this.#lift(move), node);
    for (const node of closed) {
      const arrivals = changes.arrivals[node].filter(([group]) => !opened.includes(groupNode[group]));
      const staying = changes.stayingOn(node).map((group): Move => [group, node, 1]);
      for (const move of [...arrivals, ...staying]) this.#homeless.push(this.#lift(move));
    }
    this.#homeless.sort((a, b) => changes.size[b.group] - changes.size[a.group]);
    return this.#placeHomeless(opened, closed);
  }

  /** Puts a replica on a node, and displaces as many of the node's arrivals as that takes. */
  #send(replica: Reassignment, target: number): boolean {
    const { groupWorkload } = this.#problem;
    const arrivals = this.#changes.arrivals[target];
    while (!this.#fits(replica.group, target)) {
      let [found, least]: [Move | undefined, number] = [undefined, Infinity];
      for (let i = 0; i < SAMPLE; i++) {
        const move = this.#any(arrivals);
        if (!move || !this.#isFree(move)) continue;
        const cost = this.#cost(groupWorkload[move[0]], target, replica.from);
        if (cost < least) [found, least] = [move, cost];
      }
      if (!found) return false;
      this.#homeless.push(this.#lift(found));
    }
    this.#put(replica, target);
    return true;
  }

  /** Puts each homeless replica on the best node with room, among those that the proposal frees and a few others. */
  #placeHomeless(opened: readonly number[], closed: readonly number[] = []): boolean {
    if (this.#homeless.length === 0) return true;
    const nodes = [...opened];
    for (const { from } of this.#proposal) if (!nodes.includes(from)) nodes.push(from);
    for (let i = 0; i < SAMPLE; i++) nodes.push(this.#anyTarget());
    return this.#homeless.every((replica) => {
      const { group, from } = replica;
      let [found, least] = [-1, Infinity];
      for (const node of nodes) {
        if (!this.#fits(group, node) || closed.includes(node) || !this.#mayEnd(group, node)) continue;
        const cost = this.#cost(this.#problem.groupWorkload[group], from, node);
        if (cost < least) [found, least] = [node, cost];
      }
      if (found >= 0) this.#put(replica, found);
      return found >= 0;
    });
  }

  #cost(workload: number, from: number, to: number): number {
    const penalty = this.#locality.spread.allows(workload, from, to) ? 0 : MISSED_LIMIT;
    return this.#locality.difference(workload, from, to) + this.#heat * this.#rng.exponential() + penalty;
  }

  /** Half of the time a node of one of the workload's partners, and otherwise any node that stays. */
  #targetFor(workload: number): number {
    const { groupStart, groupNode } = this.#problem;
    const partner = this.#rng.below(2) ? this.#any(this.#locality.partners[workload]) : undefined;
    if (partner === undefined) return this.#anyTarget();
    const home =
      groupNode[groupStart[partner] + this.#rng.below(groupStart[partner + 1] - groupStart[partner])];
    const node = this.#changes.isTarget(home) ? home : this.#any(this.#changes.movesOf[partner])?.[1];
    return node !== undefined && this.#changes.isTarget(node) ? node : this.#anyTarget();
  }

  #lift(move: Move): Reassignment {
    const [group, from, slot] = move;
    const replica = { group, from, slot, to: from };
    this.#lifted.push(move);
    this.#proposal.push(replica);
    this.#book(group, from, -1);
    return replica;
  }

  #put(replica: Reassignment, node: number): void {
    this.#locality.shift(this.#problem.groupWorkload[replica.group], replica.from, node);
    replica.to = node;
    this.#book(replica.group, node, 1);
  }

  #book(group: number, node: number, by: 1 | -1): void {
    const { demand, resources, groupWorkload } = this.#problem;
    for (let k = 0; k < resources; k++)
      this.#taken[node * resources + k] += by * demand[groupWorkload[group] * resources + k];
  }

  #fits(group: number, node: number): boolean {
    const { demand, resources, groupWorkload } = this.#problem;
    const { free } = this.#changes;
    for (let k = 0, at = node * resources; k < resources; k++, at++)
      if (demand[groupWorkload[group] * resources + k] > Math.max(0, free[at] - this.#taken[at]))
        return false;
    return true;
  }

  #mayEnd(group: number, node: number): boolean {
    return node !== this.#problem.groupNode[group] && mayArrive(this.#problem, group, node);
  }

  #isFree(move: Move): boolean {
    return (
      !this.#lifted.includes(move) && this.#changes.isTarget(move[1]) && !this.#isFixed?.(move[0], move[1])
    );
  }

  #anyTarget(): number {
    return this.#any(this.#changes.targets) ?? 0;
  }

  #any<Item>(items: readonly Item[]): Item | undefined {
    return items.length > 0 ? items[this.#rng.below(items.length)] : undefined;
  }
}
