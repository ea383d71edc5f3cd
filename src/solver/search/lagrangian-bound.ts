import { costOfStaying, type Multipliers, product, type Relaxation } from './lagrangian.ts';

/** All sums stay below this many steps, so doubles hold them exactly. */
const MOST_STEPS = 2 ** 51;
const MOST_SCALE = 2 ** 40;
/** Allowance for the rounding error of a dot product over at most 64 resources. */
const ROUNDING = 1e-12;

/**
 * The lower bound on price + α · moves that the multipliers prove, in money units (formulas in `lagrangian.ts`).
 *
 * All terms are rounded to whole steps in the safe direction: prices and requests down, the value of capacity up. Then
 * Σ_w h_w ⌊λ·r_w⌋ ≤ ⌈λ·capacity⌉ for every set that fits, so the bound holds for any λ and μ, in exact arithmetic.
 */
export function lagrangianBound(relaxation: Relaxation, multipliers: Multipliers): number {
  const { problem, alpha, pinned, available, movers } = relaxation;
  const {
    nodes,
    workloads,
    resources,
    demand,
    price,
    closed,
    groupWorkload,
    groupNode,
    groupCount,
    groupMovable,
  } = problem;
  const { count, rate } = multipliers;
  const scale = scaleOf(relaxation, multipliers);
  const down = (value: number) => Math.floor(value * scale * (1 - ROUNDING));
  const up = (value: number) => Math.ceil(value * scale * (1 + ROUNDING));
  const perMove = Math.max(0, Math.round(multipliers.perMove * scale));
  const disruption = Math.floor(alpha * scale) + perMove;

  const cost = new Float64Array(workloads * count);
  const worth = new Float64Array(workloads);
  let bound = -perMove * problem.maxMoves;
  for (let w = 0; w < workloads; w++) {
    let least = Number.POSITIVE_INFINITY;
    for (let q = 0; q < count; q++) {
      cost[w * count + q] = down(product(rate, q, demand, w, resources));
      least = Math.min(least, cost[w * count + q]);
    }
    worth[w] = disruption + least;
    bound += worth[w] * movers[w];
  }
  const earned = Float64Array.from({ length: nodes * count }, (_, cell) =>
    up(product(rate, cell % count, available, Math.floor(cell / count), resources)),
  );
  const staying = costOfStaying(problem, multipliers, cost, down);
  for (let group = 0; group < problem.groups; group++) {
    const w = groupWorkload[group];
    if (!groupMovable[group]) continue;
    for (let q = 0; q < count; q++) {
      const profit = Math.max(0, worth[w] - staying(group, q));
      earned[groupNode[group] * count + q] += profit * groupCount[group];
    }
  }
  for (let n = 0; n < nodes; n++) {
    if (closed[n]) continue;
    let most = Number.POSITIVE_INFINITY;
    for (let q = 0; q < count; q++) most = Math.min(most, earned[n * count + q]);
    const loss = Math.floor(price[n] * scale) - most;
    if (pinned[n] || loss < 0) bound += loss;
  }
  return Math.max(0, Math.ceil(bound / scale));
}

/** Steps in a money unit: a power of two, so that scaling itself rounds nothing. */
function scaleOf({ problem, alpha, available }: Relaxation, { count, rate, perMove }: Multipliers): number {
  let size = 1 + perMove * problem.maxMoves;
  for (let n = 0; n < problem.nodes; n++) size += problem.price[n];
  for (let q = 0; q < count; q++) {
    for (let w = 0; w < problem.workloads; w++)
      size +=
        2 * (alpha + perMove + product(rate, q, problem.demand, w, problem.resources)) * problem.replicas[w];
    for (let n = 0; n < problem.nodes; n++) size += product(rate, q, available, n, problem.resources);
  }
  return Math.min(MOST_SCALE, 2 ** Math.floor(Math.log2(MOST_STEPS / size)));
}
