import { expect, test } from 'vitest';
import { check, type Plan, plan, type Snapshot } from '../../../client/library.ts';
import { stillHolds } from '../../../src/later-checks/later-check.ts';

const node = (name: string, location: string, pricePerHour: number) => ({
  name,
  location,
  pricePerHour,
  allocatable: { cpu: 4 },
});
const everywhere = { 'eu-1': 1, 'us-1': 1, 'us-2': 1 };
const MILLISECONDS = {
  'europe frankfurt': 15,
  'europe virginia': 100,
  'europe ohio': 110,
  'america frankfurt': 100,
  'america virginia': 15,
  'america ohio': 20,
  'frankfurt virginia': 90,
  'frankfurt ohio': 100,
  'virginia ohio': 12,
  'europe america': 100,
};
const path = { workloads: ['users', 'web', 'api'], maxLatencyMicroseconds: 40_000 };

/** Every request takes 15 ms. Frankfurt is the dearest location, and the only one near Europe. */
const world: Snapshot = {
  nodes: [
    ...['europe', 'america'].map((name) => ({ ...node(name, name, 0), allocatable: {}, removable: false })),
    node('eu-1', 'frankfurt', 0.23),
    node('us-1', 'virginia', 0.19),
    node('us-2', 'ohio', 0.17),
  ],
  workloads: [
    { name: 'users', requests: {}, movable: false, replicas: { europe: 1, america: 1 } },
    ...['web', 'api'].map((name) => ({ name, requests: { cpu: 1 }, replicas: everywhere })),
  ],
  latency: {
    pairs: Object.entries(MILLISECONDS).map(([pair, ms]) => {
      const [from, to] = pair.split(' ');
      return { from, to, microseconds: 1000 * ms };
    }),
  },
  calls: [
    { from: 'users', to: 'web', reach: 'nearest' },
    { from: 'web', to: 'api', reach: 'nearest' },
  ],
  paths: [path],
};
const hostsOf = ({ placement }: Plan) => new Set(placement.flatMap(({ nodes }) => Object.keys(nodes)));

test.each(['auto', 'ilp', 'search'] as const)('%s keeps the location that a path needs', async (strategy) => {
  const made = await plan(world, { strategy, workLimit: 300_000 });
  expect(hostsOf(made)).toContain('eu-1');
  expect(made).toMatchObject({
    inherited: [],
    network: { missed: [] },
    bill: { whole: { saved: '0.19' } },
    rules: { routedPaths: true },
  });
});

test('the checker refuses to close that location', () => {
  const moves = ['web', 'api'].map((name) => ({
    workload: `default/${name}`,
    replica: `${name}-0`,
    from: 'eu-1',
    to: 'us-1',
    mode: 'surge' as const,
  }));
  expect(check(world, { slots: [{ moves }] }).violations).toMatchObject([
    { rule: 'path-latency', excess: '60000' },
  ]);
});

test('a repair meets a missed path', async () => {
  const workloads = world.workloads.map((each) =>
    each.name === 'api' ? { ...each, replicas: { 'us-1': 1, 'us-2': 1 } } : each,
  );
  expect(await plan({ ...world, workloads }, { repair: true })).toMatchObject({
    inherited: [{ rule: 'path-latency', excess: '65000' }],
    network: { missed: [] },
  });
});

test('a path over zone-local routing is met where each zone has a callee', async () => {
  const workloads = world.workloads.slice(1).map((each) => ({ ...each, routing: 'same-zone' as const }));
  const local = {
    ...world,
    workloads,
    calls: [{ from: 'web', to: 'api' }],
    paths: [{ workloads: ['web', 'api'], maxLatencyMicroseconds: 0 }],
  };
  expect(await plan(local)).toMatchObject({ inherited: [], network: { missed: [] } });
  expect((await plan({ ...local, calls: [] })).inherited).toMatchObject([{ excess: '100000' }]);
});

test('a plan from before paths were routed is judged as it was made', async () => {
  const { snapshotDigest: _, rules, ...made } = await plan({ ...world, paths: [{ ...path, reach: 'all' }] });
  const earlier = { ...made, rules: { ...rules, network: { ...rules?.network, paths: [path] } } };
  expect(hostsOf(earlier as Plan)).not.toContain('eu-1');
  expect(check(world, earlier).violations).toEqual([]);
  expect(stillHolds(world, earlier as Plan)).toMatchObject({ valid: true });
  const routed = { ...earlier, rules: { ...earlier.rules, routedPaths: true } };
  expect(stillHolds(world, routed as Plan)).toMatchObject({ violations: [{ rule: 'path-latency' }] });
});
