import { expect, test } from 'vitest';
import { report } from '../../../../client/library.ts';
import { loadHighs } from '../../../../server/highs.ts';
import { DEFAULT_WORK_LIMIT, type Options } from '../../../../src/model/options.ts';
import type { Snapshot } from '../../../../src/model/snapshot.ts';
import { PHASES } from '../../../../src/solver/auto/phases.ts';
import { pipelineOf } from '../../../../src/solver/auto/pipeline.ts';
import { checked } from '../../../../src/solver/checked.ts';
import { createEngine } from '../../../../src/solver/core/highs.ts';
import { prepare } from '../../../../src/solver/prepare.ts';
import { runStrategy } from '../../../../src/solver/run/run-strategy.ts';
import { draft, solve } from '../../../../src/solver/solve.ts';
import { solveStep } from '../../../../src/solver/solve-step.ts';
import { drawFleet, fleetSnapshot } from '../../../generate/fleet.ts';

const engine = createEngine(loadHighs);
const reserve = { rollouts: true, nodeLoss: true };
const dear = { name: 'dear', count: 2, pricePerHour: 50, allocatable: { cpu: 8, memory: '32Gi' } };
const spot = { ...dear, name: 'spot', capacityType: 'spot' as const };

/** One pair of replicas must restart to move. */
function cluster(nodes: number, seed: number): Snapshot {
  const { workloads, ...rest } = fleetSnapshot(drawFleet(nodes, seed, { hasRules: true }));
  const pair = workloads.find(({ replicas }) => replicas.length === 2);
  const restarting = { mode: 'recreate', restartGroup: 'pair' } as const;
  return { ...rest, workloads: workloads.map((each) => (each === pair ? { ...each, ...restarting } : each)) };
}

test.each<[string, Options, Options]>([
  ['new nodes', {}, { openable: [dear] }],
  ['restarts', {}, { restarts: 'replicated' }],
  ['downtime', {}, { allowRecreate: true }],
  ['restarts beside new nodes', { openable: [dear] }, { restarts: 'replicated' }],
  ['spot nodes', { openable: [dear] }, { openable: [dear, spot] }],
])('the plan without %s is the floor, however poor the search with them', async (_, less, more) => {
  const snapshot = cluster(8, 1);
  const [restricted, whole] = await Promise.all(
    [less, { ...less, ...more }].map((options) => prepare(snapshot, { reserve, ...options }, 'test')),
  );
  const strategy = pipelineOf(
    PHASES.filter(({ name }) => ['bound', 'relax', 'pack', 'floor'].includes(name)).map((phase) => ({
      ...phase,
      share: (context, state) =>
        context.problem === whole.problem && phase.name !== 'floor' ? 0 : phase.share(context, state),
    })),
  );
  const valueOf = async (prepared: typeof whole, workLimit = DEFAULT_WORK_LIMIT): Promise<number> => {
    const run = await runStrategy(prepared.problem, strategy, workLimit, engine);
    const { plan, rejected } = checked(snapshot, prepared.resolved, strategy, draft(prepared, run));
    expect(rejected).toEqual([]);
    return Number(plan.cost.after);
  };
  const floor = await valueOf(restricted);
  expect(await valueOf(whole, 1)).toBeGreaterThan(floor);
  expect(await valueOf(whole)).toBeLessThanOrEqual(floor);
});

test('a restricted request is the request that a user would make', async () => {
  const snapshot = cluster(8, 1);
  const digestOf = async (options: Options) =>
    (await prepare(snapshot, { reserve, ...options }, 'test')).identity.questionDigest;
  const options: Options = { reserve, openable: [dear], restarts: 'replicated', workLimit: 5000 };
  const { restricted = [] } = (await prepare(snapshot, options, 'test')).problem;
  expect(await Promise.all(restricted.map(({ digest }) => digest()))).toEqual([
    await digestOf({ openable: [dear] }),
    await digestOf({ restarts: 'replicated' }),
  ]);
});

test('the floor of allowRecreate restarts the replicated workloads, whether or not it names them', async () => {
  const { workloads, ...rest } = cluster(8, 1);
  const single = workloads.findLast(({ replicas, movable }) => replicas.length > 2 && movable !== false);
  const snapshot = {
    ...rest,
    workloads: workloads.map((each) => (each === single ? { ...each, mode: 'recreate' as const } : each)),
  };
  const prepared = (options: Options) => prepare(snapshot, { reserve, ...options }, 'test');
  const { questionDigest } = (await prepared({ restarts: 'replicated' })).identity;
  for (const options of [{}, { restarts: 'replicated' as const }]) {
    const { restricted = [] } = (await prepared({ ...options, allowRecreate: true })).problem;
    expect(await Promise.all(restricted.map(({ digest }) => digest()))).toEqual([questionDigest]);
  }
});

test('a plan has the same bytes whether its floor is known, searched, or searched in stored steps', async () => {
  const snapshot = cluster(30, 2);
  const options: Options = { reserve, restarts: 'replicated' };
  // The solver's version is part of the key under which a result is remembered.
  const planOf = async (version: string, asked = options) =>
    (await solve(snapshot, asked, engine, version)).plan;
  const searched = await planOf('searched');
  const restricted = await planOf('known', { reserve });
  const known = await planOf('known');
  let step = await solveStep({ snapshot, options }, engine, 'stepped');
  while (!step.isOver) step = await solveStep({ snapshot, options }, engine, 'stepped', step.state, 170_000);
  const { questionDigest, solverVersion } = searched;
  for (const plan of [known, step.solution?.plan])
    expect({ ...plan, questionDigest, solverVersion }).toEqual(searched);
  expect(searched.work).toBeGreaterThan(restricted.work + 100_000);
});

test('a catalog makes a repair no dearer', async () => {
  const zones = ['us-east-1a', 'us-east-1b', 'us-east-1c'];
  const nodes = ['x1', 'x2', 'y1', 'y2', 'z1', 'z2'].map((name, n) => {
    const location = zones[n >> 1];
    const labels = {
      'node.kubernetes.io/instance-type': 'm5.xlarge',
      'topology.kubernetes.io/region': 'us-east-1',
      'topology.kubernetes.io/zone': location,
      pool: 'main',
      ...(['x1', 'y1'].includes(name) && { disk: 'ssd' }),
    };
    return { name, location, labels, pricePerHour: 0.192, allocatable: { cpu: 4, memory: '16Gi' } };
  });
  const requests = (cpu: number) => ({ requests: { cpu, memory: '1Gi' } });
  const workloads = [
    { name: 'web', ...requests(1), replicas: { x1: 1, y1: 1, z1: 1 } },
    { name: 'cart', ...requests(1), replicas: { x2: 2 } },
    { name: 'cache', ...requests(0.5), replicas: { y2: 1 }, nodeSelector: { disk: 'ssd' } },
    { name: 'db', ...requests(1), replicas: { x1: 1, y2: 1, z2: 1 }, mode: 'recreate', restartGroup: 'db' },
    { name: 'mail', ...requests(0.5), replicas: { z2: 1 }, priority: -20 },
    { name: 'batch', ...requests(3.5), replicas: {}, pending: 1 },
  ];
  const calls = [
    { from: 'web', to: 'cart', stress: '200k' },
    { from: 'mail', to: 'cache', maxLatencyMicroseconds: 600, stress: '1k' },
  ];
  const pairs = zones.flatMap((from, i) =>
    zones.slice(i + 1).map((to) => ({ from, to, microseconds: 1200 })),
  );
  const snapshot = { nodes, workloads, calls, latency: { pairs } } as Snapshot;
  const billWith = async (catalog: boolean) => {
    const { plan } = await report(
      snapshot,
      { repair: true, reserve: { zoneLoss: true }, steps: ['none'] },
      { catalog },
    );
    return Number(plan.bill.after);
  };
  expect(await billWith(true)).toBeLessThanOrEqual(await billWith(false));
});
