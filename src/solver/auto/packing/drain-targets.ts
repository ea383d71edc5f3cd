import type { Packing } from './packing.ts';

/** Nodes with room that the rules may refuse for one replica, before its node is given up. */
const MOST_REFUSALS = 400;
/** The emptiest nodes among which a replica gets the one that stays best balanced. */
const COMPARED = 64;

/** The open nodes that may take the replicas of the greedy drain, the fullest first. */
export class DrainTargets {
  readonly #packing: Packing;
  readonly #nodes: number[];
  /** Free capacity in units of `Replicas.load`, [node]. */
  readonly #free: Float64Array;

  constructor(packing: Packing) {
    this.#packing = packing;
    this.#free = packing.problem.price.map((_, node) => this.#freeOn(node));
    this.#nodes = packing.open.members.toSorted((a, b) => this.#free[a] - this.#free[b] || a - b);
  }

  /** @returns the node that took the replica */
  moveToFullest(replica: number): number | undefined {
    const packing = this.#packing;
    const { amounts, moved, load } = packing.replicas;
    const { free, problem } = packing;
    const { resources } = problem;
    const nodes = this.#nodes;
    const row = moved[replica];
    const first = this.#positionOf(load[replica] * (1 - 1e-9));
    let [at, refusals, taker] = [first, 0, -1];
    for (; at < nodes.length && taker < 0 && refusals < MOST_REFUSALS; at++) {
      let k = 0;
      while (k < resources && amounts[row + k] <= free[nodes[at] * resources + k]) k++;
      if (k < resources || !packing.admits(replica, nodes[at])) continue;
      if (packing.tryMove(replica, nodes[at])) taker = nodes[at];
      else refusals += 1;
    }
    packing.evaluations += (at - first) / 4;
    if (taker < 0) return undefined;
    this.update(taker);
    return taker;
  }

  /**
   * As kube-scheduler does, this prefers the node that keeps the largest share of its scarcest resource.
   * @param leaving nodes that are about to be emptied too
   * @returns the node that took the replica
   */
  moveToEmptiest(replica: number, leaving: ReadonlySet<number>): number | undefined {
    const packing = this.#packing;
    const nodes = this.#nodes;
    const ranked: { node: number; share: number }[] = [];
    let at = nodes.length;
    while (at > 0 && ranked.length < COMPARED) {
      const node = nodes[--at];
      const share = leaving.has(node) ? -1 : this.#shareLeft(replica, node);
      if (share >= 0 && packing.admits(replica, node)) ranked.push({ node, share });
    }
    packing.evaluations += nodes.length - at;
    const taker = ranked.sort((a, b) => b.share - a.share).find(({ node }) => packing.tryMove(replica, node));
    if (taker) this.update(taker.node);
    return taker?.node;
  }

  /** Negative if the replica does not fit. */
  #shareLeft(replica: number, node: number): number {
    const { free, problem, replicas } = this.#packing;
    const { resources, capacity } = problem;
    let least = 1;
    for (let k = 0, at = node * resources; k < problem.requested; k++, at++) {
      const amount = replicas.amounts[replicas.moved[replica] + k];
      if (amount > 0) least = Math.min(least, (free[at] - amount) / capacity[at]);
    }
    return least;
  }

  /** Call after a node was opened, closed or changed. */
  update(node: number): void {
    const at = this.#nodes.indexOf(node, this.#positionOf(this.#free[node]));
    if (at >= 0) this.#nodes.splice(at, 1);
    this.#free[node] = this.#freeOn(node);
    if (this.#packing.open.has(node)) this.#nodes.splice(this.#positionOf(this.#free[node]), 0, node);
    this.#packing.evaluations += 10 + this.#nodes.length / 200;
  }

  /** The position of the first node with at least this much free capacity. */
  #positionOf(free: number): number {
    let [low, high] = [0, this.#nodes.length];
    while (low < high) {
      const middle = (low + high) >> 1;
      if (this.#free[this.#nodes[middle]] < free) low = middle + 1;
      else high = middle;
    }
    return low;
  }

  #freeOn(node: number): number {
    const { free, replicas } = this.#packing;
    const { scarcity } = replicas;
    return scarcity.reduce((sum, each, k) => sum + each * Math.max(0, free[node * scarcity.length + k]), 0);
  }
}
