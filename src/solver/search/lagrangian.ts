import { type Problem, released } from '../../model/problem.ts';
import { pinnedNodes } from '../levels.ts';

/**
 * The linear relaxation of the final placement, with capacity per node and resource and a cost per move:
 *
 *   min Σ_n P_n y_n + α Σ_{w,n} a_{w,n}
 *   Σ_n (h_{w,n} + a_{w,n}) = R_w          every replica of workload w ends somewhere: stays (h) or arrives (a);
 *                                          w ranges over movable workloads; pinned replicas reduce C
 *   Σ_w (s_{w,n,k} h_{w,n} + r_{w,k} a_{w,n}) ≤ C_{n,k} y_n,   0 ≤ h_{w,n} ≤ count_{w,n} y_n,   Σ a ≤ maxMoves
 *                                          s are the requests of a running replica, r those of a new copy
 *
 * The multipliers are a few vectors λ_q ≥ 0 of money per unit of each resource. For any λ and any μ ≥ 0 (money per move beyond α),
 * with π_w = α + μ + min_q λ_q·r_w as the price of having a replica somewhere, no arrival pays off on any node at
 * any vector, so the dual function is at least
 *
 *   Σ_w π_w R_w − μ maxMoves + Σ_n min(0, P_n − V_n),
 *   V_n = min_q [ λ_q·C_n + Σ_w max(0, π_w − λ_q·s_{w,n}) count_{w,n} ]
 *
 * (no min for a node that keeps a pinned replica). Every plan is a solution of the relaxation, so this is a bound on
 * price + α · moves. The multipliers are found by a subgradient method in floating point; `lagrangianBound` then evaluates
 * them exactly.
 */
export interface Multipliers {
  readonly count: number;
  /** Money units per unit of a resource, [vector * resources + resource]. */
  readonly rate: Float64Array;
  /** μ, money units. */
  readonly perMove: number;
}

/** The choices of the relaxation at given multipliers, which guide the search. */
export interface DualChoice {
  /** The vector of each node, [node]. */
  readonly vectorOf: Uint8Array;
  /** The vector of each workload: the one that is cheapest for it, [workload]. */
  readonly cheapestVector: Uint8Array;
  /** Money units that a replica is worth at λ, [workload * count + vector]. */
  readonly cost: Float64Array;
  /** P_n − V_n in money units. The relaxation empties a node where this is positive, [node]. */
  readonly loss: Float64Array;
}

/** The data of the relaxation. */
export class Relaxation {
  readonly problem: Problem;
  readonly alpha: number;
  readonly pinned: Uint8Array;
  /** C: capacity, or the use at the start if that is higher, less the use of pinned replicas. */
  readonly available: Float64Array;
  /** Replicas that may move, [workload]. */
  readonly movers: Int32Array;

  constructor(problem: Problem, alpha: number) {
    this.problem = problem;
    this.alpha = alpha;
    this.pinned = pinnedNodes(problem);
    const { resources, open, use, groupMovable, groupWorkload, groupNode, groupCount } = problem;
    this.movers = new Int32Array(problem.workloads);
    // A node that admits no arrivals can hold only its current use.
    this.available = problem.capacity.map((amount, i) =>
      open[Math.floor(i / resources)] ? Math.max(amount, use[i]) : use[i],
    );
    for (let group = 0; group < problem.groups; group++) {
      const w = groupWorkload[group];
      if (groupMovable[group]) {
        this.movers[w] += groupCount[group];
        continue;
      }
      for (let k = 0; k < resources; k++)
        this.available[groupNode[group] * resources + k] -= released(problem, group, k) * groupCount[group];
    }
  }
}

export interface DualPoint {
  value: number;
  /** A subgradient by vector and resource, μ last. */
  slope: Float64Array;
  choice: DualChoice;
}

/**
 * The dual function in floating point.
 * @param given the vector of each node, which need not be the best: then the function is concave in the multipliers
 */
export function evaluateDual(
  relaxation: Relaxation,
  multipliers: Multipliers,
  given?: Uint8Array,
): DualPoint {
  const { problem } = relaxation;
  const point: DualPoint = {
    value: -multipliers.perMove * problem.maxMoves,
    slope: new Float64Array(multipliers.count * problem.resources + 1),
    choice: {
      vectorOf: new Uint8Array(problem.nodes),
      cheapestVector: new Uint8Array(problem.workloads),
      cost: new Float64Array(problem.workloads * multipliers.count),
      loss: new Float64Array(problem.nodes),
    },
  };
  point.slope[multipliers.count * problem.resources] = -problem.maxMoves;
  placeAll(relaxation, multipliers, point);
  const kept = given
    ? keepGiven(relaxation, multipliers, point, given)
    : keepNodes(relaxation, multipliers, point);
  letStay(relaxation, multipliers, point, kept);
  return point;
}

/** Σ_w π_w R_w: every replica at its cheapest vector. */
function placeAll(
  { problem, alpha, movers }: Relaxation,
  { count: Q, rate, perMove }: Multipliers,
  point: DualPoint,
): void {
  const { workloads, resources: K, demand } = problem;
  const { cost, cheapestVector } = point.choice;
  for (let w = 0; w < workloads; w++) {
    for (let q = 0; q < Q; q++) {
      for (let k = 0; k < K; k++) cost[w * Q + q] += rate[q * K + k] * demand[w * K + k];
      if (cost[w * Q + q] < cost[w * Q + cheapestVector[w]]) cheapestVector[w] = q;
    }
    point.value += (alpha + perMove + cost[w * Q + cheapestVector[w]]) * movers[w];
    point.slope[Q * K] += movers[w];
    for (let k = 0; k < K; k++) point.slope[cheapestVector[w] * K + k] += movers[w] * demand[w * K + k];
  }
}

/** Σ_n min(0, P_n − V_n). @returns 1 where the node stays, [node] */
function keepNodes(relaxation: Relaxation, multipliers: Multipliers, point: DualPoint): Uint8Array {
  const { problem, alpha, available } = relaxation;
  const { nodes, resources: K, groupMovable, groupWorkload, groupNode, groupCount } = problem;
  const { count: Q, rate, perMove } = multipliers;
  const { cost, cheapestVector, vectorOf } = point.choice;
  const staying = costOfStaying(problem, multipliers, cost);
  const earned = new Float64Array(nodes * Q);
  for (let n = 0, cell = 0; n < nodes; n++)
    for (let q = 0; q < Q; q++, cell++)
      for (let k = 0; k < K; k++) earned[cell] += rate[q * K + k] * available[n * K + k];
  for (let group = 0; group < problem.groups; group++) {
    const w = groupWorkload[group];
    if (!groupMovable[group]) continue;
    const worth = alpha + perMove + cost[w * Q + cheapestVector[w]];
    for (let q = 0; q < Q; q++)
      earned[groupNode[group] * Q + q] += Math.max(0, worth - staying(group, q)) * groupCount[group];
  }
  const own = new Float64Array(nodes);
  for (let n = 0; n < nodes; n++) {
    for (let q = 1; q < Q; q++) if (earned[n * Q + q] < earned[n * Q + vectorOf[n]]) vectorOf[n] = q;
    own[n] = earned[n * Q + vectorOf[n]];
  }
  return keepEarning(relaxation, point, own);
}

/** The same with the multipliers of the nodes given. */
function keepGiven(
  relaxation: Relaxation,
  multipliers: Multipliers,
  point: DualPoint,
  given: Uint8Array,
): Uint8Array {
  const { problem, alpha, available } = relaxation;
  const { nodes, resources: K, groupMovable, groupWorkload, groupNode, groupCount } = problem;
  const { count: Q, rate, perMove } = multipliers;
  const { cost, cheapestVector, vectorOf } = point.choice;
  const staying = costOfStaying(problem, multipliers, cost);
  vectorOf.set(given);
  const own = new Float64Array(nodes);
  for (let n = 0; n < nodes; n++)
    for (let k = 0; k < K; k++) own[n] += rate[given[n] * K + k] * available[n * K + k];
  for (let group = 0; group < problem.groups; group++) {
    const [w, n] = [groupWorkload[group], groupNode[group]];
    const profit = alpha + perMove + cost[w * Q + cheapestVector[w]] - staying(group, given[n]);
    if (profit > 0 && groupMovable[group]) own[n] += profit * groupCount[group];
  }
  return keepEarning(relaxation, point, own);
}

/** @param earned V_n, [node] */
function keepEarning(
  { problem, pinned, available }: Relaxation,
  point: DualPoint,
  earned: Float64Array,
): Uint8Array {
  const { nodes, resources: K, price, closed } = problem;
  const { vectorOf, loss } = point.choice;
  const kept = new Uint8Array(nodes);
  for (let n = 0; n < nodes; n++) {
    if (closed[n]) continue;
    loss[n] = price[n] - earned[n];
    if (!pinned[n] && loss[n] >= 0) continue;
    kept[n] = 1;
    point.value += loss[n];
    for (let k = 0; k < K; k++) point.slope[vectorOf[n] * K + k] -= available[n * K + k];
  }
  return kept;
}

/** Corrects the subgradient for the replicas that stay on kept nodes. */
function letStay(
  { problem, alpha }: Relaxation,
  multipliers: Multipliers,
  { slope, choice: { cost, cheapestVector, vectorOf } }: DualPoint,
  kept: Uint8Array,
): void {
  const { resources: K, demand, groupMovable, groupWorkload, groupNode, groupCount } = problem;
  const { count: Q, perMove } = multipliers;
  const staying = costOfStaying(problem, multipliers, cost);
  for (let group = 0; group < problem.groups; group++) {
    const n = groupNode[group];
    if (!kept[n]) continue;
    const w = groupWorkload[group];
    if (
      !groupMovable[group] ||
      alpha + perMove + cost[w * Q + cheapestVector[w]] <= staying(group, vectorOf[n])
    )
      continue;
    slope[Q * K] -= groupCount[group];
    for (let k = 0; k < K; k++) {
      slope[cheapestVector[w] * K + k] -= groupCount[group] * demand[w * K + k];
      slope[vectorOf[n] * K + k] += groupCount[group] * released(problem, group, k);
    }
  }
}

/**
 * The cost of a replica that stays, at a vector. Its requests may differ from those of a new copy.
 * @param cost of new copies, [workload * count + vector]
 * @param rounded the rounding that `cost` had
 */
export function costOfStaying(
  { release, resources, groupWorkload }: Problem,
  { count, rate }: Multipliers,
  cost: Float64Array,
  rounded = (value: number) => value,
): (group: number, vector: number) => number {
  if (!release) return (group, vector) => cost[groupWorkload[group] * count + vector];
  return (group, vector) => rounded(product(rate, vector, release, group, resources));
}

/** The dot product of a row of amounts and a price vector. */
export function product(
  rate: Float64Array,
  vector: number,
  amounts: Float64Array,
  row: number,
  resources: number,
): number {
  let sum = 0;
  for (let k = 0; k < resources; k++) sum += rate[vector * resources + k] * amounts[row * resources + k];
  return sum;
}
