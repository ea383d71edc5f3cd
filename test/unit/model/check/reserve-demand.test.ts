import { expect, test } from 'vitest';
import { indexSnapshot } from '../../../../src/model/check/indexed-snapshot.ts';
import { reserveDemand } from '../../../../src/model/check/reserve-demand.ts';

/** The nodes whose loss may strand a pod, if `a` is full and `b` has this many cores. */
function shortNodesOf(cpu: number): string[] {
  const indexed = indexSnapshot({
    nodes: [
      { name: 'a', pricePerHour: 1, allocatable: { cpu: 1 } },
      { name: 'b', pricePerHour: 1, allocatable: { cpu } },
      { name: 'new', pricePerHour: 1, allocatable: { cpu: 1 }, billedWhenEmpty: false },
    ],
    workloads: [{ name: 'web', requests: { cpu: 1 }, replicas: { a: 1, b: 1 } }],
  });
  const { shortNodes } = reserveDemand(indexed, { reserve: { nodeLoss: true } });
  return [...shortNodes.keys()].map((node) => indexed.nodes[node].name);
}

test('a workload that survives no node loss today must survive that of an added node', () => {
  expect(shortNodesOf(1)).toEqual(['a', 'b']);
});

test('a workload that survives some node loss today must survive that of a new node', () => {
  expect(shortNodesOf(2)).toEqual(['b']);
});
