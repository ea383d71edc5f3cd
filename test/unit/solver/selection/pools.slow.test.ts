/** Every pool that can shrink is searched in full, whichever of them is the main one. */
import { expect, test } from 'vitest';
import { afterPlainDrain } from '../../../../bench/pools/plain-drain.ts';
import { loadHighs } from '../../../../server/highs.ts';
import { type Options, resolveOptions } from '../../../../src/model/options.ts';
import type { Plan } from '../../../../src/model/plan.ts';
import type { Problem } from '../../../../src/model/problem.ts';
import type { Snapshot } from '../../../../src/model/snapshot.ts';
import { toProblem } from '../../../../src/model/to-problem.ts';
import { createEngine } from '../../../../src/solver/core/highs.ts';
import type { ReservedProblem } from '../../../../src/solver/reserve/scenarios.ts';
import { Simulation } from '../../../../src/solver/reserve/simulation.ts';
import { solve } from '../../../../src/solver/solve.ts';
import { type DearPool, withPools } from '../../../generate/dear-pools.ts';
import { drawFleet, fleetSnapshot } from '../../../generate/fleet.ts';
import { type PoolName, poolCluster } from '../../../generate/pools.ts';
import { range } from '../../../generate/zoned-regions.ts';
import { faultsOf } from '../cold-start.ts';

const engine = createEngine(loadHighs);
const OPTIONS: Options = { reserve: { rollouts: true, nodeLoss: true } };
const FOUR_POOLS: PoolName[] = ['system', 'general', 'memory', 'arm'];

const problemOf = (snapshot: Snapshot, options = OPTIONS): Problem =>
  toProblem(snapshot, resolveOptions(snapshot, options));
const monthly = (hourly: string | number | undefined): number => Math.round(730 * Number(hourly));

async function planOf(snapshot: Snapshot, options = OPTIONS): Promise<Plan> {
  const solution = await solve(snapshot, options, engine, 'test');
  expect(faultsOf(solution)).toEqual([]);
  return solution.plan;
}

test.each<[string, Partial<DearPool>, boolean]>([
  ['tainted hosts with a node to spare', { isTainted: true }, false],
  ['selected hosts with a node to spare', { hasSelector: true }, false],
  ['hosts with a node to spare whose pods fit nowhere else', { cores: 512 }, false],
  [
    'hosts whose free node is the reserve',
    { isTainted: true, hasSelector: true, replicas: [3, 3, 3, 3] },
    true,
  ],
  ['hosts with pinned pods', { isTainted: true, isPinned: true }, true],
  ['GPU nodes with a node to spare', { isTainted: true, gpus: 8 }, true],
])('%s: side nodes or not', (_, differences, isSide) => {
  const pool = { price: 5, cores: 64, replicas: [2, 2, 2, 2], size: 1 / 4, ...differences };
  const problem = problemOf(withPools(fleetSnapshot(drawFleet(12, 1)), [pool]));
  const sides = problem.nodeNames.filter((_, node) => problem.isSide?.[node]);
  expect(sides).toEqual(isSide ? range(4).map((n) => `dear0-${n}`) : []);
});

test.each<[number, PoolName[], number, { saving: number; gap: number }]>([
  [1606, ['system', 'general', 'arm'], 1, { saving: 280, gap: 40 }],
  [1635, ['system', 'general'], 0.8, { saving: 140, gap: 20 }],
  [1639, ['system', 'general'], 0.8, { saving: 140, gap: 10 }],
  [1620, [...FOUR_POOLS, 'gpu'], 0.7, { saving: 1261, gap: 561 }],
  [5148, FOUR_POOLS, 0.8, { saving: 2397, gap: 60 }],
  [3226, FOUR_POOLS, 0.8, { saving: 680, gap: 600 }],
])(
  'cluster %i has its saving and bound, and leaves nothing to a plain drain',
  async (seed, pools, scale, { saving, gap }) => {
    const snapshot = poolCluster(seed, pools, scale);
    const plan = await planOf(snapshot);
    const [{ value, bound }] = plan.objective.levels;
    expect(monthly(plan.bill?.saved)).toBeGreaterThanOrEqual(saving);
    expect(monthly(Number(value) - Number(bound))).toBeLessThanOrEqual(gap);
    expect(afterPlainDrain(snapshot, OPTIONS, plan).bill).toBe(Number(plan.cost.after));
  },
);

test('the plain drain finds the nodes that a plan leaves', async () => {
  const snapshot = poolCluster(1606, ['system', 'general', 'arm']);
  const plan = await planOf(snapshot, { ...OPTIONS, maxMoves: 0 });
  expect(monthly(Number(plan.cost.after) - afterPlainDrain(snapshot, OPTIONS, plan).bill)).toBe(280);
});

test('an expensive node goes where cheaper ones of another pool can stay in its place', async () => {
  // Without the phase `exchange`, this plan keeps six general nodes and eight spot nodes.
  const { bill } = await planOf(poolCluster(33));
  expect(monthly(bill?.saved)).toBeGreaterThan(9300);
});

test("the empty nodes of another pool do not change where a lost node's pods go", () => {
  const alone = poolCluster(7, ['general']);
  const others = range(20).map((n) => ({
    name: `other${n}`,
    pricePerHour: 1,
    location: 'a',
    allocatable: { cpu: 64, memory: '256Gi', pods: 250 },
    taints: [{ key: 'other', effect: 'NoSchedule' as const }],
  }));
  const problem = problemOf({ ...alone, nodes: [...alone.nodes, ...others] }) as ReservedProblem;
  const [before, after] = [[], range(problem.nodes).slice(alone.nodes.length)].map((spares) => {
    const simulation = new Simulation(problem, [], spares);
    return simulation
      .scenarios()
      .flatMap((scenario) =>
        (['cautious', 'crowding', 1] as const).map((order) =>
          simulation.run(scenario, order).bound.map(([{ workload }, node]) => [workload, node]),
        ),
      );
  });
  expect(before.flat().length).toBeGreaterThan(100);
  expect(after).toEqual(before);
});
