import { canonicalPaths } from '../canonical/paths.ts';
import { hopsOf } from '../network/call-delay.ts';
import { locationOf } from '../network/latency-table.ts';
import { callRoutes } from '../network/routes.ts';
import type { Problem } from '../problem.ts';
import { byName } from '../snapshot/placement.ts';
import { type Node, refKey, type Snapshot } from '../snapshot.ts';

/** Where the nodes are. Locations are sorted by name. */
export function locationsOf(nodes: readonly Node[]): { names: string[]; location: Int32Array } {
  const names = [...new Set(nodes.map(locationOf))].sort(byName);
  const index = new Map(names.map((name, g) => [name, g]));
  return { names, location: Int32Array.from(nodes, (node) => index.get(locationOf(node)) ?? -1) };
}

type Calls = Pick<Problem, 'callFrom' | 'callTo' | 'callLimit' | 'callNearest' | 'callUnstated'>;

/** Calls with a limit between workloads that both have replicas, sorted by caller and callee. @param defaultLimit for those that state none */
export function limitedCalls(
  snapshot: Snapshot,
  workloadIndex: ReadonlyMap<string, number>,
  defaultLimit?: number,
): Calls {
  const routeOf = callRoutes(snapshot);
  const calls = (snapshot.calls ?? [])
    .filter((call) => !routeOf(call))
    .flatMap(({ from, to, maxLatencyMicroseconds: stated, reach }) => {
      const limit = stated ?? defaultLimit;
      const caller = workloadIndex.get(refKey(from));
      const callee = workloadIndex.get(refKey(to));
      if (limit === undefined || caller === undefined || callee === undefined) return [];
      return [{ caller, callee, limit, stated, nearest: reach === 'nearest' }];
    })
    .sort((a, b) => a.caller - b.caller || a.callee - b.callee);
  return {
    callFrom: Int32Array.from(calls, ({ caller }) => caller),
    callTo: Int32Array.from(calls, ({ callee }) => callee),
    callLimit: Float64Array.from(calls, ({ limit }) => limit),
    callUnstated: Uint8Array.from(calls, ({ stated }) => Number(stated === undefined)),
    callNearest: Uint8Array.from(calls, ({ nearest }) => (nearest ? 1 : 0)),
  };
}

/** Paths between workloads that all have replicas, sorted by name. */
export function limitedPaths(
  snapshot: Snapshot,
  workloadIndex: ReadonlyMap<string, number>,
): Problem['paths'] {
  const routesAlong = hopsOf(snapshot);
  return canonicalPaths(snapshot)
    .map((path) => ({
      workloads: path.workloads.map((key) => workloadIndex.get(key) ?? -1),
      hops: routesAlong(path),
      limit: path.maxLatencyMicroseconds,
    }))
    .filter(({ workloads }) => !workloads.includes(-1));
}

/** Above the largest latency of the format (one hour), and below 2^32. */
const UNKNOWN = 0xffff_ffff;

/**
 * Latency by location index. The dense matrix covers only locations that pairs name. Any other has a known latency
 * only to itself.
 */
export function delaysOf(snapshot: Snapshot, locationNames: readonly string[]): Problem['delay'] {
  const pairs = snapshot.latency?.pairs ?? [];
  const named = new Set(pairs.flatMap(({ from, to }) => [from, to]));
  const rows = new Map<string, number>();
  for (const name of locationNames) if (named.has(name)) rows.set(name, rows.size);
  const size = rows.size;
  const row = Int32Array.from(locationNames, (name) => rows.get(name) ?? -1);

  const matrix = new Uint32Array(size * size).fill(UNKNOWN);
  for (let i = 0; i < size; i++) matrix[i * size + i] = 0;
  const put = (from: string, to: string, microseconds: number) => {
    const i = rows.get(from);
    const j = rows.get(to);
    if (i !== undefined && j !== undefined) matrix[i * size + j] = microseconds;
  };
  if (snapshot.latency?.symmetric !== false)
    for (const pair of pairs) put(pair.to, pair.from, pair.microseconds);
  for (const pair of pairs) put(pair.from, pair.to, pair.microseconds);

  return (g, h) => {
    if (row[g] < 0 || row[h] < 0) return g === h ? 0 : -1;
    const microseconds = matrix[row[g] * size + row[h]];
    return microseconds === UNKNOWN ? -1 : microseconds;
  };
}

/** The round trip as stated, or the sum of both one-way latencies if both are known. */
export function roundTripOf({ latency }: Snapshot, delay: Problem['delay']): Problem['roundTrip'] {
  if (latency?.measure !== 'one-way') return delay;
  return (g, h) => {
    const [there, back] = [delay(g, h), delay(h, g)];
    return there < 0 || back < 0 ? -1 : there + back;
  };
}
