import { expect, test } from 'vitest';
import { loadHighs } from '../../../../server/highs.ts';
import { answerCheck } from '../../../../src/model/check/answer.ts';
import { prepareCheck } from '../../../../src/model/check/index.ts';
import { resolveOptions } from '../../../../src/model/options.ts';
import { createEngine } from '../../../../src/solver/core/highs.ts';
import { spreadBesidePools } from '../../../generate/spread-beside-pools.ts';
import { planOf } from '../planned.ts';

const engine = createEngine(loadHighs);
const { snapshot, options } = spreadBesidePools();

test('a pool in another zone does not keep spread replicas from moving within theirs', async () => {
  const plan = await planOf(snapshot, options, engine);
  expect(plan.cost.after).toBe('2');
  expect(plan.options.openable?.map(({ name }) => name)).toEqual(['a', 'b']);
  expect(prepareCheck(snapshot, resolveOptions(snapshot, plan.options))(plan).violations).toEqual([]);
  expect(answerCheck(snapshot, options, plan).violations).toEqual([]);
  expect(answerCheck(snapshot, options, { slots: plan.slots }).violations).toEqual([]);
});

test.each([{ drain: { nodes: ['a-1'] } }, { repair: true }])('nor does it with %o', async (goal) => {
  const plan = await planOf(snapshot, { ...options, ...goal }, engine);
  expect(plan).toMatchObject({ cost: { after: '2' }, unmet: [] });
  expect(Number(plan.objective.levels[1].gap)).toBeLessThan(0.5);
});

test('ilp is no worse than auto, and does not call its program too large', async () => {
  const plan = await planOf(snapshot, { ...options, strategy: 'ilp' }, engine);
  expect(plan.cost.after).toBe('2');
  expect(JSON.stringify(plan.warnings)).not.toContain('too large');
});

test('a zone counts once the plan opens a node there', () => {
  const move = (replica: string, from: string, to: string) => ({
    moves: [{ workload: 'default/web', replica, from, to, mode: 'surge' as const }],
  });
  const slots = [move('web-0', 'a-1', 'a-new-1'), move('web-1', 'b-1', 'far-new-1')];
  expect(answerCheck(snapshot, options, { slots }).violations).toMatchObject([
    { rule: 'topology-spread', slot: 1 },
  ]);
});

test.each(['ilp', 'exact'] as const)(
  'the bound of %s covers the plans that leave that pool unopened',
  async (strategy) => {
    const plan = await planOf(
      snapshot,
      { ...options, strategy, objective: { kind: 'lexicographic' } },
      engine,
    );
    expect(Number(plan.objective.levels[0].bound)).toBeLessThanOrEqual(2);
  },
);
