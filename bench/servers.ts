/** `npm run bench -- servers [disk | waits | upload | replicas | lock]…`: what a service holds. bench/README.md describes the parts. */
import { createHash } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { gzipSync } from 'node:zlib';
import { readExample } from '../scripts/examples/read.ts';
import { createNodeRuntime } from '../server/platform.ts';
import { openStorage } from '../server/storage.ts';
import type { Snapshot } from '../src/model/snapshot.ts';
import { readSettings } from '../src/platform/settings.ts';
import { databaseBytes } from '../src/store/is-answering.ts';
import { drawWorkload } from '../src/workloads/draw-workload.ts';
import { createDatabase, startPostgres } from '../test/suites/postgres/instance.ts';
import { generatedObjects } from './lib/generated-dump.ts';
import { measuredServer } from './lib/measured-server.ts';

const times = <T>(length: number, make: (i: number) => T): T[] => Array.from({ length }, (_, i) => make(i));
const hash = (text: string, length: number) =>
  createHash('sha256').update(text).digest('hex').slice(0, length);
let postgres: ReturnType<typeof startPostgres> | undefined;
async function newDatabase(): Promise<string> {
  postgres ??= startPostgres(true);
  return createDatabase((await postgres).url);
}

/** A cluster of 100 nodes and 3,000 pods. Its names are as random as real ones, and so compress as badly. */
async function cluster(seed: string): Promise<Snapshot> {
  const { ask, stop } = await measuredServer();
  const dump = JSON.stringify({ apiVersion: 'v1', kind: 'List', items: [...generatedObjects(100)].flat() })
    .replace(
      /"(app\d+)-(?!old)([\w-]*\d)"/g,
      (_, app, rest) => `"${app}-${hash(seed + app, 10)}-${hash(seed + app + rest, 5)}"`,
    )
    .replace(
      /node-\d+/g,
      (name) => `ip-10-${Buffer.from(hash(seed + name, 6), 'hex').join('-')}.ec2.internal`,
    );
  await ask('PUT', '/deployments/made/snapshot', gzipSync(dump));
  return ask('GET', '/deployments/made/snapshot').finally(stop);
}

const changed = (snapshot: Snapshot, round: number): Snapshot => ({
  ...snapshot,
  nodes: snapshot.nodes.with(0, { ...snapshot.nodes[0], pricePerHour: `0.${300 + round}` }),
});

async function disk(): Promise<void> {
  const snapshots = [await cluster('a'), await cluster('b')];
  const { data, ask, ended, stop } = await measuredServer();
  const { db } = await openStorage({ data });
  let round = 0;
  async function growth(rounds: number, plans: boolean): Promise<number> {
    const before = await databaseBytes(db);
    for (const last = round + rounds; round < last; round++)
      for (const [i, snapshot] of snapshots.entries()) {
        await ask('PUT', `/deployments/c${i}/snapshot`, changed(snapshot, round));
        if (plans) await ended((await ask('POST', `/deployments/c${i}/plans`, {})).job);
      }
    return ((await databaseBytes(db)) - before) / rounds / snapshots.length;
  }
  console.log(`A snapshot has ${JSON.stringify(snapshots[0]).length} bytes.`);
  for (const [name, bytes] of [
    ['uploads', await growth(10, false)],
    ['with plans', await growth(2, true)],
  ] as const)
    console.log(
      `${name}: ${Math.round(bytes)} bytes a round, ${((bytes * 100 * 3 * 288) / 2 ** 30).toFixed(1)} GiB for the fleet`,
    );
  await stop();
}

async function waits(): Promise<void> {
  for (const database of [undefined, await newDatabase()]) {
    const { ask, cpu, stop } = await measuredServer(database);
    for (let i = 0; i < 500; i++)
      await ask('PUT', `/deployments/c${i}/snapshot`, readExample('hand').snapshot);
    let isOver = false;
    // The first waits end at different times, as those of real agents do.
    const agents = times(500, async (i) => {
      for (let wait = 1 + (i % 50); !isOver; wait = 50)
        await ask('GET', `/deployments/c${i}/plans?state=approved&limit=1`, undefined, wait);
    });
    const all = Promise.allSettled(agents);
    await sleep(10_000);
    const before = cpu();
    await sleep(50_000);
    console.log(
      `${database ? 'PostgreSQL' : 'SQLite'}: 500 agents take ${(2 * (cpu() - before)).toFixed(1)} % of a core`,
    );
    isOver = true;
    const lost = (await all).filter(({ status }) => status === 'rejected');
    if (lost.length > 0) throw new Error(`${lost.length} agents failed`);
    await stop();
  }
}

async function upload(): Promise<void> {
  const nodes = times(5_000, (i) => ({
    name: `ip-${hash(`${i}`, 12)}.ec2.internal`,
    allocatable: { cpu: 16 },
    pricePerHour: 1,
  }));
  const workloads = times(15_000, (w) => {
    const name = `checkout-service-${w}`;
    const replicas = times(10, (i) => ({
      name: `${name}-${hash(name, 10)}-${hash(name + i, 4)}${i}`,
      node: nodes[(10 * w + i) % 5_000].name,
    }));
    return { name, requests: { cpu: '100m' }, replicas };
  });
  const body = Buffer.from(JSON.stringify({ nodes, workloads }));
  for (const database of [undefined, await newDatabase()]) {
    const { ask, cpu, pid, stop } = await measuredServer(database);
    const before = cpu();
    const { replicas } = await ask('PUT', '/deployments/large/snapshot', gzipSync(body));
    const [, peak] = /VmHWM:\s+(\d+)/.exec(readFileSync(`/proc/${pid}/status`, 'utf8')) ?? [];
    console.log(
      `${replicas} replicas in ${body.length} bytes: ${(cpu() - before).toFixed(1)} CPU s, ${Math.round(Number(peak) / 1024)} MiB`,
    );
    await stop();
  }
}

function requestOf(seed: number): object {
  const drawn = drawWorkload({ kind: 'applications', seed, applications: 80, nodes: 100, locations: 5 });
  if ('errors' in drawn) throw new Error(JSON.stringify(drawn.errors));
  return { snapshot: drawn.snapshot, options: { workLimit: 3_000_000 } };
}

async function replicas(): Promise<void> {
  const jobs = 8;
  for (const count of [1, 2]) {
    const database = await newDatabase();
    const servers = await Promise.all(times(count, () => measuredServer(database)));
    const [{ ask, ended }] = servers;
    const total = () => servers.reduce((sum, { cpu }) => sum + cpu(), 0);
    const run = async (first: number, length: number) => {
      const made = await Promise.all(times(length, (i) => ask('POST', '/jobs', requestOf(first + i))));
      for (const { id } of made) await ended(id);
    };
    // Compiles the solver in each replica.
    await run(100, count);
    for (const { counts } of servers) counts.steps = 0;
    const before = total();
    await run(0, jobs);
    console.log(
      `${count} replicas: ${((total() - before) / jobs).toFixed(2)} CPU s a job, steps ${servers.map(({ counts }) => counts.steps)}`,
    );
    await Promise.all(servers.map(({ stop }) => stop()));
  }
}

async function lock(): Promise<void> {
  const snapshot = await cluster('a');
  const { db } = await openStorage({ data: '', database: await newDatabase() });
  const batches: { statements: number; ms: number }[] = [];
  const batch = async (statements: D1PreparedStatement[]) => {
    const begun = performance.now();
    const results = await db.batch(statements);
    if (statements.some((each) => !/^select/i.test(Reflect.get(each, 'sql'))))
      batches.push({ statements: statements.length, ms: performance.now() - begun });
    return results;
  };
  const { fetch } = createNodeRuntime({
    db: { ...db, batch } as D1Database,
    settings: readSettings({ KEYS: 'off' }),
    threads: 1,
    log: () => {},
  });
  for (let round = 0; round < 41; round++) {
    const init = {
      method: 'PUT',
      headers: { 'Content-Type': 'application/json' },
      body: JSON.stringify(changed(snapshot, round)),
    };
    await fetch(new Request('http://localhost/v1/deployments/c/snapshot', init));
  }
  const { statements, ms } = batches.sort((a, b) => a.ms - b.ms)[batches.length >> 1];
  console.log(
    `An upload holds the lock for at most ${ms.toFixed(1)} ms (median), and ${statements + 1} round trips.`,
  );
}

const PARTS = { disk, waits, upload, replicas, lock };
for (const [name, run] of Object.entries(PARTS))
  if (process.argv.length === 2 || process.argv.includes(name)) await run();
process.exit();
