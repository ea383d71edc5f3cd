import { describe, expect, test } from 'vitest';
import { objections, withPolicy } from '../../../../client/agent/policy.ts';
import type { Move } from '../../../../src/model/plan.ts';
import { withoutEmptyDirPins } from '../../../../src/model/replicas/lift-pins.ts';
import type { Snapshot } from '../../../../src/model/snapshot.ts';

const move = (workload: string, mode: Move['mode'] = 'surge'): Move => ({
  ...{ workload, replica: 'r', from: 'a', to: 'b', mode },
});
const slots = [{ moves: [move('shop/web'), move('shop/web')] }, { moves: [move('shop/db', 'recreate')] }];

describe('policy violations', () => {
  test('a plan at every limit has none', () => {
    const policy = { namespaces: ['shop'], allowRecreate: true, movesPerSlot: 2, movesPerDay: 5 };
    expect(objections(policy, slots, 2)).toEqual([]);
    expect(objections({ namespaces: ['*'], allowRecreate: true }, slots, 1e6)).toEqual([]);
  });

  test('a plan without moves has none, even past the limit of the day', () => {
    expect(objections({ namespaces: ['*'], movesPerDay: 4 }, [], 5)).toEqual([]);
  });

  test('every exceeded limit is named', () => {
    const policy = { namespaces: ['other'], movesPerSlot: 1, movesPerDay: 4 };
    expect(objections(policy, slots, 2)).toEqual([
      'policy.namespaces does not include shop',
      '1 replica would have downtime (policy.allowRecreate)',
      'a slot moves 2 replicas, over the limit of 1 (policy.movesPerSlot)',
      '5 replicas would move within a day, over the limit of 4 (policy.movesPerDay)',
    ]);
  });
});

test('workloads outside the policy are pinned in the snapshot', () => {
  const workload = (namespace: string, mode?: 'recreate') => ({
    ...{ namespace, name: 'a', requests: {}, replicas: { n: 1 } },
    ...(mode && { mode }),
  });
  const workloads = [workload('shop'), workload('shop', 'recreate'), workload('other')];
  const movable = (policy: Parameters<typeof withPolicy>[1]) =>
    withPolicy({ nodes: [], workloads }, policy).workloads.map((each) => each.movable ?? true);
  expect(movable({ namespaces: ['shop'] })).toEqual([true, false, false]);
  expect(movable({ namespaces: ['*'], allowRecreate: true })).toEqual([true, true, true]);
});

test('a request that lifts the pin of only copies frees none that the policy protects', () => {
  const workloads = ['shop', 'bank'].map((namespace) => ({
    name: 'wiki',
    namespace,
    requests: {},
    replicas: { a: 1 },
    movable: false,
    movableReason: 'It holds the only copy.',
    pins: [{ code: 'only-copy' }],
  }));
  const alternatives = { offers: [], onlyCopies: ['shop/wiki', 'bank/wiki'] };
  const snapshot = { nodes: [], workloads, alternatives } as unknown as Snapshot;
  const freed = withoutEmptyDirPins(withPolicy(snapshot, { namespaces: ['shop'] }), 'only-copy');
  expect(freed.workloads.map(({ movable }) => movable)).toEqual([undefined, false]);
});
