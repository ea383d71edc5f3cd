import type { Problem } from '../../../model/problem.ts';
import type { Replicas } from './replicas.ts';

/** The most common requests that are combined, and the most replicas in a combination. */
const SHAPES = 12;
const DEPTH = 4;

/** The part of a node's free capacity that replicas could fill, in mean replicas. The rest is stranded. */
export interface Usable {
  /** @param free [resource] */
  of(free: Float64Array, node: number): number;
  /** Combinations tested. */
  evaluations: number;
}

/** For small replicas: as many mean ones as the scarcest resource of the node admits. */
export function usableByMean(problem: Problem, { weight }: Replicas): Usable {
  return {
    evaluations: 0,
    of(free, node) {
      let fitting = Number.MAX_SAFE_INTEGER;
      for (let k = 0; k < problem.requested; k++)
        if (problem.capacity[node * problem.resources + k] > 0)
          fitting = Math.min(fitting, free[k] * weight[k]);
      return Math.max(0, fitting);
    },
  };
}

/** For large replicas, which strand whatever is left beside the last one: the largest combination that fits. */
export function usableByCombination(problem: Problem, replicas: Replicas): Usable {
  const combinations = combinationsOf(problem, replicas);
  const known = new Map<number, number>();
  return {
    evaluations: 0,
    of(free) {
      // Two amounts with one key only mislead the search.
      const key = free.reduce((hash, amount) => (hash * 8191 + amount) % 1_073_741_789, 0);
      if (!known.has(key)) {
        const at = combinations.findIndex(({ amounts }) => amounts.every((amount, k) => amount <= free[k]));
        this.evaluations += 2 * (at < 0 ? combinations.length : at);
        known.set(key, combinations[at]?.size ?? 0);
      }
      return known.get(key) as number;
    },
  };
}

interface Combination {
  readonly amounts: Float64Array;
  /** In mean replicas. */
  readonly size: number;
  /** The position of its last shape. */
  readonly last: number;
}

/** The largest first. */
function combinationsOf({ resources }: Problem, { amounts, moved, load, count }: Replicas): Combination[] {
  const requestsOf = (replica: number): Float64Array =>
    amounts.subarray(moved[replica], moved[replica] + resources);
  const mean = load.reduce((a, b) => a + b, 0) / count;
  const shapes = [...Map.groupBy(load.keys(), (replica) => load[replica]).values()]
    .sort((a, b) => b.length - a.length)
    .slice(0, SHAPES)
    .map(([replica]) => replica);
  const levels: Combination[][] = [[{ amounts: new Float64Array(resources), size: 0, last: 0 }]];
  for (let depth = 0; depth < DEPTH; depth++)
    levels.push(
      levels[depth].flatMap((smaller) =>
        shapes.slice(smaller.last).map((replica, i) => ({
          amounts: requestsOf(replica).map((amount, k) => amount + smaller.amounts[k]),
          size: smaller.size + load[replica] / mean,
          last: smaller.last + i,
        })),
      ),
    );
  return levels.flat().sort((a, b) => b.size - a.size);
}
