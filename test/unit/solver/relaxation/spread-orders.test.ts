/** A level of the spread gives way only where an order would otherwise be unmet. */
import { describe, expect, test } from 'vitest';
import { embedded, valid } from '../../../../client/planner/embedded.ts';
import { loadHighs } from '../../../../server/highs.ts';
import type { Options } from '../../../../src/model/options.ts';
import type { Plan } from '../../../../src/model/plan.ts';
import { readCheck, readPlanRequest } from '../../../../src/model/read-request.ts';
import type { Snapshot } from '../../../../src/model/snapshot.ts';
import { checkWithWarnings } from '../../../../src/reasons/check-warnings.ts';
import { createEngine } from '../../../../src/solver/core/highs.ts';
import { solveStep } from '../../../../src/solver/solve-step.ts';
import { SOLVER_VERSION } from '../../../../src/solver/version.ts';
import { drawSnapshot } from '../../../suites/changes/snapshots.ts';
import { canDrain, drawOrder, lostLevels, type Order, snapshotOf } from '../spread-orders.ts';

const [FIRST, COUNT] = [Number(process.env['SEED'] ?? 1), Number(process.env['COUNT'] ?? 40)];

const plan = (snapshot: object, options: object) =>
  embedded.plan({ snapshot: snapshot as Snapshot, options: options as Options });
const gaveWay = ({ warnings }: Plan) =>
  warnings.flatMap(({ cause, subject }) => (cause === 'spread-gave-way' ? subject : []));

/** The levels that are lost after any slot. */
function lostIn(order: Order, { slots }: Plan): Set<string> {
  const at = order.workloads.map(({ hosts }) => [...hosts]);
  const numberIn = (name: string) => Number(name.match(/\d+$/));
  return new Set(
    slots.flatMap(({ moves }) => {
      for (const { workload, from, to } of moves) {
        const hosts = at[numberIn(workload)];
        hosts[hosts.indexOf(numberIn(from))] = numberIn(to);
      }
      return at.flatMap((hosts, w) => lostLevels(order, w, hosts));
    }),
  );
}

test('brute force finds no blocked drain, and no plan that loses fewer levels', async () => {
  const misses: string[] = [];
  let yielded = 0;
  for (let seed = FIRST; seed < FIRST + COUNT; seed++) {
    const order = drawOrder(seed);
    const nodes = order.drained.map((n) => `n${n}`);
    const found = await plan(snapshotOf(order), { [seed % 2 ? 'drain' : 'evacuate']: { nodes } });
    const lost = lostIn(order, found);
    const nodeLevels = (levels: ReadonlySet<string>) => [...levels].some((each) => each.endsWith('node'));
    const isBetter = (other: ReadonlySet<string>) =>
      other.size < lost.size && (nodeLevels(lost) || !nodeLevels(other));
    if (found.unmet?.length && canDrain(order, () => true)) misses.push(`${seed} is blocked`);
    if (lost.size > 0 && (found.unmet?.length || canDrain(order, isBetter)))
      misses.push(`${seed} loses ${[...lost]}`);
    const listed = (found.options.spreadExceptions ?? []).map(({ workload }) => workload);
    expect(new Set(listed)).toEqual(new Set(Array.from(lost, (each) => `default/w${each.split(' ')[0]}`)));
    yielded += Number(lost.size > 0);
  }
  expect(misses).toEqual([]);
  expect(yielded).toBeGreaterThan(COUNT / 10);
  if (process.env['COUNT']) console.log(`${yielded} of ${COUNT} plans lose a level`);
});

const node = (name: string, location: string, pricePerHour = 0.2) => ({
  name,
  location,
  pricePerHour,
  allocatable: { cpu: 4 },
});
const on = (name: string, cpu: number, hosts: string, more: object = {}) => ({
  name,
  requests: { cpu },
  replicas: Object.fromEntries(
    Array.from(Map.groupBy(hosts.split(' '), String), ([host, all]) => [host, all.length]),
  ),
  ...more,
});

test('a few more moves keep two replicas apart', async () => {
  const rows = [
    [0.5, 'a2'],
    [0.25, 'a1'],
    [1, 'b2 a2'],
    [0.5, 'b1 a2'],
    [0.25, 'b1 a1'],
    [0.1, 'b1'],
    [1.5, 'b2 b1'],
    [0.25, 'b2'],
    [0.25, 'b1 a1'],
    [0.25, 'a1 b1 b1'],
    [0.25, 'a2 b2'],
    [0.1, 'b1'],
    [0.25, 'b2'],
    [0.5, 'a2'],
    [1.5, 'a1'],
  ] as const;
  const nodes = ['a1', 'a2', 'b1', 'b2'].map((name) => node(name, `eu-west-1${name[0]}`));
  const workloads = rows.map(([cpu, hosts], i) => on(`app-${i}`, cpu, hosts));
  const found = await plan({ nodes, workloads }, { evacuate: { nodes: ['b2'] }, workLimit: 100_000 });
  expect([found.unmet, gaveWay(found).includes('node')]).toEqual([[], false]);
});

describe('a drain for which the second place lacks room', () => {
  const nodes = [
    node('n0', 'eu-west-1a'),
    node('n1', 'eu-west-1b'),
    node('n2', 'eu-west-1a'),
    node('n3', 'eu-west-1b'),
  ];
  const workloads = [on('web', 1, 'n0 n1'), on('db', 3.5, 'n2', { movable: false }), on('api', 0.5, 'n1 n2')];
  const snapshot = { nodes, workloads };
  const drain = { nodes: ['n0'] };
  const ofWeb = { workload: 'default/web', level: 'node' };

  test.each(['auto', 'heuristic', 'search', 'exact', 'ilp'])(
    'is met by %s, and only web gives way',
    async (strategy) => {
      const found = await plan(
        { nodes, workloads: [...workloads, on('mail', 0.1, 'n3')] },
        { drain, strategy },
      );
      expect([found.unmet, found.options.spreadExceptions, gaveWay(found)]).toEqual([[], [ofWeb], ['zone']]);
    },
  );

  test("keeps the user's entries without a warning, and adds to them", async () => {
    const ofApi = { workload: 'default/api', level: 'none' };
    const added = await plan(snapshot, { drain, spreadExceptions: [ofApi] });
    expect([added.unmet, added.options.spreadExceptions]).toEqual([[], [ofApi, ofWeb]]);
    const own = await plan(snapshot, { drain, spreadExceptions: [ofWeb] });
    expect([own.unmet, gaveWay(own)]).toEqual([[], []]);
  });

  test('passes a check under its request, but not as a plan for a saving', async () => {
    const found = await plan(snapshot, { drain });
    const rulesBroken = (options: object) => {
      const read = valid(readCheck({ snapshot, options, plan: found }));
      return checkWithWarnings(read.snapshot, read.options, read.plan).violations.map(({ rule }) => rule);
    };
    expect(rulesBroken({ drain })).toEqual([]);
    expect(rulesBroken({})).toContain('keep-spread');
  });

  test('gets the same plan from stored steps', async () => {
    const request = valid(readPlanRequest({ snapshot, options: { drain } }));
    const engine = createEngine(loadHighs);
    let step = await solveStep(request, engine, SOLVER_VERSION);
    while (!step.isOver) step = await solveStep(request, engine, SOLVER_VERSION, step.state);
    expect(step.solution?.plan).toEqual(await plan(snapshot, { drain }));
  });
});

describe('a blocked drain', () => {
  const nodes = ['a1', 'a2', 'b1', 'b2', 'c1'].map((name) => node(name, `eu-west-1${name[0]}`));
  const pinned = (name: string, host: string) => on(name, 1, host, { movable: false });
  const zonesOf = ({ placement }: Plan, name: string) =>
    Object.keys(placement.find(({ workload }) => workload === `default/${name}`)?.nodes ?? {})
      .map(([zone]) => zone)
      .join('');

  const pairs = ['ab', 'ac', 'bc'].map(([from, to]) => ({
    from: `eu-west-1${from}`,
    to: `eu-west-1${to}`,
    microseconds: 800,
  }));
  const calls = [{ from: 'web', to: 'db', maxLatencyMicroseconds: 500 }];
  const repaired = (some: object[], workloads: object[]) =>
    plan({ nodes: some, workloads, calls, latency: { pairs } }, { drain: { nodes: ['c1'] }, repair: true });

  test.each([
    ['a pin', [pinned('db', 'b1')]],
    ['a pod that fits nowhere', [on('db', 3, 'b1'), on('mail', 1.5, 'a1 a2', { movable: false })]],
    ['more pods than fit', [on('db', 1, 'b1 b1 b1'), on('mail', 1.5, 'a1 a2')]],
  ])('gives up no zone to save traffic, with %s', async (_, blocking) => {
    const found = await plan(
      {
        nodes: nodes.slice(0, 3),
        workloads: [...blocking, on('web', 1, 'a1 b1'), pinned('api', 'a2')],
        calls: [{ from: 'web', to: 'api', stress: '20M' }],
      },
      { drain: { nodes: ['b1'] } },
    );
    expect([found.unmet?.length, zonesOf(found, 'web'), gaveWay(found)]).toEqual([1, 'ab', []]);
  });

  test('gives up the zone only of a workload on a node that can be emptied', async () => {
    const found = await plan(
      {
        nodes: nodes.slice(0, 4),
        workloads: [pinned('db', 'b1'), on('web', 1, 'a1 b1'), on('mail', 1, 'a1 b2'), pinned('api', 'a2')],
        calls: [{ from: 'web', to: 'api', stress: '20M' }],
      },
      { drain: { nodes: ['b1', 'b2'] } },
    );
    expect([found.unmet?.length, zonesOf(found, 'web'), zonesOf(found, 'mail')]).toEqual([1, 'ab', 'aa']);
  });

  test.each([
    ['a pin', 'a1 b1', [pinned('old', 'c1')]],
    ['a pin beside web', 'a1 c1', [pinned('old', 'c1')]],
    ['a lack of room', 'a1 b1', [on('old', 3.5, 'c1'), pinned('mail', 'a1 b1 b2')]],
    ['a lack of room beside web', 'a1 c1', [on('old', 3.5, 'c1'), pinned('mail', 'a1 b1 b2')]],
  ])('lets a repair give up no zone for a latency limit, with %s', async (_, hosts, blocking) => {
    const found = await repaired(nodes, [on('web', 0.5, hosts), pinned('db', 'a2'), ...blocking]);
    expect([new Set(zonesOf(found, 'web')).size, gaveWay(found)]).toEqual([2, []]);
  });

  test('is not taken for one because the repair of a limit came first', async () => {
    const found = await repaired(nodes, [
      on('web', 0.5, 'a1 c1'),
      on('db', 1, 'a2'),
      on('mail', 2, 'a2'),
      on('cache', 3, 'a1', { movable: false }),
    ]);
    expect([found.unmet, new Set(zonesOf(found, 'web')).size, gaveWay(found)]).toEqual([[], 2, []]);
  });

  test('is freed beside a repair, by the zone of the repaired workload', async () => {
    const staying = [on('db', 2, 'a2'), on('cache', 2, 'a1'), on('mail', 1, 'b1')];
    const found = await repaired(
      nodes.filter(({ name }) => name !== 'b2'),
      [on('web', 1, 'a1 b1'), on('old', 3, 'c1'), ...staying.map((each) => ({ ...each, movable: false }))],
    );
    expect([found.unmet, zonesOf(found, 'old'), gaveWay(found)]).toEqual([[], 'b', ['zone']]);
  });
});

test('a drain gives up a zone rather than a node, although a repair beside it gives up a region', async () => {
  const [a, b, far] = ['eu-west-1a', 'eu-west-1b', 'us-east-1a'];
  const sized = (name: string, place: string, allocatable: object) => ({ ...node(name, place), allocatable });
  const whole = { cpu: 2, memory: '1Gi' };
  const device = { 'example.com/x': 1 };
  const pairs = [
    [a, b, 800],
    [a, far, 80_000],
    [b, far, 80_000],
  ].map(([from, to, microseconds]) => ({ from, to, microseconds }));
  const found = await plan(
    {
      nodes: [
        sized('a1', a, whole),
        sized('a2', a, { cpu: 4 }),
        sized('a3', a, { cpu: 1 }),
        sized('b1', b, whole),
        sized('c1', a, whole),
        sized('d1', b, device),
        sized('d2', a, { 'example.com/x': 2 }),
        sized('u1', far, device),
      ],
      workloads: [
        on('old', 2, 'c1', { requests: whole }),
        on('n', 2, 'a1 a2'),
        on('z', 1, 'b1 b1 a3'),
        on('late', 0, 'd1 u1', { requests: device }),
        on('db', 0, 'd2', { requests: device, movable: false }),
      ],
      calls: [{ from: 'late', to: 'db', maxLatencyMicroseconds: 1000 }],
      latency: { pairs },
    },
    { drain: { nodes: ['c1'] }, repair: true },
  );
  expect([found.unmet, found.calls.keptAfter, gaveWay(found)]).toEqual([[], 1, ['zone', 'region']]);
});

test('a workload gives way whose caller must stay near its callee', async () => {
  const places = ['eu-central-1a', 'eu-west-1a', 'europe-west4-a'];
  const pairs = [
    [0, 1, 21_500],
    [0, 2, 8500],
    [1, 2, 14_500],
  ].map(([a, b, microseconds]) => ({ from: places[a], to: places[b], microseconds }));
  const found = await plan(
    {
      nodes: [node('n0', places[0]), node('n1', places[1]), node('n2', places[2]), node('n3', places[2])],
      workloads: [on('front', 2, 'n2 n3'), on('api', 2, 'n2 n3'), on('db', 3, 'n0', { movable: false })],
      calls: [{ from: 'api', to: 'db', reach: 'nearest', maxLatencyMicroseconds: 8500 }],
      latency: { pairs },
    },
    {
      drain: { nodes: ['n2', 'n3'] },
      openable: [{ ...node('new', places[0], 0.12), count: 1 }],
      workLimit: 30_000,
    },
  );
  expect([found.unmet, gaveWay(found)]).toEqual([[], ['node']]);
});

test('a repair keeps two regions if it can meet the limit in both', async () => {
  const places = ['eu-central-1a', 'eu-central-1b', 'eu-west-3a', 'us-east-1a'];
  const pairs = places.flatMap((from, i) =>
    places.slice(i + 1).map((to) => ({ from, to, microseconds: to === 'us-east-1a' ? 90_000 : 1000 })),
  );
  const found = await plan(
    {
      nodes: places.map((place, n) => node(`n${n}`, place, n === 2 ? 1 : 0.2)),
      workloads: [on('web', 1, 'n0 n3'), on('db', 1, 'n0 n1', { movable: false })],
      calls: [{ from: 'web', to: 'db', maxLatencyMicroseconds: 5000 }],
      latency: { pairs },
    },
    { repair: true },
  );
  expect([found.calls.keptAfter, found.placement[1].nodes]).toMatchObject([1, { n2: 1 }]);
});

test('a repair is proved quickly where no location is near enough to two regions', async () => {
  const found = await plan(drawSnapshot(17_620).snapshot, { repair: true, workLimit: 150_000 });
  expect([found.status, found.calls.keptAfter, found.bill.after]).toEqual(['optimal', 2, '0.642']);
  expect(gaveWay(found)).toEqual(['region']);
});

describe('a repair between regions that are too far apart for the limit', () => {
  const places = ['eu-central-1a', 'eu-west-3a', 'us-east-1a'];
  const pairs = places.flatMap((from, i) =>
    places.slice(i + 1).map((to) => ({ from, to, microseconds: 20_000 })),
  );
  const repaired = (db: object, reach: string) =>
    plan(
      {
        nodes: places.map((place, n) => node(`n${n}`, place)),
        workloads: [on('web', 1, 'n0 n2'), db],
        calls: [{ from: 'web', to: 'db', reach, maxLatencyMicroseconds: 5000 }],
        latency: { pairs },
      },
      { repair: true },
    );

  test('keeps two regions if each caller needs only its nearest callee', async () => {
    const found = await repaired(on('db', 1, 'n0 n1'), 'nearest');
    expect([found.calls.keptAfter, gaveWay(found)]).toEqual([1, []]);
  });

  test('keeps two regions if the limit stays missed in one', async () => {
    const found = await repaired(on('db', 1, 'n0 n1', { movable: false }), 'all');
    expect([found.calls.keptAfter, gaveWay(found)]).toEqual([0, []]);
  });
});
