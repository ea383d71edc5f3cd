import { describe, expect, test } from 'vitest';
import { loadHighs } from '../../../../server/highs.ts';
import { canonicalText } from '../../../../src/model/canonical.ts';
import { checkPlan } from '../../../../src/model/check/index.ts';
import { resolveOptions } from '../../../../src/model/options.ts';
import { readSnapshot } from '../../../../src/model/read-snapshot.ts';
import type { Commitment } from '../../../../src/model/snapshot/bill.ts';
import { billOf } from '../../../../src/planning/realized-saving.ts';
import { simpleReasons } from '../../../../src/reasons/simple.ts';
import { createEngine } from '../../../../src/solver/core/highs.ts';
import { REGION } from '../../../generate/bill.ts';
import { planOf } from '../../solver/planned.ts';
import { billNow, cluster, instance } from './fixtures.ts';

const engine = createEngine(loadHighs);
const four = Array.from({ length: 4 }, () => instance('m5.xlarge', 1));

describe('spend commitments', () => {
  test('cover the highest discount first, and a node in part', () => {
    const nodes = [instance('small', 1), instance('small', 1), instance('large', 10)];
    const discounts = [{ instanceType: 'large', discountPercent: 18 }];
    expect(billNow(cluster(nodes, [{ spendPerHour: 5.5, discountPercent: 30, discounts }]))).toMatchObject({
      before: '10.5',
      nodes: { before: '5' },
      commitments: { before: '5.5' },
      unusedCommitment: { before: '0' },
    });
  });

  test.each([
    [4, '3.1', '0'],
    [3, '2.1', '0'],
    [2, '2.1', '0.7'],
  ])('%i nodes at 1 under 2.1 at 30 percent off cost %s, with %s unused', (count, bill, unused) => {
    const { before, unusedCommitment } = billNow(
      cluster(four.slice(0, count), [{ spendPerHour: 2.1, discountPercent: 30 }]),
    );
    expect([before, unusedCommitment?.before]).toEqual([bill, unused]);
  });

  test('skip spot nodes and other families, regions and clouds', () => {
    const nodes = [
      instance('m5.large', 1, { location: 'us-east-1a' }),
      instance('m5.large', 2, { location: 'us-east-1a', capacityType: 'spot' }),
      instance('c5.large', 4, { labels: { [REGION]: 'us-east-1' } }),
      instance('m5.large', 8, { location: 'us-east-2a' }),
      instance('n2-standard-4', 16, { location: 'europe-west10-a' }),
      instance('Standard_D4s_v5', 32, { location: 'westeurope/1' }),
    ];
    const uncovered = (scope: Commitment) =>
      Number(billNow(cluster(nodes, [{ spendPerHour: 100, discountPercent: 0, ...scope }])).nodes.before);
    const scopes: Commitment[] = [
      {},
      { family: 'M5' },
      { region: 'us-east-1' },
      { family: 'm5', region: 'us-east-1' },
      { cloud: 'google' },
      { region: 'europe-west1' },
      { family: 'DSv5 Series', region: 'westeurope' },
    ];
    expect(scopes.map((scope) => 63 - uncovered(scope))).toEqual([61, 9, 5, 1, 16, 0, 32]);
  });

  test('take their discount from the list price', () => {
    const node = instance('n2-standard-4', 0.8, { listPricePerHour: 1 });
    expect(billNow(cluster([node], [{ spendPerHour: 0.36, discountPercent: 28 }])).before).toBe('0.76');
  });
});

describe('reservations', () => {
  const reserved = (instanceType: string, more: Commitment = {}) => [
    { instanceType, count: 1, pricePerHour: 0.5, ...more },
  ];

  test.each([
    ['AWS, by normalized units', 'm5.xlarge', 'm5.4xlarge', {}, '3'],
    ['Azure, by vCPUs', 'Standard_D4s_v5', 'Standard_D8s_v5', {}, '2'],
    ['AWS, for metal', 'm5.12xlarge', 'm5.metal', {}, '2'],
    ['Azure DSv2, by size', 'Standard_DS3_v2', 'Standard_DS4_v2', {}, '2'],
    ['Azure DSv2, with high memory', 'Standard_DS11_v2', 'Standard_DS13-4_v2', {}, '3'],
    ['not across the two groups of DSv2', 'Standard_DS3_v2', 'Standard_DS12_v2', {}, '4'],
    ['Azure B, by memory', 'Standard_B1ms', 'Standard_B2ms', {}, '3'],
    ['Azure Lsv3', 'Standard_L8s_v3', 'Standard_L16s_v3', { sizeFlexible: true }, '2'],
    ['Google, within a shape', 'n2-standard-4', 'n2-standard-16', {}, '3'],
    ['not across families', 'm5.xlarge', 'm5d.4xlarge', {}, '4'],
    ['not for most GPU families', 'g5.xlarge', 'g5.4xlarge', {}, '4'],
    ['not when zonal', 'm5.xlarge', 'm5.4xlarge', { zone: 'us-east-1a' }, '4'],
    ['not when turned off', 'm5.xlarge', 'm5.4xlarge', { sizeFlexible: false }, '4'],
  ])('are size flexible: %s', (_, type, running, more, uncovered) => {
    const node = instance(running, 4, { location: 'us-east-1a' });
    expect(billNow(cluster([node], reserved(type, more))).nodes.before).toBe(uncovered);
  });

  test('cover the smallest size first, and no other size of Windows', () => {
    const nodes = [instance('m5.2xlarge', 8), instance('m5.large', 3)];
    expect(billNow(cluster(nodes, reserved('m5.xlarge'))).nodes.before).toBe('6');
    const windows = instance('m5.2xlarge', 8, { labels: { 'kubernetes.io/os': 'windows' } });
    expect(billNow(cluster([windows], reserved('m5.xlarge'))).nodes.before).toBe('8');
  });

  test('apply before spend commitments, in whichever order they are listed', () => {
    const commitments = [{ spendPerHour: 0.5, discountPercent: 50 }, ...reserved('m5.large')];
    const nodes = [instance('m5.large', 1), instance('c5.large', 1)];
    expect(billNow(cluster(nodes, commitments)).before).toBe('1');
    expect(canonicalText(cluster(nodes, commitments))).toBe(
      canonicalText(cluster(nodes, commitments.toReversed())),
    );
  });
});

describe('plans', () => {
  const full = cluster(four, [{ spendPerHour: 3, discountPercent: 30 }]);
  const half = cluster(four, [{ instanceType: 'm5.xlarge', count: 3, pricePerHour: 0.6 }]);

  test.each(['auto', 'search', 'heuristic', 'exact', 'ilp'] as const)(
    '%s moves nothing in a fully committed cluster, and proves it',
    async (strategy) => {
      const plan = await planOf(full, { strategy }, engine);
      expect([plan.slots, plan.status, plan.bill?.after]).toEqual([[], 'optimal', '3']);
      expect(simpleReasons(full, plan).get('n0')?.kind).toBe('commitment');
      const isWarned = plan.warnings.some(({ code }) => code === 'unoptimized-cost');
      expect(isWarned).toBe(strategy === 'heuristic' || strategy === 'exact');
    },
  );

  test('stop removing nodes where the commitment begins', async () => {
    const plan = await planOf(half, { savingCurve: true }, engine);
    expect(plan).toMatchObject({
      status: 'optimal',
      objective: { moves: 1 },
      cost: { before: '4', after: '3' },
      bill: { before: '2.8', after: '1.8', saved: '1', unusedCommitment: { before: '0', after: '0' } },
      savingCurve: [{ bill: '2.8' }, { cost: '3', bill: '1.8' }],
    });
    const { bill, ...earlier } = plan;
    expect(checkPlan(half, resolveOptions(half, { savingCurve: true }), earlier).violations).toEqual([]);
    const forged = { ...plan, bill: bill && { ...bill, after: '1' } };
    expect(checkPlan(half, resolveOptions(half, { savingCurve: true }), forged).violations).toMatchObject([
      { subject: '/bill/after' },
    ]);
  });

  test('prefer a reserved type to a cheaper one', async () => {
    const snapshot = cluster(
      [instance('c5.xlarge', 1)],
      [{ instanceType: 'm5.xlarge', count: 1, pricePerHour: 1.2 }],
    );
    const openable = [{ name: 'm5', count: 1, ...instance('m5.xlarge', 2), pricePerHour: 2 }];
    const { cost, bill } = await planOf(snapshot, { openable }, engine);
    expect([cost.saved, bill?.saved, bill?.unusedCommitment]).toEqual([
      '-1',
      '1',
      { before: '1.2', after: '0' },
    ]);
  });

  test('measure the minimum saving on the bill', async () => {
    const snapshot = cluster(four, [{ spendPerHour: 1.75, discountPercent: 50 }]);
    const plan = await planOf(snapshot, {}, engine);
    expect([plan.cost.saved, plan.bill?.saved]).toEqual(['1', '0.5']);
    const held = await planOf(snapshot, { minimumSaving: { plan: 0.6 } }, engine);
    expect(held.slots).toEqual([]);
    expect(
      checkPlan(snapshot, resolveOptions(snapshot, { minimumSaving: { plan: 0.6 } }), { slots: plan.slots })
        .violations,
    ).toMatchObject([{ rule: 'minimum-saving', excess: '0.1' }]);
  });

  test('count kept nodes as usage, and empty ones only as far as they are uncovered', async () => {
    const { workloads, ...rest } = half;
    const snapshot = { ...rest, workloads: workloads.slice(0, 2) };
    expect(billNow(snapshot)).toMatchObject({ before: '1.8', returnable: '1' });
    expect(billOf(snapshot).perHour).toBe('2.8');
    const plan = await planOf(snapshot, { keep: { nodes: ['n2', 'n3'] } }, engine);
    expect([plan.objective.moves, plan.bill?.saved]).toEqual([1, '1']);
  });

  test('warn of a commitment that matches no node', async () => {
    const { warnings } = await planOf(
      cluster(four, [{ instanceType: 'm6.xlarge', count: 1, pricePerHour: 1 }]),
      { strategy: 'search' },
    );
    expect(warnings).toMatchObject([
      { code: 'unmatched-commitment', subject: 'm6.xlarge' },
      { cause: 'fatal-node-loss' },
    ]);
  });
});

test.each([
  [{}, '/commitments/0', 'required'],
  [{ spendPerHour: 1 }, '/commitments/0', 'required'],
  [{ instanceType: 'm5.large', count: 1 }, '/commitments/0', 'required'],
  [{ spendPerHour: 1, discountPercent: 100 }, '/commitments/0/discountPercent', 'range'],
  [{ spendPerHour: -1, discountPercent: 10 }, '/commitments/0/spendPerHour', 'format'],
  [{ spendPerHour: 1, discountPercent: 10, count: 2 }, '/commitments/0/count', 'contradiction'],
  [
    { instanceType: 'm5.large', count: 1, pricePerHour: 1, family: 'c5' },
    '/commitments/0/family',
    'contradiction',
  ],
  [
    { instanceType: 'big', count: 1, pricePerHour: 1, sizeFlexible: true },
    '/commitments/0/sizeFlexible',
    'contradiction',
  ],
  [null, '/commitments/0', 'type'],
])('%j is refused at %s', (commitment, pointer, code) => {
  expect(readSnapshot({ ...cluster(four), commitments: [commitment] })).toMatchObject({
    errors: [{ pointer, code }],
  });
});
