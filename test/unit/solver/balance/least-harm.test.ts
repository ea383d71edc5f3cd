import { describe, expect, test } from 'vitest';
import { loadHighs } from '../../../../server/highs.ts';
import { startFrom } from '../../../../src/model/options/from.ts';
import type { Options } from '../../../../src/model/options.ts';
import type { Move, Plan } from '../../../../src/model/plan.ts';
import { scorePlaces } from '../../../../src/model/score-places.ts';
import type { Node, Snapshot, Workload } from '../../../../src/model/snapshot.ts';
import { createEngine } from '../../../../src/solver/core/highs.ts';
import { random } from '../../../../src/workloads/random.ts';
import { planOf } from '../planned.ts';

const engine = createEngine(loadHighs);
const placeOf = (name: string): string => name.split('.')[0];
const node = (name: string): Node => ({
  name,
  location: placeOf(name),
  pricePerHour: 0.2,
  allocatable: { cpu: 8 },
});
const app = (name: string, cpu: number, ...hosts: string[]): Workload => ({
  name,
  requests: { cpu },
  replicas: Object.fromEntries(hosts.map((host) => [host, 1])),
});
const pin = (host: string, cpu = 1): Workload => ({ ...app(`db-${host}`, cpu, host), movable: false });
const movesIn = ({ slots }: Plan): Move[] => slots.flatMap(({ moves }) => moves);

describe.each([
  ['auto', 'aws', 'gcp'],
  ['auto', 'gcp', 'aws'],
  ['ilp', 'aws', 'gcp'],
  ['ilp', 'gcp', 'aws'],
] as const)('at equal cost, under %s from %s', (strategy, home, far) => {
  const [a, b, c, x] = [`${home}.1`, `${home}.2`, `${home}.3`, `${far}.1`];
  const latency = { pairs: [{ from: home, to: far, microseconds: 80_000 }] };
  const services = [app('api', 1, b), app('web', 1, b)];
  const clouds = { nodes: [a, b, x].map(node), workloads: [pin(a, 2), pin(x, 2), ...services], latency };
  const replicated = { nodes: [a, b, c, x].map(node), workloads: [app('web', 1, a, b, c), pin(x)] };
  const placesAfter = async (snapshot: Snapshot, options: Options = {}): Promise<string[]> =>
    movesIn(await planOf(snapshot, { strategy, ...options }, engine)).map(({ to }) => placeOf(to));

  test.each([
    [[]],
    [[{ from: 'web', to: 'api', stress: '1M' }]],
    [[{ from: 'web', to: 'api', maxLatencyMicroseconds: 5000 }]],
  ])('services with the calls %j stay in their cloud', async (calls) => {
    expect(await placesAfter({ ...clouds, calls })).toEqual([home, home]);
  });

  test('a call draws only its own caller to another cloud', async () => {
    const calls = [{ from: 'web', to: `db-${x}`, stress: '1M' }];
    expect(await placesAfter({ ...clouds, calls })).toEqual([home, far]);
  });

  test('a drained replica joins a sibling in its cloud', async () => {
    expect(await placesAfter(replicated, { evacuate: { nodes: [c] } })).toEqual([home]);
  });

  test('a pod with a GPU stays in its cloud', async () => {
    const nodes = clouds.nodes.map((each) => ({ ...each, allocatable: { cpu: 8, 'nvidia.com/gpu': 2 } }));
    const model = { ...app('model', 1, b), requests: { 'nvidia.com/gpu': 1 } };
    expect(await placesAfter({ nodes, workloads: [pin(a), pin(x), model] })).toEqual([home]);
  });

  test('of two nodes on offer, the plan rents the one in the same cloud', async () => {
    const offers = [a, x].map((name) => ({ ...node(name), pricePerHour: 0.1, billedWhenEmpty: false }));
    expect(await placesAfter({ nodes: [node(b), ...offers], workloads: services })).toEqual([home, home]);
  });

  test('a copy beats a restart', async () => {
    const workloads = [{ ...app('db', 1, home), mode: 'recreate' as const }, app('web', 1, far)];
    const nodes = [home, far].map((name) => ({ ...node(name), location: 'here' }));
    const plan = await planOf({ nodes, workloads }, { strategy, allowRecreate: true }, engine);
    expect(movesIn(plan)).toMatchObject([{ replica: 'web-0' }]);
  });

  test('scores rank a full neighbour before an empty node of another cloud', async () => {
    const snapshot = { ...replicated, workloads: [pin(a, 2), pin(b, 2), pin(x), app('web', 1, c)] };
    const plan = await planOf(snapshot, { strategy }, engine);
    const [{ nodes }] = scorePlaces({ snapshot, options: { strategy } }, plan).replicas;
    expect(nodes.find((each) => each.node === x)).toMatchObject({ rank: 3, score: 99 });
  });

  if (strategy !== 'auto') return;

  test('a repair keeps the earlier moves, and the new ones stay in their cloud', async () => {
    const from = startFrom(await planOf(clouds, {}, engine));
    const moves = from.moves.map((move) => ({ ...move, to: x }));
    const later = { ...clouds, workloads: [...clouds.workloads, app('worker', 1, b)] };
    expect(await placesAfter(later, { from: { ...from, moves } })).toEqual([far, far, home]);
  });

  test('a call without stress does not get longer to spare a crossing', async () => {
    const snapshot = { ...replicated, latency, calls: [{ from: 'web', to: `db-${x}` }] };
    expect(await placesAfter(snapshot, { evacuate: { nodes: [c] } })).toEqual([far]);
  });

  test('a preference comes first', async () => {
    const preference = {
      matchFields: [{ key: 'metadata.name' as const, operator: 'In' as const, values: [x] }],
    };
    const affinity = {
      nodeAffinity: { preferredDuringSchedulingIgnoredDuringExecution: [{ weight: 1, preference }] },
    };
    const workloads = [pin(a), pin(x), { ...app('web', 1, b), affinity }];
    expect(await placesAfter({ ...clouds, workloads })).toEqual([far]);
  });
});

test.each([
  ['fra-a', 'fra-b', undefined, true],
  ['fra-a', 'fra-b', 2500, true],
  ['use1-az1', 'use1-az2', undefined, true],
  ['eu-west-1a', 'eu-west-1b', undefined, true],
  ['zone-a', 'zone-b', undefined, true],
  ['north', 'south', 900, true],
  ['north', 'south', 1500, false],
  ['eu-west-1', 'eu-west-2', undefined, false],
  ['region-a', 'region-b', undefined, false],
  ['site-1', 'site-2', 40_000, false],
])('a replica spreads from %s to %s, %s µs away: %s', async (from, to, microseconds, spreads) => {
  const hosts = [1, 2, 3].map((i) => `${from}.${i}`);
  const snapshot = {
    nodes: [...hosts, `${to}.1`].map(node),
    workloads: [app('web', 1, ...hosts), pin(`${to}.1`)],
    ...(microseconds && { latency: { pairs: [{ from, to, microseconds }] } }),
  };
  const [move] = movesIn(await planOf(snapshot, { evacuate: { nodes: [hosts[2]] } }, engine));
  expect(placeOf(move.to)).toBe(spreads ? to : from);
});

test('on drawn clouds, as few moves cross as brute force needs on the same nodes', async () => {
  const hosts = ['aws', 'azure', 'gcp'].flatMap((cloud) => [`${cloud}.1`, `${cloud}.2`]);
  for (let seed = 1; seed <= 25; seed++) {
    const draws = random(seed);
    const sizes = Array.from({ length: 12 }, () => draws.int(1, 3));
    const workloads = sizes.map((cpu, i) => ({
      ...app(`s${i}`, cpu, hosts[i % 6]),
      movable: i % 2 > 0 || i > 4,
    }));
    const moves = movesIn(await planOf({ nodes: hosts.map(node), workloads }, {}, engine));
    const moved = moves.map(({ workload }) => Number(workload.replace('default/s', '')));
    const fewestCrossings = (places: readonly string[], left: readonly number[]): number => {
      const use = (host: string): number =>
        sizes.reduce((sum, cpu, i) => sum + (places[i] === host ? cpu : 0), 0);
      if (left.length === 0)
        return places.filter((host, i) => placeOf(host) !== placeOf(hosts[i % 6])).length;
      const fitting = hosts.filter((host) => use(host) > 0 && use(host) + sizes[left[0]] <= 8);
      return Math.min(...fitting.map((host) => fewestCrossings(places.with(left[0], host), left.slice(1))));
    };
    const staying = sizes.map((_, i) => (moved.includes(i) ? '' : hosts[i % 6]));
    const crossing = moves.filter(({ from, to }) => placeOf(from) !== placeOf(to));
    expect(crossing, `seed ${seed}`).toHaveLength(fewestCrossings(staying, moved));
  }
});

test('replicas that stay in their cloud are spread over its nodes', async () => {
  const nodes = Array.from({ length: 12 }, (_, i) => ({
    ...node(`n${i}`),
    location: i % 2 ? 'gcp' : 'aws',
    allocatable: { cpu: 4 },
  }));
  // Each service as CPU:NODES.
  const services = `0.5:1,3,5,7 0.5:0 0.25:2,4,6 0.5:9,11,5 0.5:8,10,6 0.5:10,8,0 0.5:6,8,4 0.5:3,5,7,11 0.1:4
    0.5:3,5,9 1:0,4 1:6,8,4,2 0.1:0,8,6,4 1:1 0.5:5,3,9 1:3,11,1,5`;
  const workloads = services.split(/\s+/).map((text, i) => {
    const [cpu, ...hosts] = text.split(/[:,]/);
    return app(`s${i}`, Number(cpu), ...hosts.map((host) => `n${host}`));
  });
  const plan = await planOf({ nodes, workloads }, { workLimit: 300_000 }, engine);
  const cloudOf = (name) => nodes.find((each) => each.name === name).location;
  const crossing = movesIn(plan).filter(({ from, to }) => cloudOf(from) !== cloudOf(to));
  expect([plan.bill.saved, movesIn(plan).length, crossing.length]).toEqual(['1', 12, 2]);
  // Without the last pass, five replicas join a sibling.
  const counts = plan.placement.flatMap((each) => Object.values(each.nodes));
  expect(counts.reduce((sum, count) => sum + count - 1, 0)).toBeLessThanOrEqual(2);
});
