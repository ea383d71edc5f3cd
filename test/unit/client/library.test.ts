import { expect, test } from 'vitest';
import { check, InvalidInputError, plan, readDump, toSnapshot } from '../../../client/library.ts';
import { nodesToRemove } from '../../../src/model/plan/removable.ts';
import { deployment, list } from '../kubernetes/objects.ts';
import { big, small, web } from './commands/harness.ts';

test('the library converts, plans and checks, and leaves its arguments alone', async () => {
  const objects = list(big, small, deployment('web', ['big'], { annotations: { note: 'kept' } }));
  const text = JSON.stringify(objects);
  const cluster = toSnapshot(objects);
  expect(JSON.stringify(objects)).toBe(text);
  expect(await readDump(new Blob([text]).stream())).toEqual(cluster);
  const result = await plan(cluster, { maxMoves: 1, reserve: 'none' });
  expect([nodesToRemove(result), check(cluster.snapshot, result).valid]).toEqual([['big'], true]);
  expect(check(cluster, { ...result, cost: { ...result.cost, after: '0' } }).valid).toBe(false);
});

test("a plan repeats its snapshot's warnings", async () => {
  const warning = { code: 'empty-dir', subject: 'shop/web', message: 'Moves lose data.' };
  const { warnings } = await plan({ nodes: [], workloads: [], warnings: [warning] });
  expect(warnings).toEqual([{ ...warning, code: 'conversion' }]);
});

test('invalid input throws one error class, with pointers', async () => {
  await expect(plan({ nodes: [], workloads: [] }, { maxMoves: -1 })).rejects.toMatchObject({
    errors: [{ pointer: '/options/maxMoves' }],
  });
  await expect(readDump('{"items": [')).rejects.toThrow(InvalidInputError);
  expect(() => toSnapshot(list(big))).toThrow('the dump has no Pods');
  expect(() => toSnapshot(list(big, web), { nodePrices: { big: 'free' } })).toThrow('/nodePrices/big');
});

test("options lie over a saved request's budgets field by field", async () => {
  const snapshot = {
    nodes: [{ name: 'a', allocatable: {} }],
    workloads: [{ name: 'w', requests: {}, replicas: { a: 3 } }],
  };
  const saved = { snapshot, options: { budgets: { workloadPerSlot: 1 } } };
  const { options } = await plan(saved, { budgets: { replicasPerSlot: 2 } });
  expect(options.budgets).toEqual({ replicasPerSlot: 2, workloadPerSlot: 1 });
});
