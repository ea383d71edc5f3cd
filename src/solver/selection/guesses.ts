import { sum } from '../core/sum.ts';
import { roomCuts, wideScopes } from './cuts.ts';
import type { Fleet } from './fleet.ts';
import type { Inequality } from './inequality.ts';

/** Replicas of a workload that may not gather which are taken to be spread over all zones. */
const KEPT_APART = 2;

/**
 * Valid cuts give each zone only the replicas that rules force into it, but the order of moves leaves little choice
 * about the others. These guesses keep room in each zone for an equal share of the replicas that rules spread.
 * @param isLarge whether the cluster is so large that keeping every zone in use costs nothing
 */
export function zoneGuesses({ problem, columns, available, zonings }: Fleet, isLarge: boolean): Inequality[] {
  const { resources, demand, replicas } = problem;
  return [...zonings].flatMap((domainOf) => {
    const rules = problem.domainRules.filter((rule) => rule.domainOf === domainOf && rule.domains > 1);
    const spread = new Float64Array(problem.workloads);
    for (const { form, subjects } of rules) {
      const apart = form === 'at-most' && isLarge ? KEPT_APART : 0;
      for (const w of subjects) spread[w] = Math.max(spread[w], form === 'skew' ? replicas[w] + 1 : apart);
    }
    const zones = rules[0]?.domains ?? 0;
    return Array.from({ length: zones * resources }, (_, at) => {
      const [zone, k] = [Math.floor(at / resources), at % resources];
      const total = (counts: Float64Array | Int32Array): number =>
        sum(counts.entries().map(([w, count]) => count * demand[w * resources + k]));
      // Where nearly everything is spread, the guess must not ask for more than there is.
      const least = Math.min(total(spread), 0.95 * total(replicas)) / zones;
      const nodes = Float64Array.from(columns, ({ nodes: [node] }) =>
        domainOf[node] === zone ? available[node * resources + k] : 0,
      );
      return { nodes, moves: 0, slots: 0, least, isCapacity: true };
    }).filter(({ least }) => least > 0);
  });
}

/**
 * Valid cuts keep the capacity of one node free, but scheduling rules and whole pods need more. These guesses ask for a
 * share of what a packing held back.
 */
export function reserveGuesses(fleet: Fleet, heldBack: readonly number[], share: number): Inequality[] {
  if (heldBack.every((amount) => amount === 0)) return [];
  return wideScopes(fleet).flatMap((scope) =>
    roomCuts(fleet, scope).flatMap((cut, k) =>
      heldBack[k] > 0 ? [{ ...cut, least: cut.least + share * heldBack[k] }] : [],
    ),
  );
}
