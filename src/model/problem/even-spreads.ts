/** The spreads that the option `rebalance` evens out (`docs/reference/options.md`). */

import { FAULT } from '../options/objective.ts';
import { demandsOnNodes } from '../scheduling/canonical-selection.ts';
import { preferredTerms } from '../scheduling/node-selection.ts';
import { HOSTNAME, podDemands, podPreferences, selectorOfSpread, ZONE } from '../scheduling/pod-selection.ts';
import type { Node, Workload } from '../snapshot.ts';
import { type DomainFacts, domainFacts } from './domain-facts.ts';
import type { Groups, RunningWorkload } from './groups.ts';
import type { EvenSpread } from './objective-terms.ts';
import { missedWeight } from './preferences.ts';
import { judged, refusing } from './repair.ts';
import { countedNodes } from './topology-spread.ts';

export function evenSpreadsOf(
  nodes: readonly Node[],
  running: readonly RunningWorkload[],
  groups: Groups,
): EvenSpread[] {
  const facts = domainFacts({ nodes }, running, groups, new Uint8Array(running.length), []);
  return [...statedSpreads(facts), ...impliedSpreads(facts)];
}

/** The constraints that count their own workload. One that several workloads state is listed once. */
function statedSpreads(facts: DomainFacts): EvenSpread[] {
  const all = facts.running.flatMap(({ workload }, w) =>
    [podDemands(workload), podPreferences(workload)].flatMap(({ constraints }) =>
      constraints.flatMap((constraint): EvenSpread | [] => {
        const demands = JSON.stringify([
          demandsOnNodes(workload),
          constraints.map(({ topologyKey }) => topologyKey),
        ]);
        const topology = countedNodes(w, constraint, constraints, demands, facts);
        const counted = facts.select(selectorOfSpread(constraint, facts.namespaces[w]));
        return counted.includes(w) && topology.domains > 0
          ? { fault: FAULT.skewed, ...topology, counted, maxSkew: constraint.maxSkew }
          : [];
      }),
    ),
  );
  return [...Map.groupBy(all, ({ counted, maxSkew }) => `${maxSkew} ${counted}`).values()].flatMap(
    (alike) => [...new Map(alike.map((spread) => [spread.domainOf, spread])).values()],
  );
}

/** Each workload over the nodes that host it or suit it as well as one of those, and over their zones. */
function impliedSpreads({ nodes, running, groups, topologies }: DomainFacts): EvenSpread[] {
  const occupied = new Set(groups.groupNode);
  const facts = nodes.map(judged);
  const isUp = nodes.map(
    ({ ready, unschedulable, billedWhenEmpty }, n) =>
      ready !== false && !unschedulable && (billedWhenEmpty !== false || occupied.has(n)),
  );
  return running.flatMap(({ workload }, w) => {
    if (groups.replicas[w] < 2 || !(workload.rescheduled ?? workload.movable !== false)) return [];
    const hosts = [...groups.groupNode.subarray(groups.groupStart[w], groups.groupStart[w + 1])];
    const worst = hosts.reduce((most, n) => Math.max(most, missedWeight(workload, facts[n])), 0);
    // A pod that tolerates everything still does not belong on dedicated or dying nodes.
    const usual = new Set(hosts.flatMap((n) => facts[n].taints.map(({ key }) => key)));
    const suits = (n: number): boolean =>
      isUp[n] &&
      facts[n].taints.every(({ key }) => usual.has(key)) &&
      !refusing(workload, [], facts[n]) &&
      missedWeight(workload, facts[n]) <= worst;
    const unsuited = new Set(hosts.filter((n) => !suits(n)));
    const name = JSON.stringify([
      demandsOnNodes(workload),
      workload.spot,
      preferredTerms(workload),
      worst,
      [...usual],
      [...unsuited],
    ]);
    return impliedKeys(workload).map((key): EvenSpread => {
      const { domainOf } = key === ZONE ? topologies.ofZones() : topologies.ofNodes();
      const stated = (workload.topologySpreadConstraints ?? []).filter(
        ({ topologyKey }) => topologyKey === key,
      );
      return {
        fault: key === ZONE ? FAULT.sharingZone : FAULT.sharingNode,
        ...topologies.of(`implied ${key} ${name}`, (_, n) =>
          unsuited.has(n) || suits(n) ? `${domainOf[n]}` : undefined,
        ),
        counted: [w],
        maxSkew: Math.max(1, ...stated.map(({ maxSkew }) => maxSkew)),
      };
    });
  });
}

/** A pod affinity term is a need to share its kind of domain. */
function impliedKeys(workload: Workload): string[] {
  const near = [
    ...podDemands(workload).affinityTerms,
    ...podPreferences(workload).affinityTerms.map(({ podAffinityTerm }) => podAffinityTerm),
  ].map(({ topologyKey }) => topologyKey);
  if (near.includes(HOSTNAME)) return [];
  return near.length > 0 ? [HOSTNAME] : [ZONE, HOSTNAME];
}
