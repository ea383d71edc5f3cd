import { expect, test } from 'vitest';
import type { Move } from '../../../../src/model/plan.ts';
import { nodesOf, violations, workloadOf } from './shorthand.ts';

const snapshot = {
  nodes: nodesOf({ n1: { cpu: 2 }, n2: { cpu: 2 } }),
  workloads: [workloadOf('b', { cpu: 1 }, { n1: 2 }), workloadOf('a', { cpu: 2 }, { n2: 1 })],
};

test('a hundred thousand slots, empty or full of moves to and fro, are checked', {
  timeout: 60_000,
}, () => {
  const empty = violations(snapshot, { slots: Array.from({ length: 100_000 }, () => ({ moves: [] })) });
  expect(empty).toHaveLength(100_001);
  const nodes = ['n1', 'n2'];
  const toAndFro = Array.from({ length: 100_000 }, (_, i): { moves: Move[] } => ({
    moves: [
      { workload: 'default/b', replica: 'b-0', from: nodes[i % 2], to: nodes[(i + 1) % 2], mode: 'surge' },
    ],
  }));
  const calls = [{ from: 'b', to: 'a', maxLatencyMicroseconds: 0 }];
  const rules = violations({ ...snapshot, calls }, { slots: toAndFro }).map(({ rule }) => rule);
  const times = (name: string) => rules.filter((rule) => rule === name).length;
  expect(['one-move', 'slot-used', 'max-moves', 'moved', 'latency', 'transient-capacity'].map(times)).toEqual(
    [1, 1, 1, 0, 0, 50_000],
  );
});

test('a hundred thousand moves of one slot are checked', { timeout: 60_000 }, () => {
  const move: Move = { workload: 'default/a', replica: 'a-0', from: 'n2', to: 'n1', mode: 'surge' };
  const found = violations(snapshot, { slots: [{ moves: Array.from({ length: 100_000 }, () => move) }] });
  expect(found.map(({ rule, excess }) => `${rule} ${excess}`)).toEqual([
    'max-moves 99997',
    'node-capacity 2',
    'transient-capacity 200000',
    'one-move 99999',
  ]);
});
