import { hopsOf } from '../network/call-delay.ts';
import { eventualRoutes } from '../network/routes.ts';
import { pendingParts } from '../replicas/owners.ts';
import type { Snapshot } from '../snapshot.ts';
import { refKey, workloadKey } from '../snapshot.ts';
import type { CheckContext } from './context.ts';
import { callerLatency } from './latency-excess.ts';
import { bothPlacements } from './network-effects.ts';
import { worstChains } from './worst-chain.ts';

type Locations = (workload: string) => ReadonlySet<number>;

/**
 * Part of rule room: the calls and paths that miss their stated limit once the pending replicas run in their places.
 * One that misses its limit today may stay as slow.
 */
export function latePlaces(snapshot: Snapshot, { indexed, replay, plan, options }: CheckContext): string[] {
  const { workloads, calls = [], paths = [] } = snapshot;
  const { network } = indexed;
  const places = Map.groupBy(
    plan.room?.places.filter(({ surge }) => !surge) ?? [],
    ({ workload }) => workload,
  );
  const parts = options.makeRoom ? pendingParts({ workloads }) : new Map<string, string>();
  for (const [key, part] of parts) {
    const ofPart = places.get(part);
    if (ofPart) places.set(key, ofPart);
  }
  const stated = new Map(workloads.map((workload) => [workloadKey(workload), workload]));
  const [today, moved] = bothPlacements(indexed, replay).map(
    (placement): Locations =>
      (key) =>
        new Set(placement(indexed.findWorkload(key) as number).keys()),
  );
  const placed: Locations = (key) =>
    new Set(places.get(key)?.flatMap(({ node }) => network.of[indexed.findNode(node) ?? -1] ?? []));
  const end: Locations = (key) => moved(key).union(placed(key));

  const routeOf = eventualRoutes(snapshot);
  const lateCalls = calls.flatMap(({ maxLatencyMicroseconds: limit, reach, ...ends }) => {
    const [from, to] = [refKey(ends.from), refKey(ends.to)];
    if (limit === undefined || !(places.has(from) || places.has(to))) return [];
    const { pending = 0 } = stated.get(parts.get(to) ?? to) ?? {};
    const call = { nearest: reach === 'nearest', route: routeOf({ from, to, reach }) };
    const worst = (callers: ReadonlySet<number>, callees: ReadonlySet<number>): number =>
      callees.size === 0
        ? 0
        : Math.max(0, ...Array.from(callers, (at) => callerLatency(network, call, at, callees)));
    // A running caller's nearby callee may be the one that still waits.
    const isAwaited = (call.nearest || call.route) && (places.get(to)?.length ?? 0) < pending;
    const latency = worst((isAwaited ? placed : end)(from), end(to));
    return latency > Math.max(limit, worst(today(from), today(to))) ? `${from} -> ${to}` : [];
  });
  const routesAlong = hopsOf(snapshot);
  const latePaths = paths.flatMap((path) => {
    const limit = path.maxLatencyMicroseconds;
    const keys = path.workloads.map((ref) => refKey(ref));
    // Pending replicas start in any order, so a request may reach any replica of their workload.
    const hops = routesAlong(path).map((route, hop) =>
      stated.get(parts.get(keys[hop + 1]) ?? keys[hop + 1])?.pending ? 'all' : route,
    );
    const worst = (steps: ReadonlySet<number>[]): number => {
      if (steps.some(({ size }) => size === 0)) return 0;
      const { longest, isUnknown } = worstChains(network, hops, steps, steps);
      return isUnknown ? Number.POSITIVE_INFINITY : longest;
    };
    const isLate =
      keys.some((key) => places.has(key)) && worst(keys.map(end)) > Math.max(limit, worst(keys.map(today)));
    return isLate ? keys.join(' -> ') : [];
  });
  return [...lateCalls, ...latePaths];
}
