import { expect, test } from 'vitest';
import { loadHighs } from '../../../../server/highs.ts';
import { LATENCY_MODES, type Options } from '../../../../src/model/options.ts';
import { mayArrive } from '../../../../src/model/problem.ts';
import type { Snapshot } from '../../../../src/model/snapshot.ts';
import { createEngine } from '../../../../src/solver/core/highs.ts';
import { rowsOf } from '../../../../src/solver/core/schedule.ts';
import { leastCommunication } from '../../../../src/solver/costs/least-communication.ts';
import { evaluate } from '../../../../src/solver/costs/levels.ts';
import { prepare } from '../../../../src/solver/prepare.ts';
import { runStrategy } from '../../../../src/solver/run/run-strategy.ts';
import { hasLocations } from '../../../../src/solver/selection/fleet.ts';
import { lockedColumns } from '../../../../src/solver/selection/locked-nodes.ts';
import { selectionModel } from '../../../../src/solver/selection/master.ts';
import { PoolProgram } from '../../../../src/solver/selection/pool-program.ts';
import { withReachableLocations } from '../../../../src/solver/selection/reachable.ts';
import { RegionProgram } from '../../../../src/solver/selection/region-program.ts';
import { tiedGroupsOf } from '../../../../src/solver/selection/tied-groups.ts';
import { solve } from '../../../../src/solver/solve.ts';
import { type SolvedStep, solveStep } from '../../../../src/solver/solve-step.ts';
import { scheduleStateOf } from '../../../../src/solver/state/schedule-state.ts';
import { mixedOptions, mixedSnapshot } from '../../../generate/mixed-request.ts';
import { drawShape, type Shape } from '../../../generate/shapes.ts';
import { tinySnapshot } from '../../../generate/tiny-snapshot.ts';
import { tightSnapshot } from '../brute-force-tight.ts';

const FACTOR = process.env['RESTOW_LONG'] ? 20 : 1;
const engine = createEngine(loadHighs);

async function planOf(snapshot: Snapshot, options: Options) {
  const { plan, rejected } = await solve(snapshot, options, engine, 'test');
  expect(rejected).toEqual([]);
  return plan;
}

test.each<[Shape, number, number, number]>([
  ['tied', 32, 600_000, 0.06],
  ['traffic', 16, 300_000, 0.08],
  ['stranded', 24, 600_000, 0.07],
  ['pools', 24, 900_000, 0.04],
])('%s, %i nodes: %i work units prove a gap below %f', async (shape, nodes, workLimit, gap) => {
  const { snapshot, options } = drawShape(shape, nodes, shape === 'stranded' ? 2 : 1);
  const plan = await planOf(snapshot, { ...options, workLimit });
  expect(Number(plan.objective.levels[0].gap)).toBeLessThan(gap);
});

test('a location search that is resumed from stored bytes gives the same plan', async () => {
  const { snapshot } = drawShape('tied', 12, 2);
  const options = { workLimit: 120_000 };
  let step: SolvedStep | undefined;
  while (!step?.isOver)
    step = await solveStep({ snapshot, options }, engine, 'test', step?.state.slice(), 50_000);
  expect(step.solution?.plan).toEqual(await planOf(snapshot, options));
});

test('an empty plan with a large gap says so', async () => {
  const { warnings, slots } = await planOf(drawShape('stranded', 24, 1).snapshot, { workLimit: 1 });
  expect(slots).toEqual([]);
  expect(warnings.map(({ code }) => code)).toContain('no-plan-found');
});

test('a caller and a callee that each keep two zones pay for half of their pairs', async () => {
  const ZONE = 'topology.kubernetes.io/zone';
  const nodes = ['a1', 'a2', 'b1'].map((name) => ({
    name,
    location: name[0],
    labels: { [ZONE]: name[0] },
    pricePerHour: '1',
    allocatable: { cpu: '4' },
  }));
  const workloads = ['web', 'db'].map((name) => ({
    name,
    requests: { cpu: '1' },
    replicas: ['a1', 'b1'].map((node) => ({ name: `${name}-${node}`, node })),
  }));
  const latency = { pairs: [{ from: 'a', to: 'b', microseconds: 1000 }] };
  const snapshot = { nodes, workloads, latency, calls: [{ from: 'web', to: 'db', stress: 1000 }] };
  const { problem } = await prepare(snapshot, { communicationPrice: '1' }, 'test');
  expect(leastCommunication(problem)).toBeGreaterThan(0);
  expect(leastCommunication(problem)).toBe(evaluate(problem, new Int32Array()).communication);
});

test('optimal plans of tiny problems use only reachable locations, and cost at least the programs of their pools', async () => {
  let [restricted, solved] = [0, 0];
  for (let seed = 0; seed < 60 * FACTOR; seed++) {
    const snapshot = seed % 2 ? mixedSnapshot(tinySnapshot(seed), seed) : tinySnapshot(seed);
    const options = {
      ...mixedOptions(snapshot, seed),
      latencyIn: LATENCY_MODES[seed % 3],
      strategy: 'exact' as const,
    };
    const { problem, strategy } = await prepare(snapshot, options, 'test');
    const { schedule } = await runStrategy(problem, strategy, 100_000, engine);
    const reachable = withReachableLocations(problem);
    restricted += Number(reachable !== problem);
    for (const [group, target] of rowsOf(schedule))
      expect(mayArrive(reachable, group, target), `seed ${seed}`).toBe(true);
    if (problem.surcharge > 0 || problem.commitments) continue;
    const { fleet, pools } = selectionModel(problem);
    const { price, moves } = evaluate(problem, schedule);
    const cost = price + problem.alpha * moves;
    let least = 0;
    for (const { mip, unit } of pools.map((pool) => new PoolProgram(fleet, pool, cost, 10_000))) {
      least +=
        unit *
        (await engine.solve(mip, { nodes: 500, callbacks: 500, heapBytes: 2 ** 27, nonZeros: 10_000 })).bound;
      solved += 1;
    }
    expect(least, `seed ${seed}`).toBeLessThanOrEqual(cost + 1e-6);
  }
  expect(Math.min(restricted, solved)).toBeGreaterThan(2);
});

/** One single-replica workload for each [node, cpu, memory]. */
function podsOn(pods: [string, number, number][]) {
  return pods.map(([node, cpu, memory], i) => ({
    name: `w${i}`,
    requests: { cpu, memory },
    replicas: { [node]: 1 },
  }));
}

async function lockedNodesOf(snapshot: Snapshot) {
  const { problem } = await prepare(snapshot, {}, 'test');
  const { fleet } = selectionModel(problem);
  return lockedColumns(fleet).map((c) => problem.nodeNames[fleet.columns[c].nodes[0]]);
}

/** Two compute nodes that are out of memory and two memory nodes that are out of CPU. Three would hold everything. */
function strandedCluster(spareMemory: number, seedPod: string): Snapshot {
  const node = (name: string, cpu: number, memory: number) => ({
    name,
    pricePerHour: '1',
    allocatable: { cpu, memory },
  });
  const heavyIn = (name: string, sizes: number[]) =>
    sizes.map((size): [string, number, number] =>
      name[0] === 'c' ? [name, size, 4 * size] : [name, 4 * size, size],
    );
  const sizes = [2, 2, 2, 4, 4, 4, 4, 4, 4, 4, 4, 4, 4, 4];
  const names = ['c1', 'c2', 'm1', 'm2'];
  const extra = (name: string) => Number(name === seedPod);
  return {
    nodes: names.map((name) =>
      name[0] === 'c'
        ? node(name, 400, 200 + extra(name) + (name === 'c1' ? spareMemory : 0))
        : node(name, 200 + 2 * extra(name), 400),
    ),
    workloads: podsOn([...names.flatMap((name) => heavyIn(name, sizes)), [seedPod, 2, 1]]),
  };
}

test('a cluster in which no pod fits anywhere is proved optimal as it is', async () => {
  const snapshot = strandedCluster(0, 'm1');
  expect(await lockedNodesOf(snapshot)).toEqual(['c1', 'c2', 'm1', 'm2']);
  const plan = await planOf(snapshot, {});
  expect([plan.slots, plan.objective.levels[0].gap]).toEqual([[], '0']);
});

test('room for one small pod unlocks nothing if that pod frees no other resource', async () => {
  expect(await lockedNodesOf(strandedCluster(1, 'c2'))).toHaveLength(4);
});

test('room for one small pod unlocks a cluster step by step', async () => {
  const snapshot = strandedCluster(1, 'm1');
  expect(await lockedNodesOf(snapshot)).toEqual([]);
  const plan = await planOf(snapshot, { workLimit: 300_000 });
  expect(Number(plan.cost.saved)).toBeGreaterThanOrEqual(1);
});

test('capacity that no request can use is not in the bound', async () => {
  // Two nodes have 7,580m for 7,510m of requests, but hold only 74 pods of 100m. The small pod hides that divisor.
  const nodes = ['a', 'b', 'c'].map((name) => ({ name, pricePerHour: '1', allocatable: { cpu: '3790m' } }));
  const workloads = [
    { name: 'web', requests: { cpu: '100m' }, replicas: { a: 25, b: 25, c: 25 } },
    { name: 'agent', requests: { cpu: '10m' }, replicas: { a: 1 } },
  ];
  const plan = await planOf({ nodes, workloads }, { workLimit: 100_000 });
  expect([plan.slots, plan.objective.levels[0].gap]).toEqual([[], '0']);
});

test('a tied group that fits no other region keeps its node in the bound', async () => {
  // The two cheap nodes could hold everything together, but they are too far apart for the group.
  const nodes = [
    { name: 'home', location: 'x', pricePerHour: '9', allocatable: { cpu: 200 } },
    ...['y', 'z'].map((name) => ({ name, location: name, pricePerHour: '1', allocatable: { cpu: 120 } })),
  ];
  const workloads = [
    ...['web', 'db'].map((name) => ({ name, requests: { cpu: 1 }, replicas: { home: 80 } })),
    ...['y', 'z'].map((name) => ({ name, requests: { cpu: 1 }, replicas: { [name]: 1 }, movable: false })),
  ];
  const spread = ['u', 'v', 'w'].map((name) => ({
    name,
    location: 'x',
    pricePerHour: '9',
    allocatable: { cpu: 1 },
  }));
  const pairs = ['xy', 'xz', 'yz'].map(([from, to]) => ({ from, to, microseconds: 50_000 }));
  const calls = [{ from: 'web', to: 'db', maxLatencyMicroseconds: 5000 }];
  const plan = await planOf({ nodes: [...nodes, ...spread], workloads, latency: { pairs }, calls }, {});
  expect([plan.slots, plan.objective.levels[0].gap]).toEqual([[], '0']);
  expect(plan.work).toBeLessThan(1_000_000);
});

test('optimal plans of full clusters empty no locked node, and cost at least the program of their regions', async () => {
  let [locked, solved] = [0, 0];
  for (let seed = 0; seed < 150 * FACTOR; seed++) {
    const snapshot = tightSnapshot(seed);
    const options = { latencyIn: LATENCY_MODES[seed % 3], strategy: 'exact' as const };
    const { problem, strategy } = await prepare(snapshot, options, 'test');
    const { schedule } = await runStrategy(problem, strategy, 100_000, engine);
    const { fleet, fixedCuts } = selectionModel(problem);
    const { hosted } = scheduleStateOf(problem, rowsOf(schedule), problem.maxSlots);
    for (const c of lockedColumns(fleet)) {
      expect(hosted[fleet.columns[c].nodes[0]], `seed ${seed}`).toBeGreaterThan(0);
      locked += 1;
    }
    const tied = tiedGroupsOf(problem);
    if (schedule.length === 0 || tied.length === 0 || !hasLocations(problem)) continue;
    const { mip, unit } = new RegionProgram(fleet, tied, fixedCuts, 10_000);
    const { bound } = await engine.solve(mip, {
      nodes: 500,
      callbacks: 500,
      heapBytes: 2 ** 27,
      nonZeros: 10_000,
    });
    const { price, moves, slots } = evaluate(problem, schedule);
    expect(unit * bound, `seed ${seed}`).toBeLessThanOrEqual(price + problem.alpha * (moves + slots) + 1e-6);
    solved += 1;
  }
  expect(Math.min(locked, solved)).toBeGreaterThan(0);
});
