import { expect, test } from 'vitest';
import { upgradePlan } from '../../../src/model/upgrade/plan.ts';
import stored from '../../suites/released/plan-19.json' with { type: 'json' };

test.each([
  ['minimum-saving', { belowMinimumSaving: true }],
  ['slower-calls', { slowsCalls: true }],
  ['no-price', { unpriced: ['a'] }],
  ['no-stress', {}],
])('the warning %s of a plan of 0.17 becomes %j', (code, fields) => {
  const warnings = [{ code, subject: 'a', message: 'A text.' }];
  const { belowMinimumSaving, slowsCalls, unpriced } = upgradePlan({ ...stored, warnings } as never);
  expect({ belowMinimumSaving, slowsCalls, unpriced }).toEqual(fields);
});
