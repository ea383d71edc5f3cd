import { env } from 'cloudflare:workers';
import { beforeEach, expect, test } from 'vitest';
import type { Snapshot } from '../../../../src/model/snapshot.ts';
import { slowZoneSnapshot } from '../../../generate/slow-zone.ts';
import { endJobs } from '../end-jobs.ts';
import { startApp } from '../start-app.ts';

const ROOT = '/v1/deployments/shop';
let daysAhead = 0;
const now = (): number => 1000 + daysAhead * 86_400_000;
const { app } = startApp({ now });
beforeEach(() => {
  daysAhead = 0;
});

async function ask(method: string, path: string, body?: unknown) {
  const headers = { 'Content-Type': 'application/json' };
  const response = await app.request(ROOT + path, { method, headers, body: JSON.stringify(body) });
  return JSON.parse((await response.text()) || '{}');
}

/** Each node has a workload of its name. A plan empties a and b onto c, and saves 9. */
function cluster(changes: Record<string, object | 'gone'> = {}): Snapshot {
  const nodes = Object.entries({ a: 5, b: 4, c: 1 })
    .filter(([name]) => changes[name] !== 'gone')
    .map(([name, pricePerHour]) => ({
      name,
      pricePerHour,
      allocatable: { cpu: 4 },
      ...(changes[name] as object),
    }));
  const workloads = nodes.map(({ name }) => ({ name, requests: { cpu: 1 }, replicas: { [name]: 1 } }));
  return { clusterId: 'one', nodes, workloads };
}
const FULL = { c: { allocatable: { cpu: 1 } } };

interface Proposal {
  repairs?: boolean;
  options?: object;
  policy?: object;
  snapshot?: Snapshot;
  /** Uploaded during the search. */
  meanwhile?: Snapshot;
}

async function propose({
  repairs = true,
  options = {},
  policy = { automatic: false },
  snapshot = cluster(),
  meanwhile = snapshot,
}: Proposal = {}): Promise<string> {
  await ask('PUT', '/snapshot', snapshot);
  await ask('PUT', '/agent-limits', { repairs });
  await ask('PUT', '/approval-policy', policy);
  const { id } = await ask('POST', '/plans', { options });
  await ask('PUT', '/snapshot', meanwhile);
  await endJobs(env.DB, now);
  return `/plans/${id}`;
}

test.each([
  ['an unrelated change', cluster({ c: { labels: { team: 'a' } } }), '9', undefined],
  ['a higher saving', cluster({ a: { pricePerHour: 6 } }), '10', undefined],
  ['a loss of 5 %', cluster({ a: { pricePerHour: 4.55 } }), '8.55', undefined],
  ['a loss above 5 %', cluster({ a: { pricePerHour: 4.54 } }), '8.54', 'fallen'],
  ['a lower saving', cluster({ a: { pricePerHour: 1 } }), '5', 'fallen from 6,570.00 to 3,650.00 USD'],
  ['another currency', { ...cluster(), currency: 'EUR' }, '9', 'changed to EUR'],
  ['outdated moves', cluster(FULL), '9', 'no longer valid'],
])('an approval that names its review, after %s', async (_, next, perHour, refusal) => {
  const plan = await propose();
  const seen = await ask('GET', `${plan}/review`);
  expect(seen.saving).toEqual({ currency: 'USD', perHour: '9', isEstimated: false });
  await ask('PUT', '/snapshot', next);
  const fresh = await ask('GET', `${plan}/review`);
  expect(fresh.saving.perHour).toBe(perHour);
  if (refusal)
    expect(await ask('POST', `${plan}/approve`, { review: seen.tag })).toMatchObject({
      status: 409,
      detail: expect.stringContaining(refusal),
    });
  const { tag } = refusal ? fresh : seen;
  expect(await ask('POST', `${plan}/approve`, { review: tag })).toMatchObject({ state: 'approved' });
});

test("an approval with another plan's review or a wrong tag is refused, and one without a tag is not", async () => {
  const { tag } = await ask('GET', `${await propose()}/review`);
  const other = await propose({ options: { maxMoves: 5 }, meanwhile: cluster({ a: { pricePerHour: 1 } }) });
  expect((await ask('POST', `${other}/approve`, { review: tag })).detail).toContain('another plan');
  expect((await ask('POST', `${other}/approve`, { review: 'x' })).errors[0].pointer).toBe('/review');
  expect((await ask('POST', `${other}/approve`, {})).state).toBe('approved');
});

test.each([
  [
    'an empty node',
    {},
    { nodes: [...cluster().nodes, { name: 'd', pricePerHour: 2, allocatable: { cpu: 1 } }] },
  ],
  ['a commitment', {}, { commitments: [{ spendPerHour: 2, discountPercent: 50 }] }],
  ['an evacuation', { evacuate: { nodes: ['a'] } }, {}],
  ['a new node', { openable: [{ name: 'new', pricePerHour: 0.5, allocatable: { cpu: 4 }, count: 1 }] }, {}],
])("on the planned snapshot, the review states the plan's own saving: %s", async (_, options, fields) => {
  const plan = await propose({ options, snapshot: { ...cluster(), ...fields } });
  const { best } = await ask('GET', plan);
  expect((await ask('GET', `${plan}/review`)).saving.perHour).toBe(best.bill.whole.saved);
});

test.each([
  [{ workloads: ['default/a'] }, 'proposed'],
  [{ workloads: ['default/c'] }, 'approved'],
])('if the rule %j comes during its search, a plan under a policy is %s', async (rule, state) => {
  await ask('PUT', '/snapshot', cluster());
  await ask('PUT', '/approval-policy', { automatic: true });
  const { id } = await ask('POST', '/plans', {});
  expect(await ask('PUT', '/targets', { targets: [], compliance: [rule] })).toEqual({});
  await endJobs(env.DB, now);
  expect((await ask('GET', `/plans/${id}`)).state).toBe(state);
});

test.each([true, false])('outdated moves can be approved if the agent repairs: %s', async (repairs) => {
  const plan = await propose({ repairs, meanwhile: cluster(FULL) });
  expect(await ask('GET', `${plan}/review`)).toMatchObject({
    holds: false,
    approvable: repairs,
    coverage: { nodesToEmpty: ['a', 'b'], nodesToAdd: [], maxMoves: 12, restarts: [] },
  });
  expect(await ask('POST', `${plan}/approve`, {})).toMatchObject(
    repairs ? { state: 'approved' } : { status: 409 },
  );
});

test('the stored approval names only a snapshot on which the moves were valid', async () => {
  const approvedFor = () => env.DB.prepare('SELECT approved_for FROM deployment_plans').first('approved_for');
  const plan = await propose({ meanwhile: cluster(FULL) });
  const { snapshot } = await ask('POST', `${plan}/approve`, {});
  expect(await approvedFor()).toBe(snapshot);
  const { id } = await ask('PUT', '/snapshot', cluster());
  await ask('PUT', '/snapshot', cluster(FULL));
  expect(await approvedFor()).toBe(id);
  expect(await ask('POST', `${plan}/claims`, { seconds: 60, repairs: true })).toMatchObject({
    state: 'claimed',
  });
});

const AUTOMATIC = { automatic: true };
const evacuate = (node: string) => ({ evacuate: { nodes: [node] } });

/** @returns the plan's state, followed by its reason */
async function stateOf(plan: string): Promise<string> {
  const { state, reason } = await ask('GET', plan);
  return `${state} ${reason}`;
}

async function claim(plan: string, repairs = true): Promise<string> {
  await ask('POST', `${plan}/claims`, { seconds: 60, repairs });
  return stateOf(plan);
}

test.each([
  [/save 5 per hour, .* requires 6/, cluster({ a: { pricePerHour: 1 } })],
  [/removes a, which must stay/, cluster({ ...FULL, a: { removable: false } })],
  [/save 4 per hour, .* requires 6, because the node a is gone/, cluster({ ...FULL, a: 'gone' })],
])(
  'an obstacle shows in the review, and ends an approval only at the claim: %s',
  async (reason, snapshot) => {
    const policy = { ...AUTOMATIC, minimumSaving: 6 };
    const [plan, patient] = [await propose({ policy }), await propose({ policy })];
    await ask('PUT', '/snapshot', snapshot);
    expect((await ask('GET', `${plan}/review`)).objection).toMatch(reason);
    expect(await claim(plan)).toMatch(new RegExp(`^lapsed .*${reason.source}`));
    await ask('PUT', '/snapshot', cluster({ a: { pricePerHour: 5.0001 }, c: { pricePerHour: 0.9999 } }));
    expect(await claim(patient)).toMatch(/^claimed/);
  },
);

test.each([
  [/^lapsed .*another cluster/, { ...cluster(), clusterId: 'two' }, 0],
  [/^lapsed .*currency/, { ...cluster(), currency: 'EUR' }, 0],
  [/^lapsed .*a is gone.*b is gone/, cluster({ a: 'gone', b: 'gone' }), 0],
  [/^lapsed .*eight days/, cluster(FULL), 9],
])('an upload ends an approval for what cannot pass: %s', async (outcome, snapshot, days) => {
  const plan = await propose({ policy: AUTOMATIC });
  daysAhead = days;
  await ask('PUT', '/binding', {});
  await ask('PUT', '/snapshot', snapshot);
  expect(await stateOf(plan)).toMatch(outcome);
});

test.each([true, false])(
  "a changed price ends another executor's approval, beside an agent: %s",
  async (repairs) => {
    const plan = await propose({ repairs, policy: AUTOMATIC });
    await ask('PUT', '/snapshot', cluster({ a: { pricePerHour: 6 } }));
    expect(await claim(plan, false)).toMatch(/^lapsed .*price of the node a/);
  },
);

/** A plan moves web from the rented node to the one on offer. */
function offer(rented: number | undefined, offered: number | undefined): Snapshot {
  const allocatable = { cpu: 4 };
  return {
    nodes: [
      { name: 'rented', pricePerHour: rented, allocatable },
      { name: 'offered', pricePerHour: offered, billedWhenEmpty: false, allocatable },
    ],
    workloads: [{ name: 'web', requests: { cpu: 1 }, replicas: { rented: 1 } }],
  };
}

test.each([
  [0.5, 0.9, false],
  [0.5, 0.4, true],
  [undefined, 0.3, true],
  [0.2, undefined, false],
])(
  'at the prices %s and %s, a cost plan can be approved for any executor: %s',
  async (rented, offered, approvable) => {
    for (const repairs of [true, false]) {
      const plan = await propose({ repairs, snapshot: offer(0.5, 0.3), meanwhile: offer(rented, offered) });
      expect(await ask('GET', `${plan}/review`)).toMatchObject({ approvable });
      await ask('POST', `${plan}/approve`, {});
      expect(await stateOf(plan)).toMatch(approvable ? /^approved/ : /^proposed/);
    }
  },
);

test('a cluster with some estimated prices is judged at its current ones', async () => {
  const [snapshot, meanwhile] = [0.3, 0.9].map((price) => ({
    ...offer(0.5, price),
    assumptions: { estimatedPrices: true as const },
  }));
  expect((await ask('GET', `${await propose({ snapshot, meanwhile })}/review`)).objection).toMatch(
    /save nothing/,
  );
});

test.each([
  ['drain', 0.31, /^lapsed .*offered, whose price has risen from 0.3 to 0.31/],
  ['evacuate', 0.31, /^lapsed .*offered, whose price has risen/],
  ['drain', 0.29, /^claimed/],
])('a plan to %s rents no node that has become dearer: %s', async (goal, price, outcome) => {
  const plan = await propose({
    snapshot: offer(0.5, 0.3),
    options: { [goal]: { nodes: ['rented'] } },
    policy: AUTOMATIC,
  });
  await ask('PUT', '/snapshot', offer(0.6, price));
  expect(await claim(plan)).toMatch(outcome);
});

test('an evacuation outlasts more expensive targets that are in use, and the one that it overtakes names it', async () => {
  const [first, second] = [
    await propose({ options: evacuate('a') }),
    await propose({ options: evacuate('b') }),
  ];
  for (const plan of [first, second]) await ask('POST', `${plan}/approve`, { reason: 'Kernel patch' });
  await ask('PUT', '/snapshot', cluster({ b: { pricePerHour: 8 }, c: { pricePerHour: 8 } }));
  expect(await claim(first)).toMatch(/^claimed/);
  expect(await stateOf(second)).toBe(
    `lapsed The approval has lapsed (the plan ${first.split('/')[2]} ran first).`,
  );
});

test.each([true, false])('a rejection binds the policy for a day, with repairs: %s', async (repairs) => {
  const next = (options = {}) => propose({ repairs, options, policy: AUTOMATIC });
  const earlier = await next();
  for (const options of [{}, evacuate('a')]) await ask('POST', `${await next(options)}/reject`, {});
  expect(await claim(earlier, repairs)).toMatch(/^lapsed .*repeats the rejected plan/);
  expect(await stateOf(await next(evacuate('a')))).toMatch(/^approved/);
  daysAhead = 0.99;
  expect(await stateOf(await next())).toMatch(/^proposed/);
  daysAhead = 1;
  expect(await claim(await next(), repairs)).toMatch(/^claimed/);
});

test('a person may approve a plan that the policy no longer covers', async () => {
  const plan = await propose({ policy: AUTOMATIC });
  await ask('POST', `${await propose({ policy: AUTOMATIC })}/reject`, {});
  expect(await ask('GET', `${plan}/review`)).toMatchObject({
    approvable: true,
    objection: expect.stringMatching(/rejected/),
  });
  await ask('POST', `${plan}/approve`, {});
  expect(await claim(plan)).toMatch(/^claimed/);
});

test.each([false, true])('a claim needs the policy to be on, after a release: %s', async (isReleased) => {
  const plan = await propose({ policy: AUTOMATIC });
  if (isReleased) await claim(plan).then(() => ask('POST', `${plan}/claims/1/end`, { result: 'released' }));
  await ask('PUT', '/approval-policy', { automatic: false });
  expect(await claim(plan)).toMatch(/^lapsed .*switched off/);
});

test('an expired claim outlasts an upload if its renewal comes first', async () => {
  const plan = await propose({ policy: AUTOMATIC });
  await claim(plan);
  daysAhead = 0.01;
  await ask('POST', `${plan}/claims/1/renew`, { seconds: 60 });
  await ask('PUT', '/snapshot', cluster({ a: 'gone' }));
  expect(await stateOf(plan)).toMatch(/^claimed/);
});

test('outdated moves cannot be approved after eight days, or after another run', async () => {
  const [plan, other] = [await propose(), await propose({ meanwhile: cluster(FULL) })];
  daysAhead = 9;
  expect((await ask('GET', `${plan}/review`)).objection).toMatch(/eight days/);
  daysAhead = 0.1;
  await ask('POST', `${other}/approve`, {});
  await ask('POST', `${other}/claims`, { seconds: 60, repairs: true });
  await ask('POST', `${other}/claims/1/end`, { result: 'failed' });
  await ask('PUT', '/snapshot', cluster(FULL));
  expect((await ask('GET', `${plan}/review`)).objection).toMatch(/has run since/);
});

test('a drain with outdated moves can be approved while its node has pods', async () => {
  const plan = await propose({
    options: { evacuate: { nodes: ['a'] }, exclude: { nodes: ['b'] } },
    meanwhile: cluster(FULL),
  });
  expect(await ask('GET', `${plan}/review`)).toMatchObject({ holds: false, approvable: true });
  await ask('PUT', '/snapshot', { ...cluster(), workloads: cluster().workloads.slice(1) });
  expect(await ask('GET', `${plan}/review`)).toMatchObject({ objection: 'the node a is already empty' });
});

test('a plan for faster calls with outdated moves must still make them faster', async () => {
  const snapshot = slowZoneSnapshot();
  const meanwhile = { ...snapshot, nodes: snapshot.nodes.map((node) => ({ ...node, unschedulable: true })) };
  const plan = await propose({ snapshot, meanwhile, options: { strategy: 'hybrid' } });
  expect(await ask('GET', `${plan}/review`)).toMatchObject({ holds: false, approvable: true });
  await ask('PUT', '/snapshot', {
    ...meanwhile,
    calls: snapshot.calls?.map((call) => ({ ...call, stress: 0 })),
  });
  expect((await ask('GET', `${plan}/review`)).objection).toMatch(/calls/);
});

test('a saving that has fallen names its node', async () => {
  const meanwhile = cluster();
  meanwhile.workloads[0].replicas = { a: 2 };
  const plan = await propose({ repairs: false, options: { minimumSaving: { plan: 6 } }, meanwhile });
  expect((await ask('GET', `${plan}/review`)).objection).toMatch(/the node a has pods/);
});

test.each([
  [{ a: { labels: { team: 'web' } } }, false, 'approved'],
  [FULL, false, 'proposed'],
  [FULL, true, 'approved'],
  [{ a: { pricePerHour: 6 } }, false, 'proposed'],
  [{ a: { pricePerHour: 6 } }, true, 'approved'],
  [{ a: { pricePerHour: 1 } }, true, 'proposed'],
  [{ a: 'gone' as const }, true, 'proposed'],
])(
  'after %j during the search, with repairs: %s, a policy leaves the plan %s',
  async (change, repairs, state) => {
    const plan = await propose({
      repairs,
      policy: { automatic: true, minimumSaving: 6 },
      meanwhile: cluster(change),
    });
    expect(await ask('GET', plan)).toMatchObject({ state, isCurrent: false });
  },
);

test("a plan's report leads a browser to the decision, and advises no other way", async () => {
  const plan = await propose();
  const get = (headers: Record<string, string>) => app.request(`${ROOT}${plan}/report`, { headers });
  expect((await get({ 'Sec-Fetch-Dest': 'document' })).headers.get('Location')).toBe(
    `/#/deployments/shop${plan}`,
  );
  expect(await (await get({ Accept: 'text/markdown' })).text()).toMatch(/approve or reject the plan/i);
});

/** The cluster without the pods of a. */
const drained = (a: object) => ({ ...cluster({ a }), workloads: cluster().workloads.slice(1) });
const CORDONED = { unschedulable: true };

test.each([
  ['gone', cluster(), cluster({ a: 'gone' }), /^lapsed .*a is gone/],
  ['empty and cordoned', cluster(), drained(CORDONED), /^lapsed .*a is already empty/],
  ['only empty', cluster(), drained({}), /^approved/],
  [
    'empty, and only looks broken',
    cluster(),
    { ...drained(CORDONED), facts: { broken: [{ subject: 'KernelDeadlock=True', nodes: ['a'] }] } },
    /^approved/,
  ],
  ['only cordoned', cluster(), cluster({ a: CORDONED }), /^approved/],
  ['still empty, and now cordoned', drained({}), drained(CORDONED), /^lapsed/],
  ['as drained as it was', drained(CORDONED), drained({ ...CORDONED, pricePerHour: 6 }), /^approved/],
])('an approved evacuation whose node is %s', async (_, snapshot, next, outcome) => {
  const plan = await propose({ snapshot, options: evacuate('a') });
  await ask('POST', `${plan}/approve`, {});
  await ask('PUT', '/snapshot', next);
  expect(await stateOf(plan)).toMatch(outcome);
});

test('an evacuation that was done by hand lapses for other executors too', async () => {
  const plan = await propose({ repairs: false, options: evacuate('a'), policy: AUTOMATIC });
  await ask('PUT', '/snapshot', drained(CORDONED));
  expect(await stateOf(plan)).toMatch(/^lapsed .*a is already empty/);
});

test("a policy's plans displace no approval of a person", async () => {
  const [ofPeople, ofPolicy]: string[][] = [[], []];
  for (let i = 0; i < 7; i++) {
    ofPeople.push(await propose());
    await ask('POST', `${ofPeople[i]}/approve`, i % 2 ? { reason: 'Agreed' } : {});
  }
  for (let hour = 1; hour <= 21; hour++) {
    daysAhead = hour / 24;
    ofPolicy.push(await propose({ policy: AUTOMATIC }));
  }
  await ask('PUT', '/snapshot', cluster({ a: { pricePerHour: 6 } }));
  for (const plan of ofPeople) expect(await stateOf(plan)).toMatch(/^approved/);
  expect(await stateOf(ofPolicy[20])).toMatch(/^lapsed .*too many plans/);
});

test.each([
  ['rented', undefined, 'm5.large', /^lapsed .*save nothing/],
  ['offered', 'c5.large', undefined, /^lapsed .*save nothing/],
  ['offered', 'c5.large', 'c5.large', /^claimed/],
])(
  'a claim counts the commitments of its moment: %s, %s to %s',
  async (costliest, before, after, outcome) => {
    const reserving = (instanceType?: string) => {
      const { nodes, workloads } = offer(0.5, costliest === 'rented' ? 0.3 : 0.6);
      for (const [i, type] of ['m5.large', 'c5.large'].entries())
        nodes[i].labels = { 'node.kubernetes.io/instance-type': type };
      return {
        nodes,
        workloads,
        commitments: instanceType ? [{ instanceType, count: 1, pricePerHour: 0.2 }] : undefined,
      };
    };
    const plan = await propose({ snapshot: reserving(before), policy: AUTOMATIC });
    const next = reserving(after);
    next.workloads[0].labels = { build: '2' };
    await ask('PUT', '/snapshot', next);
    expect(await claim(plan)).toMatch(outcome);
  },
);

test('a claim returns the plan under the limits that were set after it, and so does its repetition', async () => {
  const path = await propose({ options: { maxMoves: 9 } });
  await ask('POST', `${path}/approve`, {});
  daysAhead = 1;
  await ask('PUT', '/options', { exclude: { workloads: ['default/c'] }, maxMoves: 5, workLimit: 9_000 });
  const compliance = [{ workloads: ['default/c'] }];
  await ask('PUT', '/targets', { targets: [], compliance });
  const terms = await ask('GET', `${path}/terms`);
  expect(terms).toMatchObject({
    plan: { options: { exclude: { workloads: ['default/c'] } }, rules: { options: { maxMoves: 5 } } },
    restarts: [],
    compliance,
  });
  expect(Object.keys(terms.changedOptions).sort()).toEqual(['exclude', 'maxMoves']);
  for (const _ of ['first', 'again']) {
    const headers = { 'Content-Type': 'application/json', 'Idempotency-Key': 'run' };
    const answer = await app.request(`${ROOT}${path}/claims`, {
      method: 'POST',
      headers,
      body: '{"seconds":60}',
    });
    expect(await answer.json()).toMatchObject({ state: 'claimed', terms });
  }
});

test.each([
  [{ exclude: { workloads: ['default/a'] } }, true, /default\/a may not move/],
  [{ keep: { nodes: ['b'] } }, true, /b may not be removed/],
  [{ headroom: { cpu: '50%' } }, false, /options have changed/],
  [{ maxMoves: 1 }, false, /options have changed/],
])('after the options %j, a claim that repairs (%j) is refused', async (options, repairs, why) => {
  const path = await propose({ repairs });
  await ask('POST', `${path}/approve`, {});
  daysAhead = 1;
  await ask('PUT', '/options', options);
  expect((await ask('GET', `${path}/review`)).objection).toMatch(why);
  expect((await ask('GET', `${path}/terms?repairs=${repairs}`)).detail).toMatch(why);
  expect((await ask('GET', path)).state).toBe('approved');
  expect((await ask('POST', `${path}/claims`, { seconds: 60, repairs })).detail).toMatch(why);
  expect((await ask('GET', path)).state).toBe('lapsed');
});

test('a plan that cannot start under the options of today is not approved', async () => {
  const path = await propose({});
  daysAhead = 1;
  await ask('PUT', '/options', { keep: { nodes: ['b'] } });
  expect(await ask('GET', `${path}/review`)).toMatchObject({
    approvable: false,
    objection: expect.stringMatching(/options have changed.*b may not be removed/),
  });
  expect((await ask('POST', `${path}/approve`, {})).detail).toMatch(/b may not be removed/);
  await ask('PUT', '/options', { maxMoves: 9 });
  expect((await ask('POST', `${path}/approve`, {})).state).toBe('approved');
});

test('a limit that a repair can keep, or that the request overrode, refuses no claim', async () => {
  await ask('PUT', '/snapshot', cluster());
  await ask('PUT', '/options', { maxMoves: 1 });
  const path = await propose({ options: { maxMoves: 9 } });
  await ask('POST', `${path}/approve`, {});
  daysAhead = 1;
  expect((await ask('GET', `${path}/terms`)).changedOptions).toEqual({});
  await ask('PUT', '/options', { maxMoves: 1, headroom: { cpu: '50%' } });
  expect((await ask('POST', `${path}/claims`, { seconds: 60, repairs: true })).state).toBe('claimed');
});

const COMMITTED = { ...cluster(), commitments: [{ spendPerHour: 3, discountPercent: 50 }] };

test.each([
  ['prices that are 5 % lower', {}, cluster({ a: { pricePerHour: 4.55 } }), undefined],
  ['lower prices', {}, cluster({ a: { pricePerHour: 0.1 } }), 'fallen from 6,570.00 to 2,993.00 USD'],
  ['a new commitment', {}, COMMITTED, 'fallen from 6,570.00'],
  ['a planned node that is gone', {}, cluster({ a: 'gone' }), undefined],
  [
    "lower prices, under the policy's approval",
    { policy: { automatic: true } },
    cluster({ a: { pricePerHour: 1 } }),
    'fallen',
  ],
  [
    'lower prices, for a drain',
    { options: { drain: { nodes: ['a'] } } },
    cluster({ a: { pricePerHour: 1 } }),
    undefined,
  ],
])('a first claim after %s', async (_, proposal, next, refusal) => {
  const plan = await propose(proposal);
  await ask('POST', `${plan}/approve`, {});
  await ask('PUT', '/snapshot', next);
  expect(await ask('POST', `${plan}/claims`, { seconds: 60, repairs: true })).toMatchObject(
    refusal ? { detail: expect.stringContaining(refusal) } : { state: 'claimed' },
  );
});

test('a claim is judged by the prices of its approval, and not at all for an approval of 0.16', async () => {
  const lower = cluster({ a: { pricePerHour: 1 } });
  const plan = await propose({ meanwhile: lower });
  await ask('POST', `${plan}/approve`, {});
  expect(await ask('GET', `${plan}/review`)).not.toHaveProperty('objection');
  await ask('PUT', '/snapshot', cluster({ a: { pricePerHour: 0.1 } }));
  expect((await ask('GET', `${plan}/review`)).objection).toContain('from 3,650.00');
  await env.DB.prepare('UPDATE deployment_plans SET approved_saving = NULL').run();
  expect((await ask('POST', `${plan}/claims`, { seconds: 60, repairs: true })).state).toBe('claimed');
});

test.each([
  [false, 'approved', 200],
  [true, 'lapsed', 409],
  [undefined, 'approved', 409],
])('after an expired claim with hasBegun %j, the plan is %s', async (hasBegun, state, status) => {
  const plan = await propose();
  await ask('POST', `${plan}/approve`, {});
  await ask('POST', `${plan}/claims`, { seconds: 60, hasBegun });
  daysAhead = 1;
  expect((await ask('GET', `/plans?state=${state}`)).items).toMatchObject([{ state }]);
  await ask('PUT', '/approval-policy', { automatic: true });
  const next = `/plans/${(await ask('POST', '/plans', { options: { maxMoves: 5 } })).id}`;
  await endJobs(env.DB, now);
  expect((await ask('GET', next)).state).toBe(status === 200 ? 'approved' : 'proposed');
  if (status === 409)
    expect((await ask('POST', `${next}/approve`, {})).detail).toContain('Upload a new snapshot');
  await ask('PUT', '/snapshot', cluster({ c: { labels: { team: 'a' } } }));
  expect((await ask('GET', plan)).state).toBe(hasBegun === false ? 'approved' : 'lapsed');
  if (status === 409) expect((await ask('POST', `${next}/approve`, {})).state).toBe('approved');
});
