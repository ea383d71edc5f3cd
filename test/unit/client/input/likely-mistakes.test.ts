/** Likely mistakes are refused as they come in, and each has a way to be meant. */
import { describe, expect, test } from 'vitest';
import { plan as libraryPlan } from '../../../../client/library.ts';
import { embedded } from '../../../../client/planner/embedded.ts';
import type { Snapshot } from '../../../../src/model/snapshot.ts';
import { deployment, list, node } from '../../kubernetes/objects.ts';
import { harness, REGION, TYPE } from '../commands/harness.ts';

const { file, restow, plan, report } = harness(['--steps', 'none', '--work-limit', '20000']);

const machine = (name: string, location: string, more = {}) => ({
  ...{ name, location, pricePerHour: 0.2, allocatable: { cpu: 4, memory: '16Gi' } },
  ...more,
});
const written = (requests: object, ofNodes = {}, more = {}): Snapshot =>
  ({
    nodes: [machine('a', 'frankfurt', ofNodes), machine('b', 'virginia', ofNodes)],
    workloads: ['a', 'b'].map((on) => ({ name: `on-${on}`, requests, replicas: { [on]: 1 } })),
    ...more,
  }) as Snapshot;
const CORE = { cpu: 1 };
const near = { latency: { pairs: [{ from: 'frankfurt', to: 'virginia', microseconds: 90 }] } };
const typed = { labels: { [TYPE]: 'm5.xlarge' } };
const reserved = (region: string) => ({ instanceType: 'm5.xlarge', count: 1, pricePerHour: 0.1, region });

describe('a hand-written snapshot', () => {
  test.each<[pointer: string, wrong: Snapshot, meant: Snapshot]>([
    ['/workloads/0/requests/memory', written({ memory: 10240 }), written({ memory: '10Ki' })],
    [
      '/workloads/0/requests/memory',
      written({ memory: '256m' }),
      written({ memory: 256 }, { allocatable: { memory: 15000 } }),
    ],
    [
      '/nodes/0/allocatable/memory',
      written({ memory: '1Gi' }, { allocatable: { memory: 15000 } }),
      written({ memory: 2 ** 30 }),
    ],
    [
      '/workloads/0/requests/cpu',
      written({ cpu: 500 }),
      written({ cpu: 500 }, { allocatable: { cpu: 4000 } }),
    ],
    [
      '/nodes/0/allocatable/cpu',
      written({ cpu: '500m' }, { allocatable: { cpu: 4000 } }),
      written({ cpu: '500m' }, { allocatable: { cpu: '4k' } }),
    ],
    [
      '/nodes/0/pricePerHour',
      written(CORE, { pricePerHour: 140 }),
      written(CORE, { pricePerHour: 140 }, { currency: 'XXX' }),
    ],
    [
      '/latency/pairs/0/microseconds',
      {
        ...written(CORE, {}, near),
        nodes: ['frankfurt', 'virginia'].map((region, i) => machine('ab'[i], region, { region })),
      },
      written(CORE, { labels: { [REGION]: 'campus' } }, near),
    ],
    [
      '/commitments/0/discountPercent',
      written(CORE, typed, { commitments: [{ spendPerHour: 0.1, discountPercent: 0.28 }] }),
      written(CORE, typed, { commitments: [{ spendPerHour: 0.1, discountPercent: 28 }] }),
    ],
    [
      '/commitments/0',
      written(CORE, typed, { commitments: [reserved('us-east1')] }),
      written(CORE, typed, { commitments: [reserved('us-east1'), reserved('virginia')] }),
    ],
  ])('is refused at %s', async (pointer, wrong, meant) => {
    expect(await restow('plan', file(wrong))).toMatchObject({
      code: 2,
      err: expect.stringContaining(` ${pointer}: `),
    });
    await expect(libraryPlan(wrong)).rejects.toThrow(`/snapshot${pointer}: `);
    await plan(file(meant));
    // A server reads a stored snapshot so, and the command a saved plan's.
    const stored = await embedded.plan({ snapshot: wrong, options: { workLimit: 20_000 } });
    expect(stored.warnings.map(({ code }) => code).join()).toMatch(
      /implausible-amount|tiny-request|unmatched-commitment/,
    );
    expect((await restow('check', file(stored), file(wrong))).code).toBe(0);
  });

  test('is refused with a headroom of a few bytes', async () => {
    const { code, err } = await restow('plan', file(written({ memory: '1Gi' })), '--headroom', 'memory=10');
    expect([code, err]).toEqual([2, expect.stringContaining('such as 10%')]);
  });

  test.each(['--catalog', '--spot', '--arm', '--right-size'])('is told that %s cannot act', async (flag) => {
    const { warnings } = await plan(file(written(CORE)), flag);
    expect(warnings.filter(({ cause }) => cause === 'idle-option')).toMatchObject([
      { message: expect.stringContaining('has no effect, because') },
    ]);
  });

  test('without maxReplicas keeps room for every movable workload to grow', async () => {
    const places = { location: 'here' };
    const growing = written({ cpu: 2 }, places);
    expect((await plan(file(growing))).objective.moves).toBe(1);
    expect((await plan(file(growing), '--reserve', 'scale-up=100%')).objective.moves).toBe(0);
    const workloads = growing.workloads.map((each) => ({ ...each, maxReplicas: 1 }));
    const full = await plan(file({ ...growing, workloads }), '--reserve', 'scale-up=100%');
    expect(full.objective.moves).toBe(1);
    expect(full.warnings).toContainEqual(
      expect.objectContaining({ cause: 'idle-option', subject: 'reserve.scaleUp' }),
    );
  });
});

describe('a dump', () => {
  const cloudNode = (name: string, type: string, region: string) =>
    node(
      name,
      {},
      { labels: { [TYPE]: type, [REGION]: region, 'topology.kubernetes.io/zone': `${region}a` } },
    );
  const tiny = { spec: { containers: [{ name: 'main', resources: { requests: { memory: '256m' } } }] } };
  const dump = file(
    list(
      cloudNode('a', 'm5.xlarge', 'us-east-1'),
      cloudNode('g', 'n2-standard-4', 'europe-west1'),
      deployment('web', ['a', 'g'], tiny),
    ),
  );
  const run = (text: string, ...flags: string[]) => restow('plan', dump, '--prices', file(text), ...flags);
  const reservation = (type: string, region: string): string =>
    `commitments: [{instanceType: ${type}, count: 1, pricePerHour: 0.05, region: ${region}}]`;

  test.each([
    [
      'Instance type,Price per hour\nm5.xlarge,140.16',
      'price of a month',
      'Instance type,Price per month\nm5.xlarge,140.16',
    ],
    [
      'instanceType,region,pricePerHour\nm5.xlarge,us-east-2,0.1',
      'has region "us-east-2"',
      'instanceType,pricePerHour\nm5.xlarge,0.1\nr5.large,0.1',
    ],
    ['nodePrices: {x: 1}', 'No price matches any node', 'nodePrices: {x: 1, a: 1}'],
    [
      'commitments: [{spendPerHour: 0.2, discountPercent: 0.28, cloud: aws}]',
      'write 28',
      'commitments: [{spendPerHour: 0.2, discountPercent: 28, cloud: aws}]',
    ],
    [
      'commitments: [{spendPerHour: 0.2, discountPercent: 27}]',
      'Add cloud',
      'commitments: [{spendPerHour: 0.2, discountPercent: 27, region: us-east-1}]',
    ],
    [
      reservation('m5.xlarge', 'us-east1'),
      'matches no priced on-demand node',
      reservation('m5.xlarge', 'us-east-1'),
    ],
  ])('is refused with the prices %j', async (wrong, message, meant) => {
    expect(await run(wrong)).toMatchObject({ code: 2, err: expect.stringContaining(message) });
    expect((await restow('snapshot', dump, '--prices', file(wrong))).code).toBe(2);
    expect((await run(meant)).code).toBe(0);
  });

  test('may have a reservation for a type that only the plan would open', async () => {
    expect((await run(reservation('c6i.large', 'us-east-1'))).code).toBe(2);
    expect((await run(reservation('c6i.large', 'us-east-1'), '--catalog')).code).toBe(0);
  });

  test('is refused with milliseconds between its regions', async () => {
    const { code, err } = await restow(
      'plan',
      dump,
      '--network',
      file('from,to,µs\nus-east-1,europe-west1,90'),
    );
    expect([code, err]).toEqual([2, expect.stringContaining('multiply them by 1000')]);
  });

  test('plans with an empty network file, and says so', async () => {
    expect(await restow('plan', dump, '--network', file(''))).toMatchObject({
      code: 0,
      err: expect.stringContaining('is empty'),
    });
  });

  test("is never refused for its pods, and its snapshot takes a step's options", async () => {
    const { snapshot } = JSON.parse((await restow('snapshot', dump, '-o', 'json')).out);
    const saved = await report(file({ snapshot, options: { catalog: true, typesPerGroup: 1 } }));
    expect(saved.plan.warnings.map(({ code }) => code)).toContain('tiny-request');
    expect(saved.plan.options.openable?.length).toBeGreaterThan(0);
    const configured = await plan(dump, '--config', file({ options: { catalog: true } }));
    expect(configured.options.openable?.length).toBeGreaterThan(0);
  });
});
