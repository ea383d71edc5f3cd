import { expect, onTestFinished, test, vi } from 'vitest';
import type { Snapshot } from '../../../../src/model/snapshot.ts';
import { solve } from '../../../../src/solver/solve.ts';
import { strategyFor } from '../../../../src/solver/strategies.ts';
import { noEngine } from '../planned.ts';

const snapshot: Snapshot = {
  nodes: [
    { name: 'a', pricePerHour: 1, allocatable: { cpu: 2 } },
    { name: 'b', pricePerHour: 1, allocatable: { cpu: 2 } },
  ],
  workloads: [
    { name: 'u', requests: { cpu: 2 }, replicas: { a: 1 } },
    { name: 'v', requests: { cpu: 1 }, replicas: { b: 1 } },
  ],
};

test('a plan that breaks a rule is replaced by the empty plan, with a warning that names the violation', async () => {
  // The strategy moves the second group onto the first node although it does not fit, and claims optimality.
  const step = vi.spyOn(strategyFor('heuristic'), 'step').mockImplementation(async (problem) => ({
    state: new Uint8Array(0),
    best: Int32Array.of(1, 0, 1, problem.groupCount[1]),
    bounds: [1e6],
    done: true,
    proved: true,
    binding: [],
    work: 5,
  }));
  onTestFinished(() => step.mockRestore());
  const { plan, rejected } = await solve(snapshot, { strategy: 'heuristic' }, noEngine, 'v');
  expect(rejected.map(({ rule, slot, subject, excess }) => [rule, slot, subject, excess])).toEqual([
    ['node-capacity', 1, 'a cpu', '1'],
    ['transient-capacity', 1, 'a cpu', '1'],
  ]);
  // The strategy's proof is dropped too. Its five work units stay.
  expect(plan).toMatchObject({ slots: [], status: 'feasible', strategy: 'heuristic', work: 5 });
  expect(plan.warnings.map(({ code, subject }) => [code, subject])).toEqual([
    ['rejected-by-check', 'node-capacity a cpu'],
  ]);
});
