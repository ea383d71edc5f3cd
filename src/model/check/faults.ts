/** The objective of the option `rebalance`: a placement's faults before and after the plan (`docs/reference/options.md`). */

import { FAULTS, type FaultCounts } from '../plan/objective.ts';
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
  /** Negative for a node in no domain, [node]. */
  readonly domainOf: Int32Array;
  readonly maxSkew: number;
}

export function faultObjective(
  snapshot: Snapshot,
  { deployment, replay }: CheckContext,
  plain: Recomputed['objective'],
): Recomputed['objective'] {
  const { counts: faults } = faultsOf(snapshot, deployment, replay);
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
      const [was, is] = sides.map((placed) => tallyOf(spread, placed));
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

function tallyOf({ counted, domainOf }: Spread, placed: readonly Placed[]): number[] {
  const tally: number[] = [];
  for (const domain of domainOf) if (domain >= 0) tally[domain] = 0;
  for (const { node, count } of counted.flatMap((workload) => placed[workload]))
    if (domainOf[node] >= 0) tally[domainOf[node]] += count;
  return Object.values(tally);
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
      yield { fault: 'skewed', counted, domainOf: map.of, maxSkew };
    }
}

function* implied(indexed: IndexedSnapshot, workloads: readonly Workload[]): Generator<Spread> {
  const { domains } = indexed.pods;
  for (const [w, { affinity, topologySpreadConstraints = [] }] of workloads.entries()) {
    const { counts, rescheduled } = indexed.workloads[w];
    const {
      requiredDuringSchedulingIgnoredDuringExecution: required = [],
      preferredDuringSchedulingIgnoredDuringExecution: preferred = [],
    } = affinity?.podAffinity ?? {};
    const near = [...required, ...preferred.map(({ podAffinityTerm }) => podAffinityTerm)];
    const isReplicated = rescheduled && total(counts.map(({ count }) => count)) > 1;
    if (!isReplicated || near.some(({ topologyKey }) => topologyKey === HOSTNAME)) continue;
    const usable = usableNodes(indexed, w);
    const over = (key: string, map: DomainMap): Omit<Spread, 'fault'> => ({
      counted: [w],
      domainOf: map.of.map((domain, node) => (usable[node] ? domain : -1)),
      maxSkew: topologySpreadConstraints.reduce(
        (most, each) => (each.topologyKey === key ? Math.max(most, each.maxSkew) : most),
        1,
      ),
    });
    if (near.length === 0) yield { fault: 'sharingZone', ...over(ZONE, domains.zones()) };
    yield { fault: 'sharingNode', ...over(HOSTNAME, domains.eachNode()) };
  }
}

/** Whether a node hosts the workload, or would take it, has only its hosts' taints, and is preferred no less than one of them, [node]. */
function usableNodes(indexed: IndexedSnapshot, workload: number): boolean[] {
  const { counts, nodeSelector, nodeTerms: terms, tolerations, spot } = indexed.workloads[workload];
  const hosts = new Set(counts.map(({ node }) => node));
  const accepted = counts.reduce((most, { node }) => Math.max(most, nodeWeight(indexed, workload, node)), 0);
  const taints = new Set(counts.flatMap(({ node }) => indexed.nodes[node].taints).map(({ key }) => key));
  return indexed.nodes.map((node, n) => {
    if (node.taints.some(({ key }) => !taints.has(key))) return false;
    const isOpen = node.ready && !node.unschedulable && (node.billedWhenEmpty || node.hosted > 0);
    const matches =
      (spot !== undefined || !node.isSpot) && !mismatchOf({ nodeSelector, terms, tolerations }, node);
    return hosts.has(n) || (isOpen && matches && nodeWeight(indexed, workload, n) <= accepted);
  });
}
