/**
 * `npm run test:rules [-- RULE…]`: mutation testing of the checker. On a copy of src/ and test/, each rule in turn is
 * disabled. Both its unit tests and the comparison with the second replay must then fail. With all rules
 * enabled the unit tests must pass; `test:properties` shows that the comparison does.
 */
import { execFile } from 'node:child_process';
import { cp, mkdtemp, readFile, rm, symlink, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { RULES, type Rule } from '../src/model/violation.ts';
import { SOLVER_VERSION } from '../src/solver/version.ts';

const root = join(import.meta.dirname, '..');
const COMPARISON = 'test/oracle-replay/mutated-plans.test.ts';
/** The second replay does not know the reserve. An enumeration of every way to schedule new pods takes its place. */
const RESERVE_SUITES = ['test/solver/reserve.test.ts', 'test/model/check/reserve-brute-force.test.ts'];
/** Nor does it know these rules. */
const ROOM_RULES: readonly (Rule | undefined)[] = ['room', 'device-capacity', 'gpu-headroom'];
const ROOM_SUITES = ['test/model/check/room.test.ts'];
const UNIT_TESTS = 'test/model/check';
function suitesFor(rule: Rule | undefined): string[] {
  // The second replay knows no routing.
  if (rule === undefined || rule === 'replica-load') return [UNIT_TESTS];
  if (ROOM_RULES.includes(rule)) return ROOM_SUITES;
  return rule === 'reserve' ? RESERVE_SUITES : [UNIT_TESTS, COMPARISON];
}
/** Without RESTOW_LONG, only every tenth rule is tried. Which ones changes with every change of the model or solver. */
const SAMPLE_EVERY = 10;
const SAMPLE = Number.parseInt(SOLVER_VERSION.slice(-6), 16) % SAMPLE_EVERY;

interface Counts {
  numTotalTests: number;
  numFailedTests: number;
}

/** Copies the files that the tests need, and links the repository's node_modules. */
async function copyProject(): Promise<string> {
  const copy = await mkdtemp(join(tmpdir(), 'disable-rules-'));
  for (const folder of ['src', 'test']) await cp(join(root, folder), join(copy, folder), { recursive: true });
  await symlink(join(root, 'node_modules'), join(copy, 'node_modules'));
  await cp(join(root, 'package.json'), join(copy, 'package.json'));
  // Each copy has its own configuration, so that concurrent copies do not share a cache.
  await writeFile(
    join(copy, 'vitest.config.ts'),
    "export default { cacheDir: '.cache', test: { maxWorkers: 1, isolate: false, testTimeout: 180_000 } };",
  );
  return copy;
}

/** Patches a rule's function to report no violation. */
async function disable(copy: string, rule: Rule): Promise<void> {
  const file = join(copy, 'src/model/check', `${rule}.ts`);
  const name = rule.replace(/-(.)/g, (_, letter) => letter.toUpperCase());
  const source = await readFile(file, 'utf8');
  const head = `export function ${name}(`;
  if (!source.includes(head)) throw new Error(`${file} does not export the function ${name}`);
  await writeFile(file, source.replace(head, `export function ${name}() { return []; }\nfunction disabled(`));
}

async function runTests(copy: string, suite: string): Promise<Counts> {
  const report = join(copy, 'report.json');
  await rm(report, { force: true });
  // The comparison is slow, and its first failure is enough.
  const bail = suite === COMPARISON || suite === RESERVE_SUITES[0] ? ['--bail=1'] : [];
  const args = ['run', suite, '--root', copy, '--reporter=json', `--outputFile=${report}`, ...bail];
  // Failing tests are expected here, so the exit code is ignored and the report is read instead.
  await promisify(execFile)(join(root, 'node_modules/.bin/vitest'), args, {
    cwd: copy,
    maxBuffer: 2 ** 26,
  }).catch(() => undefined);
  return JSON.parse(await readFile(report, 'utf8')) as Counts;
}

/** The counts of both suites, with one rule disabled or with none. */
async function countsWithout(rule: Rule | undefined): Promise<Counts[]> {
  const copy = await copyProject();
  try {
    if (rule) await disable(copy, rule);
    const counts: Counts[] = [];
    for (const suite of suitesFor(rule)) counts.push(await runTests(copy, suite));
    return counts;
  } finally {
    await rm(copy, { recursive: true });
  }
}

let passed = 0;
let failed = 0;
function report(ok: boolean, what: string): void {
  console.log(`${ok ? 'ok    ' : 'FAILED'} ${what}`);
  if (ok) passed += 1;
  else failed += 1;
}

const baseline = countsWithout(undefined);
async function reportBaseline(): Promise<void> {
  for (const [i, { numTotalTests, numFailedTests }] of (await baseline).entries()) {
    report(
      numTotalTests > 0 && numFailedTests === 0,
      `all rules, ${suitesFor(undefined)[i]}: ${numFailedTests} of ${numTotalTests} tests fail`,
    );
  }
}

const named = process.argv.slice(2);
const waiting = RULES.filter((rule, index) =>
  named.length > 0 ? named.includes(rule) : process.env['RESTOW_LONG'] || index % SAMPLE_EVERY === SAMPLE,
);
async function work(): Promise<void> {
  for (let rule = waiting.shift(); rule; rule = waiting.shift()) {
    const [whole, counts] = await Promise.all([baseline, countsWithout(rule)]);
    for (const [i, { numTotalTests, numFailedTests }] of counts.entries()) {
      // The number of tests must be unchanged, because a file that fails to load proves nothing.
      const isWhole = suitesFor(rule)[i] !== UNIT_TESTS || numTotalTests === whole[0].numTotalTests;
      const ok = numFailedTests > 0 && isWhole;
      report(ok, `without ${rule}, ${suitesFor(rule)[i]}: ${numFailedTests} of ${numTotalTests} tests fail`);
    }
  }
}
await Promise.all([reportBaseline().then(work), work()]);

console.log(`${passed} passed, ${failed} failed`);
process.exitCode = failed === 0 ? 0 : 1;
