import { expect, test } from 'vitest';
import { report } from '../../../client/library.ts';
import { verdictOn } from '../../../src/approval/verdict.ts';
import type { Snapshot } from '../../../src/model/snapshot.ts';
import { withGrowth } from '../../../src/planning/growth.ts';

const node = (name: string, location: string) => ({
  name,
  location,
  allocatable: { cpu: '2' },
  pricePerHour: '1',
});
const snapshot: Snapshot = {
  nodes: [node('a', 'eu-west-1a'), node('b', 'eu-west-1b')],
  workloads: [
    { name: 'web', requests: { cpu: '1' }, replicas: { a: 2 }, maxReplicas: 10 },
    { name: 'db', requests: { cpu: '2' }, replicas: { b: 1 }, movable: false },
  ],
  calls: [{ from: 'web', to: 'db', stress: '2M' }],
};
const openable = [{ ...node('new', 'eu-west-1a'), count: 3 }];

test('growth multiplies amounts in any notation, and only the workloads that scale', () => {
  const grown = withGrowth(snapshot, '1.5');
  expect(grown.calls?.[0].stress).toBe('3000000');
  expect(grown.workloads.map(({ pending }) => pending)).toEqual([1, undefined]);
  expect(withGrowth(grown, '1.5')).toBe(grown);
  const capped = withGrowth(snapshot, 10);
  expect([capped.workloads[0].pending, capped.warnings?.[0].code]).toEqual([8, 'growth-capped']);
});

test("the report compares with today's real bill, and the plan cannot be approved", async () => {
  const today = await report(snapshot);
  const grown = await report(snapshot, { openable }, { growth: 2 });
  expect(Number(today.monthlyBill.before)).toBeGreaterThan(1460);
  expect(grown.monthlyBill.before).toBe(today.monthlyBill.before);
  expect(Number(grown.monthlyBill.after)).toBeCloseTo(2 * Number(today.monthlyBill.before) - 730, 2);
  expect(grown.headline).toMatch(/^2 times the load costs/);
  expect(verdictOn(grown.plan, snapshot, { repairs: true }).objection).toMatch(/made with growth/);
});

test('a factor below 1 is refused', async () => {
  await expect(report(snapshot, {}, { growth: 0.5 })).rejects.toThrow(/factor from 1 to 99/);
});
