import { expect, test } from 'vitest';
import { readRequest, workloadCommand } from '../../../client/commands/tools/workload.ts';
import { drawWorkload } from '../../../src/workloads/draw-workload.ts';
import { harness } from '../client/commands/harness.ts';
import { planCommand } from '../client/plan-command.ts';

test('options become the request', () => {
  const argv = [
    ...['--seed', '3', '--cpu-milli', '100-200', '--replicas', '2', '--instance-types', 'a,b'],
    ...['--sizes', '[{"cpuMilli":1}]', '--devices', '2,25', '--start', 'overcommitted'],
  ];
  expect(readRequest(argv)).toEqual({
    kind: 'applications',
    seed: 3,
    cpuMilli: [100, 200],
    replicas: [2, 2],
    instanceTypes: ['a', 'b'],
    sizes: [{ cpuMilli: 1 }],
    devices: { perNode: 2, percent: 25 },
    start: 'overcommitted',
  });
});

test('prints the snapshot that the API answers, and plan reads it', async () => {
  const { exitCode, stdout } = workloadCommand(['--seed', '3', '--locations', '5']);
  expect(exitCode).toBe(0);
  expect({ snapshot: JSON.parse(stdout) }).toMatchObject({
    snapshot: (drawWorkload({ kind: 'applications', seed: 3, locations: 5 }) as { snapshot: object })
      .snapshot,
  });
  const plan = await planCommand(['-', '--json'], () => stdout);
  expect(plan.exitCode).toBe(0);
  expect(Number(JSON.parse(plan.stdout).cost.saved)).toBeGreaterThan(0);
});

test.each([
  [['--nodes', '40'], 'occupancyPercent: '],
  [['--seed', '1', '--seed', '2'], '--seed is given more than once'],
  [['--cpu-milli', '5-x'], 'cpuMilli[1]: '],
  [['--sizes', '{'], 'sizes: expected an array'],
  [['--seeds', '3'], "Unknown option '--seeds'"],
  [['3'], 'unexpected argument 3'],
  [['--kind', 'planted', '--locations', '2'], 'locations: unknown field'],
])('%j is refused with its reason', (argv, message) => {
  const { exitCode, stdout, stderr } = workloadCommand(argv);
  expect([exitCode, stdout]).toEqual([2, '']);
  expect(stderr).toContain(message);
});

const { restow } = harness();

test('runs as a command', async () => {
  const { code, out, err } = await restow('workload', '--kind', 'planted');
  expect([code, err]).toEqual([
    0,
    expect.stringMatching(/^A placement that costs \d+ per hour exists\.\s?$/),
  ]);
  expect(JSON.parse(out).nodes).toHaveLength(12);
});
