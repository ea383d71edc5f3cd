/** The memory of a HiGHS instance never shrinks, so the service must keep no instance between requests. */
import { expect, test } from 'vitest';
import { readExample } from '../../../../scripts/examples/read.ts';
import { loadHighs } from '../../../../server/highs.ts';
import { createSolver, type Solver } from '../../../../src/platform/solver.ts';
import { createEngine, type Engine } from '../../../../src/solver/core/highs.ts';

const { snapshot } = readExample('hand');
const options = { strategy: 'ilp' } as const;

async function allSteps(solver: Solver, afterEach: () => void) {
  let step: Awaited<ReturnType<Solver['solveStep']>> | undefined;
  while (!step?.isOver) {
    step = await solver.solveStep({ snapshot, options }, step?.state);
    afterEach();
  }
}

test.each<[string, (solver: Solver, afterEach: () => void) => Promise<unknown>]>([
  ['a plan', (solver) => solver.solve(snapshot, options)],
  ['an explanation', (solver) => solver.explain({ snapshot, options }, {})],
  ['each step of a job', allSteps],
])('%s leaves no instance of HiGHS behind', async (_, task) => {
  const real = createEngine(loadHighs);
  let calls = 0;
  let hasInstance = false;
  const engine: Engine = {
    solve(mip, limits) {
      calls++;
      hasInstance = true;
      return real.solve(mip, limits);
    },
    reset() {
      hasInstance = false;
      real.reset();
    },
  };
  await task(createSolver(engine), () => expect(hasInstance).toBe(false));
  expect(calls).toBeGreaterThan(0);
  expect(hasInstance).toBe(false);
});
