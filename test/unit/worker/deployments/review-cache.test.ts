import { env } from 'cloudflare:workers';
import { beforeEach, expect, test, vi } from 'vitest';
import { clearOld } from '../../../../src/store/clear-old.ts';
import { endJobs } from '../end-jobs.ts';
import { startApp } from '../start-app.ts';

const DAY = 86_400_000;
let time = 0;
const now = (): number => time;
const { app } = startApp({ now });
beforeEach(() => {
  time = 1000;
});

async function ask(method: string, path: string, body?: unknown) {
  const init = { method, headers: { 'Content-Type': 'application/json' }, body: JSON.stringify(body) };
  return JSON.parse((await (await app.request(`/v1/deployments/shop${path}`, init)).text()) || '{}');
}

/** Large enough for its reviews to be stored. A plan empties a onto b. */
function cluster(room = 400) {
  return {
    nodes: [
      { name: 'a', pricePerHour: 5, allocatable: { cpu: 4 }, labels: { site: 'home' } },
      { name: 'b', pricePerHour: 1, allocatable: { cpu: room } },
    ],
    workloads: [
      { name: 'one', requests: { cpu: 1 }, replicas: { a: 1 } },
      { name: 'many', requests: { cpu: 1 }, replicas: { b: 300 } },
    ],
  };
}

async function propose(): Promise<string> {
  await ask('PUT', '/snapshot', cluster());
  const { id } = await ask('POST', '/plans', { options: { workLimit: 2_000 } });
  await endJobs(env.DB, now);
  return `/plans/${id}`;
}

const storedReviews = () =>
  env.DB.prepare("SELECT count(*) AS n FROM deployment_texts WHERE key LIKE '% review'").first('n');

test('a repeated review parses no snapshot', async () => {
  const plan = await propose();
  const parse = vi.spyOn(JSON, 'parse');
  const snapshots = () => parse.mock.calls.filter(([json]) => json.includes('"allocatable"')).length;
  const first = await ask('GET', `${plan}/review`);
  const parsed = snapshots();
  expect(await ask('GET', `${plan}/review`)).toEqual(first);
  expect([parsed > 0, snapshots()]).toEqual([true, parsed]);
  parse.mockRestore();
});

test('a stored review follows uploads, decisions, options, the agent, the time and claims', async () => {
  const plan = await propose();
  const steps: [change: () => unknown, review: object][] = [
    [() => {}, { holds: true, approvable: true }],
    [() => ask('PUT', '/snapshot', cluster(300)), { holds: false, approvable: false }],
    [() => ask('PUT', '/agent-limits', { repairs: true }), { holds: false, approvable: true }],
    [() => (time += 9 * DAY), { approvable: false, objection: expect.stringContaining('eight days') }],
    [() => ask('PUT', '/snapshot', cluster()), { holds: true, approvable: true }],
    [() => ask('POST', `${plan}/approve`, {}), { approver: 'local', saving: { perHour: '5' } }],
    [
      () => {
        time += 1;
        return ask('PUT', '/options', { keep: { nodes: ['a'] } });
      },
      { objection: expect.stringContaining('options have changed') },
    ],
    [() => ask('PUT', '/options', {}), { saving: { perHour: '5' } }],
    [
      () => ask('POST', `${plan}/claims`, { seconds: 60 }),
      { holds: true, remaining: [{ moves: [{ to: 'b' }] }] },
    ],
  ];
  for (const [change, expected] of steps) {
    await change();
    const review = await ask('GET', `${plan}/review`);
    expect(review).toMatchObject(expected);
    await env.DB.prepare("DELETE FROM deployment_texts WHERE key LIKE '% review'").run();
    expect(await ask('GET', `${plan}/review`)).toEqual(review);
  }
});

test('a stored review is deleted with its plan', async () => {
  await ask('GET', `${await propose()}/review`);
  await clearOld(env.DB, time);
  expect(await storedReviews()).toBe(1);
  await env.DB.prepare('DELETE FROM deployment_plans').run();
  await clearOld(env.DB, time);
  expect(await storedReviews()).toBe(0);
});
