import { expect, test } from 'vitest';
import { loadHighs } from '../../../../server/highs.ts';
import { createEngine, type Engine } from '../../../../src/solver/core/highs.ts';
import { FALSE_BOUND } from '../../../../src/solver/objective/false-bounds.ts';
import { solve } from '../../../../src/solver/solve.ts';
import { drawShape } from '../../../generate/shapes.ts';
import { faultsOf } from '../cold-start.ts';

test('a false bound of the program for regions is reported', async () => {
  const { snapshot: shaped, options } = drawShape('tied', 12, 1);
  const engine = createEngine(loadHighs);
  const lying: Engine = {
    solve: async (mip, limits) => ({ ...(await engine.solve(mip, limits)), bound: 1e15 }),
    reset: () => engine.reset(),
  };
  const solution = await solve(shaped, { ...options, workLimit: 600_000 }, lying, 'test');
  expect(faultsOf(solution)).toEqual([expect.stringContaining(FALSE_BOUND)]);
  expect(solution.plan.status).toBe('feasible');
});
