import { withCompliance } from '../../src/model/compliance.ts';
import type { Options } from '../../src/model/options.ts';
import type { Node, Snapshot, Workload } from '../../src/model/snapshot.ts';
import { withBill, withCommitments } from './bill.ts';
import { withGroupLimit, withSpot } from './choices.ts';
import { withComplianceRules } from './compliance.ts';
import { withExternal } from './externals.ts';
import { drawnRestarts, withMembers } from './kind-rules.ts';
import { largerSnapshot } from './larger-snapshot.ts';
import { drawnReserve, mixedOptions, mixedSnapshot } from './mixed-request.ts';
import { drawnLevels, withPlaces } from './places.ts';
import { type Random, random } from './random.ts';
import { GPU, SHARE } from './room.ts';

export interface Request {
  snapshot: Snapshot;
  options: Options;
}

/**
 * A request in which every feature may meet every other. Each is drawn by itself (probabilities in percent): pending pods
 * (75), for which the plan makes room (35) or keeps it; the reserve (35); a catalog (50), often with a limit; commitments (40), a quarter of
 * them with traffic prices; GPUs (40), half of them shared by card; restarts (30); a minimum saving (20); spot nodes (10);
 * compliance rules (8); an external (7); and the rules and options of `mixedSnapshot` (35).
 * @param size `tiny` has at most five nodes, three replicas and two pending pods, which suits brute force
 */
export function allFeatures(seed: number, size: 'tiny' | 'larger'): Request {
  const { snapshot, options } = unruled(seed, size);
  if (seed % 12 === 2 && !snapshot.trafficPrices) return { snapshot: withExternal(snapshot, seed), options };
  if (seed % 12 !== 7) return { snapshot, options };
  const drained = options.drain?.nodes ?? options.evacuate?.nodes;
  return { snapshot: withCompliance(withComplianceRules(snapshot, seed), [], drained), options };
}

function unruled(seed: number, size: 'tiny' | 'larger'): Request {
  const draw = random(seed + 21_000_037);
  const inner = draw.int(0, 1_000_000);
  const base = size === 'tiny' ? crowded(draw) : largerSnapshot(inner);
  const isMixed = draw.chance(0.35);
  let snapshot = withPending(draw, isMixed ? mixedSnapshot(base, inner) : base);
  const isWaiting = snapshot.workloads.some(({ pending }) => pending);
  const hasGpus = draw.chance(0.4);
  if (hasGpus) snapshot = withGpus(draw, snapshot);
  const { openable: _, ...mixed } = isMixed ? mixedOptions(snapshot, inner) : ({} as Options);
  const restarts = draw.chance(0.3);
  const isEvictable = restarts && inner % 3 === 0;
  if (restarts) snapshot = withMembers(withRestarts(draw, snapshot, isEvictable), inner);
  if (draw.chance(0.1)) snapshot = withSpot(snapshot, inner);
  const own = snapshot.nodes.length;
  const offered = draw.chance(0.5) ? offers(draw, snapshot) : [];
  snapshot = { ...snapshot, nodes: [...snapshot.nodes, ...offered] };
  if (draw.chance(0.4))
    snapshot =
      draw.chance(0.25) && offered.length === 0
        ? withBill(snapshot, 3 * inner + 2)
        : withCommitments(snapshot, inner, draw.chance(0.6));
  const openable = snapshot.nodes
    .slice(own)
    .map(({ name, pricePerHour = 1, allocatable, labels, devices }) => ({
      ...{ name, count: size === 'tiny' ? 3 - offered.length : 4, pricePerHour, allocatable },
      ...(labels && { labels }),
      ...(devices && { devices }),
    }));
  snapshot = { ...snapshot, nodes: snapshot.nodes.slice(0, own) };
  if (inner % 5 < 2) snapshot = withGroupLimit(snapshot, { openable }, inner);
  const isRouted = inner % 7 === 1 && !snapshot.trafficPrices;
  if (isRouted) snapshot = withLocalRouting(snapshot);
  const isPlaced = inner % 4 === 2;
  if (isPlaced) snapshot = withPlaces(snapshot, inner);
  const options: Options = {
    objective: draw.pick([
      { kind: 'lexicographic' },
      { kind: 'weighted' },
      { kind: 'weighted', alpha: '0.25' },
    ]),
    ...mixed,
    ...(restarts && drawnRestarts(inner)),
    ...(isRouted && { keepLoad: inner % 4 > 0 }),
    ...(inner % 11 === 2 && { keepLatency: true, latencyFloorMicroseconds: inner % 3000 }),
    ...(inner % 3 === 1 && { holdLocations: true }),
    ...(isPlaced && drawnLevels(snapshot, inner)),
    ...(inner % 13 === 3 && { keepZoneBalance: true }),
    ...(isEvictable && inner % 4 > 0 && { restarts: 'evictable' as const }),
    ...(openable.length > 0 && { openable }),
    ...(openable.length > 1 && inner % 2 === 0 && { typesPerGroup: 1 }),
    ...(draw.chance(0.35) && { reserve: drawnReserve(snapshot, inner) }),
    ...(hasGpus && draw.chance(0.2) && { gpuHeadroom: { cpu: 1 } }),
    ...(draw.chance(0.1) && { maxMoves: draw.int(0, 2) }),
    ...(draw.chance(0.1) && { maxSlots: 1 }),
  };
  const { drain, repair, minimumSaving: __, ...forRoom } = options;
  if (isWaiting && draw.chance(0.35))
    return { snapshot, options: { ...forRoom, savingCurve: false, makeRoom: true } };
  if (drain?.nodes.length && inner % 2 === 0) return { snapshot, options: { ...forRoom, evacuate: drain } };
  const minimum = !drain &&
    !repair &&
    draw.chance(0.2) && { minimumSaving: { plan: draw.pick(['1%', '25%', 2]) } };
  return { snapshot, options: { ...options, ...minimum, keepRoom: true } };
}

/** Two or three nodes, of which one may be empty, under two or three replicas. */
function crowded(draw: Random): Snapshot {
  const nodes = Array.from(
    { length: draw.int(2, 3) },
    (_, n): Node => ({
      name: `n${n + 1}`,
      location: draw.pick(['x', 'y']),
      pricePerHour: draw.int(1, 8),
      allocatable: { cpu: draw.int(4, 8), memory: 8 },
      ...(draw.chance(0.08) && { billedWhenEmpty: false }),
    }),
  );
  let replicas = 0;
  const workloads = draw
    .pick([
      [1, 1],
      [1, 1, 1],
      [1, 1, 1],
      [2, 1],
    ])
    .map(
      (count, w): Workload => ({
        name: 'abc'[w],
        ...(w === 2 && { namespace: 'shop' }),
        requests: { cpu: draw.int(1, 3), memory: draw.int(1, 2) },
        replicas: Array.from({ length: count }, () => ({
          node: (draw.chance(0.8) ? nodes[replicas++ % nodes.length] : draw.pick(nodes)).name,
        })),
        ...(draw.chance(0.1) && { movable: false }),
      }),
    );
  return { nodes, workloads };
}

/** Pending pods take their rules from a running workload. */
function withPending(draw: Random, snapshot: Snapshot): Snapshot {
  const counts = draw.pick([[], [], [1], [1], [1], [2], [1, 1], [1, 1]]);
  const gang = draw.chance(0.2) && { gang: 'together' };
  const pending = counts.map((count, p): Workload => {
    const { labels, nodeSelector, affinity, tolerations, topologySpreadConstraints } = draw.pick(
      snapshot.workloads,
    );
    const rules = JSON.parse(
      JSON.stringify({ labels, nodeSelector, affinity, tolerations, topologySpreadConstraints }),
    );
    const size = { requests: { cpu: draw.int(1, 6), memory: 1 }, priority: draw.int(0, 1) };
    return { name: `waiting-${p}`, replicas: {}, pending: count, ...size, ...gang, ...rules };
  });
  return { ...snapshot, workloads: [...snapshot.workloads, ...pending] };
}

function withLocalRouting(snapshot: Snapshot): Snapshot {
  const routing = 'same-zone' as const;
  return { ...snapshot, workloads: snapshot.workloads.map((workload) => ({ ...workload, routing })) };
}

function withGpus(draw: Random, { nodes, workloads, ...rest }: Snapshot): Snapshot {
  const isShared = draw.chance(0.5);
  const [resource, amount] = isShared ? [SHARE, 8] : [GPU, 4];
  const request = (): number => draw.int(1, isShared ? 3 : 2);
  return {
    ...rest,
    nodes: nodes.map((node) => ({
      ...node,
      allocatable: { ...node.allocatable, [resource]: amount },
      ...(isShared && { devices: { count: 2, capacity: { [SHARE]: 4 } } }),
    })),
    workloads: workloads.map((workload) =>
      draw.chance(0.6)
        ? { ...workload, requests: { ...workload.requests, [resource]: request() } }
        : workload,
    ),
  };
}

function withRestarts(draw: Random, snapshot: Snapshot, isEvictable: boolean): Snapshot {
  const marks = isEvictable && { restartGroup: 'db', restarts: 'evictable' as const };
  const workloads = snapshot.workloads.map((workload) =>
    draw.chance(0.5) ? { ...workload, mode: 'recreate' as const, ...marks } : workload,
  );
  return { ...snapshot, workloads };
}

/** One or two types of new nodes, as nodes, so that commitments can cover them. */
function offers(draw: Random, { nodes: [{ allocatable, devices }] }: Snapshot): Node[] {
  return Array.from({ length: draw.int(1, 2) }, (_, p) => ({
    name: `pool${p}`,
    pricePerHour: draw.int(1, 6),
    allocatable: { ...allocatable, cpu: draw.int(2, 8) },
    ...(devices && { devices }),
  }));
}
