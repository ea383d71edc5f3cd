import { spawnSync } from 'node:child_process';
import { expect, test } from 'vitest';

test.each([
  ['plan', ['examples/hand/snapshot.json', '--json'], '"after": "2"'],
  ['workload', ['--seed', '1'], '"workloads"'],
  ['call-graph', ['--help'], '--prometheus'],
  ['delays', [], '"latency"'],
])('node scripts/%s.ts still runs', (name, args, text) => {
  const input = 'from,to,microseconds\na,b,500\n';
  const run = spawnSync(process.execPath, [`scripts/${name}.ts`, ...args], { input, encoding: 'utf8' });
  expect(run).toMatchObject({ status: 0, stdout: expect.stringContaining(text) });
});
