import { expect, test } from 'vitest';
import { loadHighs } from '../../../../server/highs.ts';
import { createEngine } from '../../../../src/solver/core/highs.ts';
import { lopsidedRequest } from '../../../generate/lopsided-calls.ts';
import { compareTrafficBound } from '../brute-force-traffic.ts';

const engine = createEngine(loadHighs);
const SEEDS = Array.from({ length: process.env['RESTOW_LONG'] === '1' ? 300 : 10 }, (_, seed) => seed);

test('the regional bound, forced to run, stays below brute force', {
  timeout: 3_600_000,
}, async () => {
  const verdicts = [];
  for (const seed of SEEDS) verdicts.push(await compareTrafficBound(seed, engine, lopsidedRequest(seed)));
  expect(verdicts.flatMap((verdict) => verdict?.faults ?? ['not compared'])).toEqual([]);
  expect(verdicts.filter((verdict) => verdict?.isRaised).length).toBeGreaterThan(SEEDS.length / 10);
});
