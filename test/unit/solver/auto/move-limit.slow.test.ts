import { expect, test } from 'vitest';
import { loadHighs } from '../../../../server/highs.ts';
import { createEngine } from '../../../../src/solver/core/highs.ts';
import { mixedFeatures } from '../../../generate/mixed-features.ts';
import { planOf } from '../planned.ts';

test('under maxMoves, the location search trades its first moves for better ones', async () => {
  const { snapshot, options } = mixedFeatures(1031);
  const { objective } = await planOf(snapshot, { ...options, workLimit: 1_000_000 }, createEngine(loadHighs));
  expect(objective.moves).toBeLessThanOrEqual(Number(options.maxMoves));
  // A search that keeps its first moves ends at 4.645.
  expect(Number(objective.levels[0].value)).toBeLessThan(4.55);
});
