/**
 * The cost function of the built-in policies, in the form of the iDynamics paper's equations (3) and (4): the sum of
 * weight × distance over all pairs of a calling and a called replica. A call's weight is divided evenly among its
 * pairs.
 */
import type { Problem } from '../../model/problem.ts';
import type { Placement } from './placement.ts';

/** A non-negative distance from a caller's place to a callee's. A place is a node or a location. */
export interface Distances {
  /** The place of each node, [node]. */
  readonly placeOf: Int32Array;
  readonly places: number;
  between(caller: number, callee: number): number;
}

/** Distances are cached in a table up to this many pairs of places. */
const MAX_CACHED_PAIRS = 4_000_000;

export class Links {
  /** The neighbours, each with the weight of one pair of replicas, [workload]. */
  readonly #links: readonly (readonly Neighbour[])[];
  readonly #distances: Distances;
  /** The distances by [caller * places + callee], and their transpose. Undefined if there are too many places. */
  readonly #rows: Float64Array | undefined;
  readonly #columns: Float64Array | undefined;

  /** @param neighbours of each workload in both directions, with the call's weight as `stress` */
  constructor({ replicas }: Problem, neighbours: readonly Neighbour[][], distances: Distances) {
    this.#distances = distances;
    this.#links = neighbours.map((list, own) =>
      list.map((link) => ({
        ...link,
        stress: link.stress / (replicas[own] * replicas[link.workload]),
      })),
    );
    const { places, between } = distances;
    if (places * places > MAX_CACHED_PAIRS) return;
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

  /** The cost of one replica of a workload on a node. */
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

  /** `at` for every node, [node]. */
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

  /** The cost of the whole placement. */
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

  /** The cost of the calls between one replica of `workload` on `node` and one of `other` on `otherNode`. */
  pair(workload: number, node: number, other: number, otherNode: number): number {
    let sum = 0;
    for (const link of this.#links[workload])
      if (link.workload === other)
        sum +=
          link.stress * (link.isCalled ? this.#between(node, otherNode) : this.#between(otherNode, node));
    return sum;
  }

  /** Adds the weighted distance to a partner's place to the sum of every place. */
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
  /** Bytes per second between all replicas of the two: the paper's equation (1). */
  readonly stress: number;
  /** Whether the neighbour is the callee. */
  readonly isCalled: boolean;
}
