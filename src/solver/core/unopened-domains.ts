/**
 * A spread counts the zones and hosts of a pool only if the plan opens a node in that pool. The searches are cautious,
 * and count all pools. So their proofs do not hold for such a spread, and a plan without those pools may break it.
 */
import { poolNameOf, withPools } from '../../model/options/openable.ts';
import type { ResolvedOptions } from '../../model/options.ts';
import type { DomainRule } from '../../model/problem/forms.ts';
import type { Problem } from '../../model/problem.ts';
import type { Snapshot } from '../../model/snapshot.ts';
import { memoized } from '../../model/values/memoized.ts';
import { sum } from './sum.ts';

/** Undefined unless a spread depends on which pools a plan uses. */
export function unopenedDomainsOf(
  problem: Problem,
  snapshot: Snapshot,
  options: ResolvedOptions,
): Problem['unopened'] {
  const { nodeNames, domainRules, replicas, movableReplicas, maxMoves, maxSlots } = problem;
  if (!options.openable || options.rebalance || Math.min(movableReplicas, maxMoves, maxSlots) === 0)
    return undefined;
  const existing = new Set(snapshot.nodes.map(({ name }) => name));
  const domainsToday = memoized(
    (domainOf: Int32Array) =>
      new Set(domainOf.filter((domain, node) => domain >= 0 && existing.has(nodeNames[node]))),
  );
  const dependsOnPools = (rule: DomainRule): boolean => {
    if (rule.rule !== 'topology-spread') return false;
    const { size } = domainsToday(rule.domainOf);
    const counted = sum(rule.counted.map((w) => replicas[w]));
    // With more domains than that, one is empty anyway.
    return (
      size < rule.domains && size <= counted + (rule.form === 'at-most' && rule.when === 'after' ? -1 : 1)
    );
  };
  const maps = [...new Set(domainRules.filter(dependsOnPools).map(({ domainOf }) => domainOf))];
  if (maps.length === 0) return undefined;
  const addsDomain = (node: number): boolean =>
    maps.some((map) => map[node] >= 0 && !domainsToday(map).has(map[node]));
  const adding = new Set(nodeNames.filter((_, node) => addsDomain(node)).map(poolNameOf));
  // The reserve is measured with its new nodes, so their pools must stay.
  for (const name of options.reserve?.newNodes ?? []) adding.delete(poolNameOf(name));
  return {
    certainRules: domainRules.filter((rule) => !dependsOnPools(rule)),
    narrowed: withPools(options, ({ name }) => !adding.has(name)),
  };
}

/** The relaxation whose bounds hold whichever pools a plan uses. */
export function withCertainRules(problem: Problem): Problem {
  return problem.unopened ? { ...problem, domainRules: problem.unopened.certainRules } : problem;
}
