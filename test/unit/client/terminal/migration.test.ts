/** What the first screen says about moving to another region and about broken rules. Its advice is followed. */

import { expect, test } from 'vitest';
import { plan as solve } from '../../../../client/library.ts';
import { embedded } from '../../../../client/planner/embedded.ts';
import { difference } from '../../../../client/terminal/difference.ts';
import type { Snapshot, Workload } from '../../../../src/model/snapshot.ts';
import { forAgent } from '../../../../src/planning/report/reader.ts';
import { createReport } from '../../../../src/planning/report/report.ts';
import { tiedPair } from '../../../generate/tied-pair.ts';
import { tightLimit } from '../../../generate/tight-limit.ts';
import { ZONE } from '../../../generate/zoned-regions.ts';
import { harness } from '../commands/harness.ts';

const { file, restow, plan, report } = harness();
const screen = async (snapshot: Snapshot, ...flags: string[]) =>
  (await restow('plan', file(snapshot), ...flags)).text;
const BRIEF = ['--work-limit', '30000'];
const FREE = { ...tiedPair(), disruptionBudgets: [] };
const AS_PATH = { calls: [], paths: [{ workloads: ['web', 'store'], maxLatencyMicroseconds: 5000 }] };
const SLOW = 'The moves exceed 1 latency limit while they run: default/web -> default/store.';

test.each<[string, Snapshot, string[]]>([
  ['a budget', tiedPair(), []],
  ['the pace', { ...FREE, ...AS_PATH }, ['--nodes-per-slot', '1']],
])(
  'where %s holds an application, the screen offers the move and warns of it',
  async (_, snapshot, flags) => {
    expect(await screen(snapshot, ...flags)).toContain(
      'with --latency-in end: 1 of 1 limits met, 3 moves, bill 730 USD a month (730 less). Calls exceed 1 limit until the last pod has moved.',
    );
    const moved = await screen(snapshot, ...flags, '--latency-in', 'end');
    expect(moved).toContain('Save 730 USD a month');
    expect(moved).toContain(SLOW);
  },
);

test('a move in one slot warns too, also before apply asks', async () => {
  expect(difference(await plan(file(FREE)))).toContain(SLOW);
});

test.each(['all', 'nearest'] as const)(
  'a move between zones gets no such warning, with reach %s',
  async (reach) => {
    const nodes = FREE.nodes.map((node) => (node.name === 'r0b' ? { ...node, pricePerHour: 0.1 } : node));
    const { slots, warnings } = await solve(
      { ...FREE, nodes, calls: FREE.calls?.map((call) => ({ ...call, reach })) },
      { keepSpread: false },
    );
    expect(slots[0].moves).toMatchObject([{ to: 'r0b' }, { to: 'r0b' }]);
    expect(warnings.map(({ cause }) => cause)).not.toContain('slow-during-moves');
  },
);

test('a report without latency limits searches for no such move', async () => {
  const asked: unknown[] = [];
  await createReport({ snapshot: { ...tiedPair(), calls: [] }, options: {} }, ({ snapshot, options }) => {
    asked.push(options.latencyIn ?? options.repair);
    return embedded.plan({ snapshot, options });
  });
  expect(asked.filter(Boolean)).toEqual([]);
});

test.each([
  [
    ['--rebalance', '--steps', 'none'],
    ['--latency-in', 'end'],
  ],
  [[], ['--repair', '--latency-in', 'end']],
])('with %j, a split application that the pace holds gets the offer %j', async (goal, flags) => {
  const { workloads, ...rest } = tiedPair({ replicas: { r0a: 1, r1b: 1 } });
  const split = { ...rest, workloads: workloads.with(0, { ...workloads[0], replicas: { r0b: 1, r1a: 1 } }) };
  const args = [file(split), '--nodes-per-slot', '1', ...BRIEF, ...goal];
  expect((await report(...args)).gradualMove).toMatchObject({ flags, limitsMet: 1 });
  expect((await plan(...args, ...flags)).network?.missed).toEqual([]);
});

const nodeSelectorTerms = [{ matchExpressions: [{ key: ZONE, operator: 'In' as const, values: ['r0a'] }] }];

test.each<[string, Partial<Workload>]>([
  ['is pinned', { movable: false }],
  [
    'has a volume that cannot move',
    { mode: 'recreate', volumes: [{ nodeAffinity: { required: { nodeSelectorTerms } } }] },
  ],
  ['may run only on certain nodes', { nodeSelector: { [ZONE]: 'r0a' } }],
])('the screen names a store that %s, and so holds the application', async (cause, store) => {
  const text = await screen(tiedPair(store));
  expect(text).toContain(
    `keep 1 workload from cheaper nodes in r1a: the calls lead to default/store, which ${cause}.`,
  );
  expect(text).not.toContain('--latency-in');
});

test('a missed limit leads to a repair, and the agent to its policy', async () => {
  expect(await screen(tightLimit(), ...BRIEF)).toContain(
    'Meet 1 more limit with --repair: 1 of 1 limits met, 2 moves',
  );
  expect(await screen(tightLimit(), '--repair', ...BRIEF)).toContain(
    'limit of default/login -> default/db, and this plan fixes that',
  );
  const { facts } = forAgent(await report(file(tightLimit()), ...BRIEF), 'automatic');
  expect(facts.join()).toContain('policy.rebalance: true');
  expect(facts.join()).not.toContain('repair');
});

test.each<[string, Partial<Workload>]>([
  ['no plan can help', { movable: false }],
  ['found no allowed moves', { requests: { cpu: 1.5 } }],
])('no option is advised where the screen says "%s"', async (said, login) => {
  const text = await screen(tightLimit(login), '--work-limit', '5000');
  expect(text).toContain(said);
  expect(text).not.toMatch(/--repair|--rebalance|communicationPrice/);
});

test('an overloaded node is named, with its remedy', async () => {
  const snapshot = {
    nodes: ['a', 'b'].map((name) => ({ name, pricePerHour: 1, allocatable: { cpu: 4 } })),
    workloads: [{ name: 'web', requests: { cpu: 1.5 }, replicas: { a: 3, b: 1 } }],
  };
  const text = await screen(snapshot);
  expect(text).toContain('requests exceed the capacity of a (cpu), and this plan does not fix that');
  expect(text).toContain('Relieve 1 overloaded node with --repair: 1 move');
  expect(await screen(snapshot, '--repair')).toContain('a (cpu), and this plan fixes that');
});
