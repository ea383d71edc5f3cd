/**
 * `npm run suite -- generators [-- NAME]`: each stock client must build, have every operation, create a plan and follow a job
 * while a proxy adds unknown fields, plan the README's snapshot, and pass on fresh answers unchanged. Needs Go, Python, a
 * JDK and Maven.
 */
import assert from 'node:assert/strict';
import { globSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { readExample } from '../../../../scripts/examples/read.ts';
import { operationsOf } from '../../../../src/api/openapi/schemas.ts';
import { startTestServer } from '../../../unit/server/test-server.ts';
import { ask } from '../../released/inputs.ts';
import { runCases, startProxy } from '../harness.ts';
import { recordAnswers } from './answers.ts';
import { document, GENERATORS, generateClient } from './clients.ts';
import { assertRoundTrips } from './round-trip.ts';

const server = await startTestServer();
const proxy = await startProxy(server.url);
// Both forms of replicas, and amounts as numbers and as strings.
const { snapshot } = readExample('hand');
snapshot.workloads.push({
  name: 'listed',
  requests: { cpu: '0' },
  replicas: [{ name: 'listed-0', node: 'n2' }],
});
const env = {
  RESTOW_URL: proxy.url,
  RESTOW_KEY: await server.createKey(),
  EXAMPLES: join(import.meta.dirname, '../../../../examples'),
  REQUEST: JSON.stringify({ snapshot, options: { objective: { kind: 'weighted' } } }),
};

const headers = { Authorization: `Bearer ${await server.createKey('recorder')}` };
const answers = await recordAnswers(server.url, headers);
console.log(`${answers.length} answers of ${new Set(answers.map(({ type }) => type)).size} types`);
const shop = JSON.parse(readFileSync(join(env.EXAMPLES, 'shop/snapshot.json'), 'utf8'));
const { snapshotDigest } = await ask('POST', `${server.url}/v1/plans`, shop, headers);

async function check(name: string) {
  const { operations, start } = GENERATORS[name];
  const folder = await generateClient(name);
  const source = globSync(join(folder, 'api', operations))
    .map((file) => `${file} ${readFileSync(file, 'utf8')}`)
    .join(' ');
  const identifiers = new Set(source.replaceAll('_', '').toLowerCase().match(/\w+/g));
  const ids = operationsOf(JSON.parse(document).paths).map(({ operationId }) => operationId);
  assert.deepEqual(
    ids.filter((id) => !identifiers.has(id.toLowerCase())),
    [],
  );
  const file = join(folder, 'answers.tsv');
  writeFileSync(file, answers.map(({ type, json }) => `${type}\t${json}\n`).join(''));
  const [job, readme, ...echoes] = (await start(folder, { ...env, ANSWERS: file })).trimEnd().split('\n');
  // The plan's cost, the number of end events, the job's state, and the cost of the job's plan.
  assert.equal(job, '2 1 succeeded 2');
  // The snapshot that arrived, the saving, the emptied node, and the number of calls in the plan's traffic.
  assert.equal(readme, `${snapshotDigest} 0.4 fra-2 2`);
  await assertRoundTrips(answers, echoes, (body) => ask('POST', `${server.url}/v1/checks`, body, headers));
}

await runCases(Object.fromEntries(Object.keys(GENERATORS).map((name) => [name, () => check(name)])));
proxy.stop();
await server.stop();
