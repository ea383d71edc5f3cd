import { env } from 'cloudflare:workers';
import { expect, test } from 'vitest';
import { machine, requesting, ZONE } from '../../kubernetes/machines.ts';
import { deployment, list, node as nodeObject, statefulSet } from '../../kubernetes/objects.ts';
import { AGENT, deploymentClient } from './client.ts';
import { QUICK, SAFEGUARDS, SHOP } from './shop.ts';

let deployments = 0;

/** @returns a way to ask a new deployment for plans */
async function deciding(upload: object, stored: object) {
  const client = deploymentClient(`shop-${deployments++}`);
  await client.upload(upload);
  await client.ask('PUT', '/options', { ...QUICK, ...stored });
  await client.ask('PUT', '/approval-policy', { automatic: true, allowRecreate: true });
  return async (request: object, headers = {}) => {
    const path = await client.plan(request, headers);
    const { state, plan } = await client.ask('GET', path);
    expect(plan.slots).not.toEqual([]);
    return { ...client, path, plan, verdict: [state, (await client.ask('GET', `${path}/review`)).loosened] };
  };
}

const decided = async (upload: object, stored: object, request: object) =>
  (await deciding(upload, stored))(request);

const node = (name: string, pricePerHour: number, more = {}) => ({
  name,
  pricePerHour,
  allocatable: { cpu: 4 },
  ...more,
});
const single = (name: string, on: string, cpu = 1) => ({ name, requests: { cpu }, replicas: { [on]: 1 } });
/** The cheapest plan moves `mail` and `api` to `a`. */
const THREE = {
  nodes: [node('a', 1), node('b', 2), node('c', 3)],
  workloads: [single('db', 'a'), single('api', 'b'), single('mail', 'c')],
};
const NONE = { reserve: 'none' };
const NODE_LOSS = { reserve: { nodeLoss: true } };

test('asking for a plan without the safeguards gets no approval, and the review names them', async () => {
  const options = { ...NONE, keepSpread: false, exclude: { workloads: [] } };
  const { verdict, send, path } = await decided(SHOP, SAFEGUARDS, { options });
  expect(verdict).toEqual(['proposed', ['reserve', 'spread', 'exclude']]);
  expect((await send('POST', `${path}/claims`, { seconds: 60 })).status).toBe(409);
  expect((await send('POST', `${path}/approve`, {})).status).toBe(200);
  expect((await send('POST', `${path}/claims`, { seconds: 60 })).status).toBe(201);
});

test.each([
  ['reserve', NODE_LOSS, NONE],
  ['exclude', { exclude: { workloads: ['mail'] } }, { exclude: { workloads: [] } }],
  ['exclude', { exclude: { nodes: ['c'] } }, { exclude: { nodes: [] } }],
  ['exclude', { exclude: { nodes: ['c'] } }, { exclude: { nodes: [] }, drain: { nodes: ['c'] } }],
  ['include', { include: { workloads: ['api'] } }, { include: { workloads: ['api', 'mail'] } }],
  ['keep', { keep: { nodes: ['c'] } }, { keep: { nodes: [] } }],
  ['keep', { keep: { nodes: ['c'] } }, { keep: { nodes: ['b'] } }],
])('a plan that breaks the stored %s waits: %j with %j', async (name, stored, options) => {
  const decide = await deciding(THREE, stored);
  expect((await decide({ options })).verdict).toEqual(['proposed', [name]]);
  expect((await decide({ options }, AGENT)).verdict).toEqual(['approved', undefined]);
});

test('a plan that removes an empty node which the deployment keeps waits', async () => {
  const cluster = { ...THREE, nodes: [...THREE.nodes, node('d', 4)] };
  const { verdict } = await decided(cluster, { keep: { nodes: ['d'] } }, { keep: { nodes: [] } });
  expect(verdict).toEqual(['proposed', ['keep']]);
});

test("the default reserve counts as stored, also for a request that repeats another plan's options", async () => {
  const decide = await deciding({ ...THREE, defaults: NODE_LOSS }, {});
  const { verdict, plan } = await decide(NONE);
  expect(verdict).toEqual(['proposed', ['reserve']]);
  const { reserve: _, ...options } = plan.options;
  expect((await decide({ options })).verdict).toEqual(['proposed', ['reserve']]);
});

test.each([
  ['a tighter reserve', {}, NODE_LOSS],
  ['a further exclusion', { exclude: { workloads: ['db'] } }, { exclude: { workloads: ['db', 'api'] } }],
  ['a further kept node', { keep: { nodes: ['a'] } }, { keep: { nodes: ['a', 'b'] } }],
  [
    'a loosening that the plan does not use',
    { exclude: { workloads: ['db'] } },
    { exclude: { workloads: [] }, keepSpread: false },
  ],
  ['a loosened reserve that the plan keeps', NODE_LOSS, { ...NONE, maxMoves: 1 }],
  ['a drain of a kept node', { keep: { nodes: ['c'] } }, { drain: { nodes: ['c'] }, keep: { nodes: [] } }],
  ['an evacuation', NODE_LOSS, { evacuate: { nodes: ['c'] } }],
])('the policy approves %s', async (_, stored, options) => {
  expect((await decided(THREE, stored, { options })).verdict).toEqual(['approved', undefined]);
});

test('the policy approves a drain to which the default reserve and the spread give way', async () => {
  const decide = await deciding({ ...SHOP, defaults: NODE_LOSS }, {});
  const drain = { nodes: ['n2', 'n3'] };
  for (const options of [{ drain }, { drain, spreadLevel: 'cloud', exclude: { nodes: [] } }])
    expect((await decide({ options })).verdict).toEqual(['approved', undefined]);
});

const REGION = 'topology.kubernetes.io/region';
const host = (name: string, type = 'm5.xlarge', region = 'us-east-1', labels = {}) =>
  machine(name, type, { [ZONE]: `${region}a`, [REGION]: region, ...labels });
const priced = (name: string) =>
  nodeObject(
    name,
    {},
    {
      labels: { [ZONE]: `us-east-1${name[0]}`, [REGION]: 'us-east-1' },
      annotations: { 'restow.dev/price-per-hour': '0.192' },
    },
  );
const running = (make: typeof deployment, name: string, hosts: string[], cpu: string) =>
  make(name, hosts, requesting({ cpu }));

test('a drain that gives up the reserve is approved under a tighter one, but not without one', async () => {
  const hosts = ['a1', 'b1', 'c1'];
  const dump = list(...hosts.map(priced), ...running(deployment, 'web', hosts, '1500m'));
  const decide = await deciding(dump, {});
  const verdict = async (options: object) =>
    (await decide({ options: { drain: { nodes: ['a1'] }, ...options } })).verdict;
  expect(await verdict({ reserve: { zoneLoss: true } })).toEqual(['approved', undefined]);
  expect(await verdict(NONE)).toEqual(['proposed', ['reserve']]);
});

test('a drain that gathers a majority is approved under a tighter spread, but not without the rule', async () => {
  const dump = list(
    ...['a1', 'b1', 'b2', 'c1'].map(priced),
    ...running(statefulSet, 'db', ['a1', 'b1', 'c1'], '2'),
    ...running(deployment, 'mail', ['b2'], '1'),
  );
  const drain = { drain: { nodes: ['a1'] }, allowRecreate: true };
  const decide = await deciding(dump, { spreadLevel: 'region' });
  const verdict = async (options: object) => (await decide({ options: { ...drain, ...options } })).verdict;
  expect(await verdict({ spreadLevel: 'zone' })).toEqual(['approved', undefined]);
  expect(await verdict({ keepMajority: false })).toEqual(['proposed', ['spread']]);
});

const SCRATCH = { spec: { volumes: [{ name: 'data', emptyDir: {} }] } };

test.each([
  [
    'borders',
    { crossRegions: true },
    () =>
      list(
        host('a'),
        host('b', 'm5.2xlarge', 'us-west-2'),
        ...deployment('db', ['a']),
        ...deployment('web', ['b']),
      ),
  ],
  [
    'pins',
    { unpin: ['only-copy'] },
    () =>
      list(host('a'), host('b'), ...deployment('db', ['a'], SCRATCH), ...deployment('web', ['b'], SCRATCH)),
  ],
  [
    'spot',
    { spot: true },
    () =>
      list(
        host('a', 'm5.4xlarge'),
        host('b', 'm5.xlarge', 'us-east-1', { 'karpenter.sh/capacity-type': 'spot' }),
        ...deployment('web', ['a', 'a']),
        ...deployment('job', ['b']),
      ),
  ],
])(
  "a plan that lifts a dump's %s waits, and a person's approval outlasts an upload",
  async (name, options, dump) => {
    const objects = dump();
    const { verdict, ask, upload, path } = await decided(objects, NONE, { options });
    expect(verdict).toEqual(['proposed', [name]]);
    await ask('POST', `${path}/approve`, {});
    await upload({ ...objects, items: [...(objects['items'] as object[]), host('idle', 'm5.large')] });
    expect(await ask('GET', `${path}/review`)).toMatchObject({ holds: true, violations: [] });
    expect((await ask('POST', `${path}/claims`, { seconds: 60 })).state).toBe('claimed');
  },
);

test('until the last step of its search, a plan counts as breaking every changed safeguard', async () => {
  const { upload, ask } = deploymentClient();
  await upload({ snapshot: THREE, options: NODE_LOSS });
  const { job } = await ask('POST', '/plans', NONE);
  expect(
    await env.DB.prepare('SELECT loosened FROM deployment_plans WHERE job = ?').bind(job).first('loosened'),
  ).toBe('["reserve"]');
});
