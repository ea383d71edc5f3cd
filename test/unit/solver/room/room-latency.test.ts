import { describe, expect, test } from 'vitest';
import { check, type Plan, plan } from '../../../../client/library.ts';
import { scorePlaces } from '../../../../src/model/score-places.ts';
import type { Snapshot } from '../../../../src/model/snapshot.ts';
import { Rng } from '../../../../src/solver/core/rng.ts';

const PRICES = { frankfurt: 23, amsterdam: 21, iowa: 13 };
const pairs = [
  { from: 'frankfurt', to: 'amsterdam', microseconds: 8000 },
  { from: 'frankfurt', to: 'iowa', microseconds: 110_000 },
  { from: 'amsterdam', to: 'iowa', microseconds: 102_000 },
];
const cluster = (count: number, billedWhenEmpty = false) => ({
  nodes: Object.entries(PRICES).flatMap(([location, pricePerHour]) =>
    Array.from({ length: count }, (_, i) => ({
      ...{ name: `${location}-${i}`, location, pricePerHour, billedWhenEmpty },
      ...{ labels: { location }, allocatable: { cpu: 4 } },
    })),
  ),
  latency: { pairs },
});
type Node = ReturnType<typeof cluster>['nodes'][number];
const waiting = (name: string, cpu: number, location?: string, more = {}) => ({
  ...{ name, requests: { cpu }, replicas: {}, pending: 1 },
  ...(location && { nodeSelector: { location } }),
  ...more,
});
const call = (from: string, to: string, limit = 10_000, more = {}) => ({
  from,
  to,
  maxLatencyMicroseconds: limit,
  ...more,
});
const locationOf = (node: string) => node.split('-')[0];
const placesOf = ({ room }: Plan, name: string) =>
  room?.places
    .flatMap(({ workload, node }) => (workload === `default/${name}` ? locationOf(node) : []))
    .sort();
const orders = {
  workloads: [waiting('db', 3, 'frankfurt'), waiting('orders', 4)],
  calls: [call('orders', 'db')],
};

describe.each(['makeRoom', 'keepRoom'])('%s', (option) => {
  const solve = (parts: Omit<Snapshot, 'nodes'>, count = 1) =>
    plan({ ...cluster(count, option === 'keepRoom'), ...parts }, { [option]: true });

  test('pending replicas keep their limit towards each other', async () => {
    const found = await solve(orders);
    expect([placesOf(found, 'db'), placesOf(found, 'orders')]).toEqual([['frankfurt'], ['amsterdam']]);
  });

  test.each([{}, { gang: 'shop' }])('without such a place, the plan names the call: %j', async (gang) => {
    const base = { name: 'base', requests: { cpu: 1 }, replicas: { 'iowa-0': 1 } };
    const found = await solve({
      ...orders,
      workloads: [base, waiting('db', 1, 'frankfurt', gang), waiting('orders', 1, 'iowa', gang)],
    });
    expect(found.status).toBe('feasible');
    expect(found.warnings.filter(({ cause }) => !cause?.startsWith('fatal-'))).toMatchObject([
      { cause: 'pending-latency', subject: 'default/orders -> default/db' },
      // A plan that makes room keeps every node, so its bill already has the empty ones.
      ...(option === 'keepRoom' ? [{ cause: 'empty-nodes' }] : []),
      { cause: 'unresolved', subject: 'room.unplaced' },
    ]);
  });

  test('a path keeps its limit', async () => {
    const workloads = [waiting('web', 4, 'frankfurt'), waiting('api', 4), waiting('db', 4, 'frankfurt')];
    const within = (limit: number) =>
      solve({ workloads, paths: [{ workloads: ['web', 'api', 'db'], maxLatencyMicroseconds: limit }] }, 3);
    expect(placesOf(await within(16_000), 'api')).toEqual(['amsterdam']);
    expect(placesOf(await within(15_999), 'api')).toEqual(['frankfurt']);
  });

  test.each([
    [{ reach: 'nearest' }, {}],
    [{}, { routing: 'same-zone' }],
  ])('each caller gets a callee nearby: %j %j', async (reach, routing) => {
    const web = {
      name: 'web',
      requests: { cpu: 1 },
      replicas: { 'frankfurt-0': 1, 'iowa-0': 1 },
      movable: false,
    };
    const found = await solve({
      workloads: [web, waiting('cache', 1, undefined, { pending: 2, ...routing })],
      calls: [call('web', 'cache', 1000, reach)],
    });
    expect(placesOf(found, 'cache')).toEqual(['frankfurt', 'iowa']);
  });
});

test('a pod is moved to make room within the limit, although a distant node is free', async () => {
  const db = { name: 'db', requests: { cpu: 1 }, replicas: { 'frankfurt-0': 1 }, movable: false };
  const mail = { name: 'mail', requests: { cpu: 2 }, replicas: { 'frankfurt-0': 1 } };
  const snapshot = {
    ...cluster(1, true),
    workloads: [db, mail, waiting('orders', 3)],
    calls: [call('orders', 'db', 1000)],
  };
  const found = await plan(snapshot, { makeRoom: true });
  expect(found.slots).toMatchObject([{ moves: [{ workload: 'default/mail' }] }]);
  expect(placesOf(found, 'orders')).toEqual(['frankfurt']);
});

test('the checker refuses a distant place, and the scores exclude it', async () => {
  const [snapshot, options] = [{ ...cluster(1), ...orders }, { makeRoom: true }];
  const { slots, room } = await plan({ ...snapshot, calls: [] }, options);
  expect(check(snapshot, { slots, room }, options).violations).toMatchObject([
    { rule: 'room', subject: 'default/orders -> default/db' },
  ]);
  expect(
    scorePlaces({ snapshot, options }, await plan(snapshot, options), ['default/orders']).replicas,
  ).toMatchObject([
    { to: 'amsterdam-0', excluded: [{ rules: ['node-capacity'] }, { node: 'iowa-0', rules: ['latency'] }] },
  ]);
});

test.each([1, 2, 3, 4, 5, 6, 7, 8])(
  'application %i costs the least of all placements within its limits',
  async (seed) => {
    const random = new Rng(seed);
    const { nodes, latency } = cluster(3);
    const workloads = [0, 1, 2, 3, 4, 5].map((i) =>
      waiting(`s${i}`, 1 + random.below(2), i === 0 ? 'frankfurt' : undefined),
    );
    const links = workloads
      .slice(1)
      .map((_, i) => ({ to: random.below(i + 1), limit: [1000, 10_000, 200_000][random.below(3)] }));
    const delay = (a: Node, b: Node) =>
      pairs.find(
        ({ from, to }) =>
          a.location !== b.location && [a, b].every(({ location }) => [from, to].includes(location)),
      )?.microseconds ?? 0;
    const least = (chosen: Node[]): number => {
      const i = chosen.length;
      if (i === workloads.length)
        return [...new Set(chosen)].reduce((sum, node) => sum + node.pricePerHour, 0);
      const fits = (node: Node) =>
        [...chosen, node].reduce(
          (sum, each, w) => sum + (each === node ? workloads[w].requests.cpu : 0),
          0,
        ) <= 4 && delay(node, chosen[links[i - 1].to]) <= links[i - 1].limit;
      return Math.min(...nodes.filter(fits).map((node) => least([...chosen, node])));
    };
    const calls = links.map(({ to, limit }, i) => call(`s${i + 1}`, `s${to}`, limit));
    expect(
      await plan({ nodes, latency, workloads, calls }, { makeRoom: true, workLimit: 15_000 }),
    ).toMatchObject({
      cost: { after: String(least([nodes[0]])) },
      room: { unplaced: [] },
    });
  },
);

test.each([
  ['web', 'db'],
  ['db', 'web'],
])('the pending part of a running workload keeps the limit from %s to %s', async (from, to) => {
  const running = ['web', 'db'].map((name) => ({
    name,
    requests: { cpu: 2 },
    replicas: { 'frankfurt-0': 1 },
  }));
  const unlimited = { ...cluster(1), workloads: [...running, waiting('web.pending', 2)] };
  const snapshot = { ...unlimited, calls: [call(from, to)] };
  expect(placesOf(await plan(snapshot, { makeRoom: true }), 'web.pending')).toEqual(['amsterdam']);
  const { slots, room, options } = await plan(unlimited, { makeRoom: true });
  expect(check(snapshot, { slots, room, options }).violations).toMatchObject([
    { rule: 'room', subject: `default/${from} -> default/${to}` },
  ]);
});
