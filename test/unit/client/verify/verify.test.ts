import { expect, test } from 'vitest';
import { verificationTable } from '../../../../client/verify/verification-table.ts';
import { verify } from '../../../../client/verify/verify.ts';
import { loadHighs } from '../../../../server/highs.ts';
import type { Plan } from '../../../../src/model/plan.ts';
import type { Snapshot } from '../../../../src/model/snapshot.ts';
import { upgradePlan } from '../../../../src/model/upgrade/plan.ts';
import { createEngine } from '../../../../src/solver/core/highs.ts';
import { solve } from '../../../../src/solver/solve.ts';

const node = (name: string, pricePerHour?: string) => ({
  name,
  allocatable: { cpu: '4' },
  ...(pricePerHour !== undefined && { pricePerHour }),
});
const web = (replicas: Record<string, number>) => ({ name: 'web', requests: { cpu: '1' }, replicas });
const idle = node('idle', '7');

/** `a` and `b` at 1 each host one replica each; both fit on one. `idle` is empty before and after. */
async function planned(...more: ReturnType<typeof node>[]): Promise<Plan> {
  const snapshot = {
    nodes: [node('a', '1'), node('b', '1'), idle, ...more],
    workloads: [web({ a: 1, b: 1 })],
  };
  const options = { keepSpread: false, objective: { kind: 'lexicographic' as const } };
  const { plan } = await solve(snapshot, options, createEngine(loadHighs), 'test');
  expect(plan.cost).toMatchObject({ before: '2', after: '1' });
  return plan;
}
const plan = await planned();
const [[emptied], [kept]] = [plan.slots[0].emptied, Object.keys(plan.placement[0].nodes)];

const now = (nodes: Snapshot['nodes'], replicas: Record<string, number>) =>
  verify(plan, { nodes, workloads: [web(replicas)] });

test('achieved once the emptied node is gone and the rest is as planned', () => {
  expect(now([node(kept, '1'), idle], { [kept]: 2 })).toEqual({
    outcome: 'achieved',
    emptied: [{ node: emptied, state: 'gone', replicas: 0 }],
    cost: { currency: 'USD', before: '2', promised: '1', now: '1', withoutPrice: [] },
    added: [],
    replicas: { planned: 2, now: 2 },
    workloads: [{ workload: 'default/web', planned: { [kept]: 2 }, now: { [kept]: 2 } }],
  });
});

test('missed while the emptied node is there, empty or in use again', () => {
  const there = [node(kept, '1'), node(emptied, '1'), idle];
  expect(now(there, { [kept]: 2 })).toMatchObject({
    outcome: 'missed',
    emptied: [{ node: emptied, state: 'empty' }],
    cost: { now: '2' },
  });
  expect(now(there, { [kept]: 1, [emptied]: 1 })).toMatchObject({
    outcome: 'missed',
    emptied: [{ node: emptied, state: 'in-use', replicas: 1 }],
  });
});

test('missed when another node has come in its place, or the one that was idle is in use', () => {
  expect(now([node(kept, '1'), node('new', '1'), idle], { [kept]: 2 })).toMatchObject({
    outcome: 'missed',
    added: ['new'],
    cost: { now: '2' },
  });
  expect(now([node(kept, '1'), idle], { [kept]: 2, idle: 1 })).toMatchObject({
    outcome: 'missed',
    cost: { now: '8' },
  });
});

test('a price that is not known is not zero, unless it was not known to the plan', async () => {
  expect(now([node(kept)], { [kept]: 2 })).toMatchObject({
    outcome: 'unknown',
    cost: { withoutPrice: [kept] },
  });
  expect(now([node(kept, '3'), node('new')], { [kept]: 2 }).outcome).toBe('missed');
  const silent = { ...node('silent'), labels: {} };
  const withSilent = await planned(silent);
  const snapshot = { nodes: [node(kept, '1'), silent], workloads: [web({ [kept]: 1, silent: 1 })] };
  const { unpriced, ...ofEarlierRelease } = withSilent;
  expect(unpriced).toEqual(['silent']);
  for (const saved of [{ ...withSilent, warnings: [] }, upgradePlan(ofEarlierRelease)])
    expect(verify(saved, snapshot)).toMatchObject({
      outcome: 'achieved',
      cost: { now: '1', withoutPrice: [] },
    });
});

test('names a node that its autoscaler did not remove', () => {
  const there = { nodes: [node(kept, '1'), node(emptied, '1')], workloads: [web({ [kept]: 2 })] };
  expect(verificationTable(verify(plan, there, [emptied]))).toMatch(
    /Outcome +missed[\s\S]*reopened, because the autoscaler/,
  );
});
