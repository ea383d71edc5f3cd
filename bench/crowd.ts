/**
 * `npm run bench -- crowd [CALLERS] [SEED]`: that many uploads of 3,000 nodes at once to `restow serve`, each repeated
 * after a 503 as the agent does. `crowd dumps [PATH]` sends eight dumps of 50 MiB beside two slow senders, and repeats
 * none. With a PATH such as /v1/plans, it posts them there. Prints the answers and the server's peak memory. Needs Linux.
 * If `CGROUP` names the folder of a memory cgroup, the server joins it.
 */

import { once } from 'node:events';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { request } from 'node:http';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { gzipSync } from 'node:zlib';
import { whenAdmitted } from '../client/planner/wire.ts';
import { freePort } from '../scripts/dev-server.ts';
import { grownFleet, withTeams } from '../test/generate/grown.ts';
import { startServeProcess } from '../test/unit/server/serve-process.ts';
import { writeDump } from './lib/generated-dump.ts';

const NODES = 3000;
/** A dump of this many nodes has just over 50 MiB. */
const DUMP_NODES = 216;
/** A slow sender keeps back this many bytes, and sends one a second. */
const KEPT_BACK = 10_000;
/** What Node chooses in a container of 2 GiB. */
const HEAP = '--max-old-space-size=1024';

const [first, second] = process.argv.slice(2);
const areDumps = first === 'dumps';
const callers = areDumps ? 8 : Number(first ?? 100);
const path = areDumps ? second : undefined;
const state = mkdtempSync(join(tmpdir(), 'restow-crowd-'));
if (areDumps) await writeDump(join(state, 'dump.json'), DUMP_NODES);
const seed = Number(second ?? 1801);
const text = areDumps
  ? readFileSync(join(state, 'dump.json'))
  : Buffer.from(JSON.stringify(withTeams(grownFleet(NODES, seed), seed)));
const body = areDumps ? text : gzipSync(text);
const server = await startServeProcess({ port: await freePort(), state, env: { NODE_OPTIONS: HEAP } });
const cgroup = process.env['CGROUP'];
if (cgroup) writeFileSync(join(cgroup, 'cgroup.procs'), `${server.pid()}`);

const urlOf = (name: string): string => server.url + (path ?? `/v1/deployments/${name}/snapshot`);
const method = path ? 'POST' : 'PUT';
const headers = { 'Content-Type': 'application/json', ...(!areDumps && { 'Content-Encoding': 'gzip' }) };

/** Sends nearly all of the body. @returns a function that sends the rest, and gives the status */
async function startSlowly(name: string): Promise<() => Promise<number>> {
  const sent = request(urlOf(name), { method, headers });
  const answer = once(sent, 'response');
  let at = body.length - KEPT_BACK;
  await new Promise((written) => sent.write(body.subarray(0, at), written));
  const timer = setInterval(() => sent.write(body.subarray(at, ++at)), 1000);
  return async () => {
    clearInterval(timer);
    sent.end(body.subarray(at));
    return (await answer)[0].resume().statusCode;
  };
}

const slow = await Promise.all(areDumps ? ['slow1', 'slow2'].map(startSlowly) : []);
const answers = new Map<string, number>();
async function upload(caller: number): Promise<Response> {
  const response = await fetch(urlOf(`c${caller}`), { method, headers, body });
  answers.set(`${response.status}`, (answers.get(`${response.status}`) ?? 0) + 1);
  return response;
}

const results = await Promise.allSettled(
  Array.from({ length: callers }, (_, i) => (areDumps ? upload(i) : whenAdmitted(() => upload(i)))),
);
if (areDumps) console.log(`The slow senders get ${await Promise.all(slow.map((finish) => finish()))}`);
const stored = results.filter((each) => each.status === 'fulfilled' && each.value.ok).length;
const unanswered = results.flatMap((each) => (each.status === 'rejected' ? `${each.reason.cause}` : []));
const peakKib = /VmHWM:\s*(\d+)/.exec(readFileSync(`/proc/${server.pid()}/status`, 'utf8'))?.[1];
console.log(
  `${callers} uploads of ${(text.length / 2 ** 20).toFixed(1)} MiB: ${stored} stored, ${unanswered.length} unanswered`,
);
for (const cause of new Set(unanswered)) console.log(`  ${cause}`);
console.log(`Answers by status: ${JSON.stringify(Object.fromEntries(answers))}`);
console.log(`Peak: ${Math.round(Number(peakKib) / 1024)} MiB`);
await server.stop();
rmSync(state, { recursive: true });
