/**
 * `npm run suite -- postgres [faults | failover | FILE…]`: starts PostgreSQL, runs the API tests and those of this folder on it,
 * kills replicas that share it, and fails it over.
 * RESTOW_LONG=1 runs the full counts. The last line is `N passed, N failed`.
 */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { join } from 'node:path';
import { stripVTControlCharacters } from 'node:util';
import { inTier } from '../../../scripts/test-tiers.ts';
import { failoverChecks } from './failover.ts';
import { replicaChecks } from './faults.ts';
import { startPostgres } from './instance.ts';

const only = process.argv.slice(2);
// The project `postgres` repeats the API tests of `npm test`, so the quick tier leaves it out.
const projects = inTier(['postgres', 'replicas'], (name) => name === 'replicas');
const tally = { passed: 0, failed: 0 };

async function runTests(): Promise<void> {
  const { url } = await startPostgres();
  const vitest = join(import.meta.dirname, '../../../node_modules/vitest/vitest.mjs');
  const child = spawn(
    process.execPath,
    [vitest, 'run', ...projects.map((name) => `--project=${name}`), ...only],
    {
      env: { ...process.env, RESTOW_TEST_POSTGRES: url },
      stdio: ['ignore', 'pipe', 'inherit'],
    },
  );
  // A fault of the other checks ends this process early.
  process.once('exit', () => child.kill());
  let output = '';
  child.stdout.setEncoding('utf8').on('data', (text) => {
    output += text;
    process.stdout.write(text);
  });
  const [status] = await once(child, 'close');
  const [summary = ''] = /^\s+Tests .*/m.exec(stripVTControlCharacters(output)) ?? [];
  const count = (word: string) => Number(summary.match(`(\\d+) ${word}`)?.[1] ?? 0);
  tally.passed += count('passed');
  tally.failed += count('failed') || Number(status !== 0);
}

async function runFaults(): Promise<void> {
  const size = process.env['RESTOW_LONG'] ? { jobs: 100, kills: 20 } : { jobs: 4, kills: 2 };
  await runChecks(await replicaChecks(await startPostgres(), size));
}

async function runChecks(checks: Record<string, () => Promise<void>>): Promise<void> {
  for (const [name, check] of Object.entries(checks)) {
    const fault = await check().catch((error: Error) => error);
    console.log(fault ? `FAILED ${name}\n${fault.stack}` : `ok     ${name}`);
    tally[fault ? 'failed' : 'passed']++;
  }
}

const parts = inTier(['failover', 'faults'], () => true);
const wants = (part: string): boolean => parts.includes(part) && (only[0] ?? part) === part;
await Promise.all([
  !['faults', 'failover'].includes(only[0]) && runTests(),
  // The faults block this process while it solves, and with it the relay of the failover.
  (async () => {
    if (wants('failover')) await runChecks(await failoverChecks());
    if (wants('faults')) await runFaults();
  })(),
]);
console.log(`${tally.passed} passed, ${tally.failed} failed`);
process.exit(tally.failed > 0 ? 1 : 0);
