import { describe, expect, test } from 'vitest';
import { harness, NO_RESERVE, TYPE } from '../client/commands/harness.ts';
import { deployment, list as listOf, node, statefulSet } from '../kubernetes/objects.ts';

const { file, restow, plan, report } = harness([...NO_RESERVE, '--steps', 'none']);
/** A node's first letter is its zone. */
const nodes = (names: string[], kubeletVersion = 'v1.34.1') =>
  names.map((name) =>
    node(
      name,
      { cpu: '5' },
      {
        labels: { 'topology.kubernetes.io/zone': `us-east-1${name[0]}`, [TYPE]: 'm5.xlarge' },
        status: { conditions: [{ type: 'Ready', status: 'True' }], nodeInfo: { kubeletVersion } },
      },
    ),
  );
const service = (spec: object = {}, annotations = {}, name = 'api') => ({
  apiVersion: 'v1',
  kind: 'Service',
  metadata: { name, namespace: 'shop', annotations },
  spec: { selector: { app: 'api' }, ports: [{ port: 80 }], ...spec },
});
/** Every dump of all namespaces has this Service. */
const API_SERVER = {
  apiVersion: 'v1',
  kind: 'Service',
  metadata: { name: 'kubernetes', namespace: 'default' },
};
const list: typeof listOf = (...objects) => listOf(API_SERVER, ...objects);
const SAME_ZONE = { trafficDistribution: 'PreferSameZone' };
const AUTO = { 'service.kubernetes.io/topology-mode': 'Auto' };
const EVEN = ['a1', 'b1', 'c1'];
const CALLS = ['--network', file({ calls: [{ from: 'shop/web', to: 'shop/api', stress: '20M' }] })];
const shop = (spec: object, { version = 'v1.34.1', web = EVEN } = {}) =>
  file(
    list(
      nodes(EVEN, version),
      deployment('web', web),
      deployment('api', EVEN),
      statefulSet('db', EVEN),
      service(spec),
    ),
  );

test.each([
  ['default', [service()], undefined],
  ['PreferSameZone', [service(SAME_ZONE)], 'same-zone'],
  ['PreferClose', [service({ trafficDistribution: 'PreferClose' })], 'same-zone'],
  ['PreferSameNode', [service({ trafficDistribution: 'PreferSameNode' })], 'same-node'],
  ['a local policy', [service({ ...SAME_ZONE, internalTrafficPolicy: 'Local' })], 'node-local'],
  ['hints', [service(SAME_ZONE, AUTO)], 'zone-hints'],
  ['hints that uneven zones turn off', [service(SAME_ZONE, AUTO), ...nodes(['a2'])], undefined],
  [
    'a headless Service beside it',
    [service(SAME_ZONE), service({ clusterIP: 'None' }, {}, 'peers')],
    'same-zone',
  ],
  ['two routes', [service(SAME_ZONE), service({}, {}, 'metrics')], 'same-zone', 'mixed-routing'],
  [
    'a canary',
    [service(SAME_ZONE), ...deployment('canary', ['a1'], { labels: { app: 'api', track: 'new' } })],
    'same-zone',
    'shared-service',
  ],
])('the routing of a Service with %s', async (_, objects, routing, assumed = undefined) => {
  const { out } = await restow(
    'snapshot',
    '-o',
    'json',
    file(list(nodes(EVEN), deployment('api', EVEN), objects)),
  );
  const { workloads, warnings = [] } = JSON.parse(out).snapshot;
  expect(workloads[0].routing).toBe(routing);
  const codes = warnings
    .map(({ code }: { code: string }) => code)
    .filter((code: string) => /routing|service/.test(code));
  expect(codes).toEqual(assumed ? [assumed] : []);
});

test('traffic that is local already saves nothing', async () => {
  expect(await plan(shop(SAME_ZONE), ...CALLS)).toMatchObject({
    slots: [],
    bill: { traffic: { before: '0' } },
  });
});

describe("where a saving would leave one replica in its callers' zone", () => {
  const dump = file(
    list(
      nodes([...EVEN, 'a2']),
      statefulSet('web', ['a1', 'a1', 'a1', 'a1']),
      statefulSet('db', ['b1', 'c1']),
      deployment('api', ['a1', 'b1', 'a2', 'a2', 'a2']),
      service(SAME_ZONE),
    ),
  );

  test('nothing moves, and the explanation names the rule', async () => {
    expect((await plan(dump)).slots).toEqual([]);
    expect((await restow('plan', dump, '--explain', '--work-limit', '30000')).text).toContain(
      'local routing must stay evenly loaded',
    );
  });

  test('--allow-overload takes the saving, and names the load', async () => {
    const { text } = await restow('plan', dump, ...CALLS, '--allow-overload');
    expect(text).toContain('a replica of shop/api gets 5 times its even share of the load, against 1.25');
  });
});

test('a caller stays with its node-local callee, also if the call is unknown', async () => {
  const dump = file(
    list(
      nodes(['a1', 'a2']),
      deployment('web', ['a2']),
      deployment('api', ['a2']),
      statefulSet('db', ['a1']),
      service({ internalTrafficPolicy: 'Local' }),
    ),
  );
  const slots = async (...flags: string[]) => (await plan(dump, '--work-limit', '30000', ...flags)).slots;
  expect(await slots(...CALLS)).toMatchObject([{ moves: [{ to: 'a1' }, { to: 'a1' }] }]);
  expect(await slots(...CALLS, '--replicas-per-slot', '1')).toEqual([]);
  expect(await slots()).toEqual([]);
});

const FREE = ['--prices', file({ trafficPrices: [] })];

test('a plan keeps a node whose removal would make the hints overload its zone', async () => {
  const all = ['a', 'b', 'c'].flatMap((zone) => [1, 2, 3, 4].map((n) => `${zone}${n}`));
  const pinned = statefulSet('db', ['a1', 'a2', ...all.slice(4)]);
  const api = deployment(
    'api',
    all.filter((name) => !name.endsWith('1')),
  );
  const dump = file(list(nodes(all), api, pinned, service({}, AUTO)));
  const emptied = async (...flags: string[]) =>
    (await plan(dump, ...FREE, ...flags)).slots.flatMap((slot) => slot.emptied);
  // With a fifth of the CPU, two replicas would serve the callers that three serve today.
  expect(await emptied('--allow-overload')).toHaveLength(2);
  expect(await emptied()).toHaveLength(1);
  expect((await plan(dump, ...FREE)).status).toBe('feasible');
});

test('a plan that turns topology hints off, where traffic is free, says so', async () => {
  const risks = async (pinned: string[]) => {
    const objects = [
      nodes([...EVEN, 'a2', 'b2', 'c2']),
      deployment('api', ['a2', 'b2', 'c2']),
      statefulSet('db', pinned),
    ];
    return (await report(file(list(...objects, service({}, AUTO))), ...FREE)).risks?.map(({ code }) => code);
  };
  expect(await risks([...EVEN, 'a2'])).toContain('hints-off');
  expect(await risks(EVEN)).not.toContain('hints-off');
});

test.each([
  ['v1.34.1', { spec: SAME_ZONE }],
  ['v1.31.7-eks-473151a', { spec: { trafficDistribution: 'PreferClose' } }],
  ['v1.29.0', { metadata: { annotations: AUTO } }],
])('under default routing, the report advises the patch for %s', async (version, patch) => {
  const { localRouting } = await report(shop({}, { version }), ...CALLS);
  // Two thirds of 20 MB/s cross zones, at 0.04 USD for a GB each way.
  expect(localRouting).toEqual([
    { workload: 'shop/api', services: ['api'], monthlySaving: '1401.6', patch: JSON.stringify(patch) },
  ]);
});

test('local routing is not advised where it would overload a replica', async () => {
  expect(await report(shop({}, { web: ['a1', 'a1', 'b1'] }), ...CALLS)).not.toHaveProperty('localRouting');
});

test('a saving from gathering pods is shown apart, and verify misses it once they are spread again', async () => {
  // No patch gives this version local routing.
  const dump = shop({}, { version: 'v1.26.0' });
  const { gathering, monthlySaving, risks, plan: planned } = await report(dump, ...CALLS);
  expect(gathering).toEqual({ monthlySaving, lastingSaving: '0', workloads: ['shop/api', 'shop/web'] });
  expect(risks?.find(({ code }) => code === 'gathering')?.message).toContain('fades with their next rollout');
  const verified = JSON.parse((await restow('verify', file(planned), '--objects', dump, '-o', 'json')).out);
  expect(verified).toMatchObject({ outcome: 'missed', bill: { now: planned.bill?.before } });
});

test.each([
  ['b1', true],
  ['a2', false],
])('a meshed caller that leaves %s for zone a: risk %s', async (start, isRisk) => {
  const containers = [{ name: 'main', resources: { requests: { cpu: '1' } } }, { name: 'istio-proxy' }];
  const meshed = { spec: { containers } };
  const objects = list(
    nodes(['a1', start]),
    deployment('web', [start], meshed),
    deployment('api', ['a1', 'a1'], meshed),
    service(),
  );
  const { plan: found, risks } = await report(file(objects));
  expect(found.slots).toMatchObject([{ moves: [{ workload: 'shop/web' }] }]);
  expect(risks?.some(({ code }) => code === 'mesh-routing')).toBe(isRisk);
});
