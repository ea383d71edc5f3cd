/**
 * `npm run test:all [-- SUITE…]` runs every suite on a seeded sample, as CI does; `npm run test:long` runs the full
 * counts. Any other argument goes to vitest alone. The last line is `N passed, N failed`.
 */
import { spawn } from 'node:child_process';
import { stripVTControlCharacters } from 'node:util';

/** npm scripts, or `suite NAME`, each with its arguments for a long run. All of them also see RESTOW_LONG. */
const SUITES: Record<string, readonly string[]> = {
  check: [],
  test: [],
  'test:properties': [],
  'suite languages': [],
  'suite manual': [],
  demo: [],
  'test:install': [],
  'test:web': [],
  'test:network': [],
  'test:clients': [],
  'test:sdk': [],
  'test:generators': [],
  'test:serve': [],
  'test:compatible': [],
  'test:api': ['--long'],
  'test:alertmanager': [],
  'test:prometheus': [],
  'suite patches': [],
  'test:faults': ['--kills', '50', '--jobs', '200'],
  'test:brute': [],
  'test:fuzz': [],
  'test:rules': [],
  'test:oracle': [],
  'suite weeks': [],
  'test:cluster': ['--full'],
};
/** Scripts without a count of their own: each is one test. */
const UNCOUNTED = new Set(['check', 'demo']);

interface Result {
  suite: string;
  passed: number;
  failed: number;
  seconds: number;
}

const isLong = process.argv.includes('--long');
const names = process.argv.slice(2).filter((argument) => argument !== '--long');

async function run(suite: string, args: readonly string[]): Promise<Result> {
  console.log(`== npm run ${suite}`);
  const npm = process.env['npm_execpath'];
  if (!npm) throw new Error('Start this script with npm run test:all.');
  const [script, ...name] = suite.split(' ');
  const started = performance.now();
  const child = spawn(process.execPath, [npm, 'run', '-s', script, '--', ...name, ...args], {
    env: { ...process.env, ...(isLong && { RESTOW_LONG: '1' }) },
    stdio: ['ignore', 'pipe', 'inherit'],
  });
  let output = '';
  child.stdout.setEncoding('utf8').on('data', (text: string) => {
    process.stdout.write(text);
    output += text;
  });
  const status = await new Promise((resolve) => child.on('close', resolve));
  const summary = stripVTControlCharacters(output)
    .split('\n')
    .findLast((line) => /^(\d+ passed, \d+ failed|\s+Tests\s)/.test(line));
  const count = (word: string): number => Number(summary?.match(`(\\d+) ${word}`)?.[1] ?? 0);
  const passed = UNCOUNTED.has(suite) ? Number(status === 0) : count('passed');
  // A crash, or a suite that ran nothing, is a failure too.
  const failed = count('failed') || Number(status !== 0 || passed === 0);
  return { suite, passed, failed, seconds: Math.round((performance.now() - started) / 1000) };
}

const results: Result[] = [];
if (names.every((name) => Object.hasOwn(SUITES, name))) {
  for (const suite of names.length > 0 ? names : Object.keys(SUITES))
    results.push(await run(suite, isLong ? SUITES[suite] : []));
} else results.push(await run('test', names));

console.table(results);
const total = (key: 'passed' | 'failed'): number => results.reduce((sum, result) => sum + result[key], 0);
console.log(`${total('passed')} passed, ${total('failed')} failed`);
process.exitCode = total('failed') > 0 ? 1 : 0;
