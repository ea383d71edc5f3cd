/**
 * Σ nodes[column] · count + moves · (the plan's moves) + slots · (its slots) ≥ least, for every plan that moves
 * something. No coefficient is negative, so more nodes never break it.
 */
export interface Inequality {
  readonly nodes: Float64Array;
  readonly moves: number;
  readonly slots: number;
  readonly least: number;
  /** Whether it compares room with requests, so that packing needs some slack in it. */
  readonly isCapacity: boolean;
  /** Whether it also holds without any one node whose loss the reserve covers. */
  readonly survivesLoss?: boolean;
}

/** The left side at a point: counts by column, then moves, then slots. */
export function activity({ nodes, moves, slots }: Inequality, point: ArrayLike<number>): number {
  let total = moves * point[nodes.length] + slots * point[nodes.length + 1];
  for (let c = 0; c < nodes.length; c++) total += nodes[c] * point[c];
  return total;
}
