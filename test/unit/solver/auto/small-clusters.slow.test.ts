import { expect, test } from 'vitest';
import { loadHighs } from '../../../../server/highs.ts';
import { type Options, resolveOptions } from '../../../../src/model/options.ts';
import type { Plan } from '../../../../src/model/plan.ts';
import type { Snapshot } from '../../../../src/model/snapshot.ts';
import { toProblem } from '../../../../src/model/to-problem.ts';
import { createReport } from '../../../../src/planning/report/report.ts';
import { checkWithWarnings } from '../../../../src/reasons/check-warnings.ts';
import { PHASES } from '../../../../src/solver/auto/phases.ts';
import { pipelineOf } from '../../../../src/solver/auto/pipeline.ts';
import { createEngine } from '../../../../src/solver/core/highs.ts';
import { Rng } from '../../../../src/solver/core/rng.ts';
import type { ScheduleRow } from '../../../../src/solver/core/schedule.ts';
import { levelsOf } from '../../../../src/solver/costs/levels.ts';
import { scoreOf } from '../../../../src/solver/objective/objective.ts';
import { podsOf, type ReservedProblem } from '../../../../src/solver/reserve/scenarios.ts';
import { Simulation } from '../../../../src/solver/reserve/simulation.ts';
import { runStrategy } from '../../../../src/solver/run/run-strategy.ts';
import { solve } from '../../../../src/solver/solve.ts';
import { drawFleet, fleetSnapshot } from '../../../generate/fleet.ts';

const engine = createEngine(loadHighs);
const reserve = { rollouts: true, nodeLoss: true };
const ZONE = 'topology.kubernetes.io/zone';

async function planOf({ snapshot, options }: { snapshot: Snapshot; options: Options }): Promise<Plan> {
  const { plan, rejected } = await solve(snapshot, options, engine, 'test');
  expect(rejected).toEqual([]);
  return plan;
}

function problemOf(nodes: number, seed: number): ReservedProblem {
  const snapshot = fleetSnapshot(drawFleet(nodes, seed, { hasRules: true }));
  return toProblem(snapshot, resolveOptions(snapshot, { reserve })) as ReservedProblem;
}

/** Nodes of these sizes, dealt out over three zones, with a workload that is spread over them and a filler on each. */
function zoned(cores: readonly number[], spread: Record<string, number>): Snapshot {
  const constraint = { maxSkew: 1, topologyKey: ZONE, labelSelector: { matchLabels: { app: 'web' } } };
  return {
    nodes: cores.map((cpu, i) => ({
      name: `n${i}`,
      pricePerHour: cpu,
      allocatable: { cpu },
      labels: { [ZONE]: `z${i % 3}` },
    })),
    workloads: [
      {
        name: 'web',
        labels: { app: 'web' },
        requests: { cpu: 1 },
        replicas: spread,
        topologySpreadConstraints: [{ ...constraint, whenUnsatisfiable: 'DoNotSchedule' }],
      },
      {
        name: 'filler',
        requests: { cpu: '100m' },
        replicas: Object.fromEntries(cores.map((_, i) => [`n${i}`, 4])),
      },
    ],
  };
}

test.each([[[8, 8, 8, 8, 8, 8]], [[4, 8, 16, 8, 16, 4]]])(
  'two nodes in each zone are proved necessary: %j',
  async (cores) => {
    const snapshot = zoned(cores, { n0: 1, n1: 1, n2: 1 });
    const { plan, headline } = await createReport(
      { snapshot, options: { reserve, steps: ['none'] } },
      planOf,
    );
    expect([plan.status, plan.slots]).toEqual(['optimal', []]);
    expect(headline).toContain('each zone needs two nodes to survive the loss of one');
  },
);

test('a workload that is exempt on one node still proves the nodes of the other zones necessary', async () => {
  const { nodes, workloads } = zoned([8, 8, 8, 8, 8, 8], { n0: 1, n1: 1, n2: 1 });
  const pinned = { name: 'pinned', movable: false, requests: { cpu: '7500m' }, replicas: { n3: 1 } };
  const plan = await planOf({ snapshot: { nodes, workloads: [...workloads, pinned] }, options: { reserve } });
  expect([plan.status, plan.slots]).toEqual(['optimal', []]);
});

test('a zone that may lose its only replica needs no second node', async () => {
  const plan = await planOf({
    snapshot: zoned([8, 8, 8, 8, 8, 8], { n0: 1, n1: 1 }),
    options: { reserve, workLimit: 20_000 },
  });
  expect(Number(plan.cost.after)).toBeLessThan(48);
});

test('a simulation that follows moves equals one that starts after them', () => {
  const problem = problemOf(10, 1);
  const random = new Rng(7);
  const followed = new Simulation(problem, [], []);
  const rows: ScheduleRow[] = [];
  for (let group = 0; group < problem.groups; group += 3) {
    const [source, target] = [problem.groupNode[group], followed.nodes[random.below(followed.nodes.length)]];
    if (source === target || followed.residents[source].length === 1) continue;
    followed.move(group, source, target);
    rows.push([group, target, 1, 1]);
  }
  followed.sortNodes();
  const runs = (simulation: Simulation) =>
    simulation
      .scenarios()
      .flatMap((scenario) =>
        (['cautious', 'crowding', 3] as const).map((order) => simulation.run(scenario, order)),
      )
      .map(({ bound, pending }) => [bound.map(([pod, node]) => [pod.workload, node]), pending.length]);
  expect(rows.length).toBeGreaterThan(5);
  expect(podsOf(problem).zonings.length).toBeGreaterThan(0);
  expect(runs(followed)).toEqual(runs(new Simulation(problem, rows, [])));
});

test('exchanges improve on a plan that packing alone leaves', async () => {
  const problem = problemOf(8, 1);
  const valueWith = async (...names: string[]): Promise<number> => {
    const strategy = pipelineOf(PHASES.filter(({ name }) => names.includes(name)));
    const { schedule } = await runStrategy(problem, strategy, 500_000, engine);
    return levelsOf(problem, scoreOf(problem, schedule))[0];
  };
  expect(await valueWith('bound', 'relax', 'exchange')).toBeLessThan(await valueWith('bound', 'relax'));
});

test('a check warns of a plan whose reserve holds only in a favourable order', () => {
  // Once the last node is gone, the small pods of a lost node leave no room for its large one, unless that goes first.
  const sizes = [10, 10, 10, 10];
  const snapshot: Snapshot = {
    nodes: sizes.map((cpu, i) => ({ name: `n${i}`, pricePerHour: 1, allocatable: { cpu } })),
    workloads: [
      { name: 'large', requests: { cpu: 4 }, replicas: { n0: 1, n1: 1, n2: 1 } },
      { name: 'small', requests: { cpu: 1 }, replicas: { n0: 2, n1: 2, n2: 1, n3: 1 } },
    ],
  };
  const move = {
    workload: 'default/small',
    replica: 'small-5',
    from: 'n3',
    to: 'n2',
    mode: 'surge',
  } as const;
  const check = (nodes: { node: string; pricePerHour: string }[]) =>
    checkWithWarnings(
      snapshot,
      { reserve: { nodeLoss: true } },
      { slots: [{ moves: [move] }], reserve: { nodes } },
    );
  expect(check([])).toMatchObject({ valid: true, warnings: [expect.stringContaining('favourable order')] });
  const safe = check([{ node: 'n3', pricePerHour: '1' }]);
  expect([safe.valid, safe.warnings]).toEqual([true, undefined]);
});
