import { expect, test } from 'vitest';
import { nodesChanging } from '../../../client/agent/holds.ts';
import { MemoryKube } from '../memory-kube.ts';

const node = (name: string, spec = {}) => ({ kind: 'Node' as const, metadata: { name }, spec });
const draining = node('b', { taints: [{ key: 'karpenter.sh/disrupted', effect: 'NoSchedule' }] });

test.each([
  ['nothing has changed', [node('a'), node('b')], undefined],
  ['a node is being drained', [node('a'), draining], 'b'],
  ['a node has been replaced', [node('a'), node('c')], 'c, b'],
])('what a due plan waits for when %s', async (_, current, expected) => {
  const reason = await nodesChanging(new MemoryKube(...current).kube, [node('a'), node('b')]);
  expect(reason?.detail.split('removing ')[1]).toBe(expected);
});
