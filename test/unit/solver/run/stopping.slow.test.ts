import { expect, test } from 'vitest';
import { report } from '../../../../client/library.ts';
import { loadHighs } from '../../../../server/highs.ts';
import type { Options } from '../../../../src/model/options.ts';
import { readPlanRequest } from '../../../../src/model/read-request.ts';
import { createEngine } from '../../../../src/solver/core/highs.ts';
import { solve } from '../../../../src/solver/solve.ts';
import { solveStep } from '../../../../src/solver/solve-step.ts';
import { drawFleet, fleetSnapshot } from '../../../generate/fleet.ts';
import { smallCluster } from '../../../generate/small-cluster.ts';

const engine = createEngine(loadHighs);
const snapshot = fleetSnapshot(drawFleet(20, 1));
const planOf = async (options: Options) => (await solve(snapshot, options, engine, 'test')).plan;

test('a search stops within the wanted gap, and sooner for a wider one', async () => {
  const [near, far] = [await planOf({ gap: '2.5%' }), await planOf({ gap: '50%' })];
  expect([near.stoppedBy, far.stoppedBy]).toEqual(['gap', 'gap']);
  expect(Number(near.objective.levels[0].gap)).toBeLessThanOrEqual(0.025);
  expect(far.work).toBeLessThan(near.work);
  expect(far.questionDigest).not.toBe(near.questionDigest);
  expect(await planOf({ gap: 0.025 })).toEqual(near);
});

test('a job stops at the same plan, whatever the size of its steps', async () => {
  const request = { snapshot, options: { gap: '2.5%' } };
  let step = await solveStep(request, engine, 'test');
  while (!step.isOver) step = await solveStep(request, engine, 'test', step.state, 23_456);
  expect(step.solution?.plan).toEqual(await planOf(request.options));
});

test.each(['100%', 1, '-1%', '', '%', 'small', true])('the gap %j is refused', (gap) => {
  expect(readPlanRequest({ snapshot, options: { gap } })).toMatchObject({
    errors: [{ pointer: '/options/gap' }],
  });
});

test('a search that is interrupted inside HiGHS gives a plan that its work limit reproduces', async () => {
  const small = fleetSnapshot(drawFleet(4, 1));
  let asked = 0;
  const hurried = createEngine(loadHighs, () => ++asked > 1);
  const { plan } = await solve(small, { strategy: 'ilp' }, hurried, 'test');
  expect(plan.options.workLimit).toBe(plan.work);
  expect(
    (await solve(small, { strategy: 'ilp', workLimit: plan.options.workLimit }, engine, 'test')).plan,
  ).toEqual(plan);
});

test.each<Options>([{}, { reserve: 'none' }])(
  'a dozen pods with a catalogue take little work: %j',
  async (options) => {
    const { plan } = await report(smallCluster(12, 8, 1), { ...options, steps: [] }, { catalog: true });
    expect(Number(plan.cost.savedPercent)).toBeGreaterThan(50);
    expect(plan.work).toBeLessThan(1_000_000);
  },
);

test('few pods reach the spot fleet that the integer program proves best', async () => {
  const { steps } = await report(smallCluster(10, 7, 21), {
    reserve: 'none',
    steps: ['instance-types', 'spot'],
  });
  expect(Math.round(Number(steps.at(-1)?.monthlyCost))).toBe(126);
});
