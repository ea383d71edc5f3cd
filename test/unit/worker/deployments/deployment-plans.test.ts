import { env } from 'cloudflare:workers';
import { expect, test } from 'vitest';
import hand from '../../../../examples/hand/snapshot.json';
import type { Plan } from '../../../../src/model/plan.ts';
import { replicasOf } from '../../../../src/model/replicas/replicas.ts';
import type { Snapshot } from '../../../../src/model/snapshot.ts';
import { appOn, zonedNodes } from '../../../generate/zone-outage.ts';
import { keyOf } from '../key-of.ts';
import { startApp } from '../start-app.ts';

const snapshot: Snapshot = hand;
/** Another node: no plan for the snapshot minds. */
const grown: Snapshot = { ...snapshot, nodes: [...snapshot.nodes, { name: 'new', allocatable: { cpu: 1 } }] };
/** The snapshot with too little CPU on n2, a target node of its plans. */
const shrunk: Snapshot = {
  ...snapshot,
  nodes: snapshot.nodes.map((node) => (node.name === 'n2' ? { ...node, allocatable: { cpu: 2 } } : node)),
};

interface Shown {
  id: string;
  state: string;
  snapshot: string;
  isCurrent: boolean;
  claim?: { number: number; until: string };
  plan?: unknown;
  best?: Record<'cost' | 'bill', { before: string; saved: string }>;
}

/** The service with its real jobs, a person's key and those of two agents, and a clock that can be put forward. */
async function start() {
  const clock = { ahead: 0 };
  // Jobs of tests before may still end.
  const tenant = crypto.randomUUID();
  const { app } = startApp({
    keys: 'on',
    now: () => Date.now() + clock.ahead,
    wakeJobs: () => env.DISPATCHER.getByName('all').wake(),
  });
  const [person, agent, other] = [
    await keyOf(tenant, ['plan', 'approve', 'admin']),
    await keyOf(tenant, ['plan', 'execute']),
    await keyOf(tenant, ['execute']),
  ].map(({ key }) => key);
  const ask = (
    method: string,
    path: string,
    body?: unknown,
    key = person,
    headers: Record<string, string> = {},
  ) =>
    app.request(`https://restow.example/v1/deployments/shop${path}`, {
      method,
      headers: {
        Authorization: `Bearer ${key}`,
        ...(body !== undefined && { 'Content-Type': 'application/json' }),
        ...headers,
      },
      ...(body !== undefined && { body: JSON.stringify(body) }),
    });
  const plan = async () => {
    const answer = await ask('POST', '/plans', undefined, person, { Prefer: 'wait=50' });
    expect([answer.status, answer.headers.get('Preference-Applied')]).toEqual([200, 'wait=50']);
    return answer.json<Shown>();
  };
  const events = async () => {
    const query = 'SELECT type FROM events WHERE tenant = ? ORDER BY created_at, type';
    const { results } = await env.DB.prepare(query).bind(tenant).all();
    return results.map(({ type }) => type);
  };
  const audited = async (actor: string) => {
    const query = 'SELECT action FROM audit_entries WHERE tenant = ? AND actor = ?';
    return (await env.DB.prepare(query).bind(tenant, actor).all()).results.map(({ action }) => action);
  };
  await ask('PUT', '/snapshot', snapshot);
  return { app, tenant, clock, agent, other, ask, plan, events, audited };
}

test('a plan goes from its request to its recorded saving', async () => {
  const { clock, agent, ask, plan, events } = await start();
  const proposed = await plan();
  expect(proposed).toMatchObject({ state: 'proposed', isCurrent: true, best: { cost: { saved: '10' } } });
  const latest = await (await ask('GET', '/plans/latest')).json<Shown>();
  expect(latest).toMatchObject({
    id: proposed.id,
    plan: { slots: expect.anything(), cost: { saved: '10' } },
  });

  const approved = '/plans?state=approved';
  expect(await (await ask('GET', approved, undefined, agent)).json()).toEqual({ items: [] });
  const waiting = ask('GET', approved, undefined, agent, { Prefer: 'wait=50' });
  expect((await ask('POST', `/plans/${proposed.id}/approve`, {}, agent)).status).toBe(403);
  expect((await ask('POST', `/plans/${proposed.id}/approve`, { reason: 'Go.' })).status).toBe(200);
  expect(await (await waiting).json()).toMatchObject({ items: [{ id: proposed.id, reason: 'Go.' }] });

  const claim = await ask('POST', `/plans/${proposed.id}/claims`, { seconds: 60 }, agent);
  expect([claim.status, await claim.json()]).toMatchObject([201, { state: 'claimed', claim: { number: 1 } }]);
  const progress = { seconds: 60, reason: 'Slot 1 of 1.' };
  const renewed = await ask('POST', `/plans/${proposed.id}/claims/1/renew`, progress, agent);
  expect(await renewed.json()).toMatchObject({ state: 'claimed', reason: 'Slot 1 of 1.' });
  const end = await ask('POST', `/plans/${proposed.id}/claims/1/end`, { result: 'applied' }, agent);
  expect(await end.json()).toMatchObject({ state: 'applied' });
  clock.ahead = 90 * 60_000;
  const { items } = await (await ask('GET', '/savings')).json<{
    items: { perHour: string; total: string; steps: object[] }[];
  }>();
  expect(items).toMatchObject([{ currency: 'USD', plans: 1, perHour: '10' }]);
  expect(Number(items[0]?.total)).toBeCloseTo(15, 0);
  expect(items[0]?.steps).toMatchObject([{ plan: proposed.id, perHour: '10', total: '0' }]);
  expect(await events()).toEqual(['job.succeeded', 'plan.ready', 'plan.approved', 'plan.applied']);
});

test('a POST that waits answers as the GET does, no other answer has the whole plan, and a repeated key makes one plan', async () => {
  const { ask, plan } = await start();
  const waited = await plan();
  expect(waited.plan).toMatchObject({ slots: expect.anything(), cost: { saved: '10' } });
  expect(waited).toEqual(await (await ask('GET', `/plans/${waited.id}`)).json());
  const { items } = await (await ask('GET', '/plans')).json<{ items: Shown[] }>();
  const again = () => ask('POST', '/plans', undefined, undefined, { 'Idempotency-Key': 'once' });
  const accepted = await again();
  expect(accepted.status).toBe(202);
  const first = await accepted.json<Shown>();
  for (const shown of [...items, first]) expect(shown).not.toHaveProperty('plan');
  expect((await (await again()).json<Shown>()).id).toBe(first.id);
  expect((await (await ask('GET', '/plans')).json<{ items: unknown[] }>()).items).toHaveLength(2);
});

test('an approval survives other nodes and new pod names, and lapses with the prices or the rules', async () => {
  const { ask, plan, events } = await start();
  const named = (suffix: string): Snapshot => ({
    ...grown,
    workloads: snapshot.workloads.map((workload) => ({
      ...workload,
      replicas: replicasOf(workload).map(({ name, node }) => ({ name: `${name}-${suffix}`, node })),
    })),
  });
  await ask('PUT', '/snapshot', named('a'));
  const { id } = await plan();
  const approve = async () => (await ask('POST', `/plans/${id}/approve`, {})).status;
  const review = async () => (await ask('GET', `/plans/${id}/review`)).json();
  const stateAfter = async (next: Snapshot) => {
    await ask('PUT', '/snapshot', next);
    return (await (await ask('GET', `/plans/${id}`)).json<Shown>()).state;
  };
  expect(await stateAfter(named('b'))).toBe('proposed');
  expect([await approve(), await approve()]).toEqual([200, 409]);
  expect([await stateAfter(named('c')), await stateAfter(snapshot)]).toEqual(['approved', 'approved']);

  const repriced = { ...snapshot, nodes: snapshot.nodes.map((node) => ({ ...node, pricePerHour: '3' })) };
  expect(await stateAfter(repriced)).toBe('lapsed');
  await ask('PUT', '/snapshot', snapshot);
  expect(await review()).toMatchObject({ holds: true, changes: { same: false, nodes: { gone: ['new'] } } });
  expect(await approve()).toBe(200);

  expect(await stateAfter(shrunk)).toBe('lapsed');
  expect(JSON.stringify(await review())).toMatch(/"holds":false.*"node-capacity"/);
  expect(await approve()).toBe(409);
  expect((await events()).filter((type) => type === 'plan.lapsed')).toHaveLength(2);
});

test('a policy approves the plans within its limits, and only an approver sets it', async () => {
  const { agent, ask, plan, events, audited } = await start();
  const stateWith = async (policy: object) => {
    expect((await ask('PUT', '/approval-policy', { automatic: true, ...policy })).status).toBe(204);
    return (await plan()).state;
  };
  expect(await (await ask('GET', '/approval-policy')).json()).toEqual({ automatic: false });
  expect((await ask('PUT', '/approval-policy', { automatic: true }, agent)).status).toBe(403);
  for (const policy of [{ automatic: false }, { minimumSaving: '10.000000000001' }, { maxMoves: 1 }])
    expect(await stateWith(policy)).toBe('proposed');
  await ask('PUT', '/options', { allowRecreate: true });
  expect(await stateWith({})).toBe('proposed');
  expect(await stateWith({ minimumSaving: '9.5', allowRecreate: true })).toBe('approved');
  await ask('PUT', '/options', {});
  expect(await stateWith({ minimumSaving: '10.0' })).toBe('approved');
  expect((await events()).filter((type) => type === 'plan.approved')).toHaveLength(2);
  expect(await audited('policy')).toEqual(['approvePlan', 'approvePlan']);

  const { id } = await (await ask('GET', '/plans/latest')).json<Shown>();
  expect((await ask('POST', `/plans/${id}/claims`, { seconds: 60 }, agent)).status).toBe(201);
  expect((await plan()).state).toBe('proposed');
  await ask('POST', `/plans/${id}/claims/1/end`, { result: 'applied' }, agent);
  expect((await plan()).state).toBe('proposed');
});

test('the realized saving follows the nodes of later snapshots, also when they come back', async () => {
  const { clock, agent, ask, plan } = await start();
  const { id } = await plan();
  // The run comes early on a day, after a whole one.
  const day = 86_400_000;
  clock.ahead = 2 * day - (Date.now() % day) + 60_000;
  await ask('POST', `/plans/${id}/approve`);
  await ask('POST', `/plans/${id}/claims`, { seconds: 60 }, agent);
  await ask('POST', `/plans/${id}/claims/1/end`, { result: 'applied' }, agent);
  const anHourWith = async (...nodes: object[]) => {
    const replicas = { n2: 1 };
    const workloads = snapshot.workloads.map((workload) => ({ ...workload, replicas }));
    await ask('PUT', '/snapshot', {
      ...snapshot,
      workloads,
      nodes: [...snapshot.nodes.filter(isCheap), ...nodes],
    });
    clock.ahead += 3_600_000;
    const { items, realized } = await (await ask('GET', '/savings')).json<{
      items: { perHour: string }[];
      realized: { perHour?: string; total: string };
    }>();
    return [items[0].perHour, realized.perHour, Math.round(Number(realized.total))];
  };
  const isCheap = ({ pricePerHour }: Snapshot['nodes'][number]) => Number(pricePerHour) < 10;
  const [expensive] = snapshot.nodes.filter((node) => !isCheap(node));
  expect(await anHourWith({ ...expensive, unschedulable: true })).toEqual(['10', '0', 0]);
  expect(await anHourWith()).toEqual(['10', '10', 10]);
  expect(await anHourWith({ ...expensive, pricePerHour: undefined })).toEqual(['10', undefined, 0]);
  expect(await anHourWith({ ...expensive, pricePerHour: '14' })).toEqual(['10', '-4', 0]);
  // An hour without a price has cost that day its sum.
  clock.ahead += 20 * 3_600_000;
  expect(await anHourWith({ ...expensive, pricePerHour: '14' })).toEqual(['10', '-4', -4]);
});

test('approval policies and savings go by the bill', async () => {
  const { agent, ask, plan } = await start();
  const before = snapshot.nodes.reduce((sum, { pricePerHour }) => sum + Number(pricePerHour), 0);
  await ask('PUT', '/snapshot', {
    ...snapshot,
    commitments: [{ spendPerHour: before - 4, discountPercent: 0 }],
  });
  await ask('PUT', '/approval-policy', { automatic: true, minimumSaving: '5' });
  const { id, state, best } = await plan();
  expect([state, best?.cost.saved, best?.bill.saved]).toEqual(['proposed', '10', '4']);
  await ask('POST', `/plans/${id}/approve`);
  await ask('POST', `/plans/${id}/claims`, { seconds: 60 }, agent);
  await ask('POST', `/plans/${id}/claims/1/end`, { result: 'applied' }, agent);
  expect(await (await ask('GET', '/savings')).json()).toMatchObject({ items: [{ perHour: '4' }] });
});

test('only one of many concurrent agents applies a plan', async () => {
  const { agent, other, ask, plan } = await start();
  const plans = [await plan(), await plan()];
  for (const { id } of plans) await ask('POST', `/plans/${id}/approve`, {});
  const claims = await Promise.all(
    Array.from({ length: 12 }, (_, index) =>
      ask('POST', `/plans/${plans[index % 2]?.id}/claims`, { seconds: 60 }, index % 3 ? agent : other),
    ),
  );
  expect(claims.map(({ status }) => status).sort()).toEqual([201, ...Array(11).fill(409)]);
});

test('an expired claim can be taken with a higher number, and its first holder is told', async () => {
  const { clock, agent, other, ask, plan } = await start();
  const { id } = await plan();
  await ask('POST', `/plans/${id}/approve`, {});
  const claim = (key?: string) => ask('POST', `/plans/${id}/claims`, { seconds: 60 }, key);
  const renew = async (number: number, key?: string) =>
    (await ask('POST', `/plans/${id}/claims/${number}/renew`, { seconds: 60 }, key)).status;
  expect((await claim(agent)).status).toBe(201);
  expect(await renew(1, other)).toBe(409);
  clock.ahead = 50_000;
  expect(await renew(1, agent)).toBe(200);
  clock.ahead = 100_000;
  expect((await claim(other)).status).toBe(409);
  clock.ahead = 111_000;
  expect(await (await ask('GET', '/plans?state=approved')).json()).toMatchObject({ items: [{ id }] });
  expect(await (await claim(other)).json()).toMatchObject({ claim: { number: 2 } });
  expect(await renew(1, agent)).toBe(409);
  expect((await ask('POST', `/plans/${id}/claims/1/end`, { result: 'applied' }, agent)).status).toBe(409);
  expect((await ask('POST', `/plans/${id}/claims/2/end`, { result: 'released' }, other)).status).toBe(200);
  expect(await (await claim(agent)).json()).toMatchObject({ state: 'claimed', claim: { number: 3 } });
});

test('the deployment may change while a plan is applied; an expired claim needs a new approval', async () => {
  const { clock, agent, other, ask, plan } = await start();
  const { id } = await plan();
  const stateOf = async () => (await (await ask('GET', `/plans/${id}`)).json<Shown>()).state;
  await ask('POST', `/plans/${id}/approve`, {});
  await ask('POST', `/plans/${id}/claims`, { seconds: 60 }, agent);
  await ask('PUT', '/snapshot', grown);
  expect(await stateOf()).toBe('claimed');
  clock.ahead = 61_000;
  expect(await stateOf()).toBe('lapsed');
  expect((await ask('POST', `/plans/${id}/claims`, { seconds: 60 }, other)).status).toBe(409);
  // Pods may have moved between the upload and the claim's end.
  expect((await ask('POST', `/plans/${id}/approve`, {})).status).toBe(409);
  await ask('PUT', '/snapshot', grown);
  expect((await ask('POST', `/plans/${id}/approve`, {})).status).toBe(200);
  expect((await ask('POST', `/plans/${id}/claims`, { seconds: 60 }, other)).status).toBe(201);
});

test('other approvals lapse when a plan is applied, until a new snapshot arrives', async () => {
  const { agent, ask, plan, events } = await start();
  const [first, second] = [await plan(), await plan()];
  const approve = async ({ id }: Shown) => (await ask('POST', `/plans/${id}/approve`)).status;
  const claim = async ({ id }: Shown) =>
    (await ask('POST', `/plans/${id}/claims`, { seconds: 60 }, agent)).status;
  expect([await approve(first), await approve(second), await claim(first)]).toEqual([200, 200, 201]);
  expect(await (await ask('GET', '/plans?state=approved')).json()).toEqual({ items: [] });
  expect(await approve(second)).toBe(409);
  await ask('POST', `/plans/${first.id}/claims/1/end`, { result: 'applied' }, agent);
  expect([await approve(second), await claim(second)]).toEqual([409, 409]);
  await ask('PUT', '/snapshot', snapshot);
  expect([await approve(second), await claim(second)]).toEqual([200, 201]);
  expect((await events()).filter((type) => type === 'plan.lapsed')).toHaveLength(1);
});

test('a holder that has released a plan can neither renew nor end it', async () => {
  const { agent, ask, plan } = await start();
  const { id } = await plan();
  expect((await ask('POST', `/plans/${id}/approve`)).status).toBe(200);
  await ask('POST', `/plans/${id}/claims`, { seconds: 60 }, agent);
  await ask('PUT', '/snapshot', grown);
  const end = (result: string) => ask('POST', `/plans/${id}/claims/1/end`, { result }, agent);
  expect((await (await end('released')).json<Shown>()).state).toBe('lapsed');
  const renewed = await ask('POST', `/plans/${id}/claims/1/renew`, { seconds: 60 }, agent);
  expect([renewed.status, (await end('applied')).status]).toEqual([409, 409]);
  expect((await (await ask('GET', `/plans/${id}`)).json<Shown>()).state).toBe('lapsed');
});

test('a plan that is being applied can be withdrawn, and its holder learns of it', async () => {
  const { agent, ask, plan } = await start();
  const [first, second] = [await plan(), await plan()];
  await ask('POST', `/plans/${first.id}/approve`);
  await ask('POST', `/plans/${first.id}/claims`, { seconds: 60 }, agent);
  expect((await ask('POST', `/plans/${first.id}/reject`, { reason: 'Stop.' })).status).toBe(200);
  const renewed = await ask('POST', `/plans/${first.id}/claims/1/renew`, { seconds: 60 }, agent);
  expect(renewed.status).toBe(409);
  // Some moves may have been made.
  const approve = async () => (await ask('POST', `/plans/${second.id}/approve`)).status;
  expect(await approve()).toBe(409);
  await ask('PUT', '/snapshot', snapshot);
  expect(await approve()).toBe(200);
});

test('a failure names the stored options that no longer fit', async () => {
  const { ask } = await start();
  await ask('PUT', '/snapshot', grown);
  expect((await ask('PUT', '/options', { evacuate: { nodes: ['new'] } })).status).toBe(422);
  await ask('PUT', '/options', { drain: { nodes: ['new'] } });
  await ask('PUT', '/snapshot', snapshot);
  const answer = await ask('POST', '/plans');
  expect([answer.status, await answer.json()]).toMatchObject([
    422,
    { errors: [{ pointer: '/options/drain/nodes/0' }] },
  ]);
});

test('a plan may have options of its own, in the place of those of the deployment', async () => {
  const { ask } = await start();
  await ask('PUT', '/options', { maxMoves: 0 });
  const plan = async (body?: unknown) => {
    const answer = await ask('POST', '/plans', body, undefined, { Prefer: 'wait=50' });
    return (await answer.json<{ best: { objective: { moves: number } } }>()).best.objective.moves;
  };
  expect([await plan(), await plan({ options: { maxMoves: 2 } }), await plan()]).toEqual([0, 2, 0]);
  expect((await ask('POST', '/plans', { maxMove: 2 })).status).toBe(422);
});

test('a plan whose job is stopped or erased before there is one has failed', async () => {
  const { app, ask, agent, events } = await start();
  await env.DB.exec(
    "CREATE TRIGGER hold BEFORE UPDATE OF state ON jobs WHEN new.state = 'running' BEGIN SELECT raise(ABORT, 'held'); END",
  );
  for (const [method, path] of [
    ['POST', '/stop'],
    ['DELETE', ''],
  ] as const) {
    const { id, job } = await (await ask('POST', '/plans')).json<{ id: string; job: string }>();
    const headers = { Authorization: `Bearer ${agent}` };
    const answer = await app.request(`https://restow.example/v1/jobs/${job}${path}`, { method, headers });
    expect(answer.ok).toBe(true);
    expect(await (await ask('GET', `/plans/${id}`)).json()).toMatchObject({ state: 'failed' });
  }
  expect((await events()).sort()).toEqual(['job.stopped', 'job.stopped', 'plan.failed', 'plan.failed']);
});

test('a plan made in the meantime does not block a claim', async () => {
  const { agent, ask, plan } = await start();
  const { id } = await plan();
  await ask('POST', `/plans/${id}/approve`, {});
  await ask('POST', '/plans/latest/claims', { seconds: 60 }, agent);
  const newer = await plan();
  const renewed = await ask('POST', '/plans/latest/claims/1/renew', { seconds: 60 }, agent);
  const ended = await ask('POST', '/plans/latest/claims/1/end', { result: 'applied' }, agent);
  expect([await renewed.json(), await ended.json()]).toMatchObject([{ id }, { id, state: 'applied' }]);
  expect(await (await ask('GET', '/plans/latest')).json()).toMatchObject({ id: newer.id });
  expect((await ask('POST', '/plans/latest/claims/7/end', { result: 'applied' }, agent)).status).toBe(409);
});

test('a plan starts from the last one, and an unchanged snapshot gives the same request', async () => {
  const [kept, fresh] = [await start(), await start()];
  const next = async ({ plan } = kept) => (await plan()).plan as Plan;
  const first = await next();
  expect((await next()).questionDigest).toBe(first.questionDigest);
  for (const { ask } of [kept, fresh]) await ask('PUT', '/snapshot', grown);
  const [later, cold] = [await next(), await next(fresh)];
  expect(later.placement).toEqual(first.placement);
  expect(later.questionDigest).not.toBe(cold.questionDigest);
  // An agent of an earlier release could not parse the option `from`.
  expect(later.options).toEqual(cold.options);
  expect((await next()).questionDigest).toBe(later.questionDigest);
});

test("a newer server's snapshot gets 503 from this one, and ends no approval", async () => {
  const { tenant, agent, ask, plan } = await start();
  const path = `/plans/${(await plan()).id}`;
  await ask('POST', `${path}/approve`, {});
  const { digest } = await (await ask('PUT', '/snapshot', grown)).json<{ digest: string }>();
  const stored = await (await ask('GET', '/snapshot')).json<Snapshot>();
  const store = (text: object): Promise<unknown> =>
    env.DB.prepare('UPDATE deployment_texts SET json = ?, plain_length = NULL WHERE tenant = ? AND key = ?')
      .bind(JSON.stringify(text), tenant, digest)
      .run();
  const claim = async (): Promise<Response> => ask('POST', `${path}/claims`, { seconds: 60 }, agent);

  await store({ ...stored, laterField: true });
  const answers = [await claim(), await ask('POST', '/plans'), await ask('PUT', '/options', { maxMoves: 9 })];
  expect(answers.map(({ status }) => status)).toEqual([503, 503, 503]);
  expect((await ask('PUT', '/options', { laterOption: 9 })).status).toBe(422);

  await store(stored);
  expect((await claim()).status).toBe(201);
});

test('a plan that rebalances awaits approval, although it saves nothing', async () => {
  const { ask } = await start();
  await ask('PUT', '/snapshot', {
    nodes: zonedNodes('a1 b1'),
    workloads: [appOn('web', 'a1 a1', 'ScheduleAnyway')],
  });
  const answer = await ask('POST', '/plans', { options: { rebalance: true } }, undefined, {
    Prefer: 'wait=50',
  });
  expect(await answer.json()).toMatchObject({
    state: 'proposed',
    best: { status: 'optimal', objective: { moves: 1, faults: { skewed: { before: 1, after: 0 } } } },
  });
});

test('a repeated claim or result succeeds, and changes nothing', async () => {
  const { agent, other, ask, plan, events } = await start();
  await ask('PUT', '/options', { gap: '1%' });
  const path = `/plans/${(await plan()).id}`;
  await ask('POST', `${path}/approve`, {});
  const claim = (once: string, key = agent) =>
    ask('POST', `${path}/claims`, { seconds: 60 }, key, { 'Idempotency-Key': once });
  const end = async (number: number, result: string, key = agent) =>
    (await ask('POST', `${path}/claims/${number}/end`, { result }, key)).status;
  for (const answer of [...(await Promise.all([claim('a'), claim('a')])), await claim('a')])
    expect([answer.status, await answer.json()]).toMatchObject([201, { claim: { number: 1 } }]);
  expect([(await claim('b')).status, (await claim('a', other)).status]).toEqual([409, 409]);
  expect([await end(1, 'released'), await end(1, 'released')]).toEqual([200, 200]);
  await claim('b');
  expect([await end(2, 'applied'), await end(2, 'applied')]).toEqual([200, 200]);
  expect([await end(2, 'failed'), await end(1, 'applied'), await end(2, 'applied', other)]).toEqual([
    409, 409, 409,
  ]);
  expect((await events()).filter((type) => type === 'plan.applied')).toHaveLength(1);
});

test('a review leads through a plan, although all pods get new names and some stay behind', async () => {
  const { agent, ask } = await start();
  let round = 0;
  const upload = (places: string, movable = true) => {
    round++;
    const replicas = [...places].map((node, i) => ({ name: `db-${round}-${i}`, node }));
    return ask('PUT', '/snapshot', {
      nodes: [...'abc'].map((name) => ({ name, pricePerHour: 1, allocatable: { cpu: 4 } })),
      workloads: [{ name: 'db', mode: 'recreate', movable, requests: { cpu: 1 }, replicas }],
    });
  };
  const review = async () => (await ask('GET', '/plans/latest/review')).json<{ remaining: Plan['slots'] }>();
  expect((await upload('aaa')).ok).toBe(true);
  const target = [{ workload: 'db', nodes: { a: 1, b: 1, c: 1 } }];
  const options = { strategy: 'target', target, allowRecreate: true, budgets: { workloadPerSlot: 1 } };
  const planned = await ask('POST', '/plans', { options }, agent, { Prefer: 'wait=50' });
  expect(planned.status, await planned.text()).toBe(200);
  await ask('POST', '/plans/latest/approve', {});
  await ask('POST', '/plans/latest/claims', { seconds: 60 }, agent);
  const [first, second] = (await review()).remaining.map(({ moves }) => moves[0].to);
  for (const [made, to] of [
    [first, second],
    [second, first],
  ]) {
    await upload(`${made}aa`);
    const moves = [{ replica: `db-${round}-1`, from: 'a', to }];
    expect(await review()).toMatchObject({
      holds: true,
      remaining: [{ moves, replicatedGroups: ['default/db'] }],
    });
  }
  await upload(`${first}aa`, false);
  expect(await review()).toMatchObject({ holds: false });
  await upload('abc');
  expect(await review()).toMatchObject({ holds: true, remaining: [] });
});

test.each(['person', 'policy'])(
  'a plan says that a %s approved it, also after its run',
  async (approvedBy) => {
    const { agent, ask, plan } = await start();
    await ask('PUT', '/approval-policy', { automatic: approvedBy === 'policy' });
    const { id, best } = await plan();
    const shown = async () => (await ask('GET', `/plans/${id}`)).json<Shown>();
    if (approvedBy === 'person') {
      expect(await shown()).not.toHaveProperty('approvedBy');
      await ask('POST', `/plans/${id}/approve`, {});
    }
    expect(await shown()).toMatchObject({ state: 'approved', approvedBy });
    await ask('POST', `/plans/${id}/claims`, { seconds: 60, reason: 'Slot 1' }, agent);
    await ask('POST', `/plans/${id}/claims/1/end`, { result: 'released' }, agent);
    await ask('POST', `/plans/${id}/claims`, { seconds: 60 }, agent);
    await ask('POST', `/plans/${id}/claims/2/end`, { result: 'applied' }, agent);
    expect(await shown()).toMatchObject({ state: 'applied', approvedBy });
    expect((await shown()).best).toEqual(best);
  },
);

test('the scope execute lets only the key of the latest claim upload, and change no option', async () => {
  const { agent, other, ask, plan } = await start();
  const upload = async (body: object) => (await ask('PUT', '/snapshot', body, other)).status;
  const run = async (key: string, claim: number) => {
    const { id } = await plan();
    await ask('POST', `/plans/${id}/approve`, {});
    await ask('POST', `/plans/${id}/claims`, { seconds: 60 }, key);
    expect((await ask('POST', `/plans/${id}/claims/${claim}/end`, { result: 'applied' }, key)).status).toBe(
      200,
    );
  };
  await ask('PUT', '/options', { maxMoves: 20 });
  expect(await upload(grown)).toBe(403);
  await run(other, 1);
  expect(await upload({ snapshot: grown, options: { maxMoves: 99 } })).toBe(403);
  expect(await upload(grown)).toBe(200);
  expect(await (await ask('GET', '/options')).json()).toEqual({ maxMoves: 20 });
  await run(agent, 2);
  expect(await upload(snapshot)).toBe(403);
});
