import { leastRequest } from '../../model/problem.ts';
import type { Fleet } from './fleet.ts';
import type { Inequality } from './inequality.ts';

/** This many of the most common requests are tried as the divisor. */
const DIVISORS = 8;

/**
 * Chvátal-Gomory cuts on pooled capacity. If most pods request multiples of 100m, a node with 3,720m holds only 37 such
 * units. Rounding all requests and capacities down to whole units keeps every packing valid, and shows that remainder to
 * be unusable. Each resource gets the cut of its best divisor, if that is stronger than no rounding.
 */
export function roundingCuts(fleet: Fleet): Inequality[] {
  const { problem, columns, available } = fleet;
  return problem.resourceNames.flatMap((_, k): Inequality[] => {
    const requests = [...requestCounts(fleet, k)].sort((a, b) => b[1] - a[1]);
    const cutBy = (divisor: number): Inequality => ({
      nodes: Float64Array.from(columns, ({ nodes }) =>
        Math.floor(available[nodes[0] * problem.resources + k] / divisor),
      ),
      moves: 0,
      slots: 0,
      least: requests.reduce((sum, [amount, count]) => sum + count * Math.floor(amount / divisor), 0),
      isCapacity: true,
    });
    const tightness = ({ nodes, least }: Inequality): number => least / nodes.reduce((a, b) => a + b, 0);
    const [best] = requests
      .slice(0, DIVISORS)
      .map(([amount]) => cutBy(amount))
      .sort((a, b) => tightness(b) - tightness(a));
    return best && tightness(best) > tightness(cutBy(1)) ? [best] : [];
  });
}

/** How many movable replicas request each amount of a resource, whether they move or stay. */
function requestCounts({ problem, columns }: Fleet, k: number): Map<number, number> {
  const counts = new Map<number, number>();
  for (const { residents } of columns)
    for (const { group, count } of residents) {
      const amount = leastRequest(problem, group, k);
      if (amount > 0) counts.set(amount, (counts.get(amount) ?? 0) + count);
    }
  return counts;
}
