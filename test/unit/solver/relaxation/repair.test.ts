import { expect, test } from 'vitest';
import { loadHighs } from '../../../../server/highs.ts';
import type { Options } from '../../../../src/model/options.ts';
import { withDefaults } from '../../../../src/model/request/defaults.ts';
import type { Node, Snapshot } from '../../../../src/model/snapshot.ts';
import { createEngine } from '../../../../src/solver/core/highs.ts';
import { solve } from '../../../../src/solver/solve.ts';
import { withBreaches } from '../../../generate/breaches.ts';
import { largerSnapshot } from '../../../generate/larger-snapshot.ts';
import { tightLimit } from '../../../generate/tight-limit.ts';

/** Plans with the option `repair`, and the same without it. */

const engine = createEngine(loadHighs);

async function planOf(snapshot: Snapshot, options: Options) {
  const { plan, rejected } = await solve(snapshot, options, engine, 'test');
  expect(rejected).toEqual([]);
  return plan;
}

const node = (name: string, disk: string, more: Partial<Node> = {}): Node => ({
  name,
  pricePerHour: 1,
  allocatable: { cpu: 4 },
  labels: { disk },
  ...more,
});

test('a replica on the wrong node moves, even where a node has to be opened for it; without the option it stays', async () => {
  const snapshot: Snapshot = {
    nodes: [node('n1', 'hdd'), node('n2', 'ssd', { pricePerHour: 9 })],
    workloads: [
      { name: 'a', requests: { cpu: 1 }, replicas: { n1: 1 }, nodeSelector: { disk: 'ssd' } },
      { name: 'b', requests: { cpu: 1 }, replicas: { n1: 1 }, movable: false },
    ],
  };
  const repaired = await planOf(snapshot, { repair: true });
  expect(repaired).toMatchObject({
    status: 'optimal',
    cost: { before: '1', after: '10' },
    unmet: [],
    options: { repair: true },
  });
  expect(repaired.objective.levels[0]).toEqual({ name: 'unmet', value: '0', bound: '0', gap: '0' });
  const as = await planOf(snapshot, {});
  expect(as).toMatchObject({ status: 'optimal', cost: { after: '1' }, slots: [] });
  expect(as).not.toHaveProperty('unmet');
});

test('just enough replicas leave an overcommitted node, and a violation that cannot be repaired is proved', async () => {
  const snapshot = (room: number): Snapshot => ({
    nodes: [
      node('n1', 'hdd', { allocatable: { cpu: 4 } }),
      node('n2', 'hdd', { allocatable: { cpu: room } }),
    ],
    workloads: [
      { name: 'a', requests: { cpu: 2 }, replicas: { n1: 3 } },
      { name: 'b', requests: { cpu: 1 }, replicas: { n2: 1 }, movable: false },
    ],
  });
  const enough = await planOf(snapshot(5), { repair: true, keepSpread: false });
  expect(enough).toMatchObject({ status: 'optimal', unmet: [], objective: { moves: 1 } });
  const full = await planOf(snapshot(2), { repair: true, keepSpread: false });
  expect(full).toMatchObject({
    status: 'optimal',
    slots: [],
    unmet: [{ rule: 'node-capacity', slot: 0, subject: 'n1 cpu', excess: '2' }],
  });
  expect(full.objective.levels[0]).toEqual({ name: 'unmet', value: '1', bound: '1', gap: '0' });
});

test('search repairs most of larger deployments', async () => {
  let [broken, found] = [0, 0];
  for (let seed = 0; seed < 12; seed++) {
    const snapshot = withBreaches(largerSnapshot(seed), seed);
    const options: Options = { repair: true, keepSpread: false, workLimit: 20_000_000 };
    const left = async (more: Options) => {
      const { objective } = await planOf(snapshot, { ...options, ...more });
      return Number(objective.levels[0].value);
    };
    broken += await left({ maxMoves: 0 });
    found += await left({ strategy: 'search' });
  }
  expect(broken).toBeGreaterThan(100);
  // Of 166, the integer program leaves 31, and search 47.
  expect(found).toBeLessThan(0.35 * broken);
}, 300_000);

test.each(['auto', 'ilp'] as const)(
  '%s meets a missed latency limit at the least bill, also without stress',
  async (strategy) => {
    expect((await planOf(tightLimit(), { strategy })).network?.missed).toHaveLength(1);
    const quiet = { ...tightLimit(), calls: [{ from: 'login', to: 'db', maxLatencyMicroseconds: 5000 }] };
    for (const snapshot of [tightLimit(), quiet])
      expect(await planOf(snapshot, { strategy, repair: true })).toMatchObject({
        status: 'optimal',
        cost: { after: '0.35' },
        network: { missed: [] },
      });
  },
);

test('a limit without room is named, and is no part of the released figure `unmet`', async () => {
  const plan = await planOf(tightLimit({ requests: { cpu: 1.5 } }), { repair: true });
  expect(plan).toMatchObject({ status: 'optimal', cost: { after: '0.35' }, unmet: [] });
  expect(plan.objective.levels[0]).toEqual({ name: 'unmet', value: '0', bound: '0', gap: '0' });
  expect(plan.network?.missed).toMatchObject([{ workloads: ['default/login', 'default/db'] }]);
});

test('a search that ends before it has met a limit claims no proof', async () => {
  const plan = await planOf(tightLimit(), { repair: true, workLimit: 1 });
  expect(plan).toMatchObject({ status: 'feasible', calls: { keptAfter: 0 } });
});

test('the default reserve gives way to a node that is out of measured memory', async () => {
  const nodes = [0, 1, 2, 3].map((i) => ({
    name: `n${i}`,
    pricePerHour: 1,
    allocatable: { cpu: 2, memory: '6Gi' },
    labels: { 'topology.kubernetes.io/zone': 'ab'[i % 2] },
  }));
  const workloads = [...'abcdef'].map((name, w) => ({
    name,
    requests: { cpu: '100m', memory: '64Mi' },
    replicas: (w < 3 ? [0, 1] : [2, 3]).map((i) => ({
      node: `n${i}`,
      peak: { memory: i === 0 ? '2200Mi' : '700Mi' },
    })),
  }));
  const snapshot = { nodes, workloads, defaults: { reserve: { rollouts: true, nodeLoss: true } } };
  const plan = await planOf(snapshot, withDefaults(snapshot, { repair: true, workLimit: 30_000 }));
  expect([plan.inherited.length, plan.unmet]).toEqual([1, []]);
});
