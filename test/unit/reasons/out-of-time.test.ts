import { expect, test, vi } from 'vitest';
import shop from '../../../examples/shop/snapshot.json' with { type: 'json' };
import { contextOf, findReasons } from '../../../src/reasons/find-reasons.ts';
import { minimal } from '../../../src/reasons/minimal.ts';
import { WhatIfSolver } from '../../../src/reasons/what-if-solver.ts';
import { noEngine } from '../solver/planned.ts';

test('after its time limit, an explanation names a pin and asks about no copy of the request', async () => {
  const solver = new WhatIfSolver(noEngine, [], () => true);
  const can = vi.spyOn(solver, 'can');
  const context = contextOf({ snapshot: shop, options: {} }, solver);
  const reasons = await findReasons(
    context,
    { kind: 'empty', nodes: ['fra-1'] },
    { levels: [], proved: false },
  );
  expect(reasons).toMatchObject({ obstacles: [{ rule: 'movable' }], proof: 'none' });
  expect(can).not.toHaveBeenCalled();
});

test('once the work is spent, the deletion filter descends no further', async () => {
  const elements = Array.from({ length: 1000 }, (_, i) => i);
  const suffices = vi.fn(async () => 'unknown' as const);
  expect(await minimal(elements, suffices, () => true)).toEqual({ needed: [], unsure: elements });
  expect(suffices.mock.calls.length).toBeLessThan(3);
});
