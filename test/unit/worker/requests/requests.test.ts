import { describe, expect, test } from 'vitest';
import { stringify } from 'yaml';
import { machine, requesting } from '../../kubernetes/machines.ts';
import { deployment, list } from '../../kubernetes/objects.ts';
import {
  asForm,
  asJson,
  dump,
  json,
  priced,
  ROUTES,
  type Sent,
  send,
  snapshotOf,
} from '../planning-routes.ts';
import { startApp } from '../start-app.ts';

test.each([
  [{ allowRecreate: true, options: { allowRecreate: false } }, '', 422, /^\/allowRecreate: .* given twice/],
  [{ maxMoves: 2, options: { maxMoves: 1 } }, '', 422, /^\/maxMoves: maxMoves is given twice/],
  [{ alpha: '1', objective: { kind: 'lexicographic' } }, '', 422, /^\/alpha: objective is given twice/],
  [{ maxMove: 1 }, '', 422, /^\/maxMove: .*did you mean maxMoves/],
  [{ maxMoves: 'all' }, '', 422, /^\/maxMoves: must be a non-negative integer/],
  [{}, 'maxMoves=all', 400, /^maxMoves: must be a non-negative integer/],
  [{}, 'maxMove=1', 400, /did you mean maxMoves/],
  [{}, 'exclude={"workload":["a"]}', 400, /^exclude.workload: .*did you mean workloads/],
  [{ config: 'maxmoves: 1' }, '', 422, /^\/config\/maxmoves: unknown field \(did you mean maxMoves\?\)$/],
  [{ config: { prices: '/etc/prices.csv' } }, '', 422, /^\/config\/prices: a server reads no path/],
  [{ config: { catalog: 'catalog.csv' } }, '', 422, /^\/config\/catalog: a server reads no path/],
  [{ name: 'nightly' }, '', 422, /^\/name: .*send it to POST \/v1\/jobs/],
])('%j with ?%s is refused', async (fields, query, status, detail) => {
  const response = await send('POST', 'plans', asJson({ objects: dump, ...fields }, query));
  expect([response.status, await response.json()]).toMatchObject([
    status,
    { detail: expect.stringMatching(detail) },
  ]);
});

test.each([
  [{ options: { maxMoves: 1 }, maxMoves: 1 }, 'maxMoves=1', { maxMoves: 1 }],
  [{ options: { maxMoves: 2 } }, 'options={"maxMoves":1}', { maxMoves: 1 }],
  [{ options: { restarts: 'none' } }, 'restarts=replicated', { restarts: 'replicated' }],
  [{ options: { allowRecreate: true } }, 'allowRecreate=false', { allowRecreate: false }],
  [{ allowRecreate: true }, 'allowRecreate=false', { allowRecreate: false }],
  [{ options: { maxMoves: 1 } }, 'maxMoves=2', { maxMoves: 2 }],
  [{ maxMoves: 1 }, 'maxMoves=2', { maxMoves: 2 }],
  [{}, 'maxMoves=2&options={"maxMoves":1}', { maxMoves: 2 }],
  [
    { excludeWorkloads: 'shop/web' },
    'excludeNodes=a',
    { exclude: { nodes: ['a'], workloads: ['shop/web'] } },
  ],
  [
    { config: { exclude: { workloads: ['shop/web'] } } },
    'exclude={"nodes":["a"]}',
    { exclude: { nodes: ['a'], workloads: ['shop/web'] } },
  ],
])('%j with ?%s lets the query win', async (fields, query, options) => {
  expect((await ROUTES['plans'](asJson({ objects: dump, ...fields }, query))).options).toMatchObject(options);
});

test('a saved plan is accepted as `from` beside a dump', async () => {
  const from = await ROUTES['plans'](asJson({ objects: dump }));
  for (const sent of [
    asJson({ objects: dump, from }),
    asJson({ objects: dump, options: { from } }),
    asForm({ dump: JSON.stringify(dump), from: JSON.stringify(from) }),
  ])
    expect((await ROUTES['plans'](sent)).options.from?.moves).toHaveLength(from.objective.moves);
  const broken = await send('POST', 'plans', asJson({ objects: dump, from: { slots: 3 } }));
  expect([broken.status, await broken.text()]).toEqual([422, expect.stringContaining('/from/slots')]);
});

test('no step and some step contradict each other', async () => {
  const answer = await send('POST', 'reports', asJson({ objects: dump }, 'steps=none,spot'));
  expect([answer.status, await answer.text()]).toEqual([422, expect.stringContaining('cannot be combined')]);
});

test("a settings file's paths are replaced by parts, and its URLs are named as ignored", async () => {
  const config = 'prices: prices.csv\nprometheus: http://prometheus.invalid\nusage: {window: 7d}';
  const prices = JSON.stringify({ nodePrices: { a: 7, b: 7, c: 7 } });
  const plan = await ROUTES['plans'](asForm({ dump: JSON.stringify(dump), config, prices }));
  expect(plan.cost.before).toBe('21');
  const report = await json(send('POST', 'reports', asForm({ dump: JSON.stringify(dump), config, prices })));
  expect(JSON.stringify(report)).toContain('prometheus is ignored');
});

test('a form is streamed, and so may be larger than a snapshot', async () => {
  const note = 'x'.repeat(200_000);
  const large = list(
    priced('a', '3'),
    priced('b', '1'),
    ...Array.from({ length: 50 }, (_, i) =>
      deployment(`web-${i}`, ['a'], { ...requesting({ cpu: '10m' }), annotations: { note } }),
    ),
  );
  const text = JSON.stringify(large);
  expect(text.length).toBeGreaterThan(8 * 2 ** 20);
  const body = new FormData();
  body.append('dump', new Blob([text]));
  for (const name of ['one', 'two']) body.append('add', stringify(deployment(name, ['a'])[0]));
  const { room } = await ROUTES['plans']({ body });
  expect(room?.places.map(({ workload }) => workload).sort()).toEqual(['shop/one', 'shop/two']);
});

describe('an upload', () => {
  const path = 'deployments/shop';
  const upload = (sent: Sent) => json(send('PUT', `${path}/snapshot`, sent));
  const options = () => json(send('GET', `${path}/options`));
  const audits = async () =>
    (await json(send('GET', 'audit-entries'))).items.filter((entry: object) =>
      Object.values(entry).includes('putOptions'),
    ).length;
  const SAFE = { maxMoves: 1, exclude: { workloads: ['shop/web'] } };
  const shop = list(
    machine('a', 'm5.4xlarge'),
    machine('b', 'm5.4xlarge'),
    deployment('web', ['a', 'b']),
    deployment('api', ['a']),
  );

  test('changes only the options that it names, and audits each change', async () => {
    await upload(asJson({ objects: shop, options: SAFE }));
    await upload(asJson(shop, 'catalog=true'));
    expect(await options()).toEqual({ ...SAFE, openable: expect.arrayContaining([expect.anything()]) });
    await json(send('PUT', `${path}/approval-policy`, asJson({ automatic: true })));
    const { id } = await json(send('POST', `${path}/plans`));
    const { plan } = await json(send('GET', `${path}/plans/${id}`));
    expect(plan.options).toMatchObject(SAFE);
    expect(await audits()).toBe(2);

    await upload(asJson(shop, 'catalog=true'));
    expect(await audits()).toBe(2);
    await upload(asJson(shop, 'catalog=false&allowRecreate=true&exclude={"nodes":["b"]}'));
    const exclude = { ...SAFE.exclude, nodes: ['b'] };
    expect(await options()).toEqual({ maxMoves: 1, exclude, allowRecreate: true });
    await upload(asForm({ dump: JSON.stringify(shop), config: 'maxSlots: 3' }, 'allowRecreate=false'));
    expect(await options()).toEqual({ maxMoves: 1, exclude, allowRecreate: false, maxSlots: 3 });
    await upload(asJson({ objects: shop, options: { maxSlots: 2 } }));
    expect(await options()).toEqual({ maxMoves: 1, exclude, maxSlots: 2 });
    expect(await audits()).toBe(5);
  });

  test('can withdraw spot nodes alone', async () => {
    const kinds = async () =>
      new Set((await options()).openable.map((pool: { capacityType?: string }) => pool.capacityType));
    await upload(asJson(shop, 'spot=true'));
    expect(await kinds()).toContain('spot');
    await upload(asJson(shop, 'spot=false'));
    expect([(await kinds()).has('spot'), (await kinds()).size]).toEqual([false, 1]);
  });

  test('is refused if it contradicts a stored option', async () => {
    await upload(asJson(shop, 'allowRecreate=true&maxDowntime=1'));
    expect((await send('PUT', `${path}/snapshot`, asJson(shop, 'allowRecreate=false'))).status).toBe(422);
    expect(await options()).toEqual({ allowRecreate: true, maxDowntime: 1 });
  });

  test('never stores a what-if', async () => {
    const { digest } = await upload(asJson({ objects: shop, options: SAFE }));
    const add = stringify(deployment('new', ['a'])[0]);
    const answer = await upload(
      asForm({ dump: JSON.stringify(shop), add }, 'rightSize=true&addNamespace=shop'),
    );
    expect(answer).toMatchObject({
      digest,
      warnings: [expect.stringMatching(/^add /), expect.stringMatching(/^rightSize /)],
    });
    expect(await options()).toEqual(SAFE);
  });

  test('does not undo a concurrent change of the options', async () => {
    await upload(asJson(dump, 'allowRecreate=true'));
    for (let round = 1; round <= 10; round++) {
      await Promise.all([
        upload(asJson(dump, `maxSlots=${round}`)),
        upload(asJson(dump, `maxDowntime=${round}`)),
      ]);
      expect(await options()).toEqual({ allowRecreate: true, maxSlots: round, maxDowntime: round });
    }
  });
});

describe('scores', () => {
  const query = 'allowRecreate=true&reserve=none';

  test('come with any plan, and start no solve once it is cached', async () => {
    const { scores, ...plan } = await ROUTES['plans'](asJson(dump, `${query}&scores=true`));
    expect(scores?.replicas).toMatchObject([{ workload: 'shop/db', from: 'a' }]);
    const job = await json(send('POST', 'jobs', asJson({ objects: dump, scores: true }, query)));
    await json(send('PUT', 'deployments/shop/snapshot', asJson(dump, query)));
    const planned = await json(send('POST', 'deployments/shop/plans'));

    const { app } = startApp({ solve: () => Promise.reject(new Error('scores solve nothing')) });
    const ask = (path: string, body?: object) =>
      app.request(`http://localhost${path}`, body && { method: 'POST', body: JSON.stringify(body) });
    const again = await ask(`/v1/scores?${query}`, dump);
    expect(again.headers.get('Restow-Cache')).toBe('hit');
    expect(await again.json()).toEqual({ ...scores, plan });
    expect(job.plan).toEqual({ ...plan, scores });
    for (const url of [job.scoresUrl, planned.scoresUrl]) expect(await json(ask(url))).toEqual(scores);
    expect((await json(ask(`${job.scoresUrl}?workloads=shop/web`))).replicas).toHaveLength(2);
    expect((await ask(`${planned.scoresUrl}?workloads=shop/wbe`)).status).toBe(422);
    await json(send('DELETE', `jobs/${planned.job}`));
    expect(await json(ask(planned.scoresUrl))).toEqual(scores);
    const report = await ROUTES['reports'](asJson(dump, `${query}&scores=true`));
    expect(report.scores).toEqual(scores);
  });

  test('are in the answer each time that the same body asks for them, and the plan still passes a check', async () => {
    const snapshot = await snapshotOf(dump);
    const sent = asJson({ snapshot, options: { allowRecreate: true, reserve: 'none' }, scores: true });
    const [first, second] = [await ROUTES['plans'](sent), await ROUTES['plans'](sent)];
    expect(second.scores?.replicas).toHaveLength(1);
    expect(second).toEqual(first);
    expect(await json(send('POST', 'checks', asJson({ snapshot, plan: first })))).toMatchObject({
      valid: true,
    });
  });
});

describe('a job', () => {
  test('has a name and labels to filter by, which a retry keeps', async () => {
    const start = (fields: object, query = '') =>
      json(send('POST', 'jobs', asJson({ objects: dump, ...fields }, query)));
    const first = await start({ name: 'nightly <1>', labels: { team: 'shop', env: 'prod' } });
    const second = await start({}, 'name=other&labels=team=Shop,env=prod');
    await start({});
    const retry = await json(send('POST', `jobs/${first.id}/retry`));
    expect(retry).toMatchObject({ name: 'nightly <1>', labels: { team: 'shop', env: 'prod' } });
    const listed = async (query: string) =>
      (await json(send('GET', 'jobs', { query }))).items.map(({ id }: { id: string }) => id).sort();
    expect(await listed('labels=team=shop')).toEqual([first.id, retry.id].sort());
    expect(await listed('labels=env=prod,team=Shop')).toEqual([second.id]);
    expect(await listed('name=other')).toEqual([second.id]);
    expect(await listed('labels=env=pro')).toEqual([]);
  });

  test('with an idempotency key is the same for the same form, and not for another query', async () => {
    const post = (query: string) =>
      send('POST', 'jobs', {
        ...asForm({ dump: JSON.stringify(dump) }, query),
        headers: { 'Idempotency-Key': 'a' },
      });
    const { id } = await json(post('maxMoves=1'));
    expect((await json(post('maxMoves=1'))).id).toBe(id);
    expect((await post('maxMoves=0')).status).toBe(422);
  });
});
