import { describe, expect, test } from 'vitest';
import { plan, report, type Snapshot, toSnapshot } from '../../../client/library.ts';
import { stillHolds } from '../../../src/later-checks/later-check.ts';
import { readPlanRequest } from '../../../src/model/read-request.ts';
import { withScores } from '../../../src/model/score-places.ts';
import { withNetwork } from '../../../src/network/with-network.ts';
import { allFeatures } from '../../generate/all-features.ts';
import { harness, NO_RESERVE } from '../client/commands/harness.ts';
import { controller, deployment, list, node, pod } from '../kubernetes/objects.ts';

const host = (name: string, location: string, pricePerHour: number) => ({
  name,
  location,
  pricePerHour,
  allocatable: { cpu: 4 },
});
const pair = (from: string, to: string, ms: number) => ({ from, to, microseconds: 1000 * ms });

/** Frankfurt is the dearest location, and the only one near Madrid. */
const world: Snapshot = {
  nodes: [host('eu-1', 'frankfurt', 0.23), host('us-1', 'virginia', 0.19), host('us-2', 'virginia', 0.17)],
  workloads: [{ name: 'web', requests: { cpu: 1 }, replicas: { 'eu-1': 1, 'us-1': 1, 'us-2': 1 } }],
  externals: [{ name: 'visitors', locations: { madrid: 2, boston: 1 } }],
  latency: {
    pairs: [
      pair('madrid', 'frankfurt', 25),
      pair('madrid', 'virginia', 100),
      pair('boston', 'frankfurt', 90),
      pair('boston', 'virginia', 12),
      pair('frankfurt', 'virginia', 90),
    ],
  },
  calls: [{ from: 'visitors', to: 'web', reach: 'nearest', maxLatencyMicroseconds: 40_000 }],
};
const PACKED = { keepSpread: false };

test('a limit from outside keeps a location, and only real nodes and workloads are shown', async () => {
  const found = await report(world, { ...PACKED, steps: [] });
  expect(found.nodesToRemove).toEqual(['us-1']);
  expect(found.plan.placement.map(({ workload }) => workload)).toEqual(['default/web']);
  expect(found.plan.calls).toEqual({ limited: 1, keptBefore: 1, keptAfter: 1 });
  expect([found.nodes.length, found.cluster.before.pods, found.byLocation?.length]).toEqual([3, 3, 2]);
  expect(found.warnings.filter(({ code }) => code.includes('latency'))).toEqual([]);
  expect((await report({ ...world, calls: [] }, { ...PACKED, steps: [] })).nodesToRemove).toEqual([
    'eu-1',
    'us-1',
  ]);
});

test('a later check keeps the limit, although the cluster knows no externals', async () => {
  const { nodes, workloads } = world;
  const made = await plan(world, PACKED);
  expect(stillHolds({ nodes, workloads }, made)).toMatchObject({ valid: true });
  const move = {
    workload: 'default/web',
    replica: 'web-0',
    from: 'eu-1',
    to: 'us-2',
    mode: 'surge' as const,
  };
  const leaving = { ...made, slots: [{ ...made.slots[0], moves: [move] }] };
  expect(stillHolds({ nodes, workloads }, leaving)).toMatchObject({
    violations: [{ rule: 'latency', excess: '60000' }],
  });
});

test('the shares divide the traffic of a call', async () => {
  const trafficPrices = [
    { from: 'frankfurt', to: 'madrid', pricePerGB: 0.1 },
    ...[
      ['madrid', 'frankfurt'],
      ['boston', 'virginia'],
      ['virginia', 'boston'],
    ].map(([from, to]) => ({ from, to, pricePerGB: 0 })),
  ];
  const calls = [{ from: 'visitors', to: 'web', reach: 'nearest' as const, stress: '3M' }];
  // Two thirds of 3 MB/s are 7.2 GB an hour.
  expect((await plan({ ...world, calls, trafficPrices }, { maxMoves: 0 })).bill.traffic?.before).toBe('0.72');
});

test.each([
  [{ name: 'web', locations: { madrid: 1 } }, '/1/name'],
  [{ name: 'db' }, '/1'],
  [{ name: 'db', locations: { madrid: 0.5 } }, '/1/locations/madrid'],
])('the external %j is refused', async (external, at) => {
  await expect(plan({ ...world, externals: [...(world.externals ?? []), external] })).rejects.toMatchObject({
    errors: [{ pointer: `/snapshot/externals${at}` }],
  });
});

test('no answer names a stand-in node', async () => {
  const requests = Array.from({ length: 150 }, (_, seed) => allFeatures(seed, 'tiny'))
    .filter(({ snapshot }) => snapshot.externals)
    .map((drawn) => readPlanRequest(drawn))
    .filter((request) => 'snapshot' in request);
  expect(requests.length).toBeGreaterThan(5);
  for (const { snapshot, options } of requests) {
    const found = await report(snapshot, { ...options, steps: [], workLimit: 10_000 });
    expect(JSON.stringify([found, withScores({ snapshot, options }, found.plan)])).not.toContain('~');
  }
});

describe('in a cluster', () => {
  const { file, report: reportOn } = harness(NO_RESERVE);
  const names = ['a1', 'a2', 'b1', 'b2'];
  const nodes = names.map((name) =>
    node(
      name,
      {},
      {
        labels: {
          'topology.kubernetes.io/zone': `us-east-1${name[0]}`,
          'topology.kubernetes.io/region': 'us-east-1',
          'node.kubernetes.io/instance-type': 'm5.xlarge',
        },
      },
    ),
  );
  const daemon = (name: string, hosts = names) =>
    hosts.map((on) =>
      pod(`${name}-${on}`, on, {
        labels: { app: name },
        metadata: controller('apps/v1', 'DaemonSet', name),
        spec: { containers: [{ name: 'main' }] },
      }),
    );
  const service = (name: string, spec = {}) => ({
    apiVersion: 'v1',
    kind: 'Service',
    metadata: { name, namespace: 'shop' },
    spec: { selector: { app: name }, ports: [{ port: 80 }], ...spec },
  });
  const api = [...deployment('api', ['a1', 'b1']), service('api', { trafficDistribution: 'PreferClose' })];
  const held = deployment('held', ['a1', 'a2', 'b2'], { annotations: { 'restow.dev/movable': 'false' } });
  const cluster = list(nodes, daemon('ingress'), api, held);
  const calls = [{ from: 'shop/ingress', to: 'shop/api', stress: '20M' }];

  test("a DaemonSet's calls keep their callee in its zones", async () => {
    const found = await reportOn(file(cluster), '--pack', '--network', file({ calls }));
    expect(found.moves).toMatchObject([{ from: 'b1', to: 'b2' }]);
    expect(found.plan.bill.traffic).toEqual({ before: '0', after: '0' });
    expect(found.plan.rules?.network?.externals).toEqual([{ name: 'shop/ingress', nodes: names }]);
  });

  test('measured calls of a DaemonSet count, and those to one without a Service stay near', () => {
    const { snapshot } = toSnapshot(
      list(nodes, daemon('ingress', ['a1', 'b1']), daemon('agent'), daemon('idle'), api),
      { estimatePrices: true },
    );
    const toAgent = { from: 'shop/api', to: 'shop/agent' };
    expect(
      withNetwork(snapshot, { calls: [...calls, toAgent, { from: 'shop/gone', to: 'shop/api' }] }),
    ).toMatchObject({
      calls: [...calls, { ...toAgent, reach: 'nearest' }],
      externals: [
        { name: 'shop/agent', nodes: names },
        { name: 'shop/ingress', nodes: ['a1', 'b1'] },
      ],
    });
  });

  test("a DaemonSet's pods on drained nodes hold no callee in their zone", async () => {
    const latency = { pairs: [{ from: 'us-east-1a', to: 'us-east-1b', microseconds: 2000 }] };
    const network = file({ latency, calls: [{ ...calls[0], maxLatencyMicroseconds: 1000 }] });
    const { plan: made } = await reportOn(
      file(list(nodes, daemon('ingress'), api)),
      '--network',
      network,
      '--drain',
      'b1,b2',
    );
    expect(made.unmet ?? []).toEqual([]);
  });

  test('a network file places an external by the latencies of regions', async () => {
    const network = file({
      externals: [{ name: 'visitors', locations: { boston: 1 } }],
      latency: { pairs: [pair('boston', 'us-east-1', 12)] },
      calls: [{ from: 'visitors', to: 'shop/api', maxLatencyMicroseconds: 20_000 }],
    });
    const { plan: made } = await reportOn(file(cluster), '--network', network);
    expect(made.calls).toEqual({ limited: 1, keptBefore: 1, keptAfter: 1 });
  });
});
