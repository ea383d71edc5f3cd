import { describe, expect, test } from 'vitest';
import { automatic } from './automatic.ts';
import { AGENT } from './client.ts';
import { LIMIT_CASES } from './limit-cases.ts';

const OTHER = { workLimit: 19_000 };

const {
  budgets: BUDGETS,
  keepRoom: ROOM,
  latencyIn: ORDER,
  maxDowntime: DOWNTIME,
  pools: POOLS,
} = LIMIT_CASES;

test('a further budget keeps the stored one, in a plan, a question, a retry and an upload', async () => {
  const { ask, planned, upload, finishJobs } = await automatic(BUDGETS.snapshot, BUDGETS.stored);
  const options = { budgets: { nodesPerSlot: 1 } };
  const both = { nodesPerSlot: 1, workloadPerSlot: 1 };
  const { job } = await planned({});
  const { state, plan } = await planned(options);
  expect([state, plan.slots.length, plan.options.budgets]).toEqual(['approved', 3, both]);
  expect((await ask('POST', '/reports', { nodesPerSlot: 1, steps: ['none'] })).plan.options.budgets).toEqual(
    both,
  );
  const retry = await ask('POST', `//v1/jobs/${job}/retry`, { options });
  await finishJobs();
  expect((await ask('GET', `//v1/jobs/${retry.id}`)).plan.options.budgets).toEqual(both);
  await upload({ snapshot: BUDGETS.snapshot, options });
  expect((await ask('GET', '/options')).budgets).toEqual(both);
});

test("a request's budget keeps the agent's others", async () => {
  const { ask, decided } = await automatic(BUDGETS.snapshot, {});
  await ask('PUT', '/agent-limits', { options: BUDGETS.stored }, AGENT);
  const { plan } = await decided({ budgets: { nodesPerSlot: 1 } });
  expect(plan.options.budgets).toEqual({ nodesPerSlot: 1, workloadPerSlot: 1 });
});

test('a narrower include narrows', async () => {
  const { decided } = await automatic(BUDGETS.snapshot, { include: { namespaces: ['default'] } });
  expect((await decided({ include: { workloads: ['db'] } })).plan.slots).toEqual([]);
});

test("an upload's setting keeps the other lists of include", async () => {
  const { ask } = await automatic(BUDGETS.snapshot, { include: { nodes: ['a'] } });
  await ask('PUT', '/snapshot?namespace=default', { snapshot: BUDGETS.snapshot });
  expect((await ask('GET', '/options')).include).toEqual({ nodes: ['a'], namespaces: ['default'] });
});

test('two loosened options do not hide each other', async () => {
  const snapshot = { ...ORDER.snapshot, calls: [{ from: 'web', to: 'db', stress: '1M' }] };
  const { decided } = await automatic(snapshot, { ...ORDER.stored, keepLatency: true });
  expect((await decided({ keepLatency: false, latencyIn: 'end' })).loosened).toEqual(['latency']);
});

test('the default keepRoom is guarded, but gives way to a drain', async () => {
  const { decided } = await automatic(ROOM.snapshot, {});
  expect((await decided(ROOM.looser)).loosened).toEqual(['keepRoom']);
  expect((await decided({ ...ROOM.looser, drain: { nodes: ['b'] } })).state).toBe('approved');
});

test('a request that withdraws restarts together with their limit is approved', async () => {
  const { decided } = await automatic(BUDGETS.snapshot, { allowRecreate: true, maxDowntime: 2 });
  expect((await decided({ allowRecreate: false, maxDowntime: 0 })).state).toBe('approved');
});

describe('an upload with options', () => {
  test('keeps and names the limits that it omits, and drops the permissions with their limits', async () => {
    const stored = { exclude: { workloads: ['web'] }, allowRecreate: true, maxDowntime: 1, repair: true };
    const { ask, upload } = await automatic(DOWNTIME.snapshot, stored);
    const { warnings } = await upload({ snapshot: DOWNTIME.snapshot, options: { maxMoves: 5 } });
    expect(await ask('GET', '/options')).toEqual({ exclude: stored.exclude, maxMoves: 5 });
    expect(warnings).toEqual([
      expect.stringContaining('which stay: exclude.workloads.'),
      'The upload removes these stored limits: maxDowntime.',
    ]);
    await ask('PUT', '/options', { maxMoves: 4 });
    expect(await ask('GET', '/options')).toEqual({ maxMoves: 4 });
  });

  test.each(['none', { zoneLoss: false }])(
    'restores the default safeguards that stored values have lifted, as with the reserve %j',
    async (reserve) => {
      const lifting = { reserve, keepSpread: false, keepRoom: false, spreadLevel: 'node', latencyIn: 'end' };
      const { ask, upload } = await automatic(DOWNTIME.snapshot, lifting);
      const { warnings } = await upload({ snapshot: DOWNTIME.snapshot, options: { maxMoves: 5 } });
      expect([await ask('GET', '/options'), warnings]).toEqual([{ maxMoves: 5 }, undefined]);
    },
  );

  test('drops a minimum that only its offers could reach, and a least saving beside a drain', async () => {
    const labels = { pool: 'new' };
    const openable = [{ name: 'p', count: 1, pricePerHour: 1, allocatable: { cpu: 1 }, labels }];
    const pools = [...(POOLS.stored.pools ?? []), { name: 'new', selector: labels, minimum: 1 }];
    const { ask, upload } = await automatic(POOLS.snapshot, { openable, pools, minimumSaving: { plan: 1 } });
    const options = { drain: { nodes: ['a'] } };
    await upload({ snapshot: POOLS.snapshot, options });
    expect(await ask('GET', '/options')).toEqual({ ...POOLS.stored, ...options });
  });

  test('is not refused for a stored minimum that the cluster has fallen below', async () => {
    const { ask, upload } = await automatic(BUDGETS.snapshot, {
      pools: [{ name: 'all', selector: {}, minimum: 3 }],
    });
    await upload({ snapshot: POOLS.snapshot, options: OTHER });
    expect((await ask('GET', '/options')).pools).toHaveLength(1);
  });
});

test("an upload names the person's pins that it lifts", async () => {
  const { nodes, workloads } = DOWNTIME.snapshot;
  const pinned = {
    nodes: nodes.map((node) => ({ ...node, removable: node.name !== 'b' })),
    workloads: workloads.map((each) => ({ ...each, movable: false })),
  };
  const { upload } = await automatic(pinned, {});
  expect((await upload(pinned)).warnings).toBeUndefined();
  expect((await upload({ nodes, workloads })).warnings).toEqual([
    expect.stringContaining('lifts the pins of default/web, the node b.'),
  ]);
});
