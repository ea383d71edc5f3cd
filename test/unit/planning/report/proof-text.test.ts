import { expect, test } from 'vitest';
import type { Plan } from '../../../../src/model/plan.ts';
import { proofText } from '../../../../src/planning/report/proof-text.ts';
import { planOf } from '../../solver/planned.ts';

const snapshot = {
  nodes: ['a', 'b'].map((name) => ({ name, pricePerHour: 1, allocatable: { cpu: 4 } })),
  workloads: ['a', 'b'].map((name) => ({ name, requests: { cpu: 1 }, replicas: { [name]: 1 } })),
};

test.each([
  ['101.232', '100', '0.012170', '900 USD a month better (1.3 %)'],
  ['1.000001', '1', '0.000001', '0.01 USD a month better (0.1 %)'],
])('a value of %s over a bound of %s is stated in money, rounded up', async (value, bound, gap, text) => {
  const plan = await planOf(snapshot, {});
  const objective: Plan['objective'] = {
    ...plan.objective,
    levels: [{ name: 'weighted', value, bound, gap }],
  };
  expect(proofText({ ...plan, status: 'feasible', objective })).toBe(
    `checked. The best plan for these nodes and settings is at most ${text}`,
  );
});

test('a proved plan without moves states the price of a move', async () => {
  const proved = 'checked, and proved the best plan for these nodes and settings';
  expect(proofText(await planOf(snapshot, {}))).toBe(proved);
  expect(proofText(await planOf(snapshot, { objective: { kind: 'weighted', alpha: '2' } }))).toBe(
    `${proved}, if a move must save 1,460 USD a month (--alpha)`,
  );
});
