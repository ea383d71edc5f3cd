import { env } from 'cloudflare:workers';
import { expect, test } from 'vitest';
import { DAY, dateOf, deploymentClient, HOUR, START } from './client.ts';

const node = (name: string, pricePerHour: number) => ({ name, pricePerHour, allocatable: { cpu: 8 } });
const pod = (name: string, on: string, cpu: number, movable = true) => ({
  name,
  requests: { cpu },
  replicas: { [on]: 1 },
  movable,
});
/** The bill is `load + 1`. A loose cluster has one more node at 1, which a plan removes. */
const cluster = (load: number, isLoose = false) => ({
  nodes: [node('scaled', load), node('m1', 1), ...(isLoose ? [node('m2', 1)] : [])],
  workloads: [
    pod('load', 'scaled', 8, false),
    pod('cart', 'm1', 3, false),
    pod('mail', isLoose ? 'm2' : 'm1', 1),
  ],
});
const busyFrom = (first: number) => (hour: number) => ((hour + 24 - first) % 24 < 12 ? 29 : 9);
const costs = (days: { cost?: string }[]) => days.map(({ cost }) => cost && Number(cost));

test.each([7, 15])('days with busy hours from %i UTC cost what their hours cost', async (first) => {
  const { clock, upload, period } = deploymentClient();
  const load = busyFrom(first);
  for (let hour = 0; hour < 2 * 24 + 6; hour++) {
    clock.now = START + hour * HOUR;
    if (hour === 0 || load(hour) !== load(hour - 1)) await upload(cluster(load(hour)));
  }
  const { days } = await period(0, 2);
  expect(costs(days.slice(0, 2))).toEqual([480, 480]);
  expect(days.map(({ isPartial }: { isPartial?: boolean }) => isPartial)).toEqual([
    undefined,
    undefined,
    true,
  ]);
  expect(days[2].cost).toBe(first === 7 ? '50' : '110');
});

test.each([12, 2])('a plan that runs at %i UTC realizes what its node cost', async (runsAt) => {
  const { clock, ask, upload, plan, run, period, overview } = deploymentClient();
  const load = busyFrom(7);
  const start = 2 * 24 + runsAt;
  for (let hour = 0; hour <= 10 * 24; hour++) {
    clock.now = START + hour * HOUR;
    if (hour === 0 || load(hour) !== load(hour - 1)) await upload(cluster(load(hour), hour <= start));
    if (hour !== start) continue;
    await run(await plan());
    await upload(cluster(load(hour)));
    // Until a whole day has passed, the rate compares the moments before and after the run.
    expect((await ask('GET', '/savings')).realized).toMatchObject({
      billBefore: '21',
      perHour: '1',
      compared: { before: `${load(hour) + 2}`, days: 0 },
    });
  }
  expect(await period(3, 9)).toMatchObject({ promised: '168', realized: '168' });
  expect((await ask('GET', '/savings')).realized).toMatchObject({
    billNow: '10',
    perHour: '1',
    compared: { before: '21', after: '20', days: 7 },
  });
  expect(Number((await overview()).realizedMonthlySaving)).toBe(730);
});

test('the baseline leaves out the days whose nodes lacked a price', async () => {
  const { clock, ask, upload, plan, run } = deploymentClient();
  const loose = cluster(9, true);
  await upload({ ...loose, nodes: [{ name: 'scaled', allocatable: { cpu: 8 } }, ...loose.nodes.slice(1)] });
  clock.now += 2.5 * DAY;
  await upload(loose);
  clock.now += 2 * DAY;
  await run(await plan());
  await upload(cluster(9));
  expect((await ask('GET', '/savings')).realized).toMatchObject({ billBefore: '11', perHour: '1' });
});

test.each([
  ['the same', 9],
  ['another', 8],
])(
  'days over five weeks after the last upload have no bill, also once %s snapshot arrives',
  async (_, load) => {
    const { clock, ask, upload, plan, run, period } = deploymentClient();
    await upload(cluster(9, true));
    await run(await plan());
    await upload(cluster(9));
    // An unchanged snapshot is an upload too.
    clock.now += 4 * DAY;
    await upload(cluster(9));
    clock.now = START + 90.5 * DAY;
    const silent = { from: dateOf(60), to: dateOf(89), currency: 'USD', promised: '720', days: [] };
    for (const isBack of [false, true]) {
      if (isBack) await upload(cluster(load));
      expect(await period(60, 89)).toEqual(silent);
      const { days, realized } = await period(0, 89);
      expect([costs(days), realized]).toEqual([Array(40).fill(240), '960']);
      expect((await ask('GET', '/savings')).realized.total).toBe('960');
    }
    clock.now = START + 92 * DAY;
    await upload(cluster(3));
    expect(costs((await period(40, 91)).days)).toEqual([12 * (load + 1), 24 * (load + 1)]);
  },
);

test('days and baselines that an earlier release stored keep their values', async () => {
  const { clock, ask, upload, plan, run, period } = deploymentClient();
  await upload(cluster(29, true));
  await run(await plan());
  clock.now += 12 * HOUR;
  await upload(cluster(9));
  await env.DB.batch([
    env.DB.prepare('UPDATE deployment_bills SET meter = NULL'),
    env.DB.prepare('UPDATE deployments SET meter = NULL'),
  ]);
  clock.now = START + 2.5 * DAY;
  await upload(cluster(19));
  clock.now = START + 3 * DAY;
  const { days } = await period(0, 2);
  expect(days).toMatchObject([{ perHour: '10' }, { perHour: '10' }, { perHour: '20' }]);
  expect(costs(days)).toEqual([undefined, 240, 360]);
  // That baseline is a moment, so it serves again once the bill has been steady for a week.
  clock.now += 8 * DAY;
  expect((await ask('GET', '/savings')).realized.billBefore).toBe('31');
});

/**
 * Uploads a cluster that is busy from 7 to 19 UTC, from the first hour to the last. Each run removes one loose node.
 * @param more what an hour's snapshot has besides
 */
async function cycle(hours: [first: number, last: number], runs: number[], more = (_hour: number) => ({})) {
  const client = deploymentClient();
  const load = busyFrom(7);
  for (let hour = hours[0]; hour <= hours[1]; hour++) {
    client.clock.now = START + hour * HOUR;
    const isLoose = hour <= runs[0] || runs.includes(hour + 1) || runs.includes(hour);
    if (hour === hours[0] || load(hour) !== load(hour - 1) || runs.includes(hour + 1))
      await client.upload({ ...cluster(load(hour), isLoose), ...more(hour) });
    if (!runs.includes(hour)) continue;
    await client.run(await client.plan());
    await client.upload({ ...cluster(load(hour)), ...more(hour) });
  }
  return { ...client, savings: () => client.ask('GET', '/savings') };
}

const evenings = (...days: number[]) => days.map((day) => 24 * day + 20);
const ESTIMATED = { assumptions: { estimatedPrices: true } };
const isBusy = (hour: number) => busyFrom(7)(hour) === 29;

test('with a run each evening, the rate at noon is that of the whole days since the first run', async () => {
  const { savings, overview } = await cycle([0, 6 * 24 + 12], evenings(2, 3, 4, 5));
  const { realized } = await savings();
  // The loose node is there for one hour of each day.
  expect([realized.compared.days, Number(realized.perHour)]).toEqual([3, expect.closeTo(23 / 24)]);
  expect(Number(realized.total)).toBe(4 + 3 * 23);
  expect(Number((await overview()).realizedMonthlySaving)).toBeCloseTo(699.58);
});

test('before a whole day has passed, a varying bill has no rate, and its total covers the days that have ended', async () => {
  const { savings, overview } = await cycle([0, 3 * 24 + 12], evenings(2));
  const { realized, unknownSaving } = await savings();
  expect([realized.perHour, realized.total, unknownSaving.reason]).toEqual([undefined, '4', 'no-whole-day']);
  expect((await overview()).realizedMonthlySaving).toBeUndefined();
});

test.each([
  ['at noon', [12]],
  ['in the evening', [20]],
  ['on every evening', evenings(0, 1, 2, 3)],
])(
  'a first run on the day of the first upload, %s, leaves a varying bill without a saving',
  async (_, runs) => {
    const { savings, period, overview } = await cycle([runs[0], 4 * 24], runs);
    const { realized, unknownSaving } = await savings();
    expect([realized, unknownSaving.reason]).toEqual([undefined, 'varying-bill']);
    expect((await overview()).realizedMonthlySaving).toBeUndefined();
    const { days, realized: ofDays } = await period(1, 3);
    expect([days.length, ofDays]).toEqual([3, undefined]);
  },
);

test('a steady cluster keeps the saving of a run on its first day, also if the node goes a day later', async () => {
  const { clock, ask, upload, plan, run } = deploymentClient();
  await upload(cluster(9, true));
  await run(await plan());
  await upload({ ...cluster(9), nodes: cluster(9, true).nodes });
  for (const [hours, load] of [
    [30, 9],
    [40, 9.02],
    [50, 9],
  ]) {
    clock.now = START + hours * HOUR;
    await upload(cluster(load));
  }
  clock.now = START + 4 * DAY;
  expect(Number((await ask('GET', '/savings')).realized.perHour)).toBeCloseTo((66 - 0.2) / 96);
});

test('days whose busy hours have estimated prices realize nothing, and say so', async () => {
  const { savings, period } = await cycle([0, 6 * 24], evenings(1), (hour) =>
    hour > 48 && isBusy(hour) ? ESTIMATED : {},
  );
  const { days, realized } = await period(2, 5);
  expect([realized, days.map((day: { isUncompared?: true }) => day.isUncompared)]).toEqual([
    '0',
    Array(4).fill(true),
  ]);
  expect(await savings()).toMatchObject({
    realized: { total: '4' },
    unknownSaving: { reason: 'other-prices' },
  });
});

test.each([
  ['first', [2 * 24 + 12]],
  ['later', [24 + 12, 2 * 24 + 12]],
])('a %s run in hours with estimated prices does not cost the baseline of whole days', async (_, runs) => {
  const isEstimated = (hour: number) => Math.floor(hour / 24) === 2 && isBusy(hour);
  const { savings, period } = await cycle([0, 5 * 24 + 12], runs, (hour) =>
    isEstimated(hour) ? ESTIMATED : {},
  );
  expect((await savings()).realized).toMatchObject({ billBefore: '21', perHour: '1', compared: { days: 2 } });
  expect((await period(2, 4)).realized).toBe('48');
});

test('an upload in another currency pauses the sum, and only a run sets a new baseline', async () => {
  const { clock, ask, upload, plan, run, period } = deploymentClient();
  await upload(cluster(9, true));
  clock.now += 2 * DAY;
  await run(await plan());
  await upload(cluster(9));
  clock.now = START + 30 * DAY;
  await upload({ ...cluster(9), currency: 'EUR' });
  expect(await ask('GET', '/savings')).toEqual({
    items: expect.anything(),
    unknownSaving: expect.objectContaining({ reason: 'other-currency' }),
  });
  clock.now += HOUR / 10;
  await upload(cluster(9));
  clock.now = START + 37 * DAY;
  expect([(await ask('GET', '/savings')).realized.perHour, (await period(0, 36)).realized]).toEqual([
    '1',
    '816',
  ]);
  await upload({ ...cluster(9, true), currency: 'EUR' });
  await run(await plan());
  await upload({ ...cluster(9), currency: 'EUR' });
  expect((await ask('GET', '/savings')).realized).toMatchObject({
    currency: 'EUR',
    perHour: '1',
    total: '0',
  });
  await upload(cluster(9));
  expect((await ask('GET', '/savings')).realized).toMatchObject({ currency: 'USD', total: '816' });
});
