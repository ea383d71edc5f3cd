import { applyD1Migrations } from 'cloudflare:test';
import { env } from 'cloudflare:workers';
import { beforeEach, expect, test } from 'vitest';
import { sha256 } from '../../../src/model/canonical.ts';
import { clearOld } from '../../../src/store/clear-old.ts';
import { parseRetention } from '../../../src/store/retention.ts';
// The rows that commit 191d912 wrote, and digests of its responses at time 5000. Never regenerate this file.
import released from '../store/released-database.json';
import { dropAll } from './database.ts';
import { endJobs } from './end-jobs.ts';
import { readRows, restoreRows } from './rows.ts';
import { startApp } from './start-app.ts';

const DAY = 86_400_000;
const { app } = startApp({ now: () => 5000 });
const get = async (path: string) => (await app.request(path)).text();

beforeEach(async () => {
  await dropAll();
  await applyD1Migrations(env.DB, env.TEST_MIGRATIONS.slice(0, 4));
  await restoreRows(released.rows);
  await applyD1Migrations(env.DB, env.TEST_MIGRATIONS);
});

test('a released database gives the same responses, and its running job finishes', async () => {
  await clearOld(env.DB, 29 * DAY);
  const { totals, items } = JSON.parse(await get('/v1/deployments'));
  expect(totals).toMatchObject([
    { currency: 'CHF', deployments: 1, monthlyBill: items[0].overview.monthlyBill },
  ]);
  // Responses may gain fields.
  const withoutOverview = JSON.stringify({
    items: items.map((item: object) => ({ ...item, overview: undefined, revision: undefined })),
  });
  const withoutLinks = async (path: string) =>
    (await get(path)).replaceAll(
      /,"(scoresUrl|revision)":"[^"]+"|,"bill":\{"currency":"\w+","monthly"[^}]+\}/g,
      '',
    );
  for (const [path, digest] of Object.entries(released.responses))
    expect(await sha256(path === '/v1/deployments' ? withoutOverview : await withoutLinks(path)), path).toBe(
      digest,
    );
  expect(await get('/metrics')).toContain('{state="running"} 1\n');
  await endJobs();
  expect(await get('/metrics')).toMatch(
    /"running"} 0\n.*"succeeded"} 3\n.*restow_database_bytes [1-9]0{7}\n/s,
  );
  expect(JSON.parse(await get('/v1/deployments/shop/plans/latest')).plan.cost).toMatchObject({
    currency: 'CHF',
    after: '2',
  });
});

test.each([
  ['', 89, ['applied', 'proposed', 'proposed'], 3, 3],
  ['', 5_000, ['applied'], 1, 2],
  ['compact', 4, ['applied', 'proposed'], 2, 2],
  ['compact plans=forever', 91, ['applied', 'proposed'], 1, 1],
])('retention %j after %i days keeps %j', async (setting, days, states, withMoves, snapshots) => {
  await endJobs();
  await clearOld(env.DB, days * DAY, parseRetention(setting));
  const rows = await readRows();
  const read = (kind: string) =>
    Promise.all(
      rows[`deployment_${kind}`].map(async ({ id }) =>
        JSON.parse(await get(`/v1/deployments/shop/${kind}/${id}`)),
      ),
    );
  const plans = await read('plans');
  expect(plans.map(({ state }) => state).sort()).toEqual(states);
  expect(plans.filter(({ plan }) => plan)).toHaveLength(withMoves);
  expect(await read('snapshots')).toHaveLength(snapshots);
  expect(await sha256(await get('/v1/deployments/shop/savings'))).toBe(
    released.responses['/v1/deployments/shop/savings'],
  );
});

test('a new plan and its snapshot are stored once, and the plan outlives its job and the cache period', async () => {
  await endJobs();
  const before = await readRows();
  const { id, job } = await (await app.request('/v1/deployments/shop/plans', { method: 'POST' })).json<
    Record<string, string>
  >();
  await endJobs();
  const after = await readRows();
  for (const table of ['plan_chunks', 'deployment_texts']) expect(after[table]).toEqual(before[table]);
  expect(after['job_texts'].filter((row) => row['job'] === job)).toMatchObject([
    { json: '{"options":{"maxMoves":20}}' },
  ]);
  expect(JSON.parse(await get(`/v1/jobs/${job}/input`))).toEqual({
    snapshot: JSON.parse(await get('/v1/deployments/shop/snapshot')),
    options: { maxMoves: 20 },
  });
  await clearOld(env.DB, 40 * DAY, parseRetention('compact'));
  expect(JSON.parse(await get(`/v1/deployments/shop/plans/${id}`)).plan.cost.after).toBe('2');
  await app.request('/v1/deployments/shop', { method: 'DELETE' });
  await clearOld(env.DB, 40 * DAY, parseRetention('compact'));
  expect(await readRows()).toMatchObject({ plan_chunks: [], job_texts: [], deployment_texts: [] });
});
