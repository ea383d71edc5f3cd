import { released } from '../model/problem.ts';
import { rowsOf } from '../solver/schedule.ts';
import type { Moves } from './lift-rule.ts';

/**
 * The highest use of a resource on each node, over the slots in which a replica that requests it arrives there.
 * Both copies of a moving replica count if the resource is transient.
 */
export function peakUse({ problem, schedule }: Moves, resource: string): Map<string, bigint> {
  const k = problem.resourceNames.indexOf(resource);
  const peaks = new Map<string, bigint>();
  if (k < 0) return peaks;
  const { resources, transient, recreate, demand, groupNode, groupWorkload, nodeNames } = problem;
  const use = Array.from({ length: problem.nodes }, (_, n) => problem.use[n * resources + k]);
  const rows = [...rowsOf(schedule)];
  const slots = rows.reduce((most, [, , slot]) => Math.max(most, slot), 0);
  for (let slot = 1; slot <= slots; slot++) {
    const moving = rows.filter(([, , at]) => at === slot);
    /** Frees what the originals hold: those that stop before their replacement starts, or the others. */
    const release = (isBeforeArrivals: boolean) => {
      for (const [group, , , count] of moving) {
        const goesFirst = !transient[k] || recreate[groupWorkload[group]] === 1;
        if (goesFirst === isBeforeArrivals) use[groupNode[group]] -= released(problem, group, k) * count;
      }
    };
    release(true);
    const reached = new Set<number>();
    for (const [group, target, , count] of moving) {
      const amount = demand[groupWorkload[group] * resources + k] * count;
      use[target] += amount;
      if (amount > 0) reached.add(target);
    }
    for (const target of reached) {
      const units = BigInt(use[target]) * problem.resourceUnit[k];
      const before = peaks.get(nodeNames[target]) ?? 0n;
      peaks.set(nodeNames[target], units > before ? units : before);
    }
    release(false);
  }
  return peaks;
}
