import { ROUTINGS } from '../../src/model/snapshot/routing.ts';
import { refKey, type Snapshot, workloadKey } from '../../src/model/snapshot.ts';
import { random } from './random.ts';

/**
 * The same deployment with limits from end to end: one path, or two (35), over two to four different workloads in random order; limits
 * of 0–5, drawn without looking at the placement, so many are broken at the start.
 */
export function withPaths(snapshot: Snapshot, seed: number): Snapshot {
  const draw = random(seed + 47_017);
  const keys = snapshot.workloads.map(workloadKey);
  if (keys.length < 2) return snapshot;
  const paths = new Map(
    Array.from({ length: draw.chance(0.35) ? 2 : 1 }, () => {
      const workloads = draw.shuffled(keys).slice(0, draw.int(2, Math.min(4, keys.length)));
      return [workloads.join(), { workloads, maxLatencyMicroseconds: draw.int(0, 5) }];
    }),
  );
  return { ...snapshot, paths: [...paths.values()] };
}

/**
 * The same deployment with calls along most hops of its paths. They go to the nearest callee, or by a local route if
 * nothing else calls it. They have no limits or stress of their own.
 */
export function withRoutedHops(snapshot: Snapshot, seed: number): Snapshot {
  const draw = random(seed + 47_018);
  const calls = [...(snapshot.calls ?? [])];
  const routings = new Map<string, (typeof ROUTINGS)[number]>();
  for (const { workloads } of snapshot.paths ?? [])
    for (const [hop, to] of workloads.slice(1).entries()) {
      const from = workloads[hop];
      const callers = calls.filter((call) => refKey(call.to) === to).map((call) => refKey(call.from));
      if (callers.includes(from) || draw.chance(0.15)) continue;
      const isLocal = callers.length === 0 && draw.chance(0.4);
      if (isLocal) routings.set(to, draw.pick(ROUTINGS.filter((routing) => routing !== 'zone-hints')));
      calls.push({ from, to, ...(!isLocal && { reach: 'nearest' as const }) });
    }
  const workloads = snapshot.workloads.map((workload) => {
    const routing = routings.get(workloadKey(workload));
    return routing ? { ...workload, routing } : workload;
  });
  return { ...snapshot, workloads, ...(calls.length > 0 && { calls }) };
}

/** Five replicas of three workloads on four nodes, with one routed path. Its limit is missed in about half of the draws. */
export function routedPathSnapshot(seed: number): Snapshot {
  const draw = random(seed + 47_019);
  const locations = ['w', 'x', 'y', 'z'].slice(0, draw.int(3, 4));
  const nodes = [0, 1, 2, 3].map((n) => ({
    name: `n${n}`,
    location: locations[n % locations.length],
    ...(seed % 3 === 0 && {
      labels: { 'topology.kubernetes.io/zone': `zone-${(n % locations.length) % 2}` },
    }),
    pricePerHour: draw.int(1, 6),
    allocatable: { cpu: draw.int(3, 5) },
  }));
  const workloads = draw.shuffled([1, 2, 2]).map((count, w) => ({
    name: `s${w}`,
    requests: { cpu: 1 },
    replicas: Object.fromEntries(
      draw
        .shuffled(nodes)
        .slice(0, count)
        .map(({ name }) => [name, 1]),
    ),
    ...(draw.chance(w === 0 ? 0.5 : 0.1) && { movable: false }),
  }));
  const pairs = locations.flatMap((from, i) =>
    locations.slice(i + 1).map((to) => ({ from, to, microseconds: draw.int(1, 4) })),
  );
  const paths = [{ workloads: workloads.map(workloadKey), maxLatencyMicroseconds: draw.int(0, 5) }];
  return withRoutedHops(
    { nodes, workloads, latency: { pairs: pairs.filter(() => !draw.chance(0.05)) }, paths },
    seed,
  );
}
