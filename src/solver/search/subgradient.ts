import { type DualPoint, evaluateDual, type Multipliers, type Relaxation } from './lagrangian.ts';
import type { DualPrices } from './prices.ts';

/** The most price vectors. Nodes with a similar ratio of resources share one. */
const MOST_VECTORS = 6;

/** The share of a price that the most extreme node shapes shift from their plentiful resource to their scarce one. */
const TILT = 0.1;

/** The duals of `prices.ts`, tilted per node shape. Equal vectors would be a ridge that the subgradient cannot leave. */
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
  const all = sumOf(available, K);
  const [first, second] = Array.from({ length: K }, (_, k) => k)
    .filter((k) => total[k] > 0)
    .sort(
      (a, b) =>
        duals.resource[b] * total[b] - duals.resource[a] * total[a] ||
        total[b] / all[b] - total[a] / all[a] ||
        a - b,
    );
  if (second === undefined) return { count: 1, shapeOf: new Uint8Array(nodes), pair: [first, first] };
  const ratio = (n: number) => available[n * K + second] / (available[n * K + first] || 1);
  const sorted = Array.from({ length: nodes }, (_, n) => ratio(n)).sort((a, b) => a - b);
  const cuts = new Set(
    Array.from({ length: MOST_VECTORS - 1 }, (_, i) => sorted[Math.floor(((i + 1) * nodes) / MOST_VECTORS)]),
  );
  cuts.delete(sorted[0]);
  const list = [...cuts];
  return {
    count: list.length + 1,
    pair: [first, second],
    shapeOf: Uint8Array.from({ length: nodes }, (_, n) => list.filter((cut) => ratio(n) >= cut).length),
  };
}

/** Rounds of reassigning nodes to vectors, and subgradient steps per round. */
const ROUNDS = 4;
const STEPS = 80;
/** Initial step lengths, as a share of Polyak's step towards a target a tenth above the bound. */
const FIRST_LENGTH = 0.005;
const LENGTH = 0.002;
/** A round ends after so many halvings of the step length; so many steps without progress cause one. */
const HALVINGS = 6;
const IDLE = 10;
/** The weight of the newest subgradient in the search direction. */
const NEWEST = 0.3;
/** The smallest relative gain that counts as progress. */
const RISE = 0.00005;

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
  let given: Uint8Array = shapeOf;
  let steps = 0;
  for (let round = 0; round < ROUNDS; round++) {
    const found = climb(relaxation, multipliers, given, round === 0 ? FIRST_LENGTH : LENGTH);
    steps += found.steps;
    multipliers = found.multipliers;
    given = evaluateDual(relaxation, multipliers).choice.vectorOf;
  }
  return { multipliers, steps };
}

export interface Improved {
  readonly multipliers: Multipliers;
  readonly steps: number;
}

/** A deflected subgradient method (Camerini, Fratta, Maffioli, On improving relaxation methods by modified gradient techniques, 1975). */
function climb(relaxation: Relaxation, first: Multipliers, given: Uint8Array, firstLength: number): Improved {
  const units = unitsOf(relaxation, first);
  let [best, at] = [first, first];
  let most = Number.NEGATIVE_INFINITY;
  let direction: Float64Array | undefined;
  let [idle, halvings, step] = [0, 0, 0];
  for (; step < STEPS && halvings < HALVINGS; step++) {
    const point: DualPoint = evaluateDual(relaxation, at, given);
    idle = point.value > most + Math.abs(most) * RISE ? 0 : idle + 1;
    if (point.value > most) [most, best] = [point.value, at];
    if (idle > IDLE) {
      [at, direction, idle] = [best, undefined, 0];
      halvings += 1;
      continue;
    }
    const { slope } = point;
    direction = direction
      ? direction.map((value, i) => (1 - NEWEST) * value + NEWEST * slope[i])
      : slope.slice();
    const next = moveAlong(at, direction, units, (firstLength * Math.abs(most)) / 2 ** halvings);
    if (!next) break;
    at = next;
  }
  return { multipliers: best, steps: step };
}

/** The scale of each multiplier's constraint, which normalizes the steps; 0 keeps the multiplier fixed. */
function unitsOf(
  { problem: { resources, use, maxMoves } }: Relaxation,
  { count, perMove }: Multipliers,
): Float64Array {
  const total = sumOf(use, resources);
  const units = Float64Array.from({ length: count * resources + 1 }, (_, i) => total[i % resources]);
  // μ stays 0 when `maxMoves` cannot bind.
  units[count * resources] = perMove > 0 ? maxMoves : 0;
  return units;
}

function sumOf(amounts: Float64Array, resources: number): Float64Array {
  const total = new Float64Array(resources);
  for (let i = 0; i < amounts.length; i++) total[i % resources] += amounts[i];
  return total;
}

/** The multipliers after one step; undefined if the direction is zero. */
function moveAlong(
  { count, rate, perMove }: Multipliers,
  direction: Float64Array,
  units: Float64Array,
  rise: number,
): Multipliers | undefined {
  const last = rate.length;
  const value = (i: number) => (i < last ? rate[i] : perMove);
  let norm = 0;
  for (let i = 0; i <= last; i++)
    if (units[i] > 0 && (value(i) > 0 || direction[i] > 0)) norm += (direction[i] / units[i]) ** 2;
  if (norm === 0) return undefined;
  const moved = (i: number) =>
    units[i] > 0 ? Math.max(0, value(i) + ((rise / norm) * direction[i]) / units[i] ** 2) : value(i);
  return { count, rate: rate.map((_, i) => moved(i)), perMove: moved(last) };
}
