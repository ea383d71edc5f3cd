import { PodIndex } from '../scheduling/pod-index.ts';
import { labelled, podDemands, selectorOfSpread, selectorOfTerm } from '../scheduling/pod-selection.ts';
import type { TopologySpreadConstraint } from '../snapshot/pod-scheduling.ts';
import type { Workload } from '../snapshot.ts';
import type { DomainMap, Domains } from './domains.ts';
import type { WorkloadFacts } from './facts.ts';

/** The rules between replicas, with the workloads and domains that each counts. Workloads are indices. */
export interface PodFacts {
  readonly domains: Domains;
  /** Required affinity, [workload]; undefined where there is none. */
  readonly affinity: readonly (Near | undefined)[];
  /** The required anti-affinity terms that a workload has or is matched by, [workload]. */
  readonly antiAffinity: readonly (readonly Apart[])[];
  /** Hard spread constraints, [workload]. */
  readonly spread: readonly (readonly Spread[])[];
}

export interface Near {
  /** The workloads that match all terms. */
  readonly counted: ReadonlySet<number>;
  readonly keys: readonly string[];
  /** One map per topology key. */
  readonly maps: readonly DomainMap[];
}

/** An anti-affinity term, shared by all workloads that have it. */
export interface Apart {
  readonly topologyKey: string;
  readonly map: DomainMap;
  /** The workloads that the term matches. */
  readonly matched: ReadonlySet<number>;
  /** The workloads that have the term. */
  readonly holders: ReadonlySet<number>;
  readonly both: ReadonlySet<number>;
}

export interface Spread {
  readonly constraint: TopologySpreadConstraint;
  readonly map: DomainMap;
  readonly counted: ReadonlySet<number>;
}

export function podFacts(
  workloads: readonly Workload[],
  domains: Domains,
  facts: readonly WorkloadFacts[],
): PodFacts {
  const demands = workloads.map(podDemands);
  const isAsked = demands.some(
    ({ affinityTerms, antiAffinityTerms, constraints }) =>
      affinityTerms.length + antiAffinityTerms.length + constraints.length > 0,
  );
  const pods = isAsked ? workloads.map(labelled) : [];
  const index = new PodIndex(pods);
  const sets = new Map<string, ReadonlySet<number>>();
  const select = (selector: ReturnType<typeof selectorOfTerm>): ReadonlySet<number> => {
    const set = sets.get(selector.key) ?? new Set(index.matching(selector));
    sets.set(selector.key, set);
    return set;
  };
  const affinity = demands.map(({ affinityTerms }, w): Near | undefined => {
    if (affinityTerms.length === 0) return undefined;
    const matched = affinityTerms.map((term) => select(selectorOfTerm(term, pods[w].namespace)));
    const keys = [...new Set(affinityTerms.map(({ topologyKey }) => topologyKey))];
    return {
      counted: matched.reduce((all, set) => all.intersection(set)),
      keys,
      maps: keys.map((key) => domains.ofKey(key)),
    };
  });
  const spread = demands.map(({ constraints }, w) => {
    const keys = constraints.map(({ topologyKey }) => topologyKey);
    return constraints.map((constraint): Spread => {
      const counted = select(selectorOfSpread(constraint, pods[w].namespace));
      return { constraint, map: domains.ofConstraint(constraint, keys, facts[w]), counted };
    });
  });
  return { domains, affinity, antiAffinity: apart(demands, pods, select, domains), spread };
}

function apart(
  demands: readonly ReturnType<typeof podDemands>[],
  pods: readonly ReturnType<typeof labelled>[],
  select: (selector: ReturnType<typeof selectorOfTerm>) => ReadonlySet<number>,
  domains: Domains,
): Apart[][] {
  const terms = new Map<
    string,
    { topologyKey: string; matched: ReadonlySet<number>; holders: Set<number> }
  >();
  for (const [w, { antiAffinityTerms }] of demands.entries()) {
    for (const term of antiAffinityTerms) {
      const selector = selectorOfTerm(term, pods[w].namespace);
      const key = `${term.topologyKey} ${selector.key}`;
      const known = terms.get(key) ?? { ...term, matched: select(selector), holders: new Set<number>() };
      terms.set(key, known);
      known.holders.add(w);
    }
  }
  const of = demands.map((): Apart[] => []);
  for (const { topologyKey, matched, holders } of terms.values()) {
    const both = matched.union(holders);
    const term = { topologyKey, map: domains.ofKey(topologyKey), matched, holders, both };
    for (const w of both) of[w].push(term);
  }
  return of;
}
