import { expect, test } from 'vitest';
import { agreeOnPlacement } from '../../../../bench/agree/placement.ts';
import { loadHighs } from '../../../../server/highs.ts';
import { startFrom } from '../../../../src/model/options/from.ts';
import { Options } from '../../../../src/model/options.ts';
import type { Plan } from '../../../../src/model/plan.ts';
import { memoized } from '../../../../src/model/values/memoized.ts';
import { explain } from '../../../../src/reasons/explain.ts';
import { Context, type Pipeline } from '../../../../src/solver/auto/context.ts';
import { pipeline } from '../../../../src/solver/auto/pipeline.ts';
import { createEngine, type Engine, Interrupted, type MipResult } from '../../../../src/solver/core/highs.ts';
import { unsolved } from '../../../../src/solver/core/mip-result.ts';
import { prepare } from '../../../../src/solver/prepare.ts';
import { solveStep } from '../../../../src/solver/solve-step.ts';
import { locatedRequest } from '../../../generate/located.ts';
import { multiCloud } from '../../../generate/multi-cloud.ts';
import { add, NOTHING_COMPARED } from '../brute-force-compare.ts';
import { FIRST_PLACEMENT } from '../brute-force-placement.ts';
import { cloudsCase } from '../clouds-cases.ts';
import { medianValue } from '../median-value.ts';
import { planOf } from '../planned.ts';

const engine = createEngine(loadHighs);
const defaultPlan = memoized((name: Parameters<typeof cloudsCase>[0]) =>
  planOf(cloudsCase(name), {}, engine),
);
const valueIn = ({ objective }: Plan) => Number(objective.levels[0].value);
/** The real engine, except for the calls of the phase `placement`. */
const withLeanCalls = (solve: Engine['solve']): Engine => ({
  ...engine,
  solve: (mip, limits) => (mip.isLean ? solve : engine.solve)(mip, limits),
});

test.each([
  ['staying', 1.1885],
  ['spread', 2.3134],
  ['rent', 1.1608],
  ['siblings', 1.6859],
  ['fifteen', 2.3535],
  ['traffic', 1.6415],
] as const)('%s is proved optimal with little work', async (name, value) => {
  const plan = await defaultPlan(name);
  expect(plan.status).toBe('optimal');
  expect(valueIn(plan)).toBeCloseTo(value, 4);
  expect(plan.work).toBeLessThan(1_500_000);
});

test('a packing that fills 99.4% of the CPU is found', async () => {
  const { bill, objective } = await defaultPlan('full');
  expect(Number(bill?.after)).toBeLessThan(1.4);
  expect(Number(objective.levels[0].gap)).toBeLessThan(0.02);
});

test('a short search spends its work on packing first', async () => {
  expect(valueIn(await planOf(cloudsCase('lateGain'), { workLimit: 1_000_000 }, engine))).toBeLessThan(1.595);
});

test('so does a short search from an outdated plan', async () => {
  const value = await medianValue(cloudsCase('lateGain'), 3, async (snapshot) => {
    const from = startFrom(await planOf(snapshot, { maxMoves: 8, workLimit: 100_000 }, engine));
    expect(from.moves).not.toEqual([]);
    return planOf(snapshot, { from, workLimit: 1_000_000 }, engine);
  });
  expect(value).toBeLessThan(1.595);
});

test('under a stated work limit, packing goes on until it meets a close bound', async () => {
  const objective = { kind: 'weighted', alpha: 0 } as const;
  const plan = await planOf(cloudsCase('exactBound'), { objective, workLimit: 1_400_000 }, engine);
  expect([plan.status, valueIn(plan)]).toEqual(['optimal', 1.8600405]);
});

test('a proved plan is reused without a full search', async () => {
  const snapshot = cloudsCase('spread');
  const first = await defaultPlan('spread');
  const next = await planOf(snapshot, { from: startFrom(first) }, engine);
  expect(next.slots).toEqual(first.slots);
  expect(next.work).toBeLessThan(first.work / 5);
});

test('the explanation of a proved plan keeps its advice after a proof that overruns its work', async () => {
  let overruns = 0;
  const slow: Engine = {
    ...engine,
    // Only the calls of `ilp` have a start.
    solve: async (mip, limits) =>
      mip.start && overruns++ === 0
        ? { ...unsolved('limit', ''), iterations: 1e6 }
        : engine.solve(mip, limits),
  };
  const { explanation } = await explain({ snapshot: multiCloud(9021), options: {} }, {}, slow, 'test');
  expect(overruns).toBeGreaterThan(0);
  expect([explanation.relaxations.length, explanation.untried]).toEqual([1, 0]);
});

test('a job in short stored steps gives the same bytes, and repeats no call', async () => {
  let calls = 0;
  const counting = withLeanCalls((mip, limits) => {
    calls += 1;
    return engine.solve(mip, limits);
  });
  const request = { snapshot: cloudsCase('rent'), options: {} };
  let step = await solveStep(request, counting, 'test');
  while (!step.isOver) step = await solveStep(request, counting, 'test', step.state.slice(), 100_000);
  expect(calls).toBe(1);
  expect(JSON.stringify(step.solution?.plan)).toBe(JSON.stringify(await defaultPlan('rent')));
});

test('a time limit that ends a call keeps the attempts before it, and the plan can be repeated', async () => {
  const late = withLeanCalls(() => Promise.reject(new Interrupted()));
  const value = await medianValue(cloudsCase('traffic'), 3, async (snapshot) => {
    const plan = await planOf(snapshot, {}, late);
    const again = await planOf(snapshot, { workLimit: plan.options.workLimit }, engine);
    expect([plan.status, again.slots, again.objective]).toEqual(['feasible', plan.slots, plan.objective]);
    return plan;
  });
  expect(value).toBeCloseTo(1.6415, 3);
});

test.each<[string, MipResult]>([
  ['a crash', unsolved('failed', 'crashed')],
  ['a report of infeasibility', { ...unsolved('failed', ''), status: 'infeasible', bound: 1e15 }],
  ['a bound above the plan', { ...unsolved('limit', ''), bound: 1e15 }],
])('%s proves nothing', async (_, result) => {
  const faulty = withLeanCalls(async () => result);
  const plan = await planOf(cloudsCase('staying'), { workLimit: 1_000_000 }, faulty);
  expect(Number(plan.objective.levels[0].gap)).toBeGreaterThan(0.1);
  expect(plan.warnings.some(({ code }) => code === 'engine-failed')).toBe(result.status !== 'infeasible');
});

test('no bound exceeds the plan of another search, with all rules mixed', async () => {
  let total = NOTHING_COMPARED;
  for (let seed = 0; seed < 6; seed++) total = add(total, await agreeOnPlacement(seed, 100_000, engine));
  expect(total.faults).toEqual([]);
  expect(total.moving).toBeGreaterThan(2);
});

test('brute force draws every option under which the phase runs', async () => {
  const drawn = new Set<string>();
  for (let i = 0; i < 2000; i++) {
    const { snapshot, options } = locatedRequest(FIRST_PLACEMENT + i, 'tiny');
    if (Object.keys(options).every((name) => drawn.has(name))) continue;
    const { problem } = await prepare(snapshot, options, 'test');
    if (new Context(problem, engine, false, pipeline as Pipeline).placementModel)
      for (const name of Object.keys(options)) drawn.add(name);
  }
  const without = [
    'drain',
    'evacuate',
    'repair',
    'rebalance',
    'makeRoom',
    'reserve',
    'preferencePrice',
    'target',
  ];
  const noRules = ['strategy', 'workLimit', 'from', 'steps', 'gap', 'guessTraffic'];
  expect(new Set(Object.keys(Options.shape)).difference(drawn)).toEqual(new Set([...without, ...noRules]));
});
