/**
 * Finds good multipliers for the Lagrangian relaxation by subgradient ascent. `lagrangian.ts` defines the dual
 * function, the price vectors λ and the price per move μ. A node's shape is its ratio of the two most expensive
 * resources.
 */

import type { DualPrices } from './covering-duals.ts';
import { type DualPoint, evaluateDual, type Multipliers, type Relaxation } from './lagrangian.ts';

/** The most price vectors. Nodes of similar shape share one. */
const MAX_VECTORS = 6;

/** The share of a resource's price that the most extreme shapes shift to the other resource at the start. */
const TILT = 0.1;

/**
 * Starts every price vector at the duals of `covering-duals.ts`, tilted by node shape. With equal vectors the dual
 * function is on a ridge that the subgradient cannot leave.
 */
export function initialMultipliers(
  { problem }: Relaxation,
  { count, pair }: Shapes,
  duals: DualPrices,
  alpha: number,
): Multipliers {
  const { resources: K, use } = problem;
  const total = sumOf(use, K);
  const rate = Float64Array.from({ length: count * K }, (_, i) => duals.resource[i % K]);
  if (count > 1) {
    const [first, second] = pair;
    for (let q = 0; q < count; q++) {
      const share = TILT * (1 - (2 * q) / (count - 1));
      const [from, to] = share > 0 ? [first, second] : [second, first];
      const shifted = Math.abs(share) * rate[q * K + from];
      rate[q * K + from] -= shifted;
      rate[q * K + to] += (shifted * total[from]) / total[to];
    }
  }
  return { count, rate, perMove: Math.max(0, duals.move - alpha) };
}

/** A division of the nodes into `count` classes by shape. */
export interface Shapes {
  readonly count: number;
  /** The class of each node, by rising ratio of the second resource of `pair` to the first, [node]. */
  readonly shapeOf: Uint8Array;
  /** The two resources that cost most. */
  readonly pair: readonly [number, number];
}

/** Divides the nodes into classes of equal size by their ratio of the two most expensive resources. */
export function shapesOf({ problem, available }: Relaxation, duals: DualPrices): Shapes {
  const { nodes, resources: K, use } = problem;
  const total = sumOf(use, K);
  const capacity = sumOf(available, K);
  const [first, second] = Array.from({ length: K }, (_, k) => k)
    .filter((k) => total[k] > 0)
    .sort(
      (a, b) =>
        duals.resource[b] * total[b] - duals.resource[a] * total[a] ||
        total[b] / capacity[b] - total[a] / capacity[a] ||
        a - b,
    );
  if (second === undefined) return { count: 1, shapeOf: new Uint8Array(nodes), pair: [first, first] };
  const ratio = (n: number) => available[n * K + second] / (available[n * K + first] || 1);
  const sorted = Array.from({ length: nodes }, (_, n) => ratio(n)).sort((a, b) => a - b);
  const quantiles = new Set(
    Array.from({ length: MAX_VECTORS - 1 }, (_, i) => sorted[Math.floor(((i + 1) * nodes) / MAX_VECTORS)]),
  );
  quantiles.delete(sorted[0]);
  const thresholds = [...quantiles];
  return {
    count: thresholds.length + 1,
    pair: [first, second],
    shapeOf: Uint8Array.from({ length: nodes }, (_, n) => thresholds.filter((cut) => ratio(n) >= cut).length),
  };
}

/** Rounds of reassigning nodes to vectors, and subgradient steps per round. */
const ROUNDS = 4;
const STEPS = 80;
/** The gain that a step aims at, as a share of the best bound so far (Polyak's rule), in the first and in later rounds. */
const FIRST_TARGET_GAIN = 0.005;
const TARGET_GAIN = 0.002;
/** The step is halved after more than STALL_STEPS steps without progress. A round ends after MAX_HALVINGS halvings. */
const MAX_HALVINGS = 6;
const STALL_STEPS = 10;
/** The weight of the newest subgradient in the search direction. */
const NEWEST_WEIGHT = 0.3;
/** The smallest relative gain that counts as progress. */
const MIN_PROGRESS = 0.00005;

/**
 * Improves the multipliers. The dual function is concave only once each node has a fixed vector, so this alternates as
 * k-means does: it optimizes the vectors, then reassigns the nodes.
 */
export function improveMultipliers(
  relaxation: Relaxation,
  first: Multipliers,
  { shapeOf }: Shapes,
): Improved {
  let multipliers = first;
  let vectorOf: Uint8Array = shapeOf;
  let steps = 0;
  for (let round = 0; round < ROUNDS; round++) {
    const found = ascend(relaxation, multipliers, vectorOf, round === 0 ? FIRST_TARGET_GAIN : TARGET_GAIN);
    steps += found.steps;
    multipliers = found.multipliers;
    vectorOf = evaluateDual(relaxation, multipliers).choice.vectorOf;
  }
  return { multipliers, steps };
}

/** The multipliers found, and the number of subgradient steps taken. */
export interface Improved {
  readonly multipliers: Multipliers;
  readonly steps: number;
}

/** A deflected subgradient method (Camerini, Fratta, Maffioli, On improving relaxation methods by modified gradient techniques, 1975). */
function ascend(
  relaxation: Relaxation,
  first: Multipliers,
  vectorOf: Uint8Array,
  gainShare: number,
): Improved {
  const scales = scalesOf(relaxation, first);
  let [best, current] = [first, first];
  let bestValue = Number.NEGATIVE_INFINITY;
  let direction: Float64Array | undefined;
  let [stalled, halvings, step] = [0, 0, 0];
  for (; step < STEPS && halvings < MAX_HALVINGS; step++) {
    const point: DualPoint = evaluateDual(relaxation, current, vectorOf);
    stalled = point.value > bestValue + Math.abs(bestValue) * MIN_PROGRESS ? 0 : stalled + 1;
    if (point.value > bestValue) [bestValue, best] = [point.value, current];
    if (stalled > STALL_STEPS) {
      [current, direction, stalled] = [best, undefined, 0];
      halvings += 1;
      continue;
    }
    // Averaging with the previous direction damps the zigzag of the plain subgradient.
    const { slope } = point;
    direction = direction
      ? direction.map((value, i) => (1 - NEWEST_WEIGHT) * value + NEWEST_WEIGHT * slope[i])
      : slope.slice();
    const next = takeStep(current, direction, scales, (gainShare * Math.abs(bestValue)) / 2 ** halvings);
    if (!next) break;
    current = next;
  }
  return { multipliers: best, steps: step };
}

/** The total amount in each multiplier's constraint, which normalizes the steps. A 0 keeps the multiplier fixed. */
function scalesOf(
  { problem: { resources, use, maxMoves } }: Relaxation,
  { count, perMove }: Multipliers,
): Float64Array {
  const total = sumOf(use, resources);
  const scales = Float64Array.from({ length: count * resources + 1 }, (_, i) => total[i % resources]);
  // μ stays 0 when `maxMoves` cannot bind.
  scales[count * resources] = perMove > 0 ? maxMoves : 0;
  return scales;
}

/** Sums [node * resources + resource] over the nodes. */
function sumOf(amounts: Float64Array, resources: number): Float64Array {
  const total = new Float64Array(resources);
  for (let i = 0; i < amounts.length; i++) total[i % resources] += amounts[i];
  return total;
}

/**
 * Takes one step, projected onto λ, μ ≥ 0. Returns undefined if the direction is zero.
 * @param targetGain the rise of the dual function that the step would give if the function were linear
 */
function takeStep(
  { count, rate, perMove }: Multipliers,
  direction: Float64Array,
  scales: Float64Array,
  targetGain: number,
): Multipliers | undefined {
  const last = rate.length;
  const value = (i: number) => (i < last ? rate[i] : perMove);
  let norm = 0;
  for (let i = 0; i <= last; i++)
    if (scales[i] > 0 && (value(i) > 0 || direction[i] > 0)) norm += (direction[i] / scales[i]) ** 2;
  if (norm === 0) return undefined;
  const moved = (i: number) =>
    scales[i] > 0 ? Math.max(0, value(i) + ((targetGain / norm) * direction[i]) / scales[i] ** 2) : value(i);
  return { count, rate: rate.map((_, i) => moved(i)), perMove: moved(last) };
}
