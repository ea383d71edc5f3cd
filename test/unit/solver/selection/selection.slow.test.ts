import { expect, test } from 'vitest';
import { loadHighs } from '../../../../server/highs.ts';
import type { Options } from '../../../../src/model/options.ts';
import type { Problem, Schedule } from '../../../../src/model/problem.ts';
import type { Snapshot } from '../../../../src/model/snapshot.ts';
import { complete } from '../../../../src/model/values/steps.ts';
import { createEngine } from '../../../../src/solver/core/highs.ts';
import { rowsOf } from '../../../../src/solver/core/schedule.ts';
import { evaluate } from '../../../../src/solver/costs/levels.ts';
import { applyRows, initialProgress, priceOf } from '../../../../src/solver/costs/progress.ts';
import { prepare } from '../../../../src/solver/prepare.ts';
import { runStrategy } from '../../../../src/solver/run/run-strategy.ts';
import { selectNodes } from '../../../../src/solver/selection/branch-and-bound.ts';
import { DualSimplex } from '../../../../src/solver/selection/dual-simplex.ts';
import { evenOutZones } from '../../../../src/solver/selection/even-zones.ts';
import { activity, type Inequality } from '../../../../src/solver/selection/inequality.ts';
import { Master, selectionModel } from '../../../../src/solver/selection/master.ts';
import { countsOf } from '../../../../src/solver/selection/node-choice.ts';
import { catalogOf, drawFleet, fleetSnapshot, machineTypes } from '../../../generate/fleet.ts';
import { largerSnapshot } from '../../../generate/larger-snapshot.ts';
import { mixedOptions, mixedSnapshot } from '../../../generate/mixed-request.ts';
import { random } from '../../../generate/random.ts';
import { tinySnapshot } from '../../../generate/tiny-snapshot.ts';

const FACTOR = process.env['RESTOW_LONG'] ? 15 : 1;
const engine = createEngine(loadHighs);

test('the dual simplex agrees with HiGHS, also after rows are added and bounds change', async () => {
  const outcomes = { optimal: 0, infeasible: 0 };
  for (let seed = 0; seed < 40 * FACTOR; seed++) {
    const draws = random(seed);
    const columns = draws.int(3, 12);
    const line = (low: number, high: number) =>
      Float64Array.from({ length: columns }, () => draws.int(low, high));
    const cost = line(0, 5);
    const simplex = new DualSimplex(cost, line(0, 0), line(1, 3));
    const values: number[] = [];
    for (let rows = 1; rows <= 5; rows++) {
      const row = line(-2, 4);
      values.push(...row);
      simplex.addRow(row, draws.int(0, 8), draws.int(8, 20));
      simplex.upper[draws.int(0, columns - 1)] = draws.int(0, 3);
      const [lower, upper] = [Float64Array.from(simplex.lower), Float64Array.from(simplex.upper)];
      const { status, objective } = await engine.solve(
        {
          ...{ columns, rows, cost, integer: new Uint8Array(columns) },
          ...{ lower: lower.slice(0, columns), upper: upper.slice(0, columns) },
          ...{ rowLower: lower.slice(columns), rowUpper: upper.slice(columns) },
          rowStart: Int32Array.from({ length: rows + 1 }, (_, i) => i * columns),
          index: Int32Array.from(values, (_, at) => at % columns),
          value: Float64Array.from(values),
        },
        { nodes: 1, callbacks: 10, heapBytes: 2 ** 27, nonZeros: 1000 },
      );
      expect(simplex.solve(1000)).toBe(status);
      outcomes[objective === null ? 'infeasible' : 'optimal'] += 1;
      if (objective === null) expect(simplex.bound()).toBeGreaterThan(1000);
      else expect(simplex.bound()).toBeCloseTo(objective, 6);
    }
  }
  expect(Math.min(outcomes.optimal, outcomes.infeasible)).toBeGreaterThan(10);
});

/** A plan's bound is capped at its value, so only this sees a bound that is too high. @returns Benders cuts checked */
function expectRelaxation(problem: Problem, schedule: Schedule, label: string): number {
  const model = selectionModel(problem);
  const learned: Inequality[] = [];
  const { bound } = complete(
    selectNodes(new Master(model, { alpha: problem.alpha }, learned), 2 ** 53, 30_000),
  );
  const end = initialProgress(problem);
  applyRows(problem, end, rowsOf(schedule));
  const { moves, slots } = evaluate(problem, schedule);
  expect(bound, label).toBeLessThanOrEqual(priceOf(problem, end.hosted) + problem.alpha * (moves + slots));
  const point = [...countsOf(model.fleet, (node) => end.hosted[node] > 0), moves, slots];
  for (const cut of [...model.fixedCuts, ...learned])
    expect(activity(cut, point), label).toBeGreaterThanOrEqual(cut.least);
  return learned.length;
}

const mixed = (drawn: Snapshot, seed: number, strategy: Options['strategy']): [Snapshot, Options] => {
  const snapshot = mixedSnapshot(drawn, seed);
  return [snapshot, { ...mixedOptions(snapshot, seed), strategy }];
};

test.each<[string, number, (seed: number) => [Snapshot, Options]]>([
  ['tiny problems with all rules', 250, (seed) => mixed(tinySnapshot(seed), seed, 'exact')],
  ['larger problems with all rules', 60, (seed) => mixed(largerSnapshot(seed), seed, 'search')],
  [
    'small fleets with zone rules',
    20,
    (seed) => [fleetSnapshot(drawFleet(7, seed, { hasRules: true, cores: [2, 4] })), { strategy: 'search' }],
  ],
])(
  '%s: plans of other strategies satisfy every cut and the bound',
  async (_, count, draw) => {
    let cuts = 0;
    for (let seed = 0; seed < count * FACTOR; seed++) {
      const { problem, strategy } = await prepare(...draw(seed), 'test');
      const { schedule } = await runStrategy(problem, strategy, 100_000, engine);
      if (schedule.length > 0) cuts += expectRelaxation(problem, schedule, `seed ${seed}`);
    }
    expect(cuts).toBeGreaterThan(5);
  },
  600_000,
);

test('without work for branching, the rounded relaxation is the choice', async () => {
  const { problem } = await prepare(fleetSnapshot(drawFleet(40, 1)), {}, 'test');
  const model = selectionModel(problem);
  const { point = [] } = complete(selectNodes(new Master(model, { alpha: problem.alpha }, []), 2 ** 53, 0));
  expect(point.filter((count) => count === 0).length).toBeGreaterThan(10);
  for (const cut of model.fixedCuts) expect(activity(cut, point)).toBeGreaterThanOrEqual(cut.least);
});

test.each([5, 10, 11])('one dive beats the rounded relaxation on fleet %i', async (seed) => {
  const snapshot = fleetSnapshot(drawFleet(40, seed, { hasRules: true, cores: [4, 8] }));
  const types = machineTypes(1).filter(({ room }) => room[0] < 8000);
  const { problem } = await prepare(snapshot, { openable: catalogOf(types, 20) }, 'test');
  const { alpha } = problem;
  const model = selectionModel(problem);
  const cuts: Inequality[] = [];
  complete(new Master(model, { alpha }, cuts).relax());
  const least = model.fleet.columns.map((column) => column.least);
  const restrictions = { least, margin: () => 0, cuts: [], learnsCuts: false };
  const [rounded, dived] = [0, 1].map((work) => {
    const master = new Master(model, { alpha, restrictions }, cuts);
    return master.priceOf(complete(selectNodes(master, 2 ** 53, work)).point as number[]);
  });
  expect(dived).toBeLessThan(0.96 * rounded);
});

test.each([
  [[2, 2, 2], { a: 2, b: 2, c: 2 }],
  [[3, 2, 1], { a: 3, b: 2, c: 1 }],
])('new nodes are dealt out like the requests %j', async (replicas, expected) => {
  const zones = ['a', 'b', 'c'];
  const inZone = (zone: string) => ({ location: zone, labels: { 'topology.kubernetes.io/zone': zone } });
  const snapshot = {
    nodes: zones.map((zone) => ({ name: zone, pricePerHour: 9, allocatable: { cpu: 8 }, ...inZone(zone) })),
    workloads: [
      { name: 'web', requests: { cpu: '100m' }, replicas: { a: 1, b: 1 } },
      ...zones.flatMap((zone, z) =>
        Array.from({ length: replicas[z] }, (_, i) => ({
          name: `${zone}${i}`,
          requests: { cpu: '1800m' },
          replicas: { [zone]: 1 },
        })),
      ),
    ],
  };
  const openable = zones.map((zone) => ({
    name: `small-${zone}`,
    count: 6,
    pricePerHour: 1,
    allocatable: { cpu: 2 },
    ...inZone(zone),
  }));
  const { problem } = await prepare(snapshot, { openable }, 'test');
  const model = selectionModel(problem);
  const names = model.fleet.columns.map(({ nodes }) => problem.nodeNames[nodes[0]]);
  const point = [...names.map((name) => (name === 'small-c-new-1' ? 6 : 0)), 0, 0];
  evenOutZones(model, [], point);
  const opened = zones.map((zone) => [zone, point[names.indexOf(`small-${zone}-new-1`)]]);
  expect(Object.fromEntries(opened)).toEqual(expected);
});
