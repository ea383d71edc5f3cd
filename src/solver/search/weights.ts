import type { Problem } from '../../model/problem.ts';
import type { DualChoice, Multipliers } from './lagrangian.ts';

/** Prices from the relaxation that guide the search. No bound depends on them. */
export class Weights {
  /** Money units per unit of each resource: the mean over the nodes, and a little where that is 0, [resource]. */
  readonly resource: Float64Array;
  /** Mean request of a replica in resources that count, 0 in others, [resource]. */
  readonly mean: Float64Array;
  /** The requests of one replica, in money units, [workload]. */
  readonly size: Float64Array;
  readonly vectors: number;
  /** The vector of each node, [node]. */
  readonly vectorOf: Uint8Array;
  /** The reduced cost of keeping a node, in money units. Positive means that it should be emptied, [node]. */
  readonly loss: Float64Array;
  readonly #cost: Float64Array;
  readonly #perMove: number;
  readonly #vectorsFor = new Map<number, number[]>();

  constructor(
    problem: Problem,
    multipliers: Multipliers,
    alpha: number,
    { vectorOf, cost, loss }: DualChoice,
  ) {
    this.vectors = multipliers.count;
    this.vectorOf = vectorOf;
    this.loss = loss;
    this.#cost = cost;
    this.#perMove = alpha + multipliers.perMove;
    this.resource = meanRates(problem, multipliers, vectorOf);
    this.mean = meanRequests(problem, this.resource);
    this.size = Float64Array.from({ length: problem.workloads }, (_, w) =>
      worth(this.resource, problem.demand, w),
    );
  }

  /** The price vectors, the cheapest for the workload first. */
  vectorsFor(workload: number): readonly number[] {
    let order = this.#vectorsFor.get(workload);
    if (!order) {
      const cost = (vector: number) => this.#cost[workload * this.vectors + vector];
      order = Array.from({ length: this.vectors }, (_, vector) => vector).sort(
        (a, b) => cost(a) - cost(b) || a - b,
      );
      this.#vectorsFor.set(workload, order);
    }
    return order;
  }

  /** The gain from evicting a replica from a node, net of the move, in money units. */
  relief(workload: number, node: number): number {
    const at = workload * this.vectors;
    return (
      this.#cost[at + this.vectorOf[node]] - this.#cost[at + this.vectorsFor(workload)[0]] - this.#perMove
    );
  }
}

/** The worth of a row of amounts, [row * resources + resource]. */
export function worth(resource: Float64Array, amounts: Float64Array, row: number): number {
  let sum = 0;
  for (let k = 0; k < resource.length; k++) sum += resource[k] * amounts[row * resource.length + k];
  return sum;
}

/** A resource without a price still gets this share of the total, so that best fit does not ignore it. */
const LEAST_SHARE = 0.02;

function meanRates(
  { nodes, resources, capacity, price }: Problem,
  { rate }: Multipliers,
  vectorOf: Uint8Array,
): Float64Array {
  const total = new Float64Array(resources);
  const paid = new Float64Array(resources);
  let money = 0;
  for (let n = 0; n < nodes; n++) {
    money += price[n];
    for (let k = 0; k < resources; k++) {
      total[k] += capacity[n * resources + k];
      paid[k] += rate[vectorOf[n] * resources + k] * capacity[n * resources + k];
    }
  }
  return paid.map((sum, k) => (total[k] > 0 ? Math.max(sum, LEAST_SHARE * money) / total[k] : 0));
}

function meanRequests(
  { workloads, resources, demand, replicas }: Problem,
  resource: Float64Array,
): Float64Array {
  const mean = new Float64Array(resources);
  const all = replicas.reduce((sum, count) => sum + count, 0);
  for (let w = 0; w < workloads; w++) {
    for (let k = 0; k < resources; k++)
      if (resource[k] > 0) mean[k] += (demand[w * resources + k] * replicas[w]) / all;
  }
  return mean;
}
