/**
 * Evaluates the dual function L(λ, μ) of `lagrangian.ts`, which defines the symbols, in integer arithmetic. The
 * result is a proved bound, whatever rounding errors the search for the multipliers made.
 *
 * Money is scaled to integer ticks, and every term is rounded in the safe direction: prices and the value of
 * requests down, the value of capacity up. Then Σ ⌊λ·r⌋ ≤ ⌈λ·C⌉ for every set of replicas that fits a node, so the
 * bound stays valid.
 */
import { costOfStaying, type Multipliers, product, type Relaxation } from './lagrangian.ts';

/** All sums stay below this many ticks, so doubles hold them exactly. */
const MAX_TICKS = 2 ** 51;
const MAX_SCALE = 2 ** 40;
/** Allowance for the rounding error of a dot product over at most 64 resources. */
const ROUNDING = 1e-12;

/** The lower bound on price + α · moves that the multipliers prove, in money units. */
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
  const moveCost = Math.floor(alpha * scale) + perMove;

  const cost = new Float64Array(workloads * count);
  const pi = new Float64Array(workloads);
  // Σ_w π_w R_w − μ maxMoves
  let bound = -perMove * problem.maxMoves;
  for (let w = 0; w < workloads; w++) {
    let cheapest = Number.POSITIVE_INFINITY;
    for (let q = 0; q < count; q++) {
      cost[w * count + q] = down(product(rate, q, demand, w, resources));
      cheapest = Math.min(cheapest, cost[w * count + q]);
    }
    pi[w] = moveCost + cheapest;
    bound += pi[w] * movers[w];
  }
  // V_nq, [node * count + vector]
  const valueAt = Float64Array.from({ length: nodes * count }, (_, cell) =>
    up(product(rate, cell % count, available, Math.floor(cell / count), resources)),
  );
  const stayCost = costOfStaying(problem, multipliers, cost, down);
  for (let group = 0; group < problem.groups; group++) {
    const w = groupWorkload[group];
    if (!groupMovable[group]) continue;
    for (let q = 0; q < count; q++) {
      const gain = Math.max(0, pi[w] - stayCost(group, q));
      valueAt[groupNode[group] * count + q] += gain * groupCount[group];
    }
  }
  // Σ_n min(0, P_n − V_n)
  for (let n = 0; n < nodes; n++) {
    if (closed[n]) continue;
    let nodeValue = Number.POSITIVE_INFINITY;
    for (let q = 0; q < count; q++) nodeValue = Math.min(nodeValue, valueAt[n * count + q]);
    const reducedCost = Math.floor(price[n] * scale) - nodeValue;
    if (pinned[n] || reducedCost < 0) bound += reducedCost;
  }
  return Math.max(0, Math.ceil(bound / scale));
}

/** Ticks per money unit. It is a power of two, so that scaling itself rounds nothing. */
function scaleOf({ problem, alpha, available }: Relaxation, { count, rate, perMove }: Multipliers): number {
  let magnitude = 1 + perMove * problem.maxMoves;
  for (let n = 0; n < problem.nodes; n++) magnitude += problem.price[n];
  for (let q = 0; q < count; q++) {
    for (let w = 0; w < problem.workloads; w++)
      magnitude +=
        2 * (alpha + perMove + product(rate, q, problem.demand, w, problem.resources)) * problem.replicas[w];
    for (let n = 0; n < problem.nodes; n++) magnitude += product(rate, q, available, n, problem.resources);
  }
  return Math.min(MAX_SCALE, 2 ** Math.floor(Math.log2(MAX_TICKS / magnitude)));
}
