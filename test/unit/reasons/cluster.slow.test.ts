import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { EXAMPLES_FOLDER } from '../../../scripts/examples/read.ts';
import { loadHighs } from '../../../server/highs.ts';
import { readSnapshotRequest } from '../../../src/api/requests/snapshot-request.ts';
import { explain } from '../../../src/reasons/explain.ts';
import { createEngine } from '../../../src/solver/core/highs.ts';

/**
 * On a realistic cluster, half the default work limit explains every node and workload. The exception is the edge:
 * three gateways with anti-affinity and host ports on three nodes, whose proof exceeds one question's share of the
 * work.
 */

const file = (name: string): unknown =>
  JSON.parse(readFileSync(join(EXAMPLES_FOLDER, 'cluster', name), 'utf8'));

test('the example cluster gets proved obstacles, except for its edge, and some proved costs', {
  timeout: 240_000,
}, async () => {
  const answer = readSnapshotRequest({ objects: file('objects.json'), prices: file('prices.json') });
  if ('errors' in answer) throw new Error(answer.errors[0].message);
  const question = { snapshot: answer.snapshot, options: {} };
  const engine = createEngine(loadHighs);
  const { explanation, rejected } = await explain(question, { workLimit: 10_000_000 }, engine, 'test');
  expect(rejected).toEqual([]);
  const kept = explanation.nodes.filter(({ state }) => state === 'kept');
  const staying = explanation.workloads.filter(({ state }) => state === 'stays');
  const isEdge = (name: string) => name.startsWith('edge');
  const [keptFor, stayingFor] = [
    kept.filter(({ node }) => !isEdge(node)),
    staying.filter(({ workload }) => !isEdge(workload)),
  ];
  expect(kept.length - keptFor.length + staying.length - stayingFor.length).toBeLessThanOrEqual(4);
  expect([...keptFor, ...stayingFor].filter(({ rulesProved }) => !rulesProved)).toEqual([]);
  for (const { reasons } of keptFor) expect(reasons).not.toEqual([]);
  expect(kept.filter(({ proved }) => proved).length).toBeGreaterThanOrEqual(3);
  expect(staying.filter(({ proved }) => proved).length).toBeGreaterThanOrEqual(5);
});
