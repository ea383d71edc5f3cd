import { env } from 'cloudflare:workers';
import { expect, test } from 'vitest';
import { deploymentClient } from './client.ts';
import { movedBy, QUICK, SAFEGUARDS, SHOP } from './shop.ts';

async function shop(options: object = SAFEGUARDS) {
  const client = deploymentClient();
  await client.upload({ snapshot: SHOP, options: { ...QUICK, ...options } });
  await client.ask('PUT', '/approval-policy', { automatic: true });
  return client;
}

const TABLES = ['deployments', 'deployment_plans', 'deployment_snapshots', 'deployment_texts', 'events'];
const stored = () =>
  Promise.all(TABLES.map(async (table) => (await env.DB.prepare(`SELECT * FROM ${table}`).all()).results));
const NO_STEPS = { steps: ['restarts'] };
const ONE_STEP = { steps: ['instance-types'] };

test.each([
  ['nothing', {}],
  ["a step's options", { options: { catalog: true, typesPerGroup: 1 } }],
  ['prices', { nodePrices: { n1: 5 } }],
  ['growth', { growth: 2 }],
  ['no safeguards', { reserve: 'none', keepSpread: false, exclude: { workloads: [] } }],
])('a question with %s gets the report of the stored options written out', async (_, settings) => {
  const { ask } = await shop();
  const before = await stored();
  const answer = await ask('POST', '/reports', { ...settings, ...NO_STEPS });
  expect(await stored()).toEqual(before);
  const written = { ...(await ask('GET', '/options')), ...settings, ...NO_STEPS };
  expect(answer).toEqual(
    await ask('POST', '//v1/reports', { snapshot: await ask('GET', '/snapshot'), ...written }),
  );
});

test('a question may be empty or a query, and its answer follows the deployment', async () => {
  const { ask } = await shop({ ...NO_STEPS, keepSpread: false, exclude: { workloads: ['payment'] } });
  expect(movedBy((await ask('POST', '/reports')).plan)).toEqual(['default/web']);
  expect((await ask('POST', '/reports?maxMoves=0')).plan.slots).toEqual([]);
  await ask('PUT', '/targets', { targets: [], compliance: [{ workloads: ['web'] }] });
  expect((await ask('POST', '/reports')).plan.slots).toEqual([]);
  await ask('PUT', '/targets', { targets: [] });
  await ask('PUT', '/agent-limits', { options: { exclude: { workloads: ['web'] } } });
  expect((await ask('POST', '/reports')).plan.slots).toEqual([]);
});

test("a question's jobs belong to the deployment, and emit no event", async () => {
  const { ask, send, finishJobs } = await shop({ ...SAFEGUARDS, ...ONE_STEP });
  const before = await stored();
  const prefer = { Prefer: 'respond-async' };
  let answer = await send('POST', '/reports', {}, prefer);
  const { reportUrl } = answer.body;
  while (answer.status === 202) {
    await finishJobs();
    answer = await send('GET', `/${reportUrl}`, undefined, prefer);
  }
  expect(answer.body.plan).toEqual((await ask('POST', '/reports', {})).plan);
  expect(await stored()).toEqual(before);
  const { items } = await ask('GET', '//v1/jobs');
  expect(items.length).toBeGreaterThan(1);
  expect((await ask('GET', '//v1/jobs?deployment=shop')).items).toEqual(items);
  await ask('DELETE', '');
  expect((await ask('GET', '//v1/jobs')).items).toEqual([]);
});

const REFUSED_QUESTIONS: [body: object, pointer: string, message: string][] = [
  [{ unpin: ['local-volume'] }, '/unpin', 'needs the original dump'],
  [{ emptyDirs: 'stay' }, '/emptyDirs', 'needs the original dump'],
  [{ add: 'apiVersion: apps/v1\nkind: Deployment' }, '/add', 'needs the original dump'],
  [{ snapshot: SHOP }, '', 'takes no snapshot'],
  [SHOP, '', 'takes no snapshot'],
  [{ options: { exclude: 5 } }, '/options/exclude', 'expected'],
  [{ options: 5 }, '/options', 'expected'],
  [{ exclude: { workloads: ['pay'] } }, '/options/exclude/workloads/0', 'unknown workload'],
  [{ catalogue: true }, '/catalogue', 'did you mean catalog'],
  [[], '', 'expected an object'],
];

test('a question is refused with its place and cause', async () => {
  const { send } = await shop();
  for (const [body, pointer, message] of REFUSED_QUESTIONS) {
    const { status, body: problem } = await send('POST', '/reports', body);
    expect([status, problem.errors?.[0]], JSON.stringify(body)).toMatchObject([
      422,
      { pointer, message: expect.stringContaining(message) },
    ]);
  }
});

test("a step's options give the step's plan, for that plan alone", async () => {
  const { ask, plan } = await shop({});
  const { steps } = await ask('GET', `${await plan({ options: ONE_STEP })}/report`);
  const step = steps.find(({ id }: { id: string }) => id === 'instance-types');
  expect(step.status).toBe('saves');
  const planned = await ask('GET', await plan({ options: step.options }));
  expect(planned.state).toBe('approved');
  expect(Number(planned.plan.bill.whole.saved) * 730).toBeCloseTo(Number(step.monthlySaving), 1);
  expect(await ask('GET', '/options')).toEqual(QUICK);
  expect((await ask('GET', await plan())).plan.opened).toBeUndefined();
});

const REFUSED_PLANS = [
  { prices: {} },
  { nodePrices: { n1: 1 } },
  { catalog: { prices: [] } },
  { options: { growth: 2 } },
  { options: { rightSize: true } },
  { localRouting: true },
  { network: {} },
  { config: {} },
  { snapshot: SHOP },
  { options: { drain: 5 } },
];

test('a plan refuses what-ifs, other inputs and invalid options', async () => {
  const { send, ask } = await shop();
  for (const body of REFUSED_PLANS)
    expect((await send('POST', '/plans', body)).status, JSON.stringify(body)).toBe(422);
  expect((await ask('GET', '/plans')).items).toEqual([]);
});

test("an alert's report offers a step, which is asked, planned, approved and claimed", async () => {
  const { ask, plan, finishJobs, upload } = deploymentClient();
  await upload({ snapshot: SHOP, options: { ...QUICK, reserve: SAFEGUARDS.reserve } });
  const { url, secret } = await ask('POST', '//v1/webhook-endpoints', {
    source: 'alertmanager',
    deployment: 'shop',
  });
  const alerts = [
    { status: 'firing', labels: {}, annotations: {}, startsAt: '2027-01-01T00:00:00Z', fingerprint: 'a' },
  ];
  await ask(
    'POST',
    `/${new URL(url).pathname}`,
    { version: '4', alerts },
    { Authorization: `Bearer ${secret}` },
  );
  await finishJobs();
  const { steps } = await ask('GET', '/plans/latest/report');
  const { options, monthlySaving } = steps.find(({ id }: { id: string }) => id === 'instance-types');
  const answer = await ask('POST', '/reports', { options, ...NO_STEPS });
  expect(answer.monthlySaving).toBe(monthlySaving);

  const path = await plan({ options });
  const { tag, loosened } = await ask('GET', `${path}/review`);
  expect(loosened).toBeUndefined();
  await ask('POST', `${path}/approve`, { review: tag });
  const { terms } = await ask('POST', `${path}/claims`, { seconds: 60 });
  expect(terms.plan.bill).toEqual(answer.plan.bill);
  expect(terms.plan.opened).not.toEqual([]);
  expect(terms.plan.options.reserve).toMatchObject(SAFEGUARDS.reserve);
});
