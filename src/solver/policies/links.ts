import type { Problem } from '../../model/problem.ts';
import type { Placement } from './placement.ts';

/** What it costs that a caller is in one place and a callee in another: 0 or more. */
export interface Distances {
  /** Nodes in the same place are alike, [node]. */
  readonly placeOf: Int32Array;
  readonly places: number;
  between(caller: number, callee: number): number;
}

/** Pairs of places up to which distances are kept in a table. */
const MOST_PAIRS = 4_000_000;

/**
 * Σ over calls, over pairs of a calling and a called replica, of weight × distance: the form of the paper's equations (3) and
 * (4). The weight of a call is spread evenly over its pairs of replicas.
 */
export class Links {
  /** With the weight of one pair of replicas, [workload]. */
  readonly #links: readonly (readonly Neighbour[])[];
  readonly #distances: Distances;
  /** [caller * places + callee], and the other way round; undefined where there are too many. */
  readonly #rows: Float64Array | undefined;
  readonly #columns: Float64Array | undefined;

  /** @param neighbours with the weight of each call as its stress, in both directions, [workload] */
  constructor({ replicas }: Problem, neighbours: readonly Neighbour[][], distances: Distances) {
    this.#distances = distances;
    this.#links = neighbours.map((list, own) =>
      list.map((link) => ({
        ...link,
        stress: link.stress / (replicas[own] * replicas[link.workload]),
      })),
    );
    const { places, between } = distances;
    if (places * places > MOST_PAIRS) return;
    this.#rows = new Float64Array(places * places);
    this.#columns = new Float64Array(places * places);
    for (let i = 0; i < places; i++)
      for (let j = 0; j < places; j++)
        this.#columns[j * places + i] = this.#rows[i * places + j] = between(i, j);
  }

  /** Workloads that a workload calls, or is called by. */
  neighboursOf(workload: number): readonly Neighbour[] {
    return this.#links[workload];
  }

  /** What one replica of a workload costs on a node. */
  at(placement: Placement, workload: number, node: number): number {
    let sum = 0;
    for (const { workload: other, stress, isCalled } of this.#links[workload]) {
      const [nodes, counts] = [placement.nodesOf(other), placement.countsOf(other)];
      for (let i = 0; i < nodes.length; i++)
        sum +=
          stress * counts[i] * (isCalled ? this.#between(node, nodes[i]) : this.#between(nodes[i], node));
      placement.work += nodes.length / 100;
    }
    return sum;
  }

  /** The same on every node, [node]. */
  everywhere(placement: Placement, workload: number): Float64Array {
    const { placeOf, places } = this.#distances;
    const sums = new Float64Array(places);
    for (const { workload: other, stress, isCalled } of this.#links[workload]) {
      const [nodes, counts] = [placement.nodesOf(other), placement.countsOf(other)];
      for (let i = 0; i < nodes.length; i++) this.#add(sums, stress * counts[i], placeOf[nodes[i]], isCalled);
      placement.work += (nodes.length * places) / 800;
    }
    placement.work += placeOf.length / 800;
    const costs = new Float64Array(placeOf.length);
    for (let node = 0; node < costs.length; node++) costs[node] = sums[placeOf[node]];
    return costs;
  }

  /** Of the whole placement. */
  total(placement: Placement): number {
    let sum = 0;
    for (const [workload, links] of this.#links.entries()) {
      if (links.length === 0) continue;
      const counts = placement.countsOf(workload);
      for (const [i, node] of placement.nodesOf(workload).entries())
        sum += counts[i] * this.at(placement, workload, node);
    }
    // Each pair has been counted from both sides.
    return sum / 2;
  }

  /** What one pair of replicas of two workloads costs, the first on one node and the second on another. */
  pair(workload: number, node: number, other: number, otherNode: number): number {
    let sum = 0;
    for (const link of this.#links[workload])
      if (link.workload === other)
        sum +=
          link.stress * (link.isCalled ? this.#between(node, otherNode) : this.#between(otherNode, node));
    return sum;
  }

  /** Adds what it costs everywhere that a partner is in one place. */
  #add(sums: Float64Array, weight: number, partner: number, isCalled: boolean): void {
    const table = isCalled ? this.#columns : this.#rows;
    const { between } = this.#distances;
    const first = partner * sums.length;
    if (table) for (let place = 0; place < sums.length; place++) sums[place] += weight * table[first + place];
    else
      for (let place = 0; place < sums.length; place++)
        sums[place] += weight * (isCalled ? between(place, partner) : between(partner, place));
  }

  #between(caller: number, callee: number): number {
    const { placeOf, places, between } = this.#distances;
    const [i, j] = [placeOf[caller], placeOf[callee]];
    return this.#rows ? this.#rows[i * places + j] : between(i, j);
  }
}

/** A workload that another one calls, or is called by. */
export interface Neighbour {
  readonly workload: number;
  /** Bytes per second over all their replicas together: the paper's equation (1). */
  readonly stress: number;
  /** Whether it is the one that is called. */
  readonly isCalled: boolean;
}
