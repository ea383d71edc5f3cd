import { expect, test } from 'vitest';
import { loadHighs } from '../../../../server/highs.ts';
import { createEngine } from '../../../../src/solver/core/highs.ts';
import { solve } from '../../../../src/solver/solve.ts';
import { largerSnapshot } from '../../../generate/larger-snapshot.ts';

const engine = createEngine(loadHighs);

test('baselines keep capacity when enough is free, and list every violation', async () => {
  const found = { recreate: 0, 'rolling-update': 0 };
  for (const strategy of ['recreate', 'rolling-update'] as const) {
    for (let seed = 0; seed < 100; seed++) {
      const { plan, rejected } = await solve(
        largerSnapshot(seed),
        { strategy, latencyIn: 'end' },
        engine,
        'test',
      );
      expect(rejected).toEqual([]);
      expect(plan.status === 'infeasible').toBe(plan.violations !== undefined);
      const rules = new Set(plan.violations?.map(({ rule }) => rule));
      expect(rules.has('claims')).toBe(false);
      if (strategy === 'rolling-update') expect(rules.has('transient-capacity')).toBe(false);
      if (rules.has('latency')) found[strategy]++;
    }
  }
  // The paper's point: both break latency limits, RC more of them.
  expect(found.recreate).toBeGreaterThan(20);
  expect(found['rolling-update']).toBeGreaterThan(5);
}, 120_000);
