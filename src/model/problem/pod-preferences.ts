import { demandsOnNodes } from '../scheduling/canonical-selection.ts';
import { FULL_WEIGHT } from '../scheduling/node-selection.ts';
import { podPreferences, selectorOfSpread, selectorOfTerm } from '../scheduling/pod-selection.ts';
import type { Node } from '../snapshot.ts';
import { domainFacts } from './domain-facts.ts';
import type { Groups, RunningWorkload } from './groups.ts';
import type { PodPreference } from './objective-terms.ts';
import { countedNodes } from './topology-spread.ts';

/** Preferred pod affinity and anti-affinity, and spread constraints `ScheduleAnyway`. @param price of weight 1, in money units */
export function podPreferencesOf(
  nodes: readonly Node[],
  running: readonly RunningWorkload[],
  groups: Groups,
  price: number,
): PodPreference[] {
  const preferred = running.map(({ workload }) => podPreferences(workload));
  if (preferred.every((lists) => Object.values(lists).every((list) => list.length === 0))) return [];
  const facts = domainFacts({ nodes }, running, groups, new Uint8Array(running.length), []);
  return preferred.flatMap(({ affinityTerms, antiAffinityTerms, constraints }, workload): PodPreference[] => {
    const namespace = facts.namespaces[workload];
    const terms = [
      ...affinityTerms.map((term) => ({ ...term, form: 'near' as const })),
      ...antiAffinityTerms.map((term) => ({ ...term, form: 'apart' as const })),
    ];
    const demands = JSON.stringify([
      demandsOnNodes(running[workload].workload),
      constraints.map(({ topologyKey }) => topologyKey),
    ]);
    return [
      ...terms.map(({ form, weight, podAffinityTerm }) => ({
        form,
        workload,
        ...facts.topologies.ofKey(podAffinityTerm.topologyKey),
        counted: facts.select(selectorOfTerm(podAffinityTerm, namespace)),
        price: price * weight,
        maxSkew: 0,
      })),
      ...constraints.map((constraint) => ({
        form: 'spread' as const,
        workload,
        ...countedNodes(workload, constraint, constraints, demands, facts),
        counted: facts.select(selectorOfSpread(constraint, namespace)),
        price: price * FULL_WEIGHT,
        maxSkew: constraint.maxSkew,
      })),
    ];
  });
}
