import { hopsOf } from '../network/call-delay.ts';
import { eventualRoutes, zonesOfLocations } from '../network/routes.ts';
import { byName } from '../snapshot/placement.ts';
import type { Snapshot } from '../snapshot.ts';
import { refKey, workloadKey } from '../snapshot.ts';
import { locationsOf } from './latency.ts';
import type { PendingPods, Room, RoomLimit } from './room-form.ts';

/**
 * @param running the names of the problem's workloads, in its order
 * @param parts the pending workloads that share the limits of a running one, by its key
 */
export function roomLatency(
  snapshot: Snapshot,
  running: readonly string[],
  pods: readonly PendingPods[],
  parts: ReadonlyMap<string, string> = new Map(),
): Pick<Room, 'latency'> {
  const { nodes, workloads, calls = [], paths = [] } = snapshot;
  const ofRunning = new Map(running.map((key, template) => [key, template]));
  const ofPending = new Map(
    pods.filter(({ isSurge }) => !isSurge).map(({ name, template }) => [name, template]),
  );
  for (const [key, part] of parts) {
    const template = ofPending.get(part);
    if (template !== undefined) ofPending.set(key, template);
  }
  const routeOf = eventualRoutes(snapshot);
  const limitOf = (
    refs: readonly string[],
    microseconds?: number,
    choice?: RoomLimit['choice'],
  ): RoomLimit[] => {
    const keys = refs.map((ref) => refKey(ref));
    const applies =
      keys.some((key) => ofPending.has(key)) && keys.every((key) => ofPending.has(key) || ofRunning.has(key));
    if (microseconds === undefined || !applies) return [];
    const steps = keys.map((key) => ({
      running: ofRunning.get(key) ?? -1,
      pending: ofPending.get(key) ?? -1,
    }));
    return [{ name: keys.join(' -> '), steps, microseconds, choice }];
  };
  const waiting = new Set(workloads.filter(({ pending }) => pending).map(workloadKey));
  const isWaiting = (ref: string): boolean => waiting.has(parts.get(refKey(ref)) ?? refKey(ref));
  const routesAlong = hopsOf(snapshot);
  const limits = [
    ...calls.flatMap(({ from, to, maxLatencyMicroseconds: limit, reach }) =>
      limitOf([from, to], limit, reach === 'all' ? undefined : (reach ?? routeOf({ from, to }))),
    ),
    ...paths.flatMap((path) => {
      const hops = routesAlong(path).map((route, hop) =>
        isWaiting(path.workloads[hop + 1]) ? 'all' : route,
      );
      return limitOf(path.workloads, path.maxLatencyMicroseconds).map((limit) => ({ ...limit, hops }));
    }),
  ].sort((a, b) => byName(a.name, b.name));
  if (limits.length === 0) return {};
  const zones = zonesOfLocations(nodes);
  const names = locationsOf(nodes).names.map((name) => zones.get(name));
  const numbers = new Map(names.map((name, location) => [name, location]));
  return { latency: { limits, zones: Int32Array.from(names, (name) => numbers.get(name) as number) } };
}
