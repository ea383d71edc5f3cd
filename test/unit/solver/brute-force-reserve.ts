import { prepareCheck } from '../../../src/model/check/index.ts';
import { money } from '../../../src/model/decimal.ts';
import { type Options, resolveOptions } from '../../../src/model/options.ts';
import type { Snapshot } from '../../../src/model/snapshot.ts';
import { reachable } from './brute-force.ts';
import { bestReached, levels } from './brute-force-compare.ts';

function subsets<T>(items: T[]): T[][] {
  return items.reduce((all, item) => all.flatMap((some) => [some, [...some, item]]), [[]] as T[][]);
}

/** The best first level of any reachable placement with any spare nodes that the checker's reserve accepts. */
export function reservedOptimum(
  snapshot: Snapshot,
  options: Options,
  isAllowed: (staying: ReadonlySet<string>) => boolean = () => true,
): bigint {
  const check = prepareCheck(snapshot, resolveOptions(snapshot, options));
  const reached = reachable(snapshot, 'slots').flatMap((one) =>
    subsets(
      snapshot.nodes.filter(({ name, billedWhenEmpty }) => !one.used.has(name) && billedWhenEmpty !== false),
    ).flatMap((spare) => {
      const nodes = spare.map(({ name }) => ({ node: name }));
      if (!isAllowed(one.used.union(new Set(spare.map(({ name }) => name))))) return [];
      const { violations, recomputed } = check({ slots: one.path ?? [], reserve: { nodes } });
      const isKept = violations.every(({ rule }) => rule !== 'reserve');
      return isKept ? [{ ...one, price: money(recomputed.cost.after) }] : [];
    }),
  );
  return levels(snapshot, options, bestReached(snapshot, options, reached))[0];
}
