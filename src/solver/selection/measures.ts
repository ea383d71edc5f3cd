/** What is added up where the capacity of several nodes is pooled. */
import type { SelectionModel } from './master.ts';

/**
 * The size, in mean replicas, of the requests or the room that start at a position. If some replicas fit on a node,
 * their sizes add up to no more than the size of its room.
 */
export type Measure = (amounts: Float64Array, at: number) => number;

/** Nodes have different shapes if their ratios of two resources differ by this factor. */
const LEAST_CONTRAST = 1.5;
/** Each blend slows the location search as a further resource would. */
const MOST_BLENDS = 2;

/** One measure for each scarce resource, the scarcest first. */
export function scarceResourcesOf({ subproblems }: SelectionModel): Measure[] {
  const { resources, unit } = subproblems[0].classes;
  return resources.map((k, r) => (amounts, at) => amounts[at + k] / unit[r]);
}

/**
 * Blends min(x, t · y) of the two scarcest resources. Without them, a pool with nodes of several shapes would combine
 * the spare CPU of one node with the spare memory of another. Only a ratio t between those of the nodes adds anything.
 * @param pools the sets of nodes whose capacity is pooled
 */
export function blendsOf(model: SelectionModel, pools: readonly (readonly number[])[]): Measure[] {
  const { problem, shapes } = model.fleet;
  const [x, y] = scarceResourcesOf(model);
  if (!y) return [];
  const ratioOf = (amounts: Float64Array, at: number): number => x(amounts, at) / y(amounts, at);
  const ranges = pools
    .map((nodes) => nodes.map((node) => ratioOf(problem.capacity, node * problem.resources)))
    .map((ratios) => ratios.filter((ratio) => !Number.isNaN(ratio)))
    .map((ratios) => ({
      low: ratios.reduce((low, ratio) => Math.min(low, ratio), Infinity),
      high: ratios.reduce((high, ratio) => Math.max(high, ratio), 0),
    }))
    .filter(({ low, high }) => high > LEAST_CONTRAST * low);
  const between = shapes
    .map(({ demand, count }) => ({
      ratio: ratioOf(demand, 0),
      volume: count * (x(demand, 0) + y(demand, 0)),
    }))
    .filter(({ ratio }) => ranges.some(({ low, high }) => low < ratio && ratio < high));
  return quantilesOf(between).map((ratio) => {
    const blend: Measure = (amounts, at) => Math.min(x(amounts, at), ratio * y(amounts, at));
    const total = shapes.reduce((sum, { demand, count }) => sum + count * blend(demand, 0), 0);
    const mean = total / problem.movableReplicas;
    return (amounts, at) => blend(amounts, at) / mean;
  });
}

/** The distinct ratios in the middle of `MOST_BLENDS` equal parts of the volume. */
function quantilesOf(replicas: readonly { ratio: number; volume: number }[]): number[] {
  const total = replicas.reduce((sum, { volume }) => sum + volume, 0);
  const ratios = new Set<number>();
  let passed = 0;
  for (const { ratio, volume } of replicas.toSorted((a, b) => a.ratio - b.ratio)) {
    const before = Math.round((MOST_BLENDS * passed) / total);
    passed += volume;
    if (Math.round((MOST_BLENDS * passed) / total) > before) ratios.add(ratio);
  }
  return [...ratios];
}
