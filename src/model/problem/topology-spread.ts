import { demandsOnNodes } from '../canonical/selection.ts';
import { byName } from '../replicas/placement.ts';
import { matchesAnyTerm, requiredTerms, untolerated } from '../scheduling/node-selection.ts';
import type { TopologySpreadConstraint } from '../scheduling/pod-scheduling.ts';
import { selectorOfSpread, topologyValue } from '../scheduling/pod-selection.ts';
import type { DomainFacts } from './domain-facts.ts';
import type { Even, Skew } from './forms.ts';
import type { Topology } from './topologies.ts';

/** A constraint DoNotSchedule of a workload, with what it counts. */
interface Asked {
  readonly w: number;
  readonly topology: Topology;
  readonly maxSkew: number;
  /** There are fewer domains than it wants. */
  readonly isLow: boolean;
  /** The same list for equal selectors. */
  readonly counted: readonly number[];
}

/**
 * Rule topology-spread: for each constraint DoNotSchedule a form for arrivals, and one for what a slot leaves behind. That a node must
 * have the keys is in `arrivals.ts`.
 */
export function topologySpreadRules(facts: DomainFacts): (Skew | Even)[] {
  const asked = [...facts.demands.keys()].flatMap((w) => constraintsOf(w, facts));
  const mayMove = new Set(facts.movable([...facts.demands.keys()]));
  return [...arriving(asked.filter(({ w }) => mayMove.has(w))), ...leftBehind(asked, mayMove, facts)];
}

function constraintsOf(w: number, facts: DomainFacts): Asked[] {
  const { constraints } = facts.demands[w];
  const demands = constraints.length > 0 ? JSON.stringify(demandsOnNodes(facts.running[w].workload)) : '';
  return constraints
    .toSorted((a, b) => byName(a.topologyKey, b.topologyKey))
    .flatMap((constraint): Asked[] => {
      const topology = countedNodes(w, constraint, constraints, demands, facts);
      const { maxSkew, minDomains = 1 } = constraint;
      const counted = facts.select(selectorOfSpread(constraint, facts.namespaces[w]));
      const isLow = topology.domains < minDomains;
      // Against a single domain nothing is asked.
      if (counted.length === 0 || (topology.domains < 2 && !isLow)) return [];
      return [{ w, topology, maxSkew, isLow, counted }];
    });
}

/** One form for those that count the same replicas on the same nodes and allow the same. */
function arriving(asked: readonly Asked[]): Skew[] {
  const equal = groupedBy(asked, ({ maxSkew, isLow }) => `${maxSkew} ${isLow}`);
  return equal.map((same) => {
    const [{ topology, counted, maxSkew, isLow }] = same;
    const subjects = [...new Set(same.map(({ w }) => w))];
    return { rule: 'topology-spread', form: 'skew', maxSkew, isLow, ...topology, counted, subjects };
  });
}

/**
 * One form for those that count the same replicas on the same nodes, as strict as the strictest of them. Only for constraints that count the
 * replicas of their own workload, as others say where to start, not how to stay.
 */
function leftBehind(asked: readonly Asked[], mayMove: ReadonlySet<number>, { groups }: DomainFacts): Even[] {
  const own = asked.filter(
    ({ w, counted }) => counted.includes(w) && counted.some((one) => mayMove.has(one)),
  );
  return groupedBy(own, ({ isLow }) => String(isLow)).flatMap((same): Even[] => {
    const [{ topology, counted, isLow }] = same;
    const atStart = replicasIn(topology, counted, groups);
    const skew = Math.max(...atStart) - (isLow ? 0 : Math.min(...atStart));
    const most = Math.max(skew, Math.min(...same.map(({ maxSkew }) => maxSkew)));
    // This few replicas cannot exceed the skew.
    if (counted.reduce((sum, w) => sum + groups.replicas[w], 0) <= most) return [];
    return [{ rule: 'topology-spread', form: 'even', ...topology, counted, subjects: [], most, isLow }];
  });
}

/** At the start, [domain]. */
function replicasIn(
  { domainOf, domains }: Topology,
  counted: readonly number[],
  { groupStart, groupNode, groupCount }: DomainFacts['groups'],
): Int32Array {
  const replicas = new Int32Array(domains);
  for (const w of counted) {
    for (let group = groupStart[w]; group < groupStart[w + 1]; group++) {
      const domain = domainOf[groupNode[group]];
      if (domain >= 0) replicas[domain] += groupCount[group];
    }
  }
  return replicas;
}

/** Those with the same nodes, the same counted replicas and the same key. */
function groupedBy(asked: readonly Asked[], keyOf: (asked: Asked) => string): Asked[][] {
  const split = (some: readonly Asked[], by: (asked: Asked) => unknown) => [
    ...Map.groupBy(some, by).values(),
  ];
  return split(asked, ({ topology }) => topology)
    .flatMap((some) => split(some, ({ counted }) => counted))
    .flatMap((some) => split(some, keyOf));
}

/**
 * Nodes that have the keys of all constraints of the workload, and that the policies of this one let count.
 * @param demands equal only for workloads with the same keys, node selector, affinity and tolerations
 */
export function countedNodes(
  w: number,
  { topologyKey, nodeAffinityPolicy, nodeTaintsPolicy }: TopologySpreadConstraint,
  constraints: readonly TopologySpreadConstraint[],
  demands: string,
  { nodes, running, topologies }: DomainFacts,
): Topology {
  const keys = constraints.map((constraint) => constraint.topologyKey);
  const { nodeSelector = {}, affinity, tolerations = [] } = running[w].workload;
  const selected = Object.entries(nodeSelector);
  const terms = requiredTerms({ affinity });
  const name = `${topologyKey} ${nodeAffinityPolicy} ${nodeTaintsPolicy} ${demands}`;
  return topologies.of(name, (node, index) => {
    if (keys.some((key) => topologyValue(node, key) === undefined)) return undefined;
    if (nodeAffinityPolicy !== 'Ignore') {
      if (selected.some(([key, value]) => node.labels.get(key) !== value)) return undefined;
      if (terms && !matchesAnyTerm(terms, node)) return undefined;
    }
    if (nodeTaintsPolicy === 'Honor' && untolerated(nodes[index].taints ?? [], tolerations)) return undefined;
    return topologyValue(node, topologyKey);
  });
}
