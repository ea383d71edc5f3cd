import { expect, test } from 'vitest';
import { loadHighs } from '../../../../server/highs.ts';
import { checkPlan } from '../../../../src/model/check/index.ts';
import type { Options, ResolvedOptions } from '../../../../src/model/options.ts';
import type { Snapshot } from '../../../../src/model/snapshot.ts';
import { upgradeClaim } from '../../../../src/model/upgrade/plan.ts';
import { createEngine } from '../../../../src/solver/core/highs.ts';
import { allFeatures } from '../../../generate/all-features.ts';
import { TYPE } from '../../../generate/bill.ts';
import { compareEndState } from '../brute-force-end-state.ts';
import { planOf } from '../planned.ts';

const engine = createEngine(loadHighs);
const node = (name: string, cpu: number, pricePerHour: number) => ({
  name,
  pricePerHour,
  allocatable: { cpu },
});
const waiting = (cpu: number) => ({ name: 'waiting', requests: { cpu }, replicas: {}, pending: 1 });
const KEEP: Options = { keepRoom: true, keepSpread: false, workLimit: 100_000 };

/** Both nodes are nearly full, and a type of the same size costs a fifth less. */
const FULL: Snapshot = {
  nodes: [node('n1', 16, 10), node('n2', 16, 10)],
  workloads: [{ name: 'web', requests: { cpu: 5 }, replicas: { n1: 3, n2: 3 } }, waiting(2)],
};
const openable = [{ name: 'cheap', count: 2, pricePerHour: 8, allocatable: { cpu: 16 } }];

test.each(['auto', 'search', 'heuristic', 'exact'] as const)(
  '%s does not raise the bill for a pending pod, and claims no proof',
  async (strategy) => {
    const plan = await planOf(FULL, { ...KEEP, openable, strategy }, engine);
    expect(plan).toMatchObject({ status: 'feasible', slots: [], bill: { whole: { saved: '0' } } });
    expect(plan.binding).toContain('keepRoom');
  },
);

test('a strategy that ignores the reserve does not raise the bill for its spare nodes', async () => {
  const { snapshot, options } = allFeatures(201_624, 'tiny');
  const { bill } = await planOf(snapshot, { ...options, strategy: 'exact' }, engine);
  expect(Number(bill?.whole?.saved)).toBeGreaterThanOrEqual(0);
});

test('the spare node is the one that adds least to the bill, not the one with the lowest list price', async () => {
  const labels = { [TYPE]: 'm5.2xlarge' };
  const snapshot: Snapshot = {
    nodes: [node('used', 4, 1), node('cheap', 4, 2), { ...node('reserved', 4, 3), labels }],
    workloads: [{ name: 'web', requests: { cpu: 3 }, replicas: { used: 1 } }],
    commitments: [{ instanceType: 'm5.2xlarge', count: 1, pricePerHour: 2 }],
  };
  const plan = await planOf(snapshot, { reserve: { rollouts: true } }, engine);
  expect(plan).toMatchObject({ bill: { after: '3' }, reserve: { nodes: [{ node: 'reserved' }] } });
  expect((await compareEndState(100_998, engine)).faults).toEqual([]);
});

test('a pending pod shares a new node instead of holding an old one', async () => {
  const larger = [{ ...openable[0], allocatable: { cpu: 17 } }];
  const plan = await planOf(FULL, { ...KEEP, openable: larger }, engine);
  expect(plan).toMatchObject({ status: 'optimal', bill: { after: '16' }, room: { nodes: [], unplaced: [] } });
});

/** One move frees the node that the pod needs. */
const HOLDING: Snapshot = {
  nodes: [node('n1', 8, 5), node('n2', 8, 5)],
  workloads: [
    ...['n1', 'n2'].map((name) => ({ name, requests: { cpu: 2 }, replicas: { [name]: 1 } })),
    waiting(8),
  ],
};

test('the objective and its proof count a held node', async () => {
  const plan = await planOf(HOLDING, { ...KEEP, objective: { kind: 'weighted', alpha: 1 } }, engine);
  expect(plan).toMatchObject({ status: 'optimal', objective: { moves: 1, levels: [{ value: '12' }] } });
});

test('the minimum saving holds for the bill with held nodes, in solver and checker', async () => {
  const plan = await planOf(HOLDING, { ...KEEP, minimumSaving: { plan: '1%' } }, engine);
  expect(plan.slots).toEqual([]);
  const { slots, room } = await planOf(HOLDING, KEEP, engine);
  const { violations } = checkPlan(HOLDING, plan.options as ResolvedOptions, {
    slots,
    ...(room && { room }),
  });
  expect(violations.map(({ rule }) => rule)).toEqual(['minimum-saving']);
});

test('a plan of an earlier release, whose levels omit held nodes, stays valid', async () => {
  const plan = await planOf(HOLDING, { ...KEEP, objective: { kind: 'weighted', alpha: 1 } }, engine);
  const { whole: _, ...bill } = plan.bill as NonNullable<typeof plan.bill>;
  const objective = {
    ...plan.objective,
    levels: [{ name: 'weighted' as const, value: '7', bound: '7', gap: '0' }],
  };
  const violationsIn = (solverVersion: string) =>
    checkPlan(
      HOLDING,
      plan.options as ResolvedOptions,
      upgradeClaim({ ...plan, bill, objective, solverVersion }),
    ).violations;
  expect(violationsIn('0.2.0+0')).toEqual([]);
  expect(violationsIn('0.15.0+0')).not.toEqual([]);
});

test('only the replicas in the way of a pending pod leave its node', async () => {
  const snapshot: Snapshot = {
    nodes: [node('n1', 20, 5), node('n2', 40, 6)],
    workloads: [
      { name: 'web', requests: { cpu: 1 }, replicas: { n1: 14 } },
      { name: 'db', requests: { cpu: 25 }, replicas: { n2: 1 } },
      waiting(9),
    ],
  };
  const nodes = [{ ...snapshot.nodes[0], labels: { fast: 'true' } }, snapshot.nodes[1]];
  const workloads = snapshot.workloads.with(2, { ...waiting(9), nodeSelector: { fast: 'true' } });
  const plan = await planOf({ nodes, workloads }, KEEP, engine);
  expect(plan).toMatchObject({ objective: { moves: 3 }, room: { unplaced: [] } });
});

test('making room takes a node that a reservation already pays for', async () => {
  const labels = (type: string) => ({ [TYPE]: type });
  const snapshot: Snapshot = {
    nodes: [{ ...node('n1', 8, 4), labels: labels('m5.2xlarge') }],
    workloads: [{ name: 'web', requests: { cpu: 6 }, replicas: { n1: 1 } }, waiting(6)],
    commitments: [{ instanceType: 'm5.2xlarge', count: 2, pricePerHour: 2 }],
  };
  const pools = Object.entries({ 'c6a.2xlarge': 3, 'm5.2xlarge': 4 }).map(([type, pricePerHour]) => ({
    ...{ name: type.slice(0, 2), count: 2, pricePerHour },
    ...{ allocatable: { cpu: 8 }, labels: labels(type) },
  }));
  const plan = await planOf(snapshot, { makeRoom: true, openable: pools });
  expect(plan).toMatchObject({ status: 'optimal', opened: [{ node: 'm5-new-1' }], bill: { saved: '0' } });
});

test('making room on shared cards starts every pod, however low the work limit', async () => {
  const share = (amount: number) => ({ 'example.com/gpu-memory': amount });
  const names = Array.from({ length: 30 }, (_, n) => `n${n}`);
  const snapshot: Snapshot = {
    nodes: names.map((name) => ({
      name,
      pricePerHour: 4,
      allocatable: share(192),
      devices: { count: 8, capacity: share(24) },
    })),
    workloads: [
      ...names.map((name, n) => ({
        name,
        requests: share(6 + (n % 5)),
        replicas: Array.from({ length: 8 }, (_, device) => ({ node: name, device })),
      })),
      { name: 'large', requests: share(22), replicas: {}, pending: 30 },
    ],
  };
  expect((await planOf(snapshot, { makeRoom: true, workLimit: 1000 })).room?.unplaced).toEqual([]);
});

/** The waiting pod fits only on the large node, which could take the pods of all others. */
const LARGE: Snapshot = {
  nodes: [node('large', 8, 1), ...['a', 'b', 'c'].map((name) => node(name, 4, 1))],
  workloads: [
    { name: 'small', requests: { cpu: 1 }, replicas: { large: 1, a: 1 } },
    { name: 'web', requests: { cpu: 3 }, replicas: { b: 1, c: 1 } },
    waiting(6),
  ],
};

test.each([{ drain: { nodes: ['a'] } }, { repair: true }])(
  "a saving beside %j takes no pending pod's place",
  async (goal) => {
    const plan = await planOf(LARGE, { ...KEEP, ...goal, workLimit: 20_000 }, engine);
    expect([plan.room?.unplaced, plan.slots.flatMap(({ emptied }) => emptied)]).toEqual([[], ['a']]);
  },
);

test("a drain that needs a pending pod's place takes it, and empties no further node", async () => {
  const plan = await planOf(LARGE, { ...KEEP, drain: { nodes: ['b', 'c'] }, workLimit: 20_000 }, engine);
  expect([plan.room?.places, plan.slots.flatMap(({ emptied }) => emptied).sort()]).toEqual([[], ['b', 'c']]);
});
