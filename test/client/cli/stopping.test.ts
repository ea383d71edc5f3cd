import { expect, test, vi } from 'vitest';
import { Search } from '../../../client/planning/progress.ts';
import { run } from '../../../client/run.ts';
import { Plan } from '../../../src/model/plan.ts';
import { harness } from './harness.ts';

const { file, restow, plan } = harness();
const snapshot = file((await restow('workload', '--kind', 'planted', '--nodes', '60', '--kept', '30')).out);

test.each([
  ['--gap', '99%'],
  ['--time-limit', '1ns'],
])('%s stops with a plan that its work limit reproduces', async (flag, value) => {
  const { out, err } = await restow('plan', snapshot, flag, value, '--json');
  const [, limit] = new RegExp(`Stopped by ${flag}. --work-limit (\\d+)`).exec(err) ?? [];
  expect(await plan(snapshot, '--work-limit', limit)).toEqual(JSON.parse(out));
});

test('--time-limit also stops the further steps, after a plan that ended in time', async () => {
  const nodes = ['a', 'b'].map((name) => ({ name, pricePerHour: 1, allocatable: { cpu: 4 } }));
  const workloads = nodes.map(({ name }) => ({
    name,
    mode: 'recreate',
    requests: { cpu: 1 },
    replicas: { [name]: 1 },
  }));
  const planned = vi.spyOn(Search.prototype, 'plan');
  const { out } = await restow('plan', file({ nodes, workloads }), '--time-limit', '1h', '-o', 'report');
  expect(JSON.parse(out).steps).toContainEqual(expect.objectContaining({ id: 'restarts', status: 'saves' }));
  expect(planned).toHaveBeenCalledWith(
    expect.objectContaining({ options: expect.objectContaining({ allowRecreate: true }) }),
  );
  planned.mockRestore();
});

test('Ctrl-C during the progress display prints the best plan so far', async () => {
  const others = process.listeners('SIGINT');
  const printed: string[] = [];
  const print = (text: string) => printed.push(text);
  const status = (text: string) => {
    if (/best [\d.]+ per hour, gap/.test(text))
      process.listeners('SIGINT').find((each) => !others.includes(each))?.('SIGINT');
  };
  expect(
    await run(['plan', snapshot, '--json'], {
      out: print,
      say: print,
      status,
      confirm: async () => false,
      env: {},
    }),
  ).toBe(0);
  expect(printed[0]).toContain('Stopped by Ctrl-C');
  expect(Plan.parse(JSON.parse(printed[1])).stoppedBy).toBe('work-limit');
  expect(process.listeners('SIGINT')).toEqual(others);
});

test.each([
  ['--gap', '5'],
  ['--time-limit', 'soon'],
  ['--pool', 'web'],
  ['--unpin', 'bare-pod'],
  ['--out', '--json'],
])('%s %s is refused', async (flag, value) => {
  expect(await restow('plan', snapshot, flag, value)).toMatchObject({
    code: 2,
    err: expect.stringContaining(flag),
  });
});
