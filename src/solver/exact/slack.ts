/**
 * Bounds the spare capacity of a branch. Negative slack proves it infeasible, and little slack allows enumeration of
 * patterns.
 */
import type { Bins } from './bins.ts';
import type { Instance } from './instance-types.ts';

/** The part of a `Domain` that limits the bins in use. */
interface Limits {
  readonly state: ('open' | 'kept' | 'empty')[];
  readonly most: Int32Array;
}

/**
 * An upper bound on the capacity left over when all movers are placed, [resource]. Groups of bins are disjoint or hold
 * all, so taking the largest bins first, within every group's limit, gives the most capacity.
 */
export function slackOf(instance: Instance, bins: Bins, { state, most }: Limits): Float64Array {
  const { movers, resources, demand, release } = instance;
  const groupsOf: number[][] = bins.bins.map(() => []);
  for (const [g, group] of bins.groups.entries()) for (const b of group) groupsOf[b].push(g);
  return Float64Array.from({ length: resources }, (_, k) => {
    let slack = 0;
    for (let i = 0; i < movers; i++) slack -= Math.min(demand[i * resources + k], release[i * resources + k]);
    const capacityOf = bins.bins.map((_, b) => usableCapacity(instance, bins, b, k));
    const order = [...bins.bins.keys()]
      .filter((b) => state[b] !== 'empty')
      .sort(
        (a, b) =>
          Number(state[b] === 'kept') - Number(state[a] === 'kept') || capacityOf[b] - capacityOf[a] || a - b,
      );
    const limit = most.slice();
    for (const b of order) {
      let nodes = bins.bins[b].nodes.length;
      for (const g of groupsOf[b]) nodes = Math.min(nodes, limit[g]);
      for (const g of groupsOf[b]) limit[g] -= nodes;
      slack += nodes * capacityOf[b];
    }
    return slack;
  });
}

/**
 * The most that movers can use of a resource on one node of a bin. Those that start there may stay even if they do not
 * fit.
 */
export function usableCapacity(
  { release, resources }: Instance,
  { bins }: Bins,
  b: number,
  k: number,
): number {
  const { base, own } = bins[b];
  return Math.max(
    base[k],
    own.reduce((sum, i) => sum + release[i * resources + k], 0),
  );
}

/** The resource with the least slack relative to its smallest request, and whether the slack is below that request. */
export function tightest(
  { movers, resources, demand }: Instance,
  slack: Float64Array,
): { resource: number; isTight: boolean } {
  let resource = -1;
  let ratio = Infinity;
  for (let k = 0; k < resources; k++) {
    let smallest = Infinity;
    for (let i = 0; i < movers; i++) {
      const request = demand[i * resources + k];
      if (request > 0) smallest = Math.min(smallest, request);
    }
    if (slack[k] / smallest < ratio) {
      ratio = slack[k] / smallest;
      resource = k;
    }
  }
  return { resource, isTight: ratio < 1 };
}
