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

test('npm run bench knows every name of version 0.13', () => {
  const released = `
    advice agent-size agree approvals bill call-graph call-offers calls case-study chain charts cluster
    core dear-pools delays dump exact executed extender fleets growth holds instance-types karpenter
    large-report load make-room mixed multi-cloud namespaces network new-application ordinary paper
    phases production real report repricing requests right-sizing roadef runs search serve servers
    shapes speed storage strategies targets web week worker-heap worker-memory worker-start
    worker-uploads`;
  const { stderr } = spawnSync(process.execPath, ['scripts/run-named.ts', 'bench'], { encoding: 'utf8' });
  expect(stderr.split(/[\s,]+/)).toEqual(expect.arrayContaining(released.trim().split(/\s+/)));
});
