import { expect, test } from 'vitest';
import { loadHighs } from '../../../../server/highs.ts';
import type { Plan } from '../../../../src/model/plan.ts';
import type { Snapshot } from '../../../../src/model/snapshot.ts';
import { reportOn } from '../../../../src/planning/report/report.ts';
import { createEngine, type Engine } from '../../../../src/solver/core/highs.ts';
import { unsolved } from '../../../../src/solver/core/mip-result.ts';
import { SHORT_STEP } from '../../../../src/solver/run/run-strategy.ts';
import { solve } from '../../../../src/solver/solve.ts';
import { solveStep } from '../../../../src/solver/solve-step.ts';
import { allFeatures } from '../../../generate/all-features.ts';
import { drawFleet, fleetSnapshot } from '../../../generate/fleet.ts';
import { planCommand } from '../../client/plan-command.ts';
import { cloudsCase } from '../clouds-cases.ts';
import { solveCold } from '../cold-start.ts';
import { planOf } from '../planned.ts';

const engine = createEngine(loadHighs);
const valueIn = ({ objective }: Plan): number => Number(objective.levels[0].value);
const causes = ({ warnings }: Plan): unknown[] => warnings.map(({ cause }) => cause);

test('a program that is too large keeps the plan of auto, in a request and in a job', async () => {
  // A real call takes seconds to run out of memory.
  const full: Engine = {
    ...engine,
    solve: async () => ({ ...unsolved('failed', ''), status: 'limit', heapBytes: 2 ** 30 }),
  };
  const request = { snapshot: fleetSnapshot(drawFleet(20, 1)), options: { strategy: 'ilp' } } as const;
  const plan = await planOf(request.snapshot, request.options, full);
  expect(causes(plan)).toContain('ilp-too-large');
  expect(valueIn(plan)).toBeLessThan(
    0.95 * valueIn(await planOf(request.snapshot, { strategy: 'heuristic' })),
  );
  let step = await solveStep(request, full, 'test');
  while (!step.isOver) step = await solveStep(request, full, 'test', step.state);
  expect(step.solution?.plan).toEqual(plan);
});

const withEmptyNode = (pricePerHour: number, cpu: number): Snapshot => ({
  nodes: [
    { name: 'dear', pricePerHour: 2, allocatable: { cpu: 4 } },
    { name: 'empty', pricePerHour, allocatable: { cpu } },
  ],
  workloads: [{ name: 'web', requests: { cpu: 2 }, replicas: { dear: 1 } }],
});

test('the plan says that the program proved its start', async () => {
  const plan = await planOf(withEmptyNode(1, 4), { strategy: 'ilp' }, engine);
  expect([plan.status, plan.cost.after]).toEqual(['optimal', '1']);
  expect(causes(plan).toSorted()).toEqual(['empty-nodes', 'fatal-node-loss', 'ilp-proved']);
});

test('a proved start ends a larger run in which moves have a price', async () => {
  const snapshot = cloudsCase('provedStart');
  const [plan, start] = [
    await planOf(snapshot, { strategy: 'ilp' }, engine),
    await planOf(snapshot, {}, engine),
  ];
  expect([plan.status, plan.objective]).toEqual(['optimal', start.objective]);
  expect(causes(plan)).toContain('ilp-not-needed');
  expect(plan.work).toBeLessThan(2 * start.work);
});

test('the report and both screens say so too', async () => {
  const request = { snapshot: withEmptyNode(1, 4), options: { strategy: 'ilp' } } as const;
  const said = 'The integer program proved that start optimal.';
  const plan = await planOf(request.snapshot, request.options, engine);
  expect(reportOn({ request, plan }).facts.join()).toContain(said);
  for (const flags of [[], ['-o', 'wide']]) {
    const { stdout } = await planCommand(['in.json', '--strategy', 'ilp', ...flags], () =>
      JSON.stringify(request.snapshot),
    );
    expect(stdout.replace(/\s+/g, ' ')).toContain(said);
  }
});

test('the start can be stopped early, and its work reproduces the plan', async () => {
  const snapshot = fleetSnapshot(drawFleet(20, 1));
  const { plan } = await solve(snapshot, { strategy: 'ilp' }, engine, 'test', ({ work }) =>
    work >= SHORT_STEP ? 'stop' : undefined,
  );
  expect(plan.work).toBeLessThan(2 * SHORT_STEP);
  expect((await planOf(snapshot, { strategy: 'ilp', workLimit: plan.work }, engine)).slots).toEqual(
    plan.slots,
  );
});

test.each([
  [1, 4, true],
  [1, 1, false],
  [3, 4, false],
])('the heuristic names an unused node at the price %d with %d cores: %s', async (price, cpu, isNamed) => {
  const plan = await planOf(withEmptyNode(price, cpu), { strategy: 'heuristic' });
  expect(plan.slots).toEqual([]);
  expect(causes(plan).includes('unused-empty-node')).toBe(isNamed);
});

test("a call of HiGHS ends at the work limit, and is discarded if it outlasts a job's time", async () => {
  const request = {
    snapshot: fleetSnapshot(drawFleet(4, 1)),
    options: { strategy: 'ilp' },
  } as const;
  let step = await solveStep(request, engine, 'test');
  for (let before = -1; step.work > before;) {
    before = step.work;
    step = await solveStep({ ...request, workLeft: 1 }, engine, 'test', step.state);
    expect(step.isOver).toBe(false);
  }
  const callbacks: number[] = [];
  const counting: Engine = {
    ...engine,
    async solve(mip, limits) {
      const result = await engine.solve(mip, limits);
      callbacks.push(result.callbacks);
      return result;
    },
  };
  await planOf(request.snapshot, { strategy: 'ilp', workLimit: step.work + 1 }, counting);
  expect(callbacks.at(-1)).toBeLessThan(5);
});

test('with all rules mixed, neither the heuristic nor a cold start beats the plan', async () => {
  for (let seed = 0; seed < 12; seed++) {
    const { snapshot, options: drawn } = allFeatures(seed, 'tiny');
    if (drawn.makeRoom || drawn.rebalance) continue;
    const options = { ...drawn, minimumSaving: undefined, strategy: 'ilp' } as const;
    const plan = await planOf(snapshot, options, engine);
    const { plan: cold } = await solveCold(snapshot, options, engine, 'test');
    const greedy = await planOf(snapshot, { ...options, strategy: 'heuristic' });
    expect(valueIn(plan), `seed ${seed}`).toBeLessThanOrEqual(Math.min(valueIn(cold), valueIn(greedy)));
  }
});
