import { expect, test } from 'vitest';
import { checkPlan } from '../../../src/model/check/index.ts';
import { LATENCY_MODES, resolveOptions } from '../../../src/model/options.ts';
import { withExternal } from '../../generate/externals.ts';
import { random } from '../../generate/random.ts';
import { tinySnapshot } from '../../generate/tiny-snapshot.ts';
import { breaches } from './breaches.ts';
import { withFixedReplicas } from './externals.ts';
import { senselessPlan } from './senseless-plan.ts';

const SEEDS = process.env['RESTOW_LONG'] ? 12_000 : 1200;

test('the checker and the second replay agree on plans beside externals', () => {
  let broken = 0;
  for (let seed = 0; seed < SEEDS; seed++) {
    const snapshot = withExternal(tinySnapshot(seed), seed);
    const drain = seed % 5 === 0 ? { nodes: [snapshot.nodes[0].name] } : undefined;
    const options = resolveOptions(snapshot, { latencyIn: LATENCY_MODES[seed % 3], ...(drain && { drain }) });
    const plan = senselessPlan(random(seed), snapshot);
    const found = checkPlan(snapshot, options, plan).violations.map(
      ({ rule, slot, subject, excess }) => `${rule} in ${slot}: ${subject} by ${excess}`,
    );
    expect(new Set(found), `seed ${seed}`).toEqual(
      breaches(withFixedReplicas(snapshot, drain?.nodes), options, plan),
    );
    if (found.some((text) => text.includes('default/edge'))) broken++;
  }
  expect(broken).toBeGreaterThan(SEEDS / 40);
});
