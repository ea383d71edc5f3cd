import { expect, test } from 'vitest';
import { judge } from '../../../client/agent/judge.ts';
import hand from '../../../examples/hand/plan.json' with { type: 'json' };
import snapshot from '../../../examples/hand/snapshot.json' with { type: 'json' };

const config = { policy: { namespaces: ['default'] }, prices: {}, terms: {} };
const ask = (plan: unknown, given = config) => judge(plan, { snapshot }, given, 0);

test('of a plan the moves count, and which nodes get empty is found out here', () => {
  const honest = ask(hand);
  expect(honest).toMatchObject({ moves: hand.objective.moves });
  // A service that would have every node cordoned.
  const everything = { ...hand, slots: hand.slots.map((slot) => ({ ...slot, emptied: ['n1', 'n2', 'n3'] })) };
  expect(ask(everything)).toEqual(honest);
});

test('options of the service widen nothing', () => {
  const judged = ask({
    ...hand,
    options: { ...hand.options, allowRecreate: true, ignorePriorityBelow: 100 },
  });
  if (typeof judged === 'string') throw new Error(judged);
  expect(judged.commission.options).toMatchObject({ allowRecreate: false });
  expect(judged.commission.options).not.toHaveProperty('ignorePriorityBelow');
});

test('what can not be read, is not allowed, or does not fit is refused with the reason', () => {
  expect(ask({ slots: [] })).toContain('cannot parse the plan');
  expect(ask(hand, { ...config, policy: { namespaces: ['shop'] } })).toContain(
    'policy.namespaces does not include default',
  );
  const [slot, ...others] = hand.slots;
  const moves = slot?.moves.map((move) => ({ ...move, to: 'nowhere' }));
  expect(ask({ ...hand, slots: [{ ...slot, moves }, ...others] })).toContain('no longer fits the cluster');
});
