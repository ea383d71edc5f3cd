import { env } from 'cloudflare:workers';
import { expect, test } from 'vitest';
import { ZONE } from '../../../../src/model/scheduling/pod-selection.ts';
import { withRetained } from '../../../generate/retained.ts';
import { endJobs } from '../end-jobs.ts';
import { startApp } from '../start-app.ts';

const { app } = startApp();

async function ask(method: string, path: string, body?: unknown) {
  const init = { method, headers: { 'Content-Type': 'application/json' }, body: JSON.stringify(body) };
  return JSON.parse(await (await app.request(`/v1/deployments/shop${path}`, init)).text());
}

async function overwrite(key: string, text: object): Promise<void> {
  await env.DB.prepare('DELETE FROM deployment_texts WHERE key = ?').bind(key).run();
  const insert = `INSERT INTO deployment_texts (tenant, deployment, key, position, json)
    SELECT tenant, id, ?, 0, ? FROM deployments`;
  await env.DB.prepare(insert).bind(key, JSON.stringify(text)).run();
}

test.each([
  ['zone-a', { status: 409, detail: expect.stringContaining('affinity') }],
  ['zone-idle', { state: 'claimed' }],
])("the claim of 0.19's plan for a snapshot without labels reads a rule against %s", async (zone, answer) => {
  const snapshot = withRetained();
  for (const node of snapshot.nodes) node.location = `zone-${node.name}`;
  const { digest } = await ask('PUT', '/snapshot', snapshot);
  const { id } = await ask('POST', '/plans', {});
  await endJobs();
  await ask('POST', `/plans/${id}/approve`, {});
  const { plan } = await ask('GET', `/plans/${id}`);
  expect(plan.slots[0].moves).toMatchObject([{ from: 'b', to: 'a' }]);

  // Release 0.19 made this plan under the rule too.
  const stored = await ask('GET', '/snapshot');
  const nodeSelectorTerms = [{ matchExpressions: [{ key: ZONE, operator: 'NotIn', values: [zone] }] }];
  const nodeAffinity = { requiredDuringSchedulingIgnoredDuringExecution: { nodeSelectorTerms } };
  for (const workload of stored.workloads) if (workload.name === 'api') workload.affinity = { nodeAffinity };
  await overwrite(digest, stored);
  await overwrite(id, { ...plan, solverVersion: '0.19.0+c52b2f05bc7d' });
  expect(await ask('POST', `/plans/${id}/claims`, { seconds: 60 })).toMatchObject(answer);
});
