import { expect, test } from 'vitest';
import { resolveOptions } from '../../../../src/model/options.ts';
import type { Problem } from '../../../../src/model/problem.ts';
import type { Snapshot } from '../../../../src/model/snapshot.ts';
import { toProblem } from '../../../../src/model/to-problem.ts';
import { priceBound } from '../../../../src/solver/costs/levels.ts';
import { reachable } from '../brute-force.ts';
import { instance } from '../brute-force-compare.ts';

const problemOf = (snapshot: Snapshot): Problem => toProblem(snapshot, resolveOptions(snapshot, {}));

test('no placement that can be reached is cheaper than the bound', () => {
  let above = 0;
  for (let i = 0; i < 30; i++) {
    const snapshot = instance(i);
    const problem = problemOf(snapshot);
    const bound = BigInt(priceBound(problem)) * problem.moneyUnit;
    const prices = reachable(snapshot, 'end').map(({ price }) => price);
    expect(prices.every((price) => price >= bound)).toBe(true);
    if (bound > 0n) above++;
  }
  expect(above).toBeGreaterThan(15);
});
