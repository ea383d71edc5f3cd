import { env } from 'cloudflare:workers';
import { expect, test } from 'vitest';
import { clearOld } from '../../../../src/store/clear-old.ts';
import { parseRetention } from '../../../../src/store/retention.ts';
import { random } from '../../../generate/random.ts';
import { endJobs } from '../end-jobs.ts';
import { startApp } from '../start-app.ts';

const MINUTE = 60_000;
const HOUR = 60 * MINUTE;
const DAY = 24 * HOUR;
const START = Date.parse('2027-01-01');

/** A deployment whose hourly bill is that of its node `big`, plus 1. */
function start() {
  const clock = { now: START };
  const { app } = startApp({ now: () => clock.now });
  const send = (method: string, path: string, body?: object) =>
    app.request(`http://localhost/v1/deployments/shop${path}`, {
      method,
      headers: { 'Content-Type': 'application/json' },
      ...(body && { body: JSON.stringify(body) }),
    });
  async function ask(...request: Parameters<typeof send>) {
    const response = await send(...request);
    expect(response.ok, await response.clone().text()).toBe(true);
    return response.json<ReturnType<typeof JSON.parse>>();
  }
  function upload(at: number, price: number) {
    clock.now = at;
    const nodes = [
      { name: 'big', pricePerHour: price, allocatable: { cpu: 4 } },
      { name: 'small', pricePerHour: 1, allocatable: { cpu: 4 } },
    ];
    const workloads = ['big', 'small'].map((name) => ({
      name,
      requests: { cpu: 1 },
      replicas: { [name]: 1 },
    }));
    return ask('PUT', '/snapshot', { currency: 'XXX', nodes, workloads });
  }
  async function plan(): Promise<string> {
    const { id } = await ask('POST', '/plans', {});
    await endJobs(env.DB, () => clock.now);
    return `/plans/${id}`;
  }
  async function apply(): Promise<void> {
    const path = await plan();
    await ask('POST', `${path}/approve`, {});
    await ask('POST', `${path}/claims`, { seconds: 300 });
    await ask('POST', `${path}/claims/1/end`, { result: 'applied' });
  }
  return { clock, send, ask, upload, plan, apply };
}

const count = (table: string) => env.DB.prepare(`SELECT count(*) AS n FROM ${table}`).first<number>('n');

test("each month's realized saving is the sum over its uploads, after the snapshots are gone", async () => {
  const { clock, ask, upload, apply } = start();
  const draw = random(1);
  await upload(START + HOUR, 50);
  await apply();
  const uploads: [at: number, price: number][] = [];
  for (let at = START + 10 * DAY; at < START + 110 * DAY; at += draw.pick([1, 5, 30, 200]) * HOUR) {
    uploads.push([at, 20 + (uploads.length % 40)]);
    await upload(at, 20 + ((uploads.length - 1) % 40));
  }
  clock.now = START + 115 * DAY;
  await clearOld(env.DB, clock.now, parseRetention('compact'));
  expect(await count('deployment_snapshots')).toBe(1);

  let sum = 0;
  for (const [from, to] of [
    ['01-01', '01-31'],
    ['02-01', '02-28'],
    ['03-01', '03-31'],
    ['04-01', '04-30'],
  ]) {
    const [first, end] = [Date.parse(`2027-${from}`), Math.min(clock.now, Date.parse(`2027-${to}`) + DAY)];
    const expected = uploads.reduce((total, [at, price], i) => {
      const held = Math.min(end, uploads[i + 1]?.[0] ?? end) - Math.max(first, at);
      return total + (Math.max(0, held) / HOUR) * (50 - price);
    }, 0);
    const { period } = await ask('GET', `/savings?from=2027-${from}&to=2027-${to}`);
    expect(Number(period.realized), from).toBe(expected);
    expect(Number(period.promised), from).toBe((50 * (end - Math.max(first, START + HOUR))) / HOUR);
    const lastPrice = uploads.findLast(([at]) => at < end)?.[1] ?? 0;
    expect(period.days.at(-1)).toMatchObject({ date: period.to, perHour: `${lastPrice + 1}` });
    sum += expected;
  }
  const all = await ask('GET', '/savings?from=2026-01-01');
  expect([Number(all.realized.total), Number(all.period.realized), all.period.days.length]).toEqual([
    sum,
    sum,
    116,
  ]);
});

test('a period is refused if it is no range of days, and says nothing of days before the bills', async () => {
  const { clock, send, ask, upload, apply } = start();
  await upload(START, 50);
  for (const query of ['from=2027-13-01', 'from=2027-01-02&to=2027-01-01', 'month=1'])
    expect((await send('GET', `/savings?${query}`)).status, query).toBe(400);
  expect((await ask('GET', '/savings?to=2026-12-31')).period).toEqual({
    from: '2025-11-27',
    to: '2026-12-31',
    days: [],
  });
  await apply();
  await upload(START + DAY, 40);
  await upload(START + 450 * DAY, 30);
  await clearOld(env.DB, clock.now);
  expect(await count('deployment_bills')).toBe(1);
  const { period } = await ask('GET', '/savings?from=2028-03-01');
  expect([period.realized, period.days.length]).toEqual([undefined, 1]);
});

test('of three hours of uploads, a retention leaves all snapshots or five', async () => {
  const { clock, ask, upload, plan } = start();
  let planned = '';
  for (let i = 0; i < 36; i++) {
    await upload(START + 5 * MINUTE * i, 10 + i);
    if (i === 3) planned = await plan();
    // An approval that last held for the sixteenth snapshot.
    if (i === 35)
      await env.DB.prepare(
        "UPDATE deployment_plans SET state = 'approved', approved_for = (SELECT id FROM deployment_snapshots WHERE created_at = ?)",
      )
        .bind(START + 75 * MINUTE)
        .run();
  }
  const left = [];
  for (const retention of ['full', 'compact snapshots=3', 'compact']) {
    await clearOld(env.DB, clock.now + 2 * HOUR, parseRetention(retention));
    left.push(await count('deployment_snapshots'));
  }
  // Each hour's last snapshot stays, with the plan's and the approval's.
  expect(left).toEqual([36, 36, 5]);
  expect((await ask('GET', `${planned}/report`)).plan.slots).toHaveLength(1);
  expect((await ask('GET', '/snapshot')).nodes[0].pricePerHour).toBe('45');
});
