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

test('growth rents its reserve, and moves no pod from a tainted node', async () => {
  const tainted = { ...node('c', 'eu-west-1a'), taints: [{ key: 'retiring', effect: 'NoSchedule' }] };
  const cluster = {
    defaults: { reserve: { rollouts: true, nodeLoss: true } },
    nodes: [...snapshot.nodes, tainted],
    workloads: [
      { name: 'web', requests: { cpu: '1' }, replicas: { a: 2, b: 1 }, maxReplicas: 10 },
      { name: 'mail', requests: { cpu: '100m' }, replicas: { c: 1 }, maxReplicas: 1 },
    ],
  };
  const { plan } = await report(cluster, { openable, steps: [] }, { growth: 1.3 });
  expect([plan.options.repair, plan.slots, plan.unmet ?? []]).toEqual([undefined, [], []]);
  expect(plan.opened).toHaveLength(1);
});

test('a factor below 1 is refused', async () => {
  await expect(report(snapshot, {}, { growth: 0.5 })).rejects.toThrow(/factor from 1 to 99/);
});

test('one autoscaler keeps no other workload from growing, and the figures include the new pods', async () => {
  const workloads = [
    { name: 'api', requests: { cpu: '500m' }, replicas: { a: 1, b: 1 } },
    { name: 'ingress', requests: { cpu: '500m' }, replicas: { a: 1, b: 1 }, maxReplicas: 3 },
  ];
  const { room, cluster, facts } = await report({ nodes: snapshot.nodes, workloads }, {}, { growth: 2 });
  expect(room).toMatchObject({ pods: 3, growth: { grown: 2, capped: 1 } });
  expect([cluster.before.cpuPercent, cluster.after.cpuPercent]).toEqual([50, 88]);
  expect(facts).toContain('2 workloads grow, and 1 meets its maxReplicas.');
});

test('grown replicas count towards the limit on replicas, before any is built', async () => {
  const workloads = [{ name: 'web', requests: { cpu: '1m' }, replicas: { a: 290_000 } }];
  await expect(report({ nodes: snapshot.nodes, workloads }, {}, { growth: 99 })).rejects.toThrow(
    /28710000 replicas in total, of which 28420000 are pending or added by growth/,
  );
});

test('a large cluster grows with little work, and with few more nodes than its pods need', async () => {
  const nodes = Array.from({ length: 600 }, (_, n) => node(`n${n}`, `eu-west-1${'abc'[n % 3]}`));
  const workloads = Array.from({ length: 600 }, (_, w) => ({
    name: `w${w}`,
    requests: { cpu: '250m' },
    replicas: Object.fromEntries([0, 1, 2, 3, 4].map((i) => [`n${(w + i) % 600}`, 1])),
  }));
  const pools = [{ ...openable[0], count: 500 }];
  const { plan } = await report({ nodes, workloads }, { openable: pools, steps: ['none'] }, { growth: 2 });
  expect([plan.room?.unplaced, plan.opened?.length]).toEqual([[], 150]);
  expect(plan.work).toBeLessThan(1_000_000);
});

test('a refusal names growth, and not the option that it sets', async () => {
  await expect(report(snapshot, { strategy: 'ilp' }, { growth: 2 })).rejects.toThrow(
    /combined with "growth"/,
  );
});
