import { expect, test } from 'vitest';
import { LATENCY_MODES, type Options } from '../../src/model/options.ts';
import { mayArrive } from '../../src/model/problem.ts';
import type { Snapshot } from '../../src/model/snapshot.ts';
import { createEngine, loadHighsNode } from '../../src/solver/highs.ts';
import { leastCommunication } from '../../src/solver/least-communication.ts';
import { evaluate } from '../../src/solver/levels.ts';
import { runStrategy } from '../../src/solver/run-strategy.ts';
import { rowsOf } from '../../src/solver/schedule.ts';
import { selectionModel } from '../../src/solver/selection/master.ts';
import { PoolProgram } from '../../src/solver/selection/pool-program.ts';
import { withReachableLocations } from '../../src/solver/selection/reachable.ts';
import { prepare, solve } from '../../src/solver/solve.ts';
import { type SolvedStep, solveStep } from '../../src/solver/solve-step.ts';
import { mixedOptions, mixedSnapshot } from '../generate/mixed-question.ts';
import { drawShape, type Shape } from '../generate/shapes.ts';
import { tinySnapshot } from '../generate/tiny-snapshot.ts';

const FACTOR = process.env['RESTOW_LONG'] ? 20 : 1;
const engine = createEngine(loadHighsNode);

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
