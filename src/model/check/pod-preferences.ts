import { FULL_WEIGHT } from '../scheduling/node-selection.ts';
import { PodIndex } from '../scheduling/pod-index.ts';
import { labelled, podPreferences, selectorOfSpread, selectorOfTerm } from '../scheduling/pod-selection.ts';
import type { Workload } from '../snapshot.ts';
import type { DomainMap, Domains } from './domains.ts';
import type { Placed, WorkloadFacts } from './facts.ts';

/** A preferred affinity term or a soft spread constraint. Workloads are indices. */
interface PodPreference {
  readonly kind: 'near' | 'apart' | 'spread';
  readonly workload: number;
  readonly weight: number;
  /** Nodes with the topology key. */
  readonly labelled: DomainMap;
  /** The domains that count. A spread constraint may leave nodes out. */
  readonly map: DomainMap;
  readonly counted: ReadonlySet<number>;
  readonly maxSkew: number;
}

/** The total weight of the preferences between replicas that a placement misses (`docs/reference/options.md`). */
export function podPreferenceWeights(
  workloads: readonly Workload[],
  facts: readonly WorkloadFacts[],
  domains: Domains,
): (placed: readonly Placed[], onEach?: (workload: number, weight: number) => void) => number {
  const preferences = preferencesOf(workloads, facts, domains);
  return (placed, onEach) => {
    const tallies = new Map<ReadonlySet<number>, Map<DomainMap, number[]>>();
    const tallyOf = (counted: ReadonlySet<number>, map: DomainMap) => {
      const known = tallies.get(counted) ?? new Map<DomainMap, number[]>();
      tallies.set(counted, known);
      const tally = known.get(map) ?? tallied(counted, map, placed);
      known.set(map, tally);
      return tally;
    };
    return preferences.reduce((sum, preference) => {
      const tally = tallyOf(preference.counted, preference.map);
      const weight = preference.weight * unkept(preference, placed[preference.workload], tally);
      onEach?.(preference.workload, weight);
      return sum + weight;
    }, 0);
  };
}

/** How often a placement misses a preference. */
function unkept(preference: PodPreference, own: Placed, tally: readonly number[]): number {
  const { kind, workload, labelled: withKey, counted, maxSkew } = preference;
  if (own.length === 0) return 0;
  const self = counted.has(workload) ? 1 : 0;
  const alone = own.filter(({ node }) => {
    const domain = withKey.of[node];
    if (domain < 0) return kind !== 'apart';
    if (kind === 'spread') return false;
    const hasOther = tally[domain] > self;
    return kind === 'near' ? !hasOther : hasOther;
  });
  const each = alone.reduce((sum, { count }) => sum + count, 0);
  if (kind !== 'spread') return each;
  const most = tally.reduce((least, count) => Math.min(least, count), Number.POSITIVE_INFINITY) + maxSkew;
  return tally.reduce((sum, count) => sum + Math.max(0, count - most), each);
}

/** Replicas of some workloads in each domain. */
function tallied(counted: ReadonlySet<number>, map: DomainMap, placed: readonly Placed[]): number[] {
  const tally = new Array<number>(map.domains).fill(0);
  for (const workload of counted)
    for (const { node, count } of placed[workload]) if (map.of[node] >= 0) tally[map.of[node]] += count;
  return tally;
}

function preferencesOf(
  workloads: readonly Workload[],
  facts: readonly WorkloadFacts[],
  domains: Domains,
): PodPreference[] {
  const pods = workloads.map(labelled);
  const index = new PodIndex(pods);
  const sets = new Map<string, ReadonlySet<number>>();
  const select = (selector: ReturnType<typeof selectorOfTerm>): ReadonlySet<number> => {
    const set = sets.get(selector.key) ?? new Set(index.matching(selector));
    sets.set(selector.key, set);
    return set;
  };
  return workloads.flatMap((own, workload): PodPreference[] => {
    const { affinityTerms, antiAffinityTerms, constraints } = podPreferences(own);
    const { namespace } = pods[workload];
    const terms = [
      ...affinityTerms.map((term) => ({ ...term, kind: 'near' as const })),
      ...antiAffinityTerms.map((term) => ({ ...term, kind: 'apart' as const })),
    ];
    const keys = constraints.map(({ topologyKey }) => topologyKey);
    return [
      ...terms.map(({ kind, weight, podAffinityTerm }) => {
        const map = domains.ofKey(podAffinityTerm.topologyKey);
        const counted = select(selectorOfTerm(podAffinityTerm, namespace));
        return { kind, workload, weight, labelled: map, map, counted, maxSkew: 0 };
      }),
      ...constraints.map((constraint) => ({
        kind: 'spread' as const,
        workload,
        weight: FULL_WEIGHT,
        labelled: domains.ofKey(constraint.topologyKey),
        map: domains.ofConstraint(constraint, keys, facts[workload]),
        counted: select(selectorOfSpread(constraint, namespace)),
        maxSkew: constraint.maxSkew,
      })),
    ];
  });
}
