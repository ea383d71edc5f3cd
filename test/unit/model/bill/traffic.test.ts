import { describe, expect, test } from 'vitest';
import example from '../../../../examples/bill/egress.json' with { type: 'json' };
import { loadHighs } from '../../../../server/highs.ts';
import { comparePlans } from '../../../../src/comparisons/compare-plans.ts';
import { readPlanRequest } from '../../../../src/model/read-request.ts';
import { withTrafficPrices } from '../../../../src/model/request/traffic-prices.ts';
import { scorePlaces } from '../../../../src/model/score-places.ts';
import type { Call, Snapshot } from '../../../../src/model/snapshot.ts';
import { explain } from '../../../../src/reasons/explain.ts';
import { simpleReasons } from '../../../../src/reasons/simple.ts';
import { createEngine } from '../../../../src/solver/core/highs.ts';
import { movesOf, planOf } from '../../solver/planned.ts';
import { billNow, cluster, instance } from './fixtures.ts';

const engine = createEngine(loadHighs);
const egress: Snapshot = example;
const { trafficPrices: _, ...unpriced } = egress;

describe('a service and its database', () => {
  test('stay together, and the explanation names the traffic', async () => {
    const { explanation } = await explain({ snapshot: egress, options: {} }, {}, engine, 'test');
    const { plan, workloads } = explanation;
    expect([movesOf(plan), plan.status]).toEqual([
      [[expect.stringContaining('reports-0 gcp-1>aws-')]],
      'optimal',
    ]);
    expect(plan.warnings).toMatchObject([{ cause: 'fatal-node-loss' }, { cause: 'fatal-zone-loss' }]);
    expect(workloads.find(({ workload }) => workload === 'default/orders')).toMatchObject({
      proved: true,
      reasons: [
        { rule: 'saving', message: expect.stringContaining('traffic would cost 1.512 USD per hour more') },
      ],
    });
    expect(simpleReasons(egress, plan).get('aws-1')?.message).toMatch(
      /orders talks to default\/postgres.* 1\.512 USD/,
    );
  });

  test('part without prices, with a warning, and that plan is priced in full', async () => {
    const plan = await planOf(unpriced, {}, engine);
    expect(movesOf(plan)).toEqual([['orders-0 aws-1>gcp-1']]);
    expect(plan.warnings).toContainEqual(
      expect.objectContaining({ code: 'unknown-traffic-cost', subject: 'moves' }),
    );
    const { difference } = comparePlans(egress, {}, { slots: [] }, { slots: plan.slots });
    expect(difference).toMatchObject({ pricePerHour: '-0.2', bill: '1.312' });
  });

  test('need no price if they end in one region', async () => {
    const workloads = unpriced.workloads.map((each) => ({ ...each, movable: true, requests: { cpu: '1m' } }));
    const plan = await planOf(
      { ...unpriced, workloads },
      { drain: { nodes: unpriced.nodes.map(({ name }) => name).filter((name) => name !== 'gcp-1') } },
      engine,
    );
    expect(movesOf(plan).flat()).toContain('orders-0 aws-1>gcp-1');
    expect(plan.warnings.map(({ code }) => code)).not.toContain('unknown-traffic-cost');
  });

  test('are scored by the bill', () => {
    const [{ nodes }] = scorePlaces({ snapshot: egress, options: {} }, { slots: [] }, [
      'default/orders',
    ]).replicas;
    expect(nodes).toMatchObject([{ node: 'aws-1' }, { node: 'gcp-1', extraPerHour: '1.312' }]);
  });

  test('are ranked by the bill under the lexicographic objective, with delay afterwards', async () => {
    const latency = { pairs: [{ from: 'us-east-1', to: 'us-east4', microseconds: 2000 }] };
    const options = { objective: { kind: 'lexicographic' }, communicationPrice: 1, strategy: 'ilp' } as const;
    const { objective, bill } = await planOf({ ...egress, latency }, options, engine);
    expect(objective.levels.map(({ name, value }) => `${name} ${value}`).slice(0, 2)).toEqual([
      'price 0.4',
      'communication 0',
    ]);
    expect(bill?.after).toBe('0.4');
  });
});

describe('charges', () => {
  /** The call sends 3.6 GB an hour each way. */
  const zones = (
    callees: Record<string, number>,
    call: Partial<Call> = {},
    more: Partial<Snapshot> = {},
  ): Snapshot => ({
    nodes: ['a', 'b', 'c'].map((name) => ({ name, pricePerHour: 1, allocatable: { cpu: 9 } })),
    workloads: [
      { name: 'web', requests: { cpu: 1 }, replicas: { a: 1, b: 1 } },
      { name: 'db', requests: { cpu: 1 }, replicas: callees },
    ],
    calls: [{ from: 'web', to: 'db', stress: 1_000_000, ...call }],
    trafficPrices: [
      { from: 'a', to: 'b', pricePerGB: 1 },
      { from: 'b', to: 'a', pricePerGB: 0 },
      { from: 'b', to: 'c', pricePerGB: 2 },
      { from: 'c', to: 'b', pricePerGB: 3 },
    ],
    ...more,
  });
  const charge = (snapshot: Snapshot) => billNow(snapshot).traffic?.before;

  test('spread evenly over pairs of replicas, in both directions', () => {
    expect(charge(zones({ a: 1, b: 1 }))).toBe('1.8');
    expect(charge(zones({ b: 1, c: 2 }))).toBe('6.6');
  });

  test('go to the nearest callee with zone-local routing: by latency, then by price', () => {
    const nearest = { reach: 'nearest' } as const;
    const latency = {
      pairs: [
        { from: 'b', to: 'c', microseconds: 1 },
        { from: 'a', to: 'b', microseconds: 2 },
      ],
    };
    expect(charge(zones({ a: 1, b: 3 }, nearest))).toBe('0');
    expect(charge(zones({ a: 1, c: 1 }, nearest))).toBe('1.8');
    expect(charge(zones({ a: 1, c: 1 }, nearest, { latency }))).toBe('9');
  });

  test('are unknown between locations without a price', async () => {
    const { warnings } = await planOf(zones({ c: 1 }), { maxMoves: 0 });
    expect(warnings.filter(({ code }) => code !== 'implausible-amount')).toMatchObject([
      { code: 'unknown-traffic-cost', message: expect.stringContaining('a <-> c') },
    ]);
  });

  test.each([
    [
      [
        { from: 'a', to: 'b', pricePerGB: 1 },
        { from: 'a', to: 'b', pricePerGB: 2 },
      ],
      '/1',
      'duplicate-pair',
    ],
    [[{ from: 'a', to: 'b' }], '/0', 'required'],
    [[{ from: 'a', to: 'b', pricePerGB: '999999999999' }], '', 'money-range'],
  ])('%j is refused', (trafficPrices, at, code) => {
    expect(readPlanRequest({ snapshot: { ...zones({ b: 1 }), trafficPrices } })).toMatchObject({
      errors: [{ pointer: `/snapshot/trafficPrices${at}`, code }],
    });
  });
});

describe('estimates', () => {
  const sites = {
    'us-east-1a': 'm5.large',
    'us-east-1b': 'm5.large',
    'us-west-2a': 'm5.large',
    'us-east4-a': 'e2-standard-2',
    'us-east4-b': 'e2-standard-2',
    'eastus/1': 'Standard_D2s_v5',
    'eastus/2': 'Standard_D2s_v5',
    ...Object.fromEntries(
      ['westus2', 'uksouth', 'japaneast', 'australiaeast', 'brazilsouth'].map((region) => [
        `${region}/1`,
        'Standard_D2s_v5',
      ]),
    ),
    cellar: 'own',
  };
  const quiet = cluster(Object.entries(sites).map(([location, type]) => instance(type, 1, { location })));
  const busy = { ...quiet, calls: [{ from: 'w0', to: 'w1', stress: 1 }] };
  const priceIn = (snapshot: Snapshot, from: string, to: string) =>
    withTrafficPrices(snapshot).trafficPrices?.find((each) => each.from === from && each.to === to);

  test.each([
    ['us-east-1a', 'us-east-1b', '0.02'],
    ['us-east-1a', 'us-west-2a', '0.02'],
    ['us-east-1a', 'us-east4-a', '0.09'],
    ['us-east4-a', 'us-east4-b', '0.01'],
    ['eastus/1', 'eastus/2', '0'],
    ['eastus/1', 'westus2/1', '0.02'],
    ['uksouth/1', 'eastus/1', '0.05'],
    ['australiaeast/1', 'japaneast/1', '0.08'],
    ['brazilsouth/1', 'eastus/1', '0.16'],
  ])('from %s to %s', (from, to, pricePerGB) => {
    expect(priceIn(busy, from, to)).toEqual({ from, to, pricePerGB, estimated: true });
  });

  test('need a call graph, and in a converted cluster a known cloud', () => {
    expect(withTrafficPrices(quiet)).toEqual(quiet);
    expect(priceIn({ ...busy, defaults: {} }, 'cellar', 'us-east-1a')).toBeUndefined();
    expect(priceIn(busy, 'us-east-1a', 'cellar')?.pricePerGB).toBe('0.09');
  });

  test('give way to stated prices, of which a zone beats its region', () => {
    const trafficPrices = [
      { from: 'us-east-1', to: 'us-east-1', pricePerGB: 5 },
      { from: 'us-east-1b', to: 'us-east-1a', pricePerGB: 7 },
    ];
    const stated = { ...busy, trafficPrices };
    expect(priceIn(stated, 'us-east-1a', 'us-east-1b')).toEqual({
      from: 'us-east-1a',
      to: 'us-east-1b',
      pricePerGB: 5,
    });
    expect(priceIn(stated, 'us-east-1b', 'us-east-1a')?.pricePerGB).toBe(7);
    expect(priceIn(stated, 'us-east-1a', 'us-east-1a')).toBeUndefined();
    expect(withTrafficPrices(withTrafficPrices(stated))).toEqual(withTrafficPrices(stated));
  });
});

describe('where a region label is wider than the zones say', () => {
  const pricesOf = (regions: Record<string, string>, ...stated: [string, string, number][]) =>
    withTrafficPrices({
      nodes: Object.entries(regions).map(([location, region]) => ({
        name: location,
        location,
        allocatable: {},
        labels: { 'topology.kubernetes.io/region': region },
      })),
      workloads: [],
      trafficPrices: stated.map(([from, to, pricePerGB]) => ({ from, to, pricePerGB })),
    }).trafficPrices?.map(({ from, to, pricePerGB }) => `${from} ${to} ${pricePerGB}`);

  test('the narrower price wins, and that of a region with one zone is no typo', () => {
    const regions = { 'us-east-1a': 'us', 'eu-west-1a': 'eu' };
    expect(
      pricesOf(regions, ['us', 'eu', 1], ['us-east-1', 'eu-west-1', 2], ['us-east-1', 'us-east-1', 3]),
    ).toEqual(['us-east-1a eu-west-1a 2']);
  });

  test("a location does not take its neighbour's price", () => {
    expect(pricesOf({ edge: 'eu', 'edge-2': 'eu', core: 'eu' }, ['edge', 'core', 1])).toEqual([
      'edge core 1',
    ]);
  });
});
