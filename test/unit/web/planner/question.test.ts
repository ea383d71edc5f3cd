import { expect, test, vi } from 'vitest';
import { plan } from '../../../../client/library.ts';
import { derived } from '../../../../src/model/options/inherit.ts';
import type { Options } from '../../../../src/model/options.ts';
import { overStored } from '../../../../src/planning/settings/combine.ts';
import { changesIn, lastingIn, withLasting } from '../../../../web/src/planner/question.ts';
import { inFullForm } from '../../../../web/src/planner/settings.ts';
import { cluster } from '../../../generate/even-places.ts';

vi.mock('../../../../web/src/api/session.ts', () => ({}));

const snapshot = cluster(4, 2, ['dc']);
const outcome = async (options: Options) => {
  const { cost, objective } = await plan(snapshot, { ...options, workLimit: 20_000 });
  return [cost.after, objective.slots];
};

test.each<Options>([
  { reserve: { nodeLoss: true } },
  { maxMoves: 1 },
  { maxSlots: 0 },
  { budgets: { workloadPerSlot: 1 } },
  { minimumSaving: { plan: '9', perMove: '9' } },
  { exclude: { workloads: ['default/web'] } },
])('a question really removes the stored %j', async (stored) => {
  const options = inFullForm(stored);
  const asked = overStored(stored, changesIn({}, { snapshot, options }));
  expect(lastingIn({ snapshot, options })).toEqual([]);
  expect(await outcome(stored)).not.toEqual(await outcome({}));
  expect(await outcome(asked)).toEqual(await outcome({}));
});

test('a removed field of a merged option gets its neutral value', () => {
  const options = { budgets: { nodesPerSlot: 1, workloadPerSlot: 1 } };
  expect(changesIn({ budgets: { nodesPerSlot: 1 } }, { snapshot, options })).toEqual({
    budgets: { nodesPerSlot: 1, workloadPerSlot: '100%' },
  });
});

test('an option without a neutral value stays in the settings', () => {
  expect(withLasting({}, { snapshot, options: { maxDowntime: 1, maxMoves: 1 } })).toEqual({ maxDowntime: 1 });
});

test('a question states no neutral value that its goal refuses', async () => {
  const stored = { minimumSaving: { plan: '9' } };
  const drain = { nodes: [snapshot.nodes[0].name] };
  const changes = changesIn({ drain }, { snapshot, options: inFullForm(stored) });
  expect((await plan(snapshot, derived(stored, changes))).goalMet).toBe(true);
  expect(changes).toEqual({ drain });
});
