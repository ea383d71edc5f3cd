/** A part of the cluster that can save nothing leaves the others' saving alone, apart from the search's noise. */

import { expect, test } from 'vitest';
import { loadHighs } from '../../../../server/highs.ts';
import { defaultAlpha, type Options, resolveOptions } from '../../../../src/model/options.ts';
import type { Snapshot, Workload } from '../../../../src/model/snapshot.ts';
import { toProblem } from '../../../../src/model/to-problem.ts';
import { complete } from '../../../../src/model/values/steps.ts';
import { replicasOf } from '../../../../src/solver/auto/packing/replicas.ts';
import { createEngine } from '../../../../src/solver/core/highs.ts';
import { EMPTY_SCHEDULE } from '../../../../src/solver/core/schedule.ts';
import { sum } from '../../../../src/solver/core/sum.ts';
import { relaxationBounds } from '../../../../src/solver/costs/levels.ts';
import { scoreOf } from '../../../../src/solver/objective/objective.ts';
import { selectAmongCases } from '../../../../src/solver/selection/branch-and-bound.ts';
import {
  Master,
  relaxedModel,
  type SelectionModel,
  selectionModel,
} from '../../../../src/solver/selection/master.ts';
import { solve } from '../../../../src/solver/solve.ts';
import { besideDearPools, withPools } from '../../../generate/dear-pools.ts';
import { catalogOf, drawFleet, fleetSnapshot, machineTypes } from '../../../generate/fleet.ts';
import { largerSnapshot } from '../../../generate/larger-snapshot.ts';
import { drawnReserve, mixedOptions, mixedSnapshot } from '../../../generate/mixed-request.ts';
import { random } from '../../../generate/random.ts';
import { range } from '../../../generate/zoned-regions.ts';
import { valuesOf } from '../brute-force-compare.ts';
import { reservedOptimum } from '../brute-force-reserve.ts';
import { faultsOf } from '../cold-start.ts';

const FACTOR = process.env['RESTOW_LONG'] ? 10 : 1;
const engine = createEngine(loadHighs);
const reserve = { rollouts: true, nodeLoss: true };

const fleetOf = (nodes: number, seed: number): Snapshot =>
  fleetSnapshot(drawFleet(nodes, seed, { hasRules: true }));
const isDear = (name: string): boolean => name.startsWith('dear');
const modelOf = (snapshot: Snapshot, options: Options): SelectionModel =>
  selectionModel(toProblem(snapshot, resolveOptions(snapshot, options)));

async function planOf(snapshot: Snapshot, options: Options) {
  const solution = await solve(snapshot, options, engine, 'test');
  expect(faultsOf(solution)).toEqual([]);
  return solution.plan;
}

test('expensive pools change neither the price of a move nor the scales of the search', () => {
  for (const seed of range(12 * FACTOR)) {
    const snapshot = fleetOf(12 + (seed % 20), seed);
    const beside = besideDearPools(snapshot, seed);
    const options = { reserve, ...(seed % 3 === 0 && { openable: catalogOf(machineTypes(1), 2) }) };
    const [alone, joined] = [snapshot, beside].map((one) => {
      const { fleet, settled = [], lossCases } = modelOf(one, options);
      const { nodeNames, resourceNames, resourceUnit } = fleet.problem;
      const nameOf = (c: number): string => nodeNames[fleet.columns[c].nodes[0]];
      const cpu = resourceNames.indexOf('cpu');
      return {
        alpha: defaultAlpha(one),
        meanCpu: (Number(resourceUnit[cpu]) / replicasOf(fleet.problem).weight[cpu]).toPrecision(9),
        largest: lossCases[0].largest.map(nameOf).sort(),
        settled: [...settled].map(nameOf).sort(),
      };
    });
    const dear = beside.nodes.map(({ name }) => name).filter(isDear);
    expect(joined, `seed ${seed}`).toEqual({ ...alone, settled: dear.sort() });
  }
});

test('fleets beside expensive pools keep their saving', { timeout: 600_000 }, async () => {
  // Plans of nearly equal value can differ much in their bill, so the saving is net of the price of moves.
  const savingOf = async (snapshot: Snapshot): Promise<number> => {
    const { bill, objective } = await planOf(snapshot, { reserve, workLimit: 400_000 });
    return Number(bill?.before) - Number(objective.levels[0].value);
  };
  let [alone, beside] = [0, 0];
  for (const seed of range(4 * FACTOR)) {
    const snapshot = fleetOf(30, 100 + seed);
    const [own, kept] = [await savingOf(snapshot), await savingOf(besideDearPools(snapshot, seed))];
    expect(kept, `seed ${seed}`).toBeGreaterThan(0.8 * own);
    [alone, beside] = [alone + own, beside + kept];
  }
  expect(beside).toBeGreaterThan(0.95 * alone);
});

test.each([
  ['pinned pods', true, false],
  ['a pool that one tolerant workload joins', false, true],
])('a quick choice of nodes does not count on the free room beside %s', (_, isPinned, hasTolerant) => {
  const snapshot = fleetOf(30, 5);
  const pool = { price: 32, cores: 96, gpus: 8, replicas: [1, 1, 1, 1], size: 3 / 4, isTainted: true };
  const [alone, beside] = [snapshot, withPools(snapshot, [{ ...pool, isPinned }], hasTolerant)].map((one) => {
    const model = relaxedModel(modelOf(one, { reserve }), undefined);
    const { problem, columns } = model.fleet;
    const master = new Master(model, { alpha: 0 }, []);
    complete(master.solve());
    const prices = columns.map(({ nodes: [node] }, c) =>
      isDear(problem.nodeNames[node]) ? 0 : problem.price[node] * master.simplex.value[c],
    );
    return sum(prices) * Number(problem.moneyUnit);
  });
  expect(beside).toBeGreaterThan(0.95 * alone);
});

test('hosts that are three times as expensive raise the price of a move only if they serve the same replicas', () => {
  const snapshot = fleetOf(12, 1);
  const price = Number((300 * Number(defaultAlpha(snapshot))).toFixed(4));
  const alphaBeside = (purpose: object): string =>
    defaultAlpha(
      withPools(snapshot, [{ price, cores: 32, replicas: [4, 4, 4], size: 1 / 8, ...purpose }], true),
    );
  for (const purpose of [{ isTainted: true }, { hasSelector: true }, { gpus: 8 }])
    expect(alphaBeside(purpose)).toBe(defaultAlpha(snapshot));
  expect(Number(alphaBeside({}))).toBeGreaterThan(Number(defaultAlpha(snapshot)));
});

/** Five replicas. The reserve exempts `model` on the side nodes, and it may or may not fit on the new node. */
function tinyCluster(seed: number): Snapshot {
  const draws = random(seed);
  const taints = draws.chance(0.5) ? [{ key: 'side', effect: 'NoSchedule' as const }] : [];
  const [size, gpus] = [draws.pick([3, 6, 9]), draws.int(0, 1)];
  const devices = (count: number): Workload['requests'] => (count > 0 ? { 'nvidia.com/gpu': count } : {});
  const sides = range(draws.int(1, 2)).map((n) => ({
    name: `side${n}`,
    pricePerHour: draws.int(5, 30),
    allocatable: { cpu: size + draws.int(0, 2), ...devices(gpus) },
    taints,
  }));
  const general = range(4 - sides.length).map((n) => ({
    name: `n${n}`,
    pricePerHour: draws.int(1, 4),
    allocatable: { cpu: draws.int(4, 7) },
  }));
  const added = {
    name: 'new',
    pricePerHour: draws.int(1, 6),
    allocatable: { cpu: draws.int(2, 12), ...devices(draws.int(0, 1)) },
    billedWhenEmpty: false,
  };
  const tolerations = [{ operator: 'Exists' as const }];
  const small = range(5 - sides.length).map((w) => ({
    name: `w${w}`,
    requests: { cpu: draws.int(1, 2) },
    replicas: { [general[w % general.length].name]: 1 },
    ...(draws.chance(0.3) && { tolerations }),
  }));
  const replicas = Object.fromEntries(sides.map(({ name }) => [name, 1]));
  return {
    nodes: [...general, ...sides, added],
    workloads: [
      ...small,
      { name: 'model', requests: { cpu: size, ...devices(gpus) }, replicas, tolerations },
    ],
  };
}

test('beside side nodes and exempt workloads, no bound is above the optimum', {
  timeout: 600_000,
}, async () => {
  let exempting = 0;
  for (const seed of range(8 * FACTOR)) {
    const snapshot = tinyCluster(seed);
    const options = { reserve: { nodeLoss: true }, objective: { kind: 'weighted', alpha: '0.1' } } as const;
    const optimum = reservedOptimum(snapshot, options);
    const model = modelOf(snapshot, options);
    const { problem } = model.fleet;
    if (problem.isSide && problem.reserve?.shortNodes.size && model.lossCases.length > 0) exempting += 1;
    // The plan of so few replicas gets its bound from other phases too, so the master is also asked directly.
    const { bound } = complete(selectAmongCases(model, { alpha: problem.alpha }, [], Infinity, 100_000));
    const [least] = relaxationBounds(problem, Math.ceil(bound), scoreOf(problem, EMPTY_SCHEDULE));
    expect(BigInt(least) * problem.moneyUnit, `seed ${seed}`).toBeLessThanOrEqual(optimum);
    expect(valuesOf(await planOf(snapshot, options), 'bound')[0], `seed ${seed}`).toBeLessThanOrEqual(
      optimum,
    );
  }
  expect(exempting).toBeGreaterThan(3 * FACTOR);
});

test('beside expensive pools, plans with mixed rules pass the checker', { timeout: 600_000 }, async () => {
  for (const seed of range(8 * FACTOR)) {
    const snapshot = mixedSnapshot(besideDearPools(largerSnapshot(seed), seed), seed);
    const options = { ...mixedOptions(snapshot, seed), reserve: drawnReserve(snapshot, seed) };
    await planOf(snapshot, { ...options, workLimit: 40_000 });
  }
});

test('a small cluster is proved optimal where the loss of a GPU node keeps another', async () => {
  const [gpu, labels] = ['nvidia.com/gpu', { pool: 'gpu' }];
  const nodes = [
    ...[9, 7, 10, 8, 8, 7].map((cpu, n) => ({
      name: `n${n}`,
      pricePerHour: 1 + (n >> 1),
      allocatable: { cpu },
    })),
    { name: 's0', pricePerHour: 28, allocatable: { cpu: 28, [gpu]: 2 }, labels },
    { name: 's1', pricePerHour: 19, allocatable: { cpu: 14, [gpu]: 3 }, labels },
    { name: 'new', pricePerHour: 3, allocatable: { cpu: 11, [gpu]: 1 }, labels, billedWhenEmpty: false },
  ];
  const workloads = [
    ...[1, 1, 2, 1].map((count, n) => ({
      name: `w${n}`,
      requests: { cpu: 1 },
      replicas: { [`n${n}`]: count },
    })),
    ...[7, 5].map((cpu, n) => ({
      name: `model${n}`,
      requests: { cpu, [gpu]: 1 },
      replicas: { [`s${n}`]: 1 },
      nodeSelector: labels,
    })),
  ];
  const objective = { kind: 'weighted', alpha: '0.05' } as const;
  const plan = await planOf(
    { nodes, workloads },
    { objective, reserve: { nodeLoss: true }, workLimit: 100_000 },
  );
  expect(plan.status).toBe('optimal');
});
