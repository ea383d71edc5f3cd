import { expect, test } from 'vitest';
import { plan } from '../../../../client/library.ts';
import { checked } from '../../../../src/solver/checked.ts';
import { evaluate, isProved, isRefuted, levelsOf } from '../../../../src/solver/costs/levels.ts';
import { heuristic } from '../../../../src/solver/heuristic/heuristic.ts';
import { FALSE_BOUND } from '../../../../src/solver/objective/false-bounds.ts';
import { prepare } from '../../../../src/solver/prepare.ts';
import { runStrategy } from '../../../../src/solver/run/run-strategy.ts';
import { draft, isRepeatable } from '../../../../src/solver/solve.ts';
import { multiCloud } from '../../../generate/multi-cloud.ts';
import { faultsOf } from '../cold-start.ts';
import { noEngine } from '../planned.ts';

test.each([
  ['equal to the value', [100], [100], false, true],
  ['above it by rounding', [1e9], [1e9 + 3], false, true],
  ['above it by a thousandth', [1e9], [1.001e9], true, false],
  ['one move too high at a proved price', [100, 2], [100, 3], true, false],
  ['on the moves of a cheaper plan', [100, 2], [90, 3], false, false],
])('a bound %s', (_, values, bounds, refuted, proved) => {
  expect([isRefuted(values, bounds), isProved(values, bounds)]).toEqual([refuted, proved]);
});

const snapshot = multiCloud(3);
const overstated = (problem, schedule) => ({
  bounds: levelsOf(problem, evaluate(problem, schedule)).map((value) => 1.26 * value),
  proved: true,
});

function expectRetracted(prepared, run) {
  const solution = checked(snapshot, prepared.resolved, heuristic, draft(prepared, run));
  expect(faultsOf(solution)).toEqual([expect.stringContaining(FALSE_BOUND)]);
  expect(solution.plan).toMatchObject({ status: 'feasible', stoppedBy: 'strategy-end' });
  expect(Number(solution.plan.objective.levels[0].gap)).toBeGreaterThan(0.01);
  expect(isRepeatable(solution)).toBe(false);
}

test.each([{}, { objective: { kind: 'lexicographic' } }, { minimumSaving: { plan: '100' } }, { gap: 0.001 }])(
  'a strategy with a false bound gives a plan with a gap and a warning under %j',
  async (options) => {
    const prepared = await prepare(snapshot, { ...options, strategy: 'heuristic' }, 'test');
    async function step(problem, ...rest) {
      const found = await heuristic.step(problem, ...rest);
      return { ...found, ...overstated(problem, found.best) };
    }
    expectRetracted(prepared, await runStrategy(prepared.problem, { ...heuristic, step }, 1e7, noEngine));
  },
);

test('a bound that turns false after the last step is discarded too', async () => {
  const prepared = await prepare(snapshot, { strategy: 'heuristic' }, 'test');
  const run = await runStrategy(prepared.problem, heuristic, 1e7, noEngine);
  expectRetracted(prepared, { ...run, ...overstated(prepared.problem, run.schedule), stoppedBy: 'proof' });
});

test('no bound is above the unchanged cluster, if a drain leaves no room for an outage', async () => {
  const nodes = Object.entries({ a1: 4, a2: 4, b1: 8, c1: 4 }).map(([name, cpu]) => ({
    name,
    location: `eu-west-1${name[0]}`,
    pricePerHour: cpu / 20,
    allocatable: { cpu },
  }));
  const workloads = [
    { name: 'web', requests: { cpu: 1 }, replicas: { a1: 2, c1: 1 } },
    { name: 'api', requests: { cpu: 1 }, replicas: { a1: 1, b1: 1, c1: 1 } },
  ];
  const options = { drain: { nodes: ['b1'] }, reserve: { nodeLoss: true, zoneLoss: true } };
  const made = await plan({ nodes, workloads }, options);
  expect(made.warnings.map(({ code }) => code)).not.toContain('engine-failed');
  expect(made).toMatchObject({ status: 'optimal', unmet: [] });
});
