import { expect, test } from 'vitest';
import { plan, report } from '../../../client/library.ts';
import type { Options } from '../../../src/model/options.ts';
import type { Snapshot } from '../../../src/model/snapshot.ts';
import { planCommand } from '../client/plan-command.ts';

const node = (name: string, disk: string) => ({
  ...{ name, location: 'z', pricePerHour: 0.2 },
  ...{ allocatable: { cpu: 4 }, labels: { disk } },
});
const STRAY: Snapshot = {
  nodes: [node('n1', 'hdd'), node('n2', 'ssd'), node('n3', 'ssd')],
  workloads: [
    { name: 'stray', requests: { cpu: 1 }, replicas: { n1: 1 }, nodeSelector: { disk: 'ssd' } },
    { name: 'db', requests: { cpu: 2 }, replicas: { n1: 1 }, movable: false },
    { name: 'queue', requests: { cpu: 2.5 }, replicas: { n3: 1 }, movable: false },
    { name: 'mail', requests: { cpu: 1 }, replicas: { n3: 1 } },
    { name: 'agent', requests: { cpu: 0.5 }, replicas: { n2: 1 }, movable: false },
    { name: 'train', requests: { cpu: 3.5 }, replicas: {}, pending: 1 },
  ],
};

async function screen(snapshot: Snapshot, flags: string): Promise<string> {
  const { stdout, stderr } = await planCommand(['s.json', '--steps', 'none', ...flags.split(' ')], () =>
    JSON.stringify(snapshot),
  );
  return (stdout + stderr).replaceAll(/\s+/g, ' ');
}

test.each<Options>([{}, { rebalance: true }, { strategy: 'latency-aware' }])(
  'a request for %j has no goalMet',
  async (options) => {
    expect(await plan(STRAY, options)).not.toHaveProperty('goalMet');
  },
);

test.each<[Options, RegExp]>([
  [
    { strategy: 'target', target: [{ workload: 'stray', nodes: { n3: 1 } }] },
    /^Cannot reach the target placement: 1 pod would not move$/,
  ],
  [{ repair: true, maxMoves: 0 }, /^Cannot repair everything: .*stray/],
  [{ repair: true, evacuate: { nodes: ['n4'] }, maxMoves: 0 }, /^Cannot repair everything: /],
])('the headline says that %j is not met', async (options, headline) => {
  const found = await report({ ...STRAY, nodes: [...STRAY.nodes, node('n4', 'hdd')] }, options);
  expect(found).toMatchObject({
    goalMet: false,
    plan: { goalMet: false },
    headline: expect.stringMatching(headline),
  });
});

test('the first screen does not offer a partial repair as a saving', async () => {
  const snapshot = { ...STRAY, nodes: [...STRAY.nodes, node('n4', 'hdd')] };
  expect(await screen(snapshot, '--repair --exclude-workloads stray')).toMatch(/^Cannot repair everything/);
});

test('a repair that takes the place of a pending pod says so', async () => {
  const text = await screen(STRAY, '--repair');
  expect(text).toContain('The plan takes the room of 1 pending pod, of default/train.');
  expect(text).not.toContain('Already wrong: no room');
});

test('a pod that has no place today is not put down to the repair', async () => {
  const workloads = STRAY.workloads.map((each) => (each.pending ? { ...each, requests: { cpu: 5 } } : each));
  const text = await screen({ ...STRAY, workloads }, '--repair');
  expect(text).toContain('Already wrong: no room for 1 pending pod');
  expect(text).not.toContain('takes the room');
});

const SPREAD_OUT: Snapshot = {
  nodes: ['n1', 'n2', 'n3'].map((name) => node(name, 'ssd')),
  workloads: [
    { name: 'web', namespace: 'shop', requests: { cpu: 0.1 }, replicas: { n1: 2, n2: 4, n3: 2 } },
    { name: 'job', namespace: 'batch', requests: { cpu: 0.1 }, replicas: { n1: 1 } },
    { name: 'db', namespace: 'batch', requests: { cpu: 0.1 }, replicas: { n1: 1 }, mode: 'recreate' },
  ],
};

test('nodes that only the scope of the request keeps are put down to it', async () => {
  const { headline, nodes } = await report(SPREAD_OUT, { include: { namespaces: ['batch'] } });
  expect(headline).toMatch(/^Nothing to save as it is: pods that the settings exclude keep 2 of 3 nodes/);
  expect(nodes.map(({ reasonCode }) => reasonCode)).toEqual(['pin', 'excluded', 'excluded']);
});

test('a target of the wrong form gets an example', async () => {
  for (const target of [{ web: { n1: 8 } }, ['web'], [{ web: { n1: 8 } }]])
    await expect(plan(STRAY, { strategy: 'target', target } as unknown as Options)).rejects.toThrow(
      /\{"workload":"web","nodes":/,
    );
});
