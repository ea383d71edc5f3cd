import { execFileSync } from 'node:child_process';
import { globSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, expect, onTestFinished, test, vi } from 'vitest';
import { firstShare, inTier, tierOf } from '../../../scripts/test-tiers.ts';

afterEach(() => vi.unstubAllEnvs());

/** What `test:all` starts, as `[TIER] SUITE ARGS`. A script that only prints its arguments stands in for npm. */
function started(...args) {
  const folder = mkdtempSync(join(tmpdir(), 'restow-tiers-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const npm = join(folder, 'npm.sh');
  writeFileSync(
    npm,
    `shift 2
     line="[\${RESTOW_TIER-undefined}]"
     for word; do [ "$word" = -- ] || line="$line $word"; done
     echo "$line"
     echo '1 passed, 0 failed'`,
  );
  const env = { ...process.env, npm_execpath: npm };
  // A shell starts far quicker than Node.
  const byShell = ['--import', 'data:text/javascript,process.execPath="sh"'];
  return execFileSync(process.execPath, [...byShell, 'scripts/test-all.ts', ...args], {
    env,
    encoding: 'utf8',
  })
    .split('\n')
    .filter((line) => line.startsWith('['));
}

test("each suite of the workflow's jobs runs whole in one tier, or divided in both", () => {
  const [, groups] = /group: \[(.*)\]/.exec(readFileSync('.github/workflows/suites.yml', 'utf8'));
  const whole = started(...groups.split(', ').map((name) => `group:${name}`));
  const [quick, rest] = [started(), started('--rest')];
  const suitesOf = (lines, tier) =>
    lines
      .filter((line) => line.startsWith(`[${tier}]`))
      .map((line) => / ((suite )?\S+)/.exec(line)[1])
      .sort();
  const divided = suitesOf(quick, 'quick');
  expect([...new Set(suitesOf(rest, 'rest'))]).toEqual(divided);
  expect([...divided, ...suitesOf([...quick, ...rest], '')].sort()).toEqual(suitesOf(whole, ''));
  expect(quick).toEqual(
    expect.arrayContaining([
      '[] test',
      '[] suite schemathesis',
      '[] test:serve',
      '[quick] suite install',
      '[quick] suite pairs',
      '[quick] suite simulated',
    ]),
  );
});

test.each([
  ['test:properties', ['[] test:properties']],
  ['--long cluster', ['[] suite cluster --full']],
  ['--rest check pairs', ['[rest] suite pairs']],
  ['--rest simulated', ['[rest] suite simulated']],
])('%s starts %j', (args, expected) => {
  expect(started(...args.split(' '))).toEqual(expected);
});

test('each property file runs in the rest alone, or its tags divide it', () => {
  const [[quick], [tagged, others]] = ['--quick', '--rest'].map((tier) =>
    started(tier, 'test:properties').map((line) => line.split(' ').slice(2)),
  );
  const paths = quick.slice(1);
  expect([quick[0], tagged]).toEqual(['--tags-filter=!slow', ['--tags-filter=slow', ...paths]]);
  expect(paths.filter((path) => globSync(`${path}*.test.ts`).length === 0)).toEqual([]);
  const divided = paths.flatMap((path) => globSync(`${path}*.slow.test.ts`));
  expect([...divided, ...others].sort()).toEqual(globSync('test/**/*.slow.test.ts').sort());
});

test('two modes are refused', () => {
  expect(() => tierOf(['--rest', '--long'])).toThrow('only one of');
});

test.each([
  ['', [1, 2, 3, 4, 5]],
  ['quick', [1, 2]],
  ['rest', [3, 4, 5]],
])('the tier %j has the seeds %j', (tier, seeds) => {
  vi.stubEnv('RESTOW_TIER', tier);
  expect(inTier([1, 2, 3, 4, 5], firstShare(1 / 4))).toEqual(seeds);
});
