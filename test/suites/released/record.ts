/** `node test/suites/released/record.ts N`: stores what this checkout writes, as the fixtures of the Nth release. */
import { execFileSync } from 'node:child_process';
import { globSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { gzipSync } from 'node:zlib';
import type { ConfigMap } from 'kubernetes-types/core/v1';
import { parse } from 'yaml';
import { withConfig } from '../../../client/input/settings-file.ts';
import { plan } from '../../../client/library.ts';
import { freePort } from '../../../scripts/dev-server.ts';
import { openapiText } from '../../../scripts/openapi.ts';
import { startServeProcess } from '../../unit/server/serve-process.ts';
import { createDatabase, startPostgres } from '../postgres/instance.ts';
import { ask } from './inputs.ts';
import { storeFacts } from './record-facts.ts';

const release = process.argv[2];
const options = { workLimit: 50_000 };
const readJson = (file: string) => JSON.parse(readFileSync(file, 'utf8'));

/** A fixture is never overwritten. */
function save(name: string, content: object): void {
  const file = join('test/suites/released', name);
  mkdirSync(dirname(file), { recursive: true });
  const bytes = content instanceof Buffer ? gzipSync(content) : `${JSON.stringify(content, null, 2)}\n`;
  writeFileSync(file, bytes, { flag: 'wx' });
}

/** Fills a server, and kills it during a job. Saves its responses in `folder`. */
async function useServer(folder: string, flags: string[]): Promise<void> {
  const key = `${execFileSync(process.execPath, ['client/kubectl-restow.ts', 'first-key', ...flags])}`.trim();
  const env = { KEYS: 'on', RETENTION: 'full' };
  const server = await startServeProcess({ port: await freePort(), state: '', flags, env });
  const headers = { Authorization: `Bearer ${key}` };
  const send = (method: string, path: string, body?: object, more = {}) =>
    ask(method, server.url + path, body, { ...headers, ...more });
  const facts = await storeFacts(send);
  const [shop, bill, broken] = ['boutique', 'bill', 'broken'].map((name) => `/v1/deployments/${name}`);
  const snapshot = readJson('examples/shop/snapshot.json');
  const agentLimits = { options: { maxMoves: 2 }, recentlyMoved: ['default/web'], repairs: true };
  await send('PUT', `${shop}/snapshot`, snapshot);
  await send('PUT', `${shop}/options`, options);
  await send('PUT', `${shop}/targets`, { targets: [{ name: 'web', maxMicroseconds: 15_000 }] });
  const open = await send('POST', `${shop}/plans`, {});
  await send('PUT', `${shop}/agent-limits`, agentLimits);
  await send('PUT', `${bill}/snapshot`, readJson('examples/bill/dump.json'));
  await send('PUT', `${bill}/approval-policy`, { automatic: true, maxMoves: 5 });
  const dump = readJson('examples/bill/dump.json');
  dump.items[0].status.conditions.push({ type: 'KernelDeadlock', status: 'True' });
  await send('PUT', `${broken}/snapshot`, dump);
  const job = await send('POST', '/v1/jobs', { snapshot, options });
  const responses: Record<string, object> = {};
  for (const path of [
    ...[`plans/${open.id}`, 'options', 'targets', 'snapshots'].map((each) => `${shop}/${each}`),
    ...[bill, `${bill}/snapshots`, `${bill}/approval-policy`, '/v1/keys', '/v1/audit-entries'],
    ...[`${broken}/snapshot`, `/v1/jobs/${job.id}`, `/v1/jobs/${job.id}/input`],
  ])
    responses[path] = await send('GET', path);
  const longer = { snapshot: readJson('examples/boutique/snapshot.json'), options };
  const openJob = (await send('POST', '/v1/jobs', longer, { Prefer: 'wait=0' })).id;
  process.kill(server.pid() as number, 'SIGKILL');
  await server.stop();
  save(`${folder}/responses.json`, { at: new Date().toISOString(), key, openJob, agentLimits, responses });
  save(`${folder}/facts.json.gz`, Buffer.from(JSON.stringify(facts)));
}

async function recordDatabases(): Promise<void> {
  const data = mkdtempSync(join(tmpdir(), 'restow-record-'));
  await useServer(`serve-data-${release}`, ['--data', data]);
  for (const file of ['restow.sqlite', 'restow.sqlite-wal'])
    save(`serve-data-${release}/${file}.gz`, readFileSync(join(data, file)));
  rmSync(data, { recursive: true });
  const database = await createDatabase((await startPostgres()).url);
  await useServer(`postgres-data-${release}`, ['--database', database]);
  const pgDump = globSync('/usr/lib/postgresql/*/bin/pg_dump').sort().at(-1) ?? 'pg_dump';
  save(`postgres-data-${release}/dump.sql.gz`, execFileSync(pgDump, ['--inserts', '--no-owner', database]));
}

/** Loading the simulated cluster replaces the clock, so this comes last. */
async function recordAgent(): Promise<void> {
  const { Site } = await import('../simulated/marks/site.ts');
  // A simulated rollout sends this signal, on which the database's listener would end the process.
  process.removeAllListeners('SIGTERM');
  const chartValues = parse(readFileSync('charts/restow/values.yaml', 'utf8'));
  await Site.play({ prices: { a: 3, b: 1, c: 1 } }, async (site) => {
    const configMaps = () =>
      Object.fromEntries(
        site.store.all<ConfigMap>('configmaps').map((each) => [each.metadata?.name, each.data]),
      );
    await site.startAgent({ planning: { keep: { nodes: ['b', 'c'] } } });
    site.agent.restart(undefined, true);
    await site.until(() => configMaps()['restow-run']?.progress.includes('"arrive"'));
    save(`agent-state-${release}.json`, { configMaps: configMaps(), chartValues });
  });
  const { recordPausedRun } = await import('./paused-run.ts');
  save(`paused-run-${release}.json.gz`, Buffer.from(JSON.stringify(await recordPausedRun())));
}

save(`settings-${release}.json`, withConfig({ config: `test/suites/released/settings-${release}.yaml` }));
save(`../../../openapi/released-${release}.json.gz`, Buffer.from(openapiText('exact')));
const held = { ...options, maxMoves: 4, holdLocations: true, reserve: { rollouts: true, nodeLoss: true } };
save(`plan-${release}.json`, await plan(readJson('test/suites/released/snapshot-9.json'), held));
await recordDatabases();
await recordAgent();
