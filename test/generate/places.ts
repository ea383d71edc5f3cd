/** Small requests whose nodes state their regions and clouds, and whose workloads start in several. */
import { SPREAD_LEVELS } from '../../src/model/options/spread-level.ts';
import type { Options } from '../../src/model/options.ts';
import { type Snapshot, workloadKey } from '../../src/model/snapshot.ts';
import { random } from './random.ts';

/** Every location gets one of two clouds, and one of two regions in it. */
export function withPlaces(snapshot: Snapshot, seed: number): Snapshot {
  const draw = random(seed + 77_003);
  const places = new Map<string, { cloud: string; region: string }>();
  const nodes = snapshot.nodes.map((node) => {
    const cloud = draw.pick(['one', 'two']);
    const place = places.get(node.location ?? node.name) ?? {
      cloud,
      region: `${cloud}-${draw.pick(['east', 'west'])}`,
    };
    places.set(node.location ?? node.name, place);
    return { ...node, ...place };
  });
  return { ...snapshot, nodes };
}

export function drawnLevels({ workloads }: Snapshot, seed: number): Options {
  const draw = random(seed + 78_007);
  const level = draw.pick(['none', 'node', 'zone', 'region'] as const);
  return {
    spreadLevel: draw.pick([...SPREAD_LEVELS, 'cloud', 'cloud', 'region']),
    ...(workloads.length > 0 &&
      draw.chance(0.25) && { spreadExceptions: [{ workload: workloadKey(draw.pick(workloads)), level }] }),
  };
}

/** Four or five nodes, most in a zone of their own, under two workloads of two replicas and perhaps one more. */
export function placedSnapshot(seed: number): Snapshot {
  const draw = random(seed + 79_001);
  const nodes = Array.from({ length: draw.int(4, 5) }, (_, n) => ({
    name: `n${n}`,
    location: `z${draw.chance(0.8) ? n : 0}`,
    pricePerHour: draw.int(1, 8),
    allocatable: { cpu: draw.int(4, 7) },
  }));
  const workloads = [2, draw.pick([1, 2]), draw.pick([0, 1])].filter(Boolean).map((count, w) => ({
    name: 'abc'[w],
    requests: { cpu: draw.int(1, 2) },
    replicas: Array.from({ length: count }, (_, i) => ({
      node: nodes[(draw.int(0, 1) + 2 * i + w) % nodes.length].name,
    })),
  }));
  return withPlaces({ nodes, workloads }, seed);
}

/** Two workloads of two replicas that call each other, on four nodes in two clouds, with traffic prices. */
export function talkingAcrossClouds(seed: number): { snapshot: Snapshot; options: Options } {
  const draw = random(seed + 80_021);
  const nodes = ['one', 'one', 'two', 'two'].map((cloud, n) => ({
    name: `n${n}`,
    location: `z${n}`,
    cloud,
    pricePerHour: draw.int(1, 8),
    allocatable: { cpu: draw.int(4, 6) },
  }));
  const workloads = ['a', 'b'].map((name) => {
    const first = draw.int(0, 3);
    const replicas = [first, (first + draw.int(1, 3)) % 4].map((n) => ({ node: `n${n}` }));
    return { name, requests: { cpu: draw.int(1, 2) }, replicas };
  });
  const trafficPrices = nodes.flatMap((from) =>
    nodes.flatMap((to) =>
      from === to
        ? []
        : {
            from: from.location,
            to: to.location,
            pricePerGB: draw.int(0, from.cloud === to.cloud ? 2 : 12) / 100,
          },
    ),
  );
  const calls = [{ from: 'a', to: 'b', stress: `${draw.int(1, 20)}M` }];
  return { snapshot: { nodes, workloads, calls, trafficPrices }, options: { spreadLevel: 'cloud' } };
}
