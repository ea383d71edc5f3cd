import { beforeEach, describe, expect, test } from 'vitest';
import snapshot from '../../../../examples/hand/snapshot.json';
import { answerDeferredAlert, deferredAlerts } from '../../../../src/api/webhooks/deferred.ts';
import { openStore } from '../../../../src/store/tenant-store.ts';
import { SOURCE_NAMES, SOURCES } from '../../../../src/webhooks/sources.ts';
import { NOW, TOPIC } from '../../webhooks/senders.ts';
import { endJobs } from '../end-jobs.ts';
import { failingAt } from '../failing-db.ts';
import { startApp } from '../start-app.ts';
import {
  call,
  clock,
  connect,
  DAY,
  type Fields,
  HOUR,
  incident,
  senders,
  sendSnapshot,
  service,
  startAnew,
} from '../webhook-caller.ts';

beforeEach(startAnew);

describe.each(SOURCE_NAMES)('%s', (source) => {
  test('has one outcome for each delivery, whatever comes', async () => {
    const { post, deliveries } = await connect(source);
    const first = await incident(source, 1);
    const happened: [string, unknown][] = [];
    const step = async (name: string, outcome: Promise<unknown>) => {
      happened.push([name, await outcome]);
      // The log is ordered by time.
      clock.now += 1;
    };
    await step('first', post(first));
    await step('again', post(first));
    clock.now += HOUR / 2;
    await step('another in the cool-down', post(await incident(source, 2)));
    await step('that again', post(await incident(source, 2)));
    clock.now += HOUR;
    await step('another after it', post(await incident(source, 3)));
    clock.now += 12 * DAY;
    await step('the first, days later', post(first));
    await step('a new one, days later', post(await incident(source, 4)));
    await step('without the secret', post(first, { with: '' }));
    await step('with another secret', post(first, { with: `whs_${'0'.repeat(64)}` }));
    await step('300 KB', post({ ...first, more: 'x'.repeat(300_000) }));
    await step('not JSON', post('{"version":'));
    await step('another JSON', post({ hello: 'world' }));
    expect(happened).toEqual([
      ['first', 'job'],
      ['again', 'duplicate'],
      ['another in the cool-down', 'joined'],
      ['that again', 'duplicate'],
      ['another after it', 'job'],
      ['the first, days later', 'duplicate'],
      ['a new one, days later', 'snapshot-too-old'],
      ['without the secret', 401],
      ['with another secret', 401],
      ['300 KB', 413],
      ['not JSON', 400],
      ['another JSON', 422],
    ]);
    const stored = await deliveries();
    expect(stored.map(({ outcome }) => outcome)).toEqual(happened.slice(0, 7).map(([, outcome]) => outcome));
    expect(stored[1]).toMatchObject({ duplicateOf: stored[0]?.['id'] });
    expect(stored[2]).toMatchObject({ job: stored[0]?.['job'] });
    expect(await jobs()).toEqual([stored[4]?.['job'], stored[0]?.['job']]);
  });
});

test.each([
  ['a changed', 20, ['joined', 'joined', 'duplicate', 'job', 'duplicate']],
  ['the same', undefined, ['joined', 'duplicate', 'duplicate', 'duplicate', 'duplicate']],
])(
  'an alert joins a job, and is repeated after the cool-down, with %s snapshot',
  async (_, price, expected) => {
    const { post } = await connect('alertmanager');
    const [first, second] = [await incident('alertmanager', 1), await incident('alertmanager', 2)];
    expect(await post(first)).toBe('job');
    clock.now += HOUR / 2;
    const nodes = snapshot.nodes.map((node) => ({ ...node, pricePerHour: price ?? node.pricePerHour }));
    await call('PUT', '/v1/deployments/production/snapshot', { ...snapshot, nodes });
    const outcomes = [await post(second), await post(second)];
    clock.now += HOUR;
    outcomes.push(await post(first), await post(second), await post(second));
    expect(outcomes).toEqual(expected);
  },
);

test.each([
  ['gets one plan after the cool-down', 20, false, [1, 2, 2]],
  ['needs no plan if the snapshot is the same', undefined, false, [1, 1, 1]],
  ['needs no plan once it is resolved', 20, true, [1, 1, 1]],
])('an alert that joins a job and is never repeated %s', async (_, price, isResolved, expected) => {
  const { post } = await connect('alertmanager');
  const [first, second] = [await incident('alertmanager', 1), await incident('alertmanager', 2)];
  await post(first);
  clock.now += HOUR / 4;
  const nodes = snapshot.nodes.map((node) => ({ ...node, pricePerHour: price ?? node.pricePerHour }));
  await call('PUT', '/v1/deployments/production/snapshot', { ...snapshot, nodes });
  expect(await post(second)).toBe('joined');
  if (isResolved)
    await post({
      ...second,
      status: 'resolved',
      alerts: (second['alerts'] as Fields[]).map((each) => ({ ...each, status: 'resolved' })),
    });
  const counts = [];
  for (const pause of [HOUR / 4, HOUR, 2 * HOUR]) {
    clock.now += pause;
    const db = service.db as D1Database;
    for (const alert of await deferredAlerts(db, service.now()))
      await answerDeferredAlert(openStore(db, alert.endpoint.tenant), service, alert);
    counts.push((await jobs()).length);
  }
  expect(counts).toEqual(expected);
});

describe('alerts that keep firing', () => {
  const MINUTE = HOUR / 60;

  /** Uploads a snapshot that differs from that of any other time. */
  async function changeCluster() {
    const nodes = snapshot.nodes.map((node) => ({ ...node, labels: { churn: `${clock.now}` } }));
    const { ok } = await call('PUT', '/v1/deployments/production/snapshot', { ...snapshot, nodes });
    expect(ok).toBe(true);
  }

  /**
   * Sends each alert from its first minute on, every four hours for a day, as Alertmanager does. The cluster changes
   * before each. @returns the minutes at which jobs began
   */
  async function dayOf(starts: number[]) {
    const { post } = await connect('alertmanager');
    const sent = starts.flatMap((start, alert) =>
      Array.from({ length: Math.ceil((24 * 60 - start) / 240) }, (_, i) => ({ alert, at: start + i * 240 })),
    );
    const begun: number[] = [];
    for (const { alert, at } of sent.sort((a, b) => a.at - b.at)) {
      clock.now = NOW + at * MINUTE;
      await changeCluster();
      const outcome = await post(await incident('alertmanager', alert));
      expect(['job', 'joined', 'duplicate']).toContain(outcome);
      if (outcome === 'job') begun.push(at);
    }
    expect(await jobs()).toHaveLength(begun.length);
    return begun;
  }

  test('start two plans in a day if several begin within an hour', async () => {
    expect(await dayOf([0, 6, 12, 54])).toEqual([0, 246]);
  });

  test('are answered by the next job, whichever alert starts it', async () => {
    // The job at 100 answers the alerts of 10 and 20. That of 110 gets a job at its repeat, which answers that of 120.
    expect(await dayOf([0, 10, 20, 100, 110, 120, 900])).toEqual([0, 100, 350, 900]);
  });

  test('start no further plan if they joined a job for the current snapshot', async () => {
    const { post } = await connect('alertmanager');
    const second = await incident('alertmanager', 2);
    const outcomes = [await post(await incident('alertmanager', 1))];
    clock.now += MINUTE;
    outcomes.push(await post(second));
    clock.now += 4 * HOUR;
    await changeCluster();
    expect([...outcomes, await post(second)]).toEqual(['job', 'joined', 'duplicate']);
  });
});

async function jobs(): Promise<unknown[]> {
  const { items } = (await (await call('GET', '/v1/jobs')).json()) as { items: Fields[] };
  return items.map(({ id }) => id);
}

describe("a sender's Test button", () => {
  const grafana = (alertname: string, instance: string) => ({
    version: '1',
    alerts: [
      {
        status: 'firing',
        labels: { alertname, instance },
        startsAt: '2026-12-01T08:00:00Z',
        fingerprint: 'f',
      },
    ],
  });
  const common = (id: string) => ({
    schemaId: 'azureMonitorCommonAlertSchema',
    data: {
      essentials: { alertId: `/subscriptions/1/providers/Microsoft.CostManagement/alerts/${id}` },
      alertContext: { AlertData: { BudgetName: 'Test_actual_cost_budget' } },
    },
  });
  const legacy = (BudgetName: string) => ({ schemaId: 'AIP Budget Notification', data: { BudgetName } });

  test.each([
    ['alertmanager', grafana('TestAlert', 'Grafana'), grafana('TestAlert', 'opencost')],
    ['alertmanager', grafana('TestAlert', 'Grafana'), grafana('NodeCostHigh', 'Grafana')],
    ['azure-budgets', common('Test_Alert'), common('2222')],
    ['azure-budgets', legacy('test-budgetName'), legacy('test-budget')],
  ] as const)(
    'starts no plan or cool-down, unlike a similar alert (%s, %#)',
    async (source, button, real) => {
      const { post } = await connect(source);
      expect(await post(button)).toBe('below-threshold');
      expect(await jobs()).toEqual([]);
      expect(await post(real)).toBe('job');
    },
  );
});

describe('a source authenticates', () => {
  test('Amazon by signature, topic and the host of its certificate', async () => {
    const { post } = await connect('aws-budgets');
    const good = await senders.sns();
    const example = 'https://sns.us-east-1.amazonaws.com.example.com/SimpleNotificationService-ab12.pem';
    const topic = 'arn:aws:sns:us-east-1:999999999999:budgets';
    const url = `https://sns.us-east-1.amazonaws.com/?Action=ConfirmSubscription&TopicArn=${TOPIC}&Token=abc`;
    const greeting = { Type: 'SubscriptionConfirmation', Token: 'abc', SubscribeURL: url };
    const old = { Timestamp: new Date(clock.now - 15 * DAY).toISOString() };
    expect([
      await post({ ...good, Message: 'Budget Name: other' }),
      await post(await senders.sns({ SigningCertURL: example })),
      await post(await senders.sns({ TopicArn: topic })),
      await post(await senders.sns(old)),
      await post(
        await senders.sns({ ...greeting, SubscribeURL: 'https://example.com/?Action=ConfirmSubscription' }),
      ),
      await post(await senders.sns(greeting)),
      await post(good),
    ]).toEqual([401, 401, 401, 401, 401, 204, 'job']);
  });

  test('Google by a token for this audience and of this account', async () => {
    const { post } = await connect('gcp-budgets');
    const push = await incident('gcp-budgets', 1);
    const withToken = async (claims: Fields) => post(push, { token: await senders.token(claims) });
    expect([
      await post(push, { token: 'none' }),
      await withToken({ aud: 'https://other.example.com' }),
      await withToken({ email: 'other@finops.iam.gserviceaccount.com' }),
      await withToken({ exp: NOW / 1000 - 1 }),
      await withToken({}),
    ]).toEqual([401, 401, 401, 401, 'job']);
  });

  test('others by the secret as a bearer token or a password', async () => {
    const { path, secret } = await connect('alertmanager');
    const send = (Authorization: string) =>
      call('POST', path, SOURCES.alertmanager.example, { Authorization }).then(({ status }) => status);
    const basic = (password: string) => `Basic ${btoa(`restow:${password}`)}`;
    expect(await Promise.all([`Bearer ${secret}`, basic(secret), basic('no'), secret].map(send))).toEqual([
      ...[200, 200],
      ...[401, 401],
    ]);
  });

  test('and is asked to retry if its keys cannot be fetched', async () => {
    const { path, secret } = await connect('aws-budgets');
    const { app } = startApp({ now: () => clock.now });
    const body = JSON.stringify(await senders.sns());
    const answer = await app.request(`${path}?secret=${secret}`, { method: 'POST', body });
    expect([answer.status, answer.headers.get('Retry-After')]).toEqual([503, '10']);
  });
});

describe('an alert is ignored', () => {
  const told = (status: string, fingerprint: string) => {
    const { alerts, ...rest } = SOURCES.alertmanager.example as { alerts: Fields[] };
    return { ...rest, status, alerts: [{ ...alerts[0], status, fingerprint }] };
  };

  test('when it is resolved, also when the resolution arrives first', async () => {
    const { post } = await connect('alertmanager', { coolDownSeconds: 0 });
    expect([
      await post(told('firing', 'a')),
      await post(told('resolved', 'a')),
      await post(told('firing', 'a')),
      await post(told('resolved', 'b')),
      await post(told('firing', 'b')),
      await post(told('firing', 'c')),
    ]).toEqual(['job', 'resolved', 'duplicate', 'resolved', 'resolved', 'job']);
  });

  test('when the budget is below the threshold', async () => {
    const { post, own } = await connect('cloudevents', { threshold: 90 });
    const event = async (id: number, spent: string) => ({
      ...(await incident('cloudevents', id)),
      data: { spent, budget: '100' },
    });
    expect(await post(await event(1, '89.99'))).toBe('below-threshold');
    expect(await post(await event(1, '90'))).toBe('job');
    expect((await call('PATCH', own, { threshold: 120, coolDownSeconds: 0 })).status).toBe(200);
    expect(await post(await event(2, '119'))).toBe('below-threshold');
    // An unknown percentage does not count as below the threshold.
    expect(await post({ ...(await incident('cloudevents', 2)), data: null })).toBe('job');
  });

  test('while there is no fresh snapshot, and counts once there is one', async () => {
    const { post, own, deliveries } = await connect('kubecost', { maxSnapshotAgeSeconds: 3600 });
    clock.now += 2 * HOUR;
    const alert = await incident('kubecost', 1);
    expect(await post(alert)).toBe('snapshot-too-old');
    await sendSnapshot();
    const [first] = await deliveries();
    const again = await call('POST', `${own}/deliveries/${first?.['id']}/redeliver`);
    expect(await again.json()).toMatchObject({ outcome: 'job', redeliveryOf: first?.['id'] });
    expect(await post(alert)).toBe('duplicate');
  });
});

test('an alert starts no job if the stored options are invalid', async () => {
  const { post } = await connect('kubecost');
  const node = { name: 'n9', pricePerHour: 1, allocatable: { cpu: 4 } };
  await call('PUT', '/v1/deployments/production/snapshot', { nodes: [node], workloads: [] });
  expect((await call('PUT', '/v1/deployments/production/options', { drain: { nodes: ['n9'] } })).status).toBe(
    204,
  );
  await sendSnapshot();
  expect(await post(await incident('kubecost', 1))).toBe('options-unfit');
  expect((await call('PUT', '/v1/deployments/production/options', {})).status).toBe(204);
  expect(await post(await incident('kubecost', 1))).toBe('job');
});

describe('concurrent deliveries', () => {
  const count = (outcomes: unknown[]) =>
    Object.fromEntries([...Map.groupBy(outcomes, String)].map(([outcome, all]) => [outcome, all.length]));

  test('of one incident start one job', async () => {
    const { post } = await connect('cloudevents', { coolDownSeconds: 0 });
    const event = await incident('cloudevents', 1);
    const outcomes = await Promise.all(Array.from({ length: 20 }, () => post(event)));
    expect(count(outcomes)).toEqual({ job: 1, duplicate: 19 });
    expect(await jobs()).toHaveLength(1);
  });

  test('of many incidents start one job per cool-down', async () => {
    const { post } = await connect('cloudevents');
    const events = await Promise.all(Array.from({ length: 20 }, (_, id) => incident('cloudevents', id)));
    expect(count(await Promise.all(events.map((event) => post(event))))).toEqual({ job: 1, joined: 19 });
    expect(await jobs()).toHaveLength(1);
  });

  test('beyond the limit are asked to retry, but never with a 429', async () => {
    const { path, secret } = await connect('alertmanager');
    const limits = { limit: 1, windowSeconds: 60, remaining: -1, resetSeconds: 42 };
    const { app } = startApp({ now: () => clock.now, limit: async () => limits });
    const body = JSON.stringify(SOURCES.alertmanager.example);
    const answer = await app.request(`${path}?secret=${secret}`, { method: 'POST', body });
    expect([answer.status, answer.headers.get('Retry-After')]).toEqual([503, '42']);
  });
});

test('after any fault, a retried alert has started exactly one job', async () => {
  const { path, secret } = await connect('cloudevents', { coolDownSeconds: 0 });
  const send = async (event: Fields, db: D1Database) => {
    const { app } = startApp({ now: () => clock.now, db });
    const answer = await app.request(`${path}?secret=${secret}`, {
      method: 'POST',
      body: JSON.stringify(event),
    });
    return [answer.status, answer.headers.get('Retry-After')];
  };
  const clean = failingAt(-1, 'before');
  expect(await send(await incident('cloudevents', -1), clean.db)).toEqual([200, null]);
  const roundTrips = clean.executed();
  let started = 1;
  for (let n = 0; n < roundTrips; n++) {
    for (const when of ['before', 'after'] as const) {
      const event = await incident('cloudevents', 2 * n + Number(when === 'after'));
      expect(await send(event, failingAt(n, when).db)).toEqual([503, '5']);
      expect(await send(event, clean.db)).toEqual([200, null]);
      expect(await jobs()).toHaveLength(++started);
    }
  }
});

test('the response to an alert links to its plan and report', async () => {
  const { path, secret } = await connect('alertmanager');
  const sent = await call('POST', path, await incident('alertmanager', 1), {
    Authorization: `Bearer ${secret}`,
  });
  const { planUrl, reportUrl } = await sent.json<{ planUrl: string; reportUrl: string }>();
  expect(await (await call('GET', planUrl)).json()).toMatchObject({ state: 'planning' });
  expect((await call('GET', reportUrl)).status).toBe(202);
  await endJobs();
  expect(await (await call('GET', reportUrl)).json()).toMatchObject({ monthlySaving: '7300' });
});
