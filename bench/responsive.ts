/**
 * `npm run bench -- responsive [sqlite|postgres] [SECONDS] [NODES] [SEED]`: the latency of small requests to `restow
 * serve`, first alone, and then beside uploads, alerts, reviews and scores of a large cluster. `RESTOW_BIN` names the
 * command of another checkout. With 0 nodes, only the first part runs. Needs Linux.
 */
import { execFileSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import hand from '../examples/hand/snapshot.json' with { type: 'json' };
import { freePort } from '../scripts/dev-server.ts';
import { grownFleet, withTeams } from '../test/generate/grown.ts';
import { startPostgres } from '../test/suites/postgres/instance.ts';
import { BIN, startServeProcess } from '../test/unit/server/serve-process.ts';

/** Small requests start at this interval, whether or not earlier ones are answered, so a stall counts for all that it delays. */
const INTERVAL_MS = 25;
const WARM_UP_REQUESTS = 600;
const LARGE = '/v1/deployments/large';

const [database = 'sqlite', ...numbers] = process.argv.slice(2);
if (database !== 'sqlite' && database !== 'postgres') throw new Error('expected sqlite or postgres');
const [seconds = 60, nodes = 2000, seed = 1901] = numbers.map(Number);
const state = mkdtempSync(join(tmpdir(), 'restow-responsive-'));
const flags = database === 'sqlite' ? ['--data', state] : ['--database', (await startPostgres(true)).url];
const key = execFileSync(process.execPath, [BIN, 'first-key', ...flags], { stdio: 'pipe' });
const env = { KEYS: 'on', REQUESTS_PER_MINUTE: '1e9' };
// A server on loopback writes its own key below the working folder.
process.chdir(state);
process.once('exit', () => rmSync(state, { recursive: true, force: true, maxRetries: 3 }));
const server = await startServeProcess({ port: await freePort(), state, flags, env });

/** Leaves the answer unparsed, so that this process has no stalls of its own. */
async function send(method: string, path: string, body?: Uint8Array, headers = {}): Promise<Buffer> {
  const response = await fetch(new URL(path, server.url), {
    method,
    headers: { Authorization: `Bearer ${`${key}`.trim()}`, 'Content-Type': 'application/json', ...headers },
    body: body ?? null,
  });
  const answer = Buffer.from(await response.arrayBuffer());
  if (!response.ok) throw new Error(`${method} ${path}: ${answer}`);
  return answer;
}

const bytes = (value: object): Buffer => Buffer.from(JSON.stringify(value));
const ask = async (...args: Parameters<typeof send>) => JSON.parse(`${await send(...args)}`);

const smallPlan = bytes({ snapshot: hand });
const SMALL = [
  () => send('POST', '/v1/plans', smallPlan),
  () => send('GET', '/v1/deployments/small'),
  () => send('PUT', '/v1/deployments/small/snapshot', smallPlan),
  () => send('GET', '/readyz'),
];

/** The server's user and system time, which Linux counts in hundredths of a second. */
function cpuMs(): number {
  const fields = readFileSync(`/proc/${server.pid()}/stat`, 'utf8').split(') ')[1].split(' ');
  return 10 * (Number(fields[11]) + Number(fields[12]));
}

/** A request that fails counts as infinitely slow. */
async function measure(title: string, duration: number): Promise<void> {
  const [start, cpuBefore] = [performance.now(), cpuMs()];
  const answers: Promise<number>[] = [];
  for (let i = 0; i * INTERVAL_MS < duration * 1000; i++) {
    await sleep(Math.max(0, start + i * INTERVAL_MS - performance.now()));
    const sent = performance.now();
    answers.push(
      SMALL[i % SMALL.length]().then(
        () => performance.now() - sent,
        () => Infinity,
      ),
    );
  }
  const sorted = (await Promise.all(answers)).sort((a, b) => a - b);
  const at = (share: number): string => sorted[Math.ceil(share * sorted.length) - 1].toFixed(1);
  console.log(
    `${title}: ${sorted.length} requests, median ${at(0.5)} ms, p99 ${at(0.99)} ms, longest ${at(1)} ms, server CPU ${cpuMs() - cpuBefore} ms`,
  );
}

await send('PUT', '/v1/deployments/small/snapshot', smallPlan);
for (let i = 0; i < WARM_UP_REQUESTS; i++) await SMALL[i % SMALL.length]();
await measure(`${database}, alone`, seconds / 3);
if (nodes === 0) process.exit();

const snapshot = withTeams(grownFleet(nodes, seed), seed);
const uploads = ['a', 'b', 'c'].map((round) => {
  const [first, ...others] = snapshot.nodes;
  const changed = [{ ...first, pricePerHour: round.charCodeAt(0) / 100 }, ...others];
  return bytes({ snapshot: { ...snapshot, nodes: changed }, options: { workLimit: 300_000 } });
});
await send('PUT', `${LARGE}/snapshot`, uploads[0]);
const planUrl = `${LARGE}/plans/${(await ask('POST', `${LARGE}/plans`, bytes({}))).id}`;
while ((await ask('GET', `${LARGE}/plans`)).items[0].state === 'planning') await sleep(500);

/** Each alert has its own endpoint, because an endpoint starts only one job in its cool-down. */
async function alert(): Promise<void> {
  const endpoint = bytes({ source: 'cloudevents', deployment: 'large' });
  const { url, secret } = await ask('POST', '/v1/webhook-endpoints', endpoint);
  const event = bytes({ specversion: '1.0', id: '1', source: '/bench', type: 'cost' });
  await send('POST', url, event, {
    Authorization: `Bearer ${secret}`,
    'Content-Type': 'application/cloudevents+json',
  });
}

let isMeasuring = true;
const done = { upload: 0, alert: 0, review: 0, scores: 0, failed: 0 };
const work = {
  upload: () => send('PUT', `${LARGE}/snapshot`, uploads[(done.upload + 1) % uploads.length]),
  alert,
  review: () => send('GET', `${planUrl}/review`),
  scores: () => send('GET', `${planUrl}/scores`),
};
/** One caller, who sends these requests in turn and without a pause. */
async function repeat(...names: (keyof typeof work)[]): Promise<void> {
  for (let i = 0; isMeasuring; i++) {
    const name = names[i % names.length];
    await work[name]().then(
      () => done[name]++,
      () => done.failed++,
    );
  }
}
const callers = Promise.all([repeat('upload', 'review', 'review', 'alert'), repeat('scores')]);
await measure(`${database}, beside ${nodes} nodes`, seconds);
isMeasuring = false;
await callers;
console.log(`Large requests: ${JSON.stringify(done)}`);
await server.stop();
