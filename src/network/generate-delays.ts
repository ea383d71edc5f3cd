/** Draws a seeded random number in [low, high). */
export type Uniform = (low: number, high: number) => number;

/** The parameters of iDynamics' Algorithm 2, in whole milliseconds. */
export interface DelayRange {
  /** `bl` */
  baseMilliseconds: number;
  /** `mal` */
  additionalMilliseconds: number;
}

/**
 * Algorithm 2 of iDynamics ("Generate Cross-Node Delay Matrix"): the delay from node i to node j is
 * ⌊(bl + U(0, mal) · |i−j| / N) · U(0.5, 1.5)⌋, and 0 from a node to itself. So it lies in
 * [⌊bl / 2⌋, ⌊1.5 (bl + mal · |i−j| / N)⌋].
 * @param symmetric whether only i < j is drawn and holds both ways; the paper draws every direction on its own
 * @returns N × N whole milliseconds, one way, row by row
 */
export function generateDelays(
  uniform: Uniform,
  nodes: number,
  { baseMilliseconds, additionalMilliseconds }: DelayRange,
  symmetric: boolean,
): Float64Array {
  return drawMatrix(nodes, symmetric, (distance) => {
    const additional = uniform(0, additionalMilliseconds);
    return Math.floor((baseMilliseconds + additional * distance) * uniform(0.5, 1.5));
  });
}

/** The range of link bandwidths, in whole Mbit/s. */
export interface BandwidthRange {
  baseMegabitsPerSecond: number;
  /** The largest reduction by distance, which is at most the base. */
  reductionMegabitsPerSecond: number;
}

/**
 * Bandwidths by analogy with Algorithm 2, since the paper gives no algorithm for them. From node i to node j it is
 * max(1, ⌊(base − U(0, reduction) · |i−j| / N) · U(0.5, 1.5)⌋).
 * @returns N × N whole Mbit/s, row by row; 0 from a node to itself
 */
export function generateBandwidths(
  uniform: Uniform,
  nodes: number,
  { baseMegabitsPerSecond, reductionMegabitsPerSecond }: BandwidthRange,
  symmetric: boolean,
): Float64Array {
  return drawMatrix(nodes, symmetric, (distance) => {
    const reduction = uniform(0, reductionMegabitsPerSecond);
    return Math.max(1, Math.floor((baseMegabitsPerSecond - reduction * distance) * uniform(0.5, 1.5)));
  });
}

/** @param entry draws one entry, by |i−j| / N */
function drawMatrix(nodes: number, symmetric: boolean, entry: (distance: number) => number): Float64Array {
  const matrix = new Float64Array(nodes * nodes);
  for (let i = 0; i < nodes; i++) {
    for (let j = 0; j < nodes; j++) {
      if (i === j) continue;
      matrix[i * nodes + j] = symmetric && j < i ? matrix[j * nodes + i] : entry(Math.abs(i - j) / nodes);
    }
  }
  return matrix;
}
