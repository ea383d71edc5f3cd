/** The latency limits that a rollback keeps. A return of only some pods is a new placement, which could break them. */

import { indexSnapshot } from '../model/check/indexed-snapshot.ts';
import { missedLimits } from '../model/check/missed-limits.ts';
import { bothPlacements } from '../model/check/network-effects.ts';
import { withStandIns } from '../model/network/externals.ts';
import { latencyTable } from '../model/network/latency-table.ts';
import type { Target } from '../model/options/target.ts';
import { DEFAULT_LATENCY_FLOOR, NO_LIMIT } from '../model/snapshot/keep-latency.ts';
import { type Node, refKey, type Snapshot, workloadKey } from '../model/snapshot.ts';
import { callDelays } from '../network/target-delays.ts';
import type { Network } from '../network/with-network.ts';

/** The missed limits of calls and paths, each as `shop/web -> shop/db`. */
export function missedIn(snapshot: Snapshot): Set<string> {
  const indexed = indexSnapshot(withStandIns(snapshot));
  const missed = missedLimits(indexed, bothPlacements(indexed, [])[0]);
  return new Set(missed.map(({ workloads }) => nameOf(workloads.map((w) => indexed.workloads[w].key))));
}

/** The calls and paths whose names match. */
export function limitsWhere(network: Network, matches: (name: string) => boolean): Network {
  return {
    ...(network.externals && { externals: network.externals }),
    calls: network.calls?.filter(({ from, to }) => matches(nameOf([from, to]))),
    paths: network.paths?.filter(({ workloads }) => matches(nameOf(workloads))),
  };
}

/** What a run records at its start: the missed limits, with the floor as that of each call without one. */
export function missedAtFloor(snapshot: Snapshot, floor = DEFAULT_LATENCY_FLOOR): string[] {
  const calls = snapshot.calls?.map((call) => ({
    ...call,
    maxLatencyMicroseconds: call.maxLatencyMicroseconds ?? floor,
  }));
  return [...missedIn({ ...snapshot, calls })];
}

interface Beginning {
  readonly start: Target;
  readonly sourceNodes?: readonly Node[];
  readonly missedAtStart?: readonly string[];
}

function nameOf(workloads: readonly string[]): string {
  return workloads.map((ref) => refKey(ref)).join(' -> ');
}

/**
 * @param current the cluster under the plan's rules
 * @param floor if given, a call without a limit gets its latency before the run as one, or at least this
 * @returns undefined if no limit held before the run
 */
export function limitsHeldBefore(
  current: Snapshot,
  { start, sourceNodes = [], missedAtStart }: Beginning,
  floor?: number,
): Network | undefined {
  if (!current.calls && !current.paths) return undefined;
  const nodes = new Map([...sourceNodes, ...current.nodes].map((node) => [node.name, node]));
  const initial = new Map(
    start.map(({ workload, nodes: counts }) => [
      refKey(workload),
      Object.fromEntries(Object.entries(counts).filter(([name]) => nodes.has(name))),
    ]),
  );
  const workloads = current.workloads.map((each) => ({
    ...each,
    replicas: initial.get(workloadKey(each)) ?? each.replicas,
  }));
  const before = { ...current, nodes: [...nodes.values()], workloads };
  // Others may have moved a workload since, which only the run's record shows.
  const slow = new Set(missedAtStart ?? missedAtFloor(before, floor));
  const [missed, table] = [missedIn(before).intersection(slow), latencyTable(before)];
  const delayOf = callDelays(before, (a, b) => table.get(a, b) ?? NO_LIMIT, 0);
  const calls = (current.calls ?? []).flatMap((call) => {
    const earlier = slow.has(nameOf([call.from, call.to])) ? delayOf(call).slowest : 0;
    const limit = call.maxLatencyMicroseconds ?? Math.max(floor ?? NO_LIMIT, earlier);
    return limit >= NO_LIMIT || missed.has(nameOf([call.from, call.to]))
      ? []
      : { ...call, maxLatencyMicroseconds: limit };
  });
  const paths = current.paths?.filter((path) => !missed.has(nameOf(path.workloads))) ?? [];
  const { latency, externals } = current;
  return calls.length + paths.length > 0
    ? { latency, calls, paths, ...(externals && { externals }) }
    : undefined;
}
