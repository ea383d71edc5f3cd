import { env } from 'cloudflare:workers';
import { expect, test } from 'vitest';
import snapshot from '../../../../examples/hand/snapshot.json';
import { applyPlan } from '../../../../src/model/apply-plan.ts';
import type { Plan } from '../../../../src/model/plan.ts';
import { PERSONAL, personalData } from '../../../generate/personal-data.ts';
import { slowZoneSnapshot } from '../../../generate/slow-zone.ts';
import { endJobs } from '../end-jobs.ts';
import { startApp } from '../start-app.ts';

const MINUTE = 60_000;
const clock = { now: 0 };
const { app } = startApp({ now: () => clock.now });

async function ask(method: string, path: string, body?: unknown) {
  const headers = { 'Content-Type': 'application/json' };
  const response = await app.request(`/v1/deployments/shop${path}`, {
    method,
    headers,
    body: JSON.stringify(body),
  });
  const text = await response.text();
  return { status: response.status, body: text === '' ? undefined : JSON.parse(text) };
}

/** Posts an observation with this average response time. */
async function observe(microseconds: number): Promise<{ outcome: string; plan?: string }> {
  const observations = [{ name: 'compose', sumMicroseconds: 3 * microseconds, count: 3 }];
  return (await ask('POST', '/observations', { observations })).body;
}

async function start(targets: object = {}) {
  clock.now = 0;
  await ask('PUT', '/snapshot', snapshot);
  const all = { targets: [{ name: 'compose', maxMicroseconds: 150_000 }], coolDownSeconds: 600, ...targets };
  expect(await ask('PUT', '/targets', all)).toEqual({ status: 204, body: undefined });
  expect((await ask('GET', '/targets')).body).toEqual(all);
}

test('22 minutes around the target start one plan in each cool-down, however many observe at once', async () => {
  await start();
  const asked: number[] = [];
  for (clock.now = 0; clock.now < 22 * MINUTE; clock.now += MINUTE) {
    const isSlow = (clock.now / MINUTE) % 2 === 0;
    const answers = await Promise.all([1, 2, 3].map(() => observe(isSlow ? 170_000 : 120_000)));
    for (const { outcome } of answers) if (outcome === 'asked') asked.push(clock.now / MINUTE);
  }
  expect(asked).toEqual([0, 10, 20]);
  expect((await ask('GET', '/plans')).body.items).toHaveLength(3);
  expect((await env.DB.prepare('SELECT count(*) AS jobs FROM jobs').first())?.['jobs']).toBe(3);
});

test("a decision's plan waits to be approved or rejected with a reason", async () => {
  await start();
  const { plan } = await observe(170_000);
  const decisions = async () => (await ask('GET', '/decisions')).body.items;
  expect(await decisions()).toMatchObject([
    { missed: [{ name: 'compose', microseconds: 170_000 }], plan: { id: plan, state: 'planning' } },
  ]);
  await endJobs();
  expect(await decisions()).toMatchObject([{ plan: { state: 'proposed', best: { cost: { saved: '10' } } } }]);
  await ask('POST', `/plans/${plan}/reject`, { reason: 'Not on Fridays.' });
  expect(await decisions()).toMatchObject([{ plan: { state: 'rejected', reason: 'Not on Fridays.' } }]);
});

test('a filtered workload does not move, whatever the options say', async () => {
  await start({ compliance: [{ workloads: ['A'] }], options: { strategy: 'exact' } });
  const { plan } = await observe(170_000);
  await endJobs();
  const { body } = await ask('GET', `/plans/${plan}`);
  expect(body).toMatchObject({ state: 'proposed', plan: { options: { strategy: 'exact' } } });
  expect(JSON.stringify(body.plan.slots)).not.toContain('default/A');
  expect(body.plan.rules.compliance).toEqual([{ workloads: ['A'] }]);
});

test('a stored minimum saving stops neither a missed target nor an evacuation, which is no saving', async () => {
  await start();
  await ask('PUT', '/options', { minimumSaving: { plan: '99%' }, maxMoves: 7 });
  const { plan: triggered } = await observe(170_000);
  clock.now++;
  const evacuation = await ask('POST', '/plans', { options: { evacuate: { nodes: ['n1'] } } });
  await endJobs();
  for (const id of [triggered, evacuation.body.id]) {
    const { slots, warnings, rules } = (await ask('GET', `/plans/${id}`)).body.plan;
    expect(slots).not.toEqual([]);
    expect(warnings).toContainEqual(expect.objectContaining({ cause: 'left-out', subject: 'minimumSaving' }));
    expect(rules.options).toEqual({ maxMoves: 7 });
  }
  expect(await (await app.request('/v1/deployments')).text()).not.toContain('possibleMonthlySaving');
});

test('new targets cannot skip a cool-down, and options are validated', async () => {
  await start();
  expect(await observe(170_000)).toMatchObject({ outcome: 'asked' });
  await start({ targets: [{ name: 'compose', maxMicroseconds: 1 }] });
  await ask('PUT', '/snapshot', { ...snapshot, currency: 'EUR' });
  expect(await observe(170_000)).toMatchObject({ outcome: 'cool-down' });
  const misfit = await ask('PUT', '/targets', { targets: [], options: { keep: { nodes: ['gone'] } } });
  expect(misfit).toMatchObject({ status: 422, body: { errors: [{ pointer: '/options/keep/nodes/0' }] } });
});

test('a compliance rule for an unknown workload is refused, and only warns once its workload is gone', async () => {
  await start({ compliance: [{ workloads: ['A'] }] });
  const rules = { targets: [], compliance: [{ locations: [] }, { workloads: ['A', 'shop/A'] }] };
  expect(await ask('PUT', '/targets', rules)).toMatchObject({
    status: 422,
    body: { errors: [{ pointer: '/compliance/1/workloads/1', code: 'unknown-workload' }] },
  });
  const renamed = snapshot.workloads.map((each) => (each.name === 'A' ? { ...each, name: 'A2' } : each));
  await ask('PUT', '/snapshot', { ...snapshot, workloads: renamed });
  const { plan } = await observe(170_000);
  await endJobs();
  expect((await ask('GET', `/plans/${plan}`)).body.plan.warnings).toContainEqual(
    expect.objectContaining({ cause: 'unmatched-rule' }),
  );
  expect((await ask('PUT', '/targets', { targets: [], compliance: [{ workloads: ['A'] }] })).status).toBe(
    204,
  );
});

const IN_FRANKFURT = [{ ...PERSONAL, locations: ['eu-central-1'] }];

async function requestPlan(): Promise<{ id: string; plan: Plan }> {
  clock.now++;
  const { id } = (await ask('POST', '/plans', {})).body;
  await endJobs();
  return (await ask('GET', `/plans/${id}`)).body;
}

test('the compliance rules bind a plan that no target has triggered', async () => {
  await ask('PUT', '/snapshot', personalData());
  await ask('PUT', '/targets', { targets: [], compliance: IN_FRANKFURT });
  const { id, plan } = await requestPlan();
  expect(plan).toMatchObject({ bill: { whole: { saved: '0.76' } }, rules: { compliance: IN_FRANKFURT } });
  expect((await ask('POST', `/plans/${id}/approve`, {})).status).toBe(200);
});

test.each([true, false])(
  'a new rule stops an earlier plan that breaks it (approved: %s)',
  async (isApproved) => {
    await ask('PUT', '/snapshot', personalData());
    const { id, plan } = await requestPlan();
    expect(plan.bill.whole.saved).toBe('0.92');
    if (isApproved) await ask('POST', `/plans/${id}/approve`, {});
    await ask('PUT', '/targets', { targets: [], compliance: [{ workloads: ['batch'] }] });
    expect((await ask('GET', `/plans/${id}`)).body.state).toBe(isApproved ? 'approved' : 'proposed');
    await ask('PUT', '/targets', { targets: [], compliance: IN_FRANKFURT });
    expect((await ask('GET', `/plans/${id}`)).body.state).not.toBe('approved');
    expect((await ask('POST', `/plans/${id}/approve`, {})).status).toBe(409);
  },
);

test("a snapshot's own rule that matches nothing is refused, unless the latest snapshot has it", async () => {
  const ruled = personalData(IN_FRANKFURT);
  const idle = { ...ruled, workloads: ruled.workloads.slice(2) };
  const refusal = { status: 422, body: { errors: [{ pointer: '/compliance/0/matchLabels' }] } };
  expect(await ask('PUT', '/snapshot', idle)).toMatchObject(refusal);
  await ask('PUT', '/snapshot', ruled);
  expect((await ask('PUT', '/snapshot', idle)).status).toBe(200);
  expect((await requestPlan()).plan.warnings).toContainEqual(
    expect.objectContaining({ cause: 'unmatched-rule' }),
  );
});

const CALLS = {
  calls: [{ from: 'A', to: 'B', stress: '1M' }],
  latency: { pairs: [{ from: 'n1', to: 'n2', microseconds: 30_000 }] },
};

test.each([
  ['lacks calls', {}, 'hybrid', 'A', [/no calls with traffic/]],
  ['has no calls of its own', CALLS, 'call-graph-aware', 'C', [/no calls from or to default\/C/]],
  ['lacks latency', { calls: CALLS.calls }, 'hybrid', 'A', [/no latency/]],
  ['only gets a cost plan', CALLS, 'auto', 'A', [/auto plans for cost.*hybrid/]],
  ['can be helped', CALLS, undefined, 'A', undefined],
])('the warnings of a missed target that %s', async (_, network, strategy, name, patterns) => {
  await start({ targets: [{ name, maxMicroseconds: 1 }], ...(strategy && { options: { strategy } }) });
  const workloads = [...snapshot.workloads, { name: 'C', requests: {}, replicas: { n1: 1 } }];
  await ask('PUT', '/snapshot', { nodes: snapshot.nodes, workloads, ...network });
  const { body } = await ask('POST', '/observations', {
    observations: [{ name, sumMicroseconds: 9, count: 1 }],
  });
  expect(body.outcome).toBe('asked');
  expect(body.targets[0].warnings).toEqual(patterns?.map((pattern) => expect.stringMatching(pattern)));
  expect((await ask('GET', '/decisions')).body.items[0].missed).toEqual(body.targets);
});

/** Reports a response time of `web`, whose target is 15 ms, after the cool-down. */
async function report(milliseconds: number, options?: object, recentlyMoved?: string[]) {
  clock.now += 10 * MINUTE;
  const observations = [{ name: 'web', sumMicroseconds: 1000 * milliseconds, count: 1 }];
  const { body } = await ask('POST', '/observations', { observations, options, recentlyMoved });
  await endJobs();
  return { ...body, made: body.plan && (await ask('GET', `/plans/${body.plan}`)).body.plan };
}

async function startSlowZone(microseconds?: number) {
  await start({ targets: ['web', 'jobs'].map((name) => ({ name, maxMicroseconds: 15_000 })) });
  await ask('PUT', '/snapshot', slowZoneSnapshot(microseconds));
}

const held = async () => (await ask('GET', '/held-targets')).body.targets;

test("a triggered plan shares the observer's limits, and is made again when a cooldown ends", async () => {
  await startSlowZone();
  await ask('PUT', '/options', { exclude: { workloads: ['web'] }, maxMoves: 9 });
  const limits = { maxMoves: 3, keepZoneBalance: true, latencyFloorMicroseconds: 2000, allowRecreate: true };
  const cooling = ['api', 'gone'];
  expect((await report(30, limits, cooling)).made.slots).toEqual([]);
  expect(await report(30, limits, cooling)).toMatchObject({ outcome: 'answered' });
  expect(await held()).toMatchObject([{ name: 'web', hold: { code: 'no-moves' } }]);
  const { made } = await report(30, limits);
  expect(made.slots).toMatchObject([{ moves: [{ workload: 'default/api' }] }]);
  expect(made.options).toMatchObject({ strategy: 'hybrid', keepZoneBalance: true, allowRecreate: false });
  expect(made.options.keepLatency).toBeUndefined();
  expect(made.rules.options).toEqual({ maxMoves: 3 });
  expect(made.rules.network.calls).toContainEqual(
    expect.objectContaining({ from: 'default/jobs', maxLatencyMicroseconds: 20_000 }),
  );
  expect(await held()).toEqual([]);
});

test('a plan that gains only a part waits for the end of a cooldown, but not for an exclusion', async () => {
  await start({ targets: [{ name: 'web', maxMicroseconds: 15_000 }] });
  const calls = ['api', 'queue'].map((to) => ({ from: 'web', to, stress: 1 }));
  await ask('PUT', '/snapshot', { ...slowZoneSnapshot(), calls });
  const workloads = ['web', 'queue'];
  expect((await report(50, {}, workloads)).made.objective.moves).toBe(0);
  expect((await report(50, { exclude: { workloads } })).made.objective.moves).toBe(1);
});

test.each([
  ['below-floor', 900, {}],
  ['below-floor', 8000, { latencyFloorMicroseconds: 8000 }],
  ['not-network', 2000, {}],
])('a miss is held as %s on links of %d µs, until they get slower', async (code, microseconds, options) => {
  await startSlowZone(microseconds);
  expect(await report(100, options)).toMatchObject({
    outcome: 'answered',
    targets: [{ hold: { code } }, {}],
  });
  expect(await held()).toMatchObject([{ name: 'web', hold: { code } }]);
  await ask('PUT', '/snapshot', slowZoneSnapshot(90_000));
  expect(await report(100, options)).toMatchObject({ outcome: 'asked' });
});

test.each([
  ['delays get worse', () => ask('PUT', '/snapshot', slowZoneSnapshot(60_000))],
  ['the options change', () => ask('PUT', '/options', { maxMoves: 5 })],
  ['the target has been met', () => report(10)],
])('after a run that did not help, no plan is triggered until %s', async (_, change) => {
  await startSlowZone(5000);
  const { plan, made } = await report(100);
  await ask('POST', `/plans/${plan}/approve`, {});
  await ask('POST', `/plans/${plan}/claims`, { seconds: 60 });
  await ask('POST', `/plans/${plan}/claims/1/end`, { result: 'applied' });
  await ask('PUT', '/snapshot', applyPlan(slowZoneSnapshot(5000), made));
  expect(await report(99)).toMatchObject({ outcome: 'answered' });
  // A rollout undoes the run, and the link jitters.
  await ask('PUT', '/snapshot', slowZoneSnapshot(6000));
  expect(await report(100)).toMatchObject({ targets: [{ hold: { code: 'no-help' } }, {}] });
  await change();
  expect(await report(100)).toMatchObject({ outcome: 'asked' });
});
