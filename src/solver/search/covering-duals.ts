/**
 * A first guess for the multipliers of `lagrangian.ts`, from a simpler covering program that pools all capacity:
 *
 *    minimize  Σ_n P_n y_n + α Σ_n c_n (1 − y_n)
 *    (λ_k)     Σ_n C_nk y_n ≥ U_k                 for every resource k
 *    (μ)       Σ_n c_n (1 − y_n) ≤ maxMoves
 *
 * y_n is 1 if node n is in use in the end, P_n is its price, and α is the cost of a move. c_n counts its replicas
 * at the start, which must all move if it is emptied. C_nk is its capacity, or its use at the start if that is
 * higher, and U_k is the total use. Pinned nodes have y = 1 and closed ones y = 0.
 *
 * The subgradient method maximizes the Lagrangian dual over λ ≥ 0 and μ ≥ 0:
 *
 *    Σ_k λ_k U_k − μ maxMoves + Σ_n min(P_n − Σ_k λ_k C_nk, (α + μ) c_n)
 *
 * A point is an array with λ by resource, then μ. The result only guides the search, and no bound depends on it.
 */
import type { Problem } from '../../model/problem.ts';
import { pinnedNodes } from '../costs/levels.ts';
import { initialProgress } from '../costs/progress.ts';

export interface DualPrices {
  /** λ, in money units per unit of a resource, [resource]. */
  readonly resource: Float64Array;
  /** α + μ, in money units. */
  readonly move: number;
}

/** The constants of the covering program. */
interface CoveringProgram {
  readonly problem: Problem;
  /** α. It is 0 under the lexicographic objective. */
  readonly alpha: number;
  readonly pinned: Uint8Array;
  /** C, [node * resources + resource]. */
  readonly available: Float64Array;
  /** c, [node]. */
  readonly hosted: Int32Array;
  /** U, [resource]. */
  readonly use: Float64Array;
}

function coveringProgram(problem: Problem, alpha: number): CoveringProgram {
  const { nodes, resources, capacity, use, open } = problem;
  const { hosted } = initialProgress(problem);
  const total = new Float64Array(resources);
  const available = new Float64Array(nodes * resources);
  for (let i = 0; i < available.length; i++) {
    total[i % resources] += use[i];
    available[i] = open[Math.floor(i / resources)] ? Math.max(capacity[i], use[i]) : use[i];
  }
  return { problem, alpha, pinned: pinnedNodes(problem), available, hosted, use: total };
}

/** Steps of the subgradient method. */
const STEPS = 400;
const STALL_STEPS = 12;

/**
 * Finds nearly optimal multipliers. After STALL_STEPS steps without progress, it returns to the best point and
 * halves the step.
 */
export function dualPrices(problem: Problem, alpha: number): DualPrices {
  const program = coveringProgram(problem, alpha);
  const { resources } = problem;
  let best: Point = { value: Number.NEGATIVE_INFINITY, subgradient: new Float64Array(resources + 1) };
  let bestMultipliers = new Float64Array(resources + 1);
  const multipliers = startOf(program);
  let stepLength = 1;
  for (let step = 0, stalled = 0; step < STEPS; step++) {
    const point = evaluateAt(program, multipliers);
    if (point.value > best.value) {
      best = point;
      bestMultipliers = multipliers.slice();
      stalled = 0;
    } else if (++stalled === STALL_STEPS) {
      stepLength /= 2;
      stalled = 0;
      multipliers.set(bestMultipliers);
    }
    takeStep(program, multipliers, stalled === 0 ? best : point, stepLength);
  }
  return { resource: bestMultipliers.subarray(0, resources), move: alpha + bestMultipliers[resources] };
}

/** The value of the Lagrangian and its subgradient. */
interface Point {
  value: number;
  subgradient: Float64Array;
}

/** The starting point: the best one that prices a single resource, at a quantile of the nodes' prices per unit. */
function startOf(program: CoveringProgram): Float64Array {
  const { resources, nodes, price } = program.problem;
  const zero = new Float64Array(resources + 1);
  let best = zero;
  let bestValue = evaluateAt(program, zero).value;
  for (let k = 0; k < resources; k++) {
    const rates: number[] = [];
    for (let n = 0; n < nodes; n++)
      if (program.available[n * resources + k] > 0)
        rates.push(price[n] / program.available[n * resources + k]);
    rates.sort((a, b) => a - b);
    for (let quantile = 1; quantile < 32; quantile++) {
      const multipliers = zero.slice();
      multipliers[k] = rates[Math.floor((rates.length * quantile) / 32)] ?? 0;
      const { value } = evaluateAt(program, multipliers);
      if (value > bestValue) [bestValue, best] = [value, multipliers];
    }
  }
  return best.slice();
}

function evaluateAt(
  { problem, alpha, pinned, available, hosted, use }: CoveringProgram,
  multipliers: Float64Array,
): Point {
  const { nodes, resources, price, closed, maxMoves } = problem;
  const subgradient = new Float64Array(resources + 1);
  subgradient.set(use);
  subgradient[resources] = -maxMoves;
  let value = -multipliers[resources] * maxMoves;
  for (let k = 0; k < resources; k++) value += multipliers[k] * use[k];
  for (let n = 0; n < nodes; n++) {
    if (closed[n]) continue;
    let kept = price[n];
    for (let k = 0; k < resources; k++) kept -= multipliers[k] * available[n * resources + k];
    const emptied = (alpha + multipliers[resources]) * hosted[n];
    if (pinned[n] || kept < emptied) {
      value += kept;
      for (let k = 0; k < resources; k++) subgradient[k] -= available[n * resources + k];
    } else {
      value += emptied;
      subgradient[resources] += hosted[n];
    }
  }
  return { value, subgradient };
}

/** One subgradient step, with each multiplier scaled by the size of its constraint. */
function takeStep(
  { problem, use }: CoveringProgram,
  multipliers: Float64Array,
  { subgradient }: Point,
  stepLength: number,
): void {
  const { resources, price, maxMoves } = problem;
  const totalPrice = price.reduce((sum, value) => sum + value, 0);
  for (let k = 0; k <= resources; k++) {
    const total = k < resources ? use[k] : maxMoves;
    if (total === 0) continue;
    multipliers[k] = Math.max(
      0,
      multipliers[k] + (stepLength * 0.5 * totalPrice * subgradient[k]) / (total * total),
    );
  }
}
