/**
 * `npm run suite -- faults`: kills workerd (with `--platform node`, `restow serve`) at random moments while jobs are made and worked on and alerts come in, and lets it start
 * again on the same data. Every job that was accepted must end once, with the plan of `npm run plan`, and every alert that was taken must
 * have asked for one job. `-- --seed 1 --kills 3 --jobs 8 --alerts 8` are the defaults, and RESTOW_LONG=1 raises them; with `--tiny` all jobs are small, and with
 * `--kills 0` they are made at once. The last line is `N passed, N failed`, counted in jobs and alerts.
 */

import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { readFlags } from '../../../client/terminal/flags.ts';
import { freePort, startDevServer } from '../../../scripts/dev-server.ts';
import { readExample } from '../../../scripts/examples/read.ts';
import { loadHighs } from '../../../server/highs.ts';
import { createEngine } from '../../../src/solver/core/highs.ts';
import { solve } from '../../../src/solver/solve.ts';
import { SOLVER_VERSION } from '../../../src/solver/version.ts';
import { random } from '../../generate/random.ts';
import { startServeProcess } from '../../unit/server/serve-process.ts';
import { askedBy, deliver, makeEndpoint } from './alerts.ts';
import { accept, countJobs, faultsOf, type Made } from './jobs.ts';
import { requestOf } from './requests.ts';

const isLong = process.env['RESTOW_LONG'] === '1';
const { values } = readFlags(process.argv.slice(2), {
  platform: { type: 'string', default: 'workers' },
  seed: { type: 'string', default: '1' },
  kills: { type: 'string', default: isLong ? '50' : '3' },
  jobs: { type: 'string', default: isLong ? '200' : '8' },
  alerts: { type: 'string', default: isLong ? '20' : '8' },
  tiny: { type: 'boolean', default: false },
});
const [seed, kills, jobs, alerts] = [values.seed, values.kills, values.jobs, values.alerts].map(Number);
/** Milliseconds that the last jobs may take: a step that died is begun again after half a minute, and later each time. */
const PATIENCE = 600_000;
/** Milliseconds between two kills. */
const MOST_PAUSE = 4_000;
const SENDERS = 8;

const state = mkdtempSync(join(tmpdir(), 'restow-faults-'));
process.once('exit', () => rmSync(state, { recursive: true, force: true, maxRetries: 5 }));
const start = values.platform === 'node' ? startServeProcess : startDevServer;
const server = await start({ port: await freePort(), state });
const endpoint = await makeEndpoint(server.url);
const draw = random(seed);

const made: Made[] = [];
const numbers = Array.from({ length: jobs }, (_, number) => number).values();
const started = Date.now();

/** Several at once, and spread over the kills. */
async function makeJobs(): Promise<void> {
  for (const number of numbers) {
    const question = requestOf(number, values.tiny);
    made.push({ id: await accept(server.url, question, `${seed}-${number}`), question });
    await sleep((SENDERS * MOST_PAUSE * kills) / (2 * jobs));
  }
}

/** Some come twice, as if the first answer had been lost. */
async function alertAtRandom(): Promise<void> {
  let sent = 0;
  for (let number = 0; number < alerts; number++) {
    sent += await deliver(endpoint, number);
    if (number % 3 === 0) sent += await deliver(endpoint, number);
    await sleep((MOST_PAUSE * kills) / (2 * alerts));
  }
  console.log(`${alerts} alerts are taken, after ${sent} deliveries`);
}

async function killAtRandom(): Promise<void> {
  for (let kill = 1; kill <= kills; kill++) {
    await sleep(draw.int(100, MOST_PAUSE));
    await server.crash();
    console.log(`kill ${kill}: ${made.length} jobs are accepted`);
  }
}

await Promise.all([killAtRandom(), alertAtRandom(), ...Array.from({ length: SENDERS }, makeJobs)]);
console.log(`${made.length} jobs are accepted after ${secondsSince(started)} s`);
const engine = createEngine(loadHighs);
const until = Date.now() + PATIENCE;
let failed = 0;
for (const job of made) {
  const { snapshot, options } = job.question;
  const { plan } = await solve(snapshot, options, engine, SOLVER_VERSION);
  const faults = await faultsOf(server.url, job.id, JSON.stringify(plan), until);
  if (faults.length === 0) continue;
  failed++;
  console.log(`${job.id}: ${faults.join('; ')}`);
}
const asked = await askedBy(server.url, endpoint, alerts);
const { snapshot } = readExample('hand');
const answer = JSON.stringify((await solve(snapshot, {}, engine, SOLVER_VERSION)).plan);
for (const id of asked.jobs)
  asked.faults.push(...(await faultsOf(server.url, id, answer, until)).map((fault) => `${id}: ${fault}`));
for (const fault of asked.faults) console.log(fault);
console.log(`all have ended after ${secondsSince(started)} s`);
const stored = await countJobs(server.url);
if (stored !== made.length + asked.jobs.length) {
  failed++;
  console.log(
    `${made.length} jobs were accepted, alerts asked for ${asked.jobs.length}, and there are ${stored}`,
  );
}
await server.stop();
failed += asked.faults.length;
console.log(`${Math.max(0, made.length + alerts - failed)} passed, ${failed} failed`);
if (failed > 0) process.exitCode = 1;

function secondsSince(time: number): number {
  return Math.round((Date.now() - time) / 1_000);
}
