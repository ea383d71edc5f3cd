import { env } from 'cloudflare:workers';
import { beforeEach, expect, test } from 'vitest';
import type { Snapshot } from '../../src/model/snapshot.ts';
import { slowZoneSnapshot } from '../generate/slow-zone.ts';
import { endJobs } from './end-jobs.ts';
import { startApp } from './start-app.ts';

const ROOT = '/v1/deployments/shop';
let daysAhead = 0;
const { app } = startApp({ now: () => 1000 + daysAhead * 86_400_000 });
beforeEach(() => {
  daysAhead = 0;
});

async function ask(method: string, path: string, body?: unknown) {
  const headers = { 'Content-Type': 'application/json' };
  const response = await app.request(ROOT + path, { method, headers, body: JSON.stringify(body) });
  return JSON.parse((await response.text()) || '{}');
}

/** Each node has a workload of its name. A plan empties a and b onto c, and saves 9. */
function cluster(changes: Record<string, object | 'gone'> = {}): Snapshot {
  const nodes = Object.entries({ a: 5, b: 4, c: 1 })
    .filter(([name]) => changes[name] !== 'gone')
    .map(([name, pricePerHour]) => ({
      name,
      pricePerHour,
      allocatable: { cpu: 4 },
      ...(changes[name] as object),
    }));
  const workloads = nodes.map(({ name }) => ({ name, requests: { cpu: 1 }, replicas: { [name]: 1 } }));
  return { clusterId: 'one', nodes, workloads };
}
const FULL = { c: { allocatable: { cpu: 1 } } };

interface Proposal {
  repairs?: boolean;
  options?: object;
  policy?: object;
  snapshot?: Snapshot;
  /** Uploaded during the search. */
  meanwhile?: Snapshot;
}

async function propose({
  repairs = true,
  options = {},
  policy = { automatic: false },
  snapshot = cluster(),
  meanwhile = snapshot,
}: Proposal = {}): Promise<string> {
  await ask('PUT', '/snapshot', snapshot);
  await ask('PUT', '/agent-limits', { repairs });
  await ask('PUT', '/approval-policy', policy);
  const { id } = await ask('POST', '/plans', { options });
  await ask('PUT', '/snapshot', meanwhile);
  await endJobs();
  return `/plans/${id}`;
}

test.each([true, false])('outdated moves can be approved if the agent repairs: %s', async (repairs) => {
  const plan = await propose({ repairs, meanwhile: cluster(FULL) });
  expect(await ask('GET', `${plan}/review`)).toMatchObject({
    holds: false,
    approvable: repairs,
    coverage: { nodesToEmpty: ['a', 'b'], nodesToAdd: [], maxMoves: 12, restarts: [] },
  });
  expect(await ask('POST', `${plan}/approve`, {})).toMatchObject(
    repairs ? { state: 'approved' } : { status: 409 },
  );
});

test('the stored approval names only a snapshot on which the moves were valid', async () => {
  const approvedFor = () => env.DB.prepare('SELECT approved_for FROM deployment_plans').first('approved_for');
  const plan = await propose({ meanwhile: cluster(FULL) });
  const { snapshot } = await ask('POST', `${plan}/approve`, {});
  expect(await approvedFor()).toBe(snapshot);
  const { id } = await ask('PUT', '/snapshot', cluster());
  await ask('PUT', '/snapshot', cluster(FULL));
  expect(await approvedFor()).toBe(id);
  expect(await ask('POST', `${plan}/claims`, { seconds: 60, repairs: true })).toMatchObject({
    state: 'claimed',
  });
});

test.each([
  [/price of the node a/, cluster({ ...FULL, a: { pricePerHour: 6 } })],
  [/removes a, which must stay/, cluster({ ...FULL, a: { removable: false } })],
  [/save 4 per hour, .* requires 6, because the node a is gone/, cluster({ ...FULL, a: 'gone' })],
  [/policy/, { ...cluster(FULL), clusterId: 'two' }],
])("a policy's approval lapses: %s", async (reason, snapshot) => {
  const plan = await propose({ policy: { automatic: true, minimumSaving: 6 } });
  await ask('PUT', '/snapshot', snapshot);
  expect(await ask('GET', plan)).toMatchObject({ state: 'lapsed', reason: expect.stringMatching(reason) });
});

test('outdated moves cannot be approved after eight days, or after another run', async () => {
  const [plan, other] = [await propose(), await propose({ meanwhile: cluster(FULL) })];
  daysAhead = 9;
  expect((await ask('GET', `${plan}/review`)).objection).toMatch(/eight days/);
  daysAhead = 0.1;
  await ask('POST', `${other}/approve`, {});
  await ask('POST', `${other}/claims`, { seconds: 60, repairs: true });
  await ask('POST', `${other}/claims/1/end`, { result: 'failed' });
  await ask('PUT', '/snapshot', cluster(FULL));
  expect((await ask('GET', `${plan}/review`)).objection).toMatch(/has run since/);
});

test('a drain with outdated moves can be approved while its node has pods', async () => {
  const plan = await propose({
    options: { evacuate: { nodes: ['a'] }, exclude: { nodes: ['b'] } },
    meanwhile: cluster(FULL),
  });
  expect(await ask('GET', `${plan}/review`)).toMatchObject({ holds: false, approvable: true });
  await ask('PUT', '/snapshot', { ...cluster(), workloads: cluster().workloads.slice(1) });
  expect(await ask('GET', `${plan}/review`)).toMatchObject({ objection: 'the node a is already empty' });
});

test('a plan for faster calls with outdated moves must still make them faster', async () => {
  const snapshot = slowZoneSnapshot();
  const meanwhile = { ...snapshot, nodes: snapshot.nodes.map((node) => ({ ...node, unschedulable: true })) };
  const plan = await propose({ snapshot, meanwhile, options: { strategy: 'hybrid' } });
  expect(await ask('GET', `${plan}/review`)).toMatchObject({ holds: false, approvable: true });
  await ask('PUT', '/snapshot', {
    ...meanwhile,
    calls: snapshot.calls?.map((call) => ({ ...call, stress: 0 })),
  });
  expect((await ask('GET', `${plan}/review`)).objection).toMatch(/calls/);
});

test('a saving that has fallen names its node', async () => {
  const meanwhile = cluster();
  meanwhile.workloads[0].replicas = { a: 2 };
  const plan = await propose({ repairs: false, options: { minimumSaving: { plan: 6 } }, meanwhile });
  expect((await ask('GET', `${plan}/review`)).objection).toMatch(/the node a has pods/);
});

test.each([
  [{ a: { labels: { team: 'web' } } }, false, 'approved'],
  [FULL, false, 'proposed'],
  [FULL, true, 'approved'],
  [{ a: { pricePerHour: 6 } }, true, 'proposed'],
  [{ a: 'gone' as const }, true, 'proposed'],
])(
  'after %j during the search, with repairs: %s, a policy leaves the plan %s',
  async (change, repairs, state) => {
    const plan = await propose({
      repairs,
      policy: { automatic: true, minimumSaving: 6 },
      meanwhile: cluster(change),
    });
    expect(await ask('GET', plan)).toMatchObject({ state, isCurrent: false });
  },
);

test("a plan's report leads a browser to the decision, and advises no other way", async () => {
  const plan = await propose();
  const get = (headers: Record<string, string>) => app.request(`${ROOT}${plan}/report`, { headers });
  expect((await get({ 'Sec-Fetch-Dest': 'document' })).headers.get('Location')).toBe(
    `/#/deployments/shop${plan}`,
  );
  expect(await (await get({ Accept: 'text/markdown' })).text()).toMatch(/approve or reject the plan/i);
});
