/** How long a workload waits for the network. A target's trigger and its plan share this measure. */
import type { LatencyPath } from '../snapshot/paths.ts';
import type { Call, Snapshot } from '../snapshot.ts';
import { refKey } from '../snapshot.ts';
import { callRoutes, type LocalRoute } from './routes.ts';

export type CallRoute = LocalRoute | 'nearest' | 'all';

/** Replicas by location, without zeros. */
type Replicas<Location> = ReadonlyMap<Location, number>;

/** Times are microseconds. */
export interface Delays<Location> {
  between(caller: Location, callee: Location): number;
  zoneOf(location: Location): string | undefined;
  readonly floor: number;
}

export interface CallDelay {
  /** The mean delay beyond the floor. */
  readonly excess: number;
  readonly slowest: number;
}

/** @returns the calls that a workload makes, directly or through its callees */
export function callsBelow({ calls = [] }: Snapshot): (workload: string) => Call[] {
  const byCaller = Map.groupBy(calls, ({ from }) => refKey(from));
  return (workload) => {
    const reached = new Set([workload]);
    for (const caller of reached) for (const { to } of byCaller.get(caller) ?? []) reached.add(refKey(to));
    return [...reached].flatMap((caller) => byCaller.get(caller) ?? []);
  };
}

export function routesOf(snapshot: Snapshot): (call: Call) => CallRoute {
  const localRoute = callRoutes(snapshot);
  return (call) => localRoute(call) ?? call.reach ?? 'all';
}

/** The route of each hop of a path. A hop without a call reaches all replicas. */
export function hopsOf(snapshot: Snapshot): (path: LatencyPath) => CallRoute[] {
  const routeOf = routesOf(snapshot);
  const calls = snapshot.paths?.length ? (snapshot.calls ?? []) : [];
  const routes = new Map(calls.map((call) => [`${refKey(call.from)} ${refKey(call.to)}`, routeOf(call)]));
  return ({ workloads, reach }) =>
    workloads
      .slice(1)
      .map((to, hop) => reach ?? routes.get(`${refKey(workloads[hop])} ${refKey(to)}`) ?? 'all');
}

export function hasRoutedPaths(snapshot: Snapshot): boolean {
  return snapshot.paths?.flatMap(hopsOf(snapshot)).some((hop) => hop !== 'all') ?? false;
}

/** A latency floor is measured as the snapshot's latencies are. */
export function roundTripFloor({ latency }: Snapshot, floor: number): number {
  return latency?.measure === 'one-way' ? 2 * floor : floor;
}

export function callDelay<Location>(
  route: CallRoute,
  callers: Replicas<Location>,
  callees: Replicas<Location>,
  delays: Delays<Location>,
): CallDelay {
  let [sum, replicas, slowest] = [0, 0, 0];
  for (const [caller, count] of callers) {
    let [own, reached] = [0, 0];
    for (const [callee, share] of destinations(route, caller, callees, delays)) {
      const delay = delays.between(caller, callee);
      own += share * Math.max(0, delay - delays.floor);
      reached += share;
      slowest = Math.max(slowest, delay);
    }
    sum += (count * own) / (reached || 1);
    replicas += count;
  }
  return { excess: sum / (replicas || 1), slowest };
}

function destinations<Location>(
  route: CallRoute,
  caller: Location,
  callees: Replicas<Location>,
  { between, zoneOf }: Delays<Location>,
): Iterable<readonly [Location, number]> {
  if (route === 'all') return callees;
  if (route === 'nearest')
    return [...callees].sort(([a], [b]) => between(caller, a) - between(caller, b)).slice(0, 1);
  if (route === 'node-local' || (route === 'same-node' && callees.has(caller))) return [[caller, 1]];
  const near = [...callees].filter(([callee]) => zoneOf(callee) === zoneOf(caller));
  return near.length > 0 ? near : callees;
}
