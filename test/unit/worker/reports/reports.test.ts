import { env, exports } from 'cloudflare:workers';
import { expect, test } from 'vitest';
import { stringify } from 'yaml';
import hand from '../../../../examples/hand/snapshot.json';
import type { PendingReport } from '../../../../src/api/reports/job-report.ts';
import { Report } from '../../../../src/planning/report/format.ts';
import { decompress, type StoredChunk } from '../../../../src/store/compression.ts';
import { deployment, list, node, statefulSet } from '../../kubernetes/objects.ts';
import { NODE_PURPOSES } from '../../planning/node-purposes.ts';
import { PROMISED_ROOM } from '../../planning/promised-room.ts';
import { BRIEFLY, TWO_CLOUD_CASES } from '../../planning/two-clouds.ts';
import { endJobs } from '../end-jobs.ts';
import { startApp } from '../start-app.ts';

const TYPE = 'node.kubernetes.io/instance-type';
const SECRET = 'canary-7f3a';
const sized = (name: string, type: string) => node(name, {}, { labels: { [TYPE]: type } });
const dump = list(
  sized('a', 'dear'),
  sized('b', 'cheap'),
  statefulSet('db', ['a']),
  deployment('web', ['b'], { annotations: { note: SECRET } }),
  statefulSet('cache', ['b']),
);
const prices = 'instanceType,pricePerHour\ndear,3\ncheap,1\n';
const options = { reserve: 'none' };

function post(body: BodyInit, query = '', headers: Record<string, string> = {}): Promise<Response> {
  return exports.default.fetch(`http://localhost/v1/reports${query}`, { method: 'POST', headers, body });
}

async function reportOf(response: Response | Promise<Response>): Promise<Report> {
  const answer = await response;
  expect(answer.status, await answer.clone().text()).toBe(200);
  return Report.parse(await answer.json()) as Report;
}

async function gzip(text: string): Promise<Uint8Array> {
  const stream = new Blob([text]).stream().pipeThrough(new CompressionStream('gzip'));
  return new Uint8Array(await new Response(stream).arrayBuffer());
}

test('a dump gives the same report however it was saved, and is solved once', async () => {
  const json = JSON.stringify(dump);
  const first = await post(json, '', { 'Content-Type': 'application/x-www-form-urlencoded' });
  expect(first.headers.get('Restow-Cache')).toBe('miss');
  const expected = await reportOf(first);
  expect(expected).toMatchObject({ isEstimated: true, cluster: { before: { nodes: 2, pods: 3 } } });
  const appended = new Blob([await gzip(json.slice(0, 500)), await gzip(json.slice(500))]);
  const { app } = startApp({ solve: () => Promise.reject(new Error('a repeated report solves nothing')) });
  const bodies: [BodyInit, Record<string, string>?][] = [
    [`\ufeff${stringify(dump).replaceAll('\n', '\r\n')}`],
    [await gzip(json)],
    [appended],
    [appended, { 'Content-Encoding': 'gzip' }],
    [JSON.stringify({ objects: dump })],
  ];
  for (const [body, headers = {}] of bodies) {
    const again = await app.request('http://localhost/v1/reports', { method: 'POST', body, headers });
    expect(again.headers.get('Restow-Cache')).toBe('hit');
    expect(await reportOf(again)).toEqual(expected);
  }
  const { results } = await env.DB.prepare(
    'SELECT json, plain_length AS "plainLength" FROM plan_chunks',
  ).all<StoredChunk>();
  expect(JSON.stringify([results.map(decompress), expected])).not.toContain(SECRET);
});

test("a step's options make it the plan, and prices come as text, rows or a form", async () => {
  const request = JSON.stringify({ objects: dump, prices, options });
  const report = await reportOf(post(request));
  const step = report.steps.find(({ id }) => id === 'restarts');
  expect([report.monthlySaving, report.next.action]).toEqual(['0', 'plan-step']);
  expect(step).toMatchObject({ status: 'saves', monthlyCost: '730', monthlySaving: '2190', gap: '0' });
  const query = new URLSearchParams(
    Object.entries(step?.options ?? {}).map(([key, value]) => [key, `${value}`]),
  );
  const planned = await reportOf(post(request, `?${query}`));
  expect(planned.headline).toBe('Save 2,190 USD a month (75 %): 2 → 1 node, 1 move, 1 replica with downtime');
  expect(step?.plan).toBeUndefined();
  const { steps: named } = await reportOf(post(request, '?steps=restarts'));
  expect(named[1].plan?.slots).toEqual(planned.plan.slots);

  const rows = [
    { instanceType: 'dear', pricePerHour: 3 },
    { instanceType: 'cheap', pricePerHour: 1 },
  ];
  const form = new FormData();
  form.set('dump', new Blob([await gzip(stringify(dump))]), 'dump.yaml.gz');
  form.set('prices', new Blob([await gzip(prices)]), 'prices.csv.gz');
  for (const body of [JSON.stringify({ objects: dump, prices: rows }), form])
    expect(await reportOf(post(body, '?reserve=none'))).toEqual(report);
});

test('Accept chooses Markdown or HTML', async () => {
  const markdown = await post(JSON.stringify(hand), '', { Accept: 'text/markdown' });
  expect(markdown.headers.get('Content-Type')).toBe('text/markdown; charset=utf-8');
  expect(await markdown.text()).toMatch(/^## Save 7,300 USD a month \(83 %\): 3 → 2 nodes/);
  const html = await post(JSON.stringify(hand), '', { Accept: 'text/html,*/*;q=0.8' });
  expect(html.headers.get('Content-Security-Policy')).toMatch(/^default-src 'none'; script-src 'sha256-/);
  expect(await html.text()).toContain('id="report">{"headline":"Save 7,300');
});

test('a report that runs as a job ends as the same document', async () => {
  const request = JSON.stringify({ objects: dump, prices, options: { ...options, workLimit: 30_000_000 } });
  const accepted = await post(request);
  const { reportUrl } = await accepted.json<{ reportUrl: string }>();
  expect([accepted.status, accepted.headers.get('Location')]).toEqual([202, reportUrl]);
  const report = await reportOf(
    exports.default.fetch(`http://localhost${reportUrl}`, { headers: { Prefer: 'wait=50' } }),
  );
  expect(report.steps.find(({ id }) => id === 'restarts')?.monthlyCost).toBe('730');
  const small = JSON.stringify({ objects: dump, prices, options });
  expect(await reportOf(post(small, '', { Prefer: 'respond-async, wait=50' }))).toEqual(
    await reportOf(post(small)),
  );
});

test('the steps of a large snapshot run as jobs, each once', async () => {
  const snapshot = {
    nodes: ['a', 'b'].map((name, i) => ({ name, pricePerHour: 2 - i, allocatable: { cpu: 100 } })),
    workloads: [
      { name: 'many', requests: { cpu: '1m' }, movable: false, replicas: { b: 5_001 } },
      { name: 'db', requests: { cpu: 1 }, mode: 'recreate', replicas: { a: 1 } },
    ],
  };
  const report = await reportOf(post(JSON.stringify(snapshot), '', { Prefer: 'wait=50' }));
  expect(report.steps.find(({ id }) => id === 'restarts')?.monthlySaving).toBe('1460');
  expect(await env.DB.prepare('SELECT count(*) AS jobs FROM jobs').first()).toEqual({ jobs: 2 });
});

test.each([
  ['nothing', '', /Export the cluster with: kubectl get/],
  ['a table', 'NAME   STATUS   ROLES\na      Ready    <none>\n', /output of kubectl get, as a table/],
  ['broken JSON', '{"items": [\n{"kind": }]}', /^line 2/],
  ['a dump without pods', JSON.stringify(list(sized('a', 'dear'))), /no Pods/],
  ['a wrong price', JSON.stringify({ objects: dump, prices: [{ instanceType: 'dear' }] }), /^\/prices: /],
  ['an unknown option', JSON.stringify({ objects: dump, options: { fast: true } }), /^\/options\/fast/],
  ['an unknown field', JSON.stringify({ objects: dump, price: [] }), /^\/price: unknown field/],
  ['an unknown node', JSON.stringify({ objects: dump, options: { drain: { nodes: ['z'] } } }), /drain/],
  ['prices for a snapshot', JSON.stringify({ snapshot: hand, prices }), /^\/prices/],
])('%s is refused with its cause', async (_, body, detail) => {
  const response = await post(body);
  expect([response.status, await response.json()]).toMatchObject([
    422,
    { detail: expect.stringMatching(detail) },
  ]);
});

test('a dump that does not fit the memory is refused', async () => {
  const { app } = startApp({ maxDumpMemory: 2_000 });
  const response = await app.request('http://localhost/v1/reports', {
    method: 'POST',
    body: stringify(dump),
  });
  expect(response.status).toBe(413);
});

test('in local mode, a request through a proxy is refused', async () => {
  const response = await post(JSON.stringify(hand), '', { 'X-Forwarded-For': '203.0.113.9' });
  expect(await response.json()).toMatchObject({
    status: 403,
    detail: expect.stringContaining('without KEYS=off'),
  });
});

test("a form with KRR's JSON gives the step that lowers requests", async () => {
  const spec = { containers: [{ name: 'main', resources: { requests: { cpu: '3' } } }] };
  const objects = list(
    sized('a', 'dear'),
    sized('b', 'cheap'),
    deployment('api', ['a'], { spec }),
    deployment('web', ['b'], { spec }),
  );
  const object = { namespace: 'shop', name: 'api', kind: 'Deployment', container: 'main' };
  const form = new FormData();
  form.set('dump', JSON.stringify(objects));
  form.set(
    'usage',
    JSON.stringify({ scans: [{ object, recommended: { requests: { cpu: { value: 0.25 } } } }] }),
  );
  form.set('prices', prices);
  const { steps } = await reportOf(post(form, '?reserve=none'));
  expect(steps.find(({ id }) => id === 'right-size')).toMatchObject({
    monthlySaving: '2190',
    changes: [{ name: 'api', patch: expect.stringContaining('cpu: 250m') }],
  });
  expect(await reportOf(post(form, '?reserve=none&rightSize=true&steps=none'))).toMatchObject({
    nodesToRemove: ['a'],
    next: { action: 'patch' },
  });
});

test.each(['plans', 'reports'])('a plan sent to /v1/%s is recognized', async (route) => {
  const response = await exports.default.fetch(`http://localhost/v1/${route}`, {
    method: 'POST',
    headers: { 'Content-Type': 'application/json' },
    body: JSON.stringify({ status: 'optimal', slots: [] }),
  });
  expect(await response.json()).toMatchObject({
    status: 422,
    detail: expect.stringContaining('POST /v1/checks'),
  });
});

test('a poll has the results so far, and equal requests share their jobs and the stored report', async () => {
  const { app } = startApp({ solve: () => Promise.reject(new Error('a poll solves nothing')) });
  const headers = { Prefer: 'respond-async' };
  const body = JSON.stringify({ objects: dump, prices, options });
  const ask = async () => app.request('/v1/reports', { method: 'POST', body, headers });
  const [first, second] = await Promise.all(
    [ask(), ask()].map(async (each) => (await each).json<PendingReport>()),
  );
  expect(first).toMatchObject({ job: second.job, steps: [], progress: { state: 'queued' } });
  const poll = () => app.request(first.reportUrl, { headers });

  await endJobs();
  const planned = await (await poll()).json<PendingReport>();
  expect(planned).toMatchObject({ best: { cost: { before: '4' } }, progress: { state: 'queued' } });
  expect(planned.steps?.[0]).toMatchObject({ id: 'consolidate', monthlySaving: '0' });
  expect(await env.DB.prepare('SELECT count(*) AS n FROM jobs').first('n')).toBe(2);

  let last = planned;
  for (let next = planned; next.job; next = await (await poll()).json()) {
    last = next;
    await endJobs();
  }
  expect(last.steps?.length).toBeGreaterThan(1);
  expect(last.steps?.filter(({ plan }) => plan)).toEqual([]);
  await env.DB.exec("DELETE FROM job_texts WHERE kind = 'input'");
  expect(await reportOf(ask())).toEqual(await reportOf(post(body)));
});

test('a report with a stopped step is not cached', async () => {
  const { app } = startApp();
  const body = JSON.stringify({ objects: dump, prices, options: { ...options, steps: ['restarts'] } });
  const ask = async () =>
    app.request('/v1/reports', { method: 'POST', body, headers: { Prefer: 'respond-async' } });
  const { job } = await (await ask()).json<PendingReport>();
  await endJobs();
  await ask();
  // A step that is stopped keeps its plan outside the cache, as this one does.
  await env.DB.prepare('UPDATE jobs SET careful_until = 1 WHERE id <> ?').bind(job).run();
  while ((await ask()).status === 202) await endJobs();
  expect((await ask()).headers.get('Restow-Cache')).toBe('bypass');
  await env.DB.exec('DELETE FROM jobs');
  expect((await ask()).status).toBe(202);
});

test('a request whose job was stopped gets a new one', async () => {
  const { app } = startApp();
  const init = { method: 'POST', body: JSON.stringify(hand), headers: { Prefer: 'respond-async' } };
  const ask = async () => (await (await app.request('/v1/reports', init)).json<PendingReport>()).job;
  const stopped = await ask();
  await app.request(`/v1/jobs/${stopped}/stop`, { method: 'POST' });
  expect(await ask()).not.toBe(stopped);
});

test.each([
  [
    'usage',
    'NAME   CPU(cores)   CPU%   MEMORY(bytes)   MEMORY%\na   1m   1%   1Mi   1%\n',
    /kubectl top pods/,
  ],
  ['usage', 'Namespace,Name,Pods\nshop,web,1\n', /krr simple/],
  [
    'usage',
    'NAME   MODE   CPU   MEM   PROVIDED   AGE\nweb    Off    1m    1Mi   True       1d\n',
    /VerticalPod/,
  ],
  ['options', '{"a": ', /line 1/],
  ['prices', '\0\0\0', /is not text/],
])('an unreadable part %s is named: %j', async (name, text, cause) => {
  const form = new FormData();
  form.set('dump', JSON.stringify(dump));
  form.set(name, new Blob([text]));
  const { detail } = await (await post(form)).json<{ detail: string }>();
  expect(detail).toContain(`the part "${name}"`);
  expect(detail).toMatch(cause);
});

/** The command's tests run every case on the same reader and planner. Here, each field of a request needs one. */
function coveringFields<Case>(cases: Case[], requestOf: (each: Case) => object): Case[] {
  const unsent = new Set(cases.flatMap((each) => Object.keys(requestOf(each))));
  return cases.filter(
    (each) => Object.keys(requestOf(each)).filter((field) => unsent.delete(field)).length > 0,
  );
}

test.each(coveringFields(NODE_PURPOSES, ([, objects, chosen]) => ({ objects, ...chosen })))(
  '%s',
  async (_, objects, chosen, check) => {
    check(await reportOf(post(JSON.stringify({ objects: list(objects), options: chosen }), '?steps=none')));
  },
);

test.each(coveringFields(Object.entries(PROMISED_ROOM), ([, each]) => each))(
  '%s',
  async (_, { manifests, isWhole, verify, ...request }) => {
    const body = { ...request, add: manifests && JSON.stringify(manifests), workLimit: 20_000 };
    const query = isWhole || manifests ? '' : '?steps=none';
    verify(await reportOf(post(JSON.stringify(body), query)));
  },
);

test.each(
  coveringFields(Object.entries(TWO_CLOUD_CASES), ([, each]) => ({
    ...each,
    ...each.prices,
    ...each.options,
  })),
)('%s', async (_, { verify, add, prices: file, options: chosen, ...request }) => {
  const body = { ...request, ...file, add: add && JSON.stringify(add), options: { ...BRIEFLY, ...chosen } };
  verify(await reportOf(post(JSON.stringify(body), '?steps=none')));
});
