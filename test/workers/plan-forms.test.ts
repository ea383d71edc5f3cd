import { env } from 'cloudflare:workers';
import { expect, test } from 'vitest';
import snapshot from '../../examples/hand/snapshot.json';
import type { Service } from '../../src/api/service.ts';
import { engine } from '../../src/engine/workers.ts';
import type { Plan } from '../../src/model/plan.ts';
import { readSettings } from '../../src/platform/settings.ts';
import { explain } from '../../src/reasons/explain.ts';
import { solve } from '../../src/solver/solve.ts';
import { SOLVER_VERSION } from '../../src/solver/version.ts';
import { startApp } from './start-app.ts';

const warning = { code: 'failover', cause: 'primary', subject: 'db', message: 'A failover follows.' };

/** Gives a plan one field of version 0.4 and one of 0.5. */
function marked<Holder extends { plan: Plan }>(holder: Holder): Holder {
  return { ...holder, plan: { ...holder.plan, rules: {}, warnings: [warning] } };
}

function start(replaced: Partial<Service> = {}) {
  const { app } = startApp({
    solve: async (given, options) => marked(await solve(given, options, engine, SOLVER_VERSION)),
    async explain(request, reasons) {
      const explained = await explain(request, reasons, engine, SOLVER_VERSION);
      return { ...explained, explanation: marked(explained.explanation) };
    },
    ...replaced,
  });
  return (method: string, path: string, body?: object, headers: Record<string, string> = {}) =>
    app.request(path, {
      method,
      headers: { 'Content-Type': 'application/json', ...headers },
      ...(body && { body: JSON.stringify(body) }),
    });
}

async function formOf(response: Response): Promise<string> {
  const answer = await response.json<Plan & { plan?: Plan }>();
  const plan = answer.plan ?? answer;
  expect(plan.warnings).toMatchObject([{ message: warning.message }]);
  if (JSON.stringify(answer).includes('"rules":{')) return '0.5';
  return plan.warnings[0].code === 'failover' ? '0.4' : '0.3';
}

const D = '/v1/deployments/shop';

test('every route sends plans in the stated form, also from a cache or for a repeated request', async () => {
  const ask = start();
  const stored = (await ask('POST', '/v1/plans', { snapshot })).headers.get('Location') ?? '';
  await ask('PUT', `${D}/snapshot`, snapshot);
  const { job } = await (await ask('POST', `${D}/plans`, {})).json<{ job: string }>();
  for (const form of ['0.3', undefined, '0.5', '0.4']) {
    const headers = {
      Prefer: 'wait=5',
      'Idempotency-Key': 'same',
      ...(form && { 'Restow-Plan-Form': form }),
    };
    for (const path of ['plans', 'jobs', 'reports', 'scores', 'explanations'])
      expect(await formOf(await ask('POST', `/v1/${path}`, { snapshot }, headers)), path).toBe(form ?? '0.4');
    for (const path of [
      stored,
      ...[`/v1/jobs/${job}`, `${D}/plans/latest`].flatMap((at) => [at, `${at}/report`]),
    ])
      expect(await formOf(await ask('GET', path, undefined, headers)), path).toBe(form ?? '0.4');
  }
});

test('the setting changes the form only for callers that state none', async () => {
  const ask = start(readSettings({ KEYS: 'off', DEFAULT_PLAN_FORM: '0.3' }));
  const plan = (headers = {}) => ask('POST', '/v1/plans', { snapshot }, headers);
  expect(await formOf(await plan())).toBe('0.3');
  expect(await formOf(await plan({ 'User-Agent': 'restow-agent' }))).toBe('0.4');
  expect(await formOf(await plan({ 'Restow-Plan-Form': '0.10' }))).toBe('0.5');
  for (const wrong of ['new', '0.2']) expect((await plan({ 'Restow-Plan-Form': wrong })).status).toBe(400);
  expect(() => readSettings({ DEFAULT_PLAN_FORM: '3' })).toThrow('DEFAULT_PLAN_FORM');
});

test('a new server sends whole plans without a header, but not to an agent of 0.4', async () => {
  const ask = start(readSettings({ KEYS: 'off', DEFAULT_PLAN_FORM: '0.6' }));
  expect(await formOf(await ask('POST', '/v1/plans', { snapshot }))).toBe('0.5');
  expect(await formOf(await ask('POST', '/v1/plans', { snapshot }, { 'User-Agent': 'restow-agent' }))).toBe(
    '0.4',
  );
});

test('a request keeps each stored exclusion that it does not mention', async () => {
  const ask = start();
  await ask('PUT', `${D}/snapshot`, snapshot);
  const exclude = { namespaces: ['default'], nodes: ['n1'] };
  await ask('PUT', `${D}/options`, { exclude });
  const planned = async (changes: object) => {
    const { job } = await (await ask('POST', `${D}/plans`, { options: { exclude: changes } })).json<{
      job: string;
    }>();
    return (await (await ask('GET', `/v1/jobs/${job}/input`)).json<Plan>()).options.exclude;
  };
  expect(await planned({ workloads: [] })).toEqual({ ...exclude, workloads: [] });
  expect(await planned({ namespaces: [] })).toEqual({ ...exclude, namespaces: [] });
});

test("a newer server's snapshot gets 503, and the alert counts when it is sent again", async () => {
  const ask = start();
  await ask('PUT', `${D}/snapshot`, snapshot);
  const endpoint = await ask('POST', '/v1/webhook-endpoints', { source: 'alertmanager', deployment: 'shop' });
  const { url, secret } = await endpoint.json<{ url: string; secret: string }>();
  const alerts = [{ status: 'firing', labels: {}, startsAt: '2026-12-01T08:00:00Z', fingerprint: 'a1' }];
  const alert = () => ask('POST', `${url}?secret=${secret}`, { version: '4', alerts });
  const store = (value: object) =>
    env.DB.prepare('UPDATE deployment_texts SET json = ?, plain_length = NULL')
      .bind(JSON.stringify(value))
      .run();
  for (const newer of [{ racks: [] }, { assumptions: { unpin: ['haunted'] } }]) {
    await store({ ...snapshot, ...newer });
    for (const answer of [await alert(), await ask('POST', `${D}/plans`, {})])
      expect([answer.status, answer.headers.get('Retry-After')]).toEqual([503, '5']);
  }
  await store(snapshot);
  expect((await ask('POST', `${D}/plans`, { options: { racks: 1 } })).status).toBe(422);
  expect(await (await alert()).json()).toMatchObject({ outcome: 'job' });
});

test('every route says when a form leaves out more than prices', async () => {
  const { app } = startApp();
  const isMarked = async (path: string, options: object, form: string) => {
    const headers = { 'Content-Type': 'application/json', Prefer: 'wait=5', 'Restow-Plan-Form': form };
    const response = await app.request(`/v1/${path}`, {
      method: 'POST',
      headers,
      body: JSON.stringify({ snapshot, options }),
    });
    const answer = await response.json<Plan & { plan?: Plan }>();
    return (answer.plan ?? answer).warnings.some(
      ({ code, subject }) => code === 'conversion' && subject === 'rules',
    );
  };
  for (const path of ['plans', 'jobs', 'reports', 'scores', 'explanations']) {
    expect(await isMarked(path, {}, '0.4'), path).toBe(false);
    for (const form of ['0.3', '0.4', '0.5', '0.6'])
      expect(await isMarked(path, { maxMoves: 2 }, form), path).toBe(['0.3', '0.4'].includes(form));
  }
});

test('a snapshot without any replica gets a warning, and its report a risk', async () => {
  const { app } = startApp();
  const report = async (pending: number) => {
    const workloads = snapshot.workloads.map((each) => ({ ...each, replicas: {}, pending }));
    const response = await app.request('/v1/reports', {
      method: 'POST',
      body: JSON.stringify({ ...snapshot, workloads }),
    });
    const { plan, risks } = await response.json<{ plan: Plan; risks: { message: string }[] }>();
    return [plan.warnings, risks].map((all) =>
      all.some(({ message }) => message.includes('No workload has a replica')),
    );
  };
  expect([await report(0), await report(1)]).toEqual([
    [true, true],
    [false, false],
  ]);
});
