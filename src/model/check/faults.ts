/** The objective of the option `rebalance`: a placement's faults before and after the plan (`docs/reference/options.md`). */

import { FAULTS, type FaultCounts } from '../options/objective.ts';
import { mismatchOf } from '../scheduling/node-selection.ts';
import { PodIndex } from '../scheduling/pod-index.ts';
import { HOSTNAME, labelled, selectorOfSpread, ZONE } from '../scheduling/pod-selection.ts';
import { type Snapshot, type Workload, workloadKey } from '../snapshot.ts';
import { memoized } from '../values/memoized.ts';
import type { CheckContext, Recomputed } from './context.ts';
import type { DomainMap } from './domains.ts';
import type { Placed } from './facts.ts';
import type { IndexedSnapshot } from './indexed-snapshot.ts';
import { missedLimits } from './missed-limits.ts';
import { bothPlacements } from './network-effects.ts';
import { placedInTheEnd } from './outcome.ts';
import { nodeWeight } from './preferences.ts';
import type { Replay } from './replay.ts';

/** Workloads whose replicas should be even over some domains. */
interface Spread {
  readonly fault: 'skewed' | 'sharingZone' | 'sharingNode';
  readonly counted: readonly number[];
  /** Negative for a node in no domain. */
  domainOf(node: number): number;
  readonly domains: number;
  readonly maxSkew: number;
}

export function faultObjective(
  snapshot: Snapshot,
  { indexed, replay }: CheckContext,
  plain: Recomputed['objective'],
): Recomputed['objective'] {
  const { counts: faults } = faultsOf(snapshot, indexed, replay);
  const unmet = FAULTS.map((fault) => ({ name: 'unmet' as const, value: String(faults[fault].after) }));
  return { ...plain, faults, levels: [...unmet, { name: 'moves', value: String(plain.moves) }] };
}

/** @returns also the workloads that end unevenly spread, sorted */
export function faultsOf(
  snapshot: Snapshot,
  indexed: IndexedSnapshot,
  replay: Replay,
): { counts: FaultCounts; uneven: string[] } {
  const byKey = new Map(snapshot.workloads.map((workload) => [workloadKey(workload), workload]));
  const workloads = indexed.workloads.map(({ key }) => byKey.get(key) as Workload);
  const [before, after] = bothPlacements(indexed, replay).map(
    (placed) => missedLimits(indexed, placed).length,
  );
  const counts = {
    missedLimits: { before, after },
    skewed: { before: 0, after: 0 },
    sharingZone: { before: 0, after: 0 },
    sharingNode: { before: 0, after: 0 },
  };
  const sides = [indexed.workloads.map((each) => each.counts), placedInTheEnd(indexed, replay)];
  const uneven = new Set<number>();
  for (const spreads of [stated(indexed, workloads), implied(indexed, workloads)])
    for (const spread of spreads) {
      const replicas = total(spread.counted.flatMap((w) => sides[0][w]).map(({ count }) => count));
      const [was, is] = sides.map((placed) => tallyOf(spread, placed, replicas));
      const left = movesToEven(is, Math.max(0, total(was) - total(is)), spread.maxSkew);
      counts[spread.fault].before += movesToEven(was, 0, spread.maxSkew);
      counts[spread.fault].after += left;
      if (left > 0) for (const workload of spread.counted) uneven.add(workload);
    }
  return { counts, uneven: indexed.workloads.flatMap(({ key }, w) => (uneven.has(w) ? key : [])) };
}

function total(counts: readonly number[]): number {
  return counts.reduce((sum, count) => sum + count, 0);
}

/** Replicas by domain. Of the empty domains, it lists one more than the replicas could fill: the rest change no skew. */
function tallyOf(
  { counted, domainOf, domains }: Spread,
  placed: readonly Placed[],
  replicas: number,
): number[] {
  const tally = new Map<number, number>();
  for (const { node, count } of counted.flatMap((workload) => placed[workload])) {
    const domain = domainOf(node);
    if (domain >= 0) tally.set(domain, (tally.get(domain) ?? 0) + count);
  }
  return [...tally.values(), ...new Int32Array(Math.min(domains - tally.size, replicas + 1))];
}

/**
 * Counts moves to the emptiest domain, until the skew is within its limit.
 * @param strays replicas that have left the domains. They move first, and the others come from the fullest domain.
 */
function movesToEven(tally: readonly number[], strays: number, maxSkew: number): number {
  const sorted = Int32Array.from(tally).sort();
  const last = sorted.length - 1;
  let moves = 0;
  for (; moves < strays || sorted[last] - sorted[0] > maxSkew; moves++) {
    if (moves >= strays) sorted[sorted.indexOf(sorted[last])] -= 1;
    sorted[sorted.lastIndexOf(sorted[0])] += 1;
  }
  return moves;
}

function* stated(
  { workloads: facts, pods }: IndexedSnapshot,
  workloads: readonly Workload[],
): Generator<Spread> {
  const index = new PodIndex(workloads.map(labelled));
  const seenOn = memoized((_domains: string) => new Set<string>());
  const seenWith = memoized((map: DomainMap) => seenOn(map.of.join()));
  for (const [w, { topologySpreadConstraints: all = [], namespace = 'default' }] of workloads.entries())
    for (const constraint of all) {
      const { whenUnsatisfiable, maxSkew } = constraint;
      const keys = all.flatMap((each) =>
        each.whenUnsatisfiable === whenUnsatisfiable ? each.topologyKey : [],
      );
      const map = pods.domains.ofConstraint(constraint, keys, facts[w]);
      const counted = index
        .matching(selectorOfSpread(constraint, namespace))
        .filter((each) => facts[each].counts.length > 0);
      const name = `${maxSkew} ${counted}`;
      if (map.domains === 0 || !counted.includes(w) || seenWith(map).has(name)) continue;
      seenWith(map).add(name);
      yield { fault: 'skewed', counted, domainOf: (node) => map.of[node], domains: map.domains, maxSkew };
    }
}

function* implied(indexed: IndexedSnapshot, workloads: readonly Workload[]): Generator<Spread> {
  const { domains } = indexed.pods;
  const known = new Map<string, Suitable>();
  for (const [w, { affinity, topologySpreadConstraints = [] }] of workloads.entries()) {
    const { counts, rescheduled } = indexed.workloads[w];
    const {
      requiredDuringSchedulingIgnoredDuringExecution: required = [],
      preferredDuringSchedulingIgnoredDuringExecution: preferred = [],
    } = affinity?.podAffinity ?? {};
    const near = [...required, ...preferred.map(({ podAffinityTerm }) => podAffinityTerm)];
    const isReplicated = rescheduled && total(counts.map(({ count }) => count)) > 1;
    if (!isReplicated || near.some(({ topologyKey }) => topologyKey === HOSTNAME)) continue;
    const suitable = suitableNodes(indexed, w, known);
    const hosts = new Set(counts.map(({ node }) => node));
    const over = (key: string, map: DomainMap): Omit<Spread, 'fault'> => ({
      counted: [w],
      domainOf: (node) => (suitable.nodes[node] || hosts.has(node) ? map.of[node] : -1),
      domains: suitable.domainsWith(map, hosts),
      maxSkew: topologySpreadConstraints.reduce(
        (most, each) => (each.topologyKey === key ? Math.max(most, each.maxSkew) : most),
        1,
      ),
    });
    if (near.length === 0) yield { fault: 'sharingZone', ...over(ZONE, domains.zones()) };
    yield { fault: 'sharingNode', ...over(HOSTNAME, domains.eachNode()) };
  }
}

interface Suitable {
  /** 1 for a suitable node, [node]. */
  readonly nodes: Uint8Array;
  /** The number of domains that have a suitable node or one of these. */
  domainsWith(map: DomainMap, hosts: ReadonlySet<number>): number;
}

/** The most lists of suitable nodes that are kept for other workloads. */
const MOST_KNOWN = 500;

/**
 * The nodes that would take the workload, have only its hosts' taints, and are preferred no less than one of its hosts.
 * @param known earlier results, by all that they depend on
 */
function suitableNodes(indexed: IndexedSnapshot, workload: number, known: Map<string, Suitable>): Suitable {
  const {
    counts,
    nodeSelector,
    nodeTerms: terms,
    preferredNodes,
    tolerations,
    spot,
  } = indexed.workloads[workload];
  const accepted = counts.reduce((most, { node }) => Math.max(most, nodeWeight(indexed, workload, node)), 0);
  const taints = new Set(counts.flatMap(({ node }) => indexed.nodes[node].taints).map(({ key }) => key));
  const takesSpot = spot !== undefined;
  const name = JSON.stringify([
    nodeSelector,
    terms,
    preferredNodes,
    tolerations,
    takesSpot,
    accepted,
    [...taints],
  ]);
  const found = known.get(name);
  if (found) return found;
  const nodes = Uint8Array.from(indexed.nodes, (node, n) => {
    if (node.taints.some(({ key }) => !taints.has(key))) return 0;
    const isOpen = node.ready && !node.unschedulable && (node.billedWhenEmpty || node.hosted > 0);
    const matches = (takesSpot || !node.isSpot) && !mismatchOf({ nodeSelector, terms, tolerations }, node);
    return isOpen && matches && nodeWeight(indexed, workload, n) <= accepted ? 1 : 0;
  });
  const coverOf = memoized((map: DomainMap) => {
    const covered = new Uint8Array(map.domains);
    for (const [node, domain] of map.of.entries()) if (nodes[node] && domain >= 0) covered[domain] = 1;
    return { covered, size: covered.reduce((sum, one) => sum + one, 0) };
  });
  const domainsWith: Suitable['domainsWith'] = (map, hosts) => {
    const { covered, size } = coverOf(map);
    return (
      size + new Set(Array.from(hosts, (node) => map.of[node]).filter((domain) => covered[domain] === 0)).size
    );
  };
  if (known.size === MOST_KNOWN) known.clear();
  known.set(name, { nodes, domainsWith });
  return { nodes, domainsWith };
}
