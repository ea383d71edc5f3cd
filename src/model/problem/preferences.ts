import type { Problem } from '../problem.ts';
import { FULL_WEIGHT, matchesAnyTerm, preferredTerms, unwelcoming } from '../scheduling/node-selection.ts';
import { podPreferences, topologyValue } from '../scheduling/pod-selection.ts';
import type { Node, Workload } from '../snapshot.ts';
import type { CostScale } from '../values/scale.ts';
import type { Groups, RunningWorkload } from './groups.ts';
import type { Preferences } from './objective-terms.ts';
import { podPreferencesOf } from './pod-preferences.ts';
import type { JudgedNode } from './repair.ts';

/** Undefined if preferences have no price. @param moneyUnit 10⁻¹² of the currency in one money unit */
export function preferencesOf(
  nodes: readonly Node[],
  running: readonly RunningWorkload[],
  groups: Groups,
  { arrivalClass, arrivable }: Pick<Problem, 'arrivalClass' | 'arrivable'>,
  moneyUnit: bigint,
  scale: CostScale,
): Preferences | undefined {
  if (scale.price === 0n) return undefined;
  const price = Number(scale.price / moneyUnit);
  const placed = nodes.map(({ name, labels = {}, taints = [] }) => ({
    name,
    labels: new Map(Object.entries(labels)),
    taints,
  }));
  const { groupWorkload } = groups;
  const places = new Float64Array(arrivable.length);
  const known = new Set<number>();
  for (const [group, index] of arrivalClass.entries()) {
    if (known.has(index)) continue;
    known.add(index);
    const { workload } = running[groupWorkload[group]];
    const keys = preferredKeys(workload);
    for (const [n, node] of placed.entries()) {
      const weight = missedWeight(workload, node);
      const homeless = keys.filter(({ key }) => topologyValue(node, key) === undefined);
      places[index * nodes.length + n] = price * homeless.reduce((sum, one) => sum + one.weight, weight);
    }
  }
  return {
    places,
    pods: podPreferencesOf(nodes, running, groups, price),
    most: price * Number(scale.weight),
  };
}

/** The weight of the preferred node affinity terms and `PreferNoSchedule` taints that a replica misses on a node. */
export function missedWeight(workload: Workload, node: Omit<JudgedNode, 'isSpot'>): number {
  const missed = preferredTerms(workload).filter(({ preference }) => !matchesAnyTerm([preference], node));
  return missed.reduce(
    (sum, term) => sum + term.weight,
    FULL_WEIGHT * unwelcoming(node.taints, workload.tolerations ?? []),
  );
}

/** The topology key and weight of each preference. A node without the key misses the preference. */
export function preferredKeys(workload: Workload): { key: string; weight: number }[] {
  const { affinityTerms, constraints } = podPreferences(workload);
  return [
    ...affinityTerms.map(({ weight, podAffinityTerm }) => ({ key: podAffinityTerm.topologyKey, weight })),
    ...constraints.map(({ topologyKey }) => ({ key: topologyKey, weight: FULL_WEIGHT })),
  ];
}
