/** For each guarded option: a cluster in which it binds, its stored value, and a change that lets the cheapest plan break it. */
import type { Options } from '../../../../src/model/options.ts';
import type { Node, Snapshot, Workload } from '../../../../src/model/snapshot.ts';

export interface LimitCase {
  readonly snapshot: Snapshot;
  readonly stored: Options;
  readonly looser: Options;
}

const node = (name: string, pricePerHour: number, cpu = 8, more: Partial<Node> = {}): Node => ({
  name,
  location: 'dc',
  pricePerHour,
  allocatable: { cpu },
  ...more,
});
const app = (name: string, cpu: number, replicas: Record<string, number>, more: Partial<Workload> = {}) => ({
  name,
  requests: { cpu },
  replicas,
  ...more,
});
const PINNED = { movable: false };
const RESTARTING = { mode: 'recreate' } as const;

/** The cheapest plan moves `web` to `a`. */
const two = (web: Partial<Workload> = {}, ...others: Workload[]): Snapshot => ({
  nodes: [node('a', 1), node('b', 2)],
  workloads: [
    app('db', 4, { a: 1 }, { ...PINNED, priority: 100 }),
    app('web', 3.5, { b: 1 }, web),
    ...others,
  ],
});
/** The cheapest plan moves three replicas of `web` at once. */
const many = (web: Partial<Workload> = {}): Snapshot => ({
  nodes: [node('a', 1, 32), node('a2', 1, 32), node('b', 3)],
  workloads: [app('db', 1, { a: 1, a2: 1 }, PINNED), app('web', 1, { a: 1, a2: 1, b: 3 }, web)],
});
const FAR = { pairs: [{ from: 'dublin', to: 'frankfurt', microseconds: 25_000 }] };
/** The cheapest plan moves `web` away from `db`. */
const far = (call = {}): Snapshot => ({
  nodes: [
    node('a', 1, 8, { location: 'dublin' }),
    node('b', 2, 8, { location: 'frankfurt' }),
    node('c', 1, 4, { location: 'frankfurt' }),
  ],
  workloads: [app('cache', 1, { a: 1 }, PINNED), app('db', 4, { c: 1 }, PINNED), app('web', 3, { b: 1 })],
  latency: FAR,
  trafficPrices: [],
  calls: [{ from: 'web', to: 'db', stress: '1M', ...call }],
});
/** The cheapest plan moves the replica of `web` in zone c to zone a. */
const zones = (replicas: Record<string, number>, web: Partial<Workload> = {}): Snapshot => ({
  nodes: [
    node('a', 1, 8, { location: 'eu-west-1a' }),
    node('b', 1, 2, { location: 'eu-west-1b' }),
    node('c', 3, 8, { location: 'eu-west-1c' }),
  ],
  workloads: [app('db', 1, { a: 1, b: 1 }, PINNED), app('web', 1, replicas, web)],
  trafficPrices: [],
});
const GATHERING: Snapshot = {
  nodes: [node('a', 1), node('a2', 1), node('c', 3, 8, { location: 'annex-2' })],
  workloads: [app('db', 1, { a: 1, a2: 1 }, PINNED), app('web', 1, { a: 1, c: 1 })],
};
const THREE_ZONES = { a: 1, b: 1, c: 1 };
const GPU = 'nvidia.com/gpu';
const blue = { name: 'blue', selector: { pool: 'blue' }, minimum: 1 };

export const LIMIT_CASES: Record<string, LimitCase> = {
  keep: { snapshot: two(), stored: { keep: { nodes: ['b'] } }, looser: { keep: { nodes: [] } } },
  include: {
    snapshot: two(),
    stored: { include: { workloads: ['db'] } },
    looser: { include: { nodes: ['a', 'b'] } },
  },
  exclude: {
    snapshot: two(),
    stored: { exclude: { workloads: ['web'] } },
    looser: { exclude: { workloads: [] } },
  },
  maxMoves: { snapshot: many(), stored: { maxMoves: 2 }, looser: { maxMoves: 50 } },
  maxSlots: {
    snapshot: many(),
    stored: { maxSlots: 1, budgets: { workloadPerSlot: 1 } },
    looser: { maxSlots: 9 },
  },
  maxDowntime: {
    snapshot: two(RESTARTING),
    stored: { allowRecreate: true, maxDowntime: 0 },
    looser: { maxDowntime: 1 },
  },
  budgets: {
    snapshot: many(),
    stored: { budgets: { workloadPerSlot: 1 } },
    looser: { budgets: { workloadPerSlot: '100%' } },
  },
  reserve: { snapshot: two(), stored: { reserve: { rollouts: true } }, looser: { reserve: 'none' } },
  holdLocations: {
    snapshot: {
      ...far({ maxLatencyMicroseconds: 1_000 }),
      nodes: [
        node('a', 1, 8, { location: 'dublin' }),
        node('b', 2, 8, { location: 'frankfurt' }),
        node('c', 1, 16, { location: 'frankfurt' }),
      ],
    },
    stored: { holdLocations: true },
    looser: { holdLocations: false },
  },
  keepSpread: { snapshot: GATHERING, stored: { keepSpread: true }, looser: { keepSpread: false } },
  spreadLevel: { snapshot: GATHERING, stored: { spreadLevel: 'cloud' }, looser: { spreadLevel: 'node' } },
  spreadExceptions: {
    snapshot: GATHERING,
    stored: {},
    looser: { spreadExceptions: [{ workload: 'default/web', level: 'none' }] },
  },
  keepMajority: {
    snapshot: zones(THREE_ZONES, RESTARTING),
    stored: { allowRecreate: true, keepMajority: true },
    looser: { keepMajority: false },
  },
  keepZoneBalance: {
    snapshot: zones(THREE_ZONES),
    stored: { keepZoneBalance: true },
    looser: { keepZoneBalance: false },
  },
  keepLoad: {
    snapshot: {
      nodes: [
        node('a', 1, 32, { location: 'eu-west-1a' }),
        node('b', 1, 9, { location: 'eu-west-1b' }),
        node('b2', 3, 8, { location: 'eu-west-1b' }),
      ],
      workloads: [
        app('front', 1, { a: 1, b: 8 }, PINNED),
        app('web', 1, { a: 1, b: 1, b2: 5 }, { routing: 'same-zone' }),
      ],
      calls: [{ from: 'front', to: 'web', stress: '1k' }],
      trafficPrices: [],
    },
    stored: { keepLoad: true },
    looser: { keepLoad: false },
  },
  keepLatency: { snapshot: far(), stored: { keepLatency: true }, looser: { keepLatency: false } },
  latencyFloorMicroseconds: {
    snapshot: far(),
    stored: { latencyFloorMicroseconds: 2_000 },
    looser: { latencyFloorMicroseconds: 30_000 },
  },
  latencyIn: {
    snapshot: {
      ...far({ maxLatencyMicroseconds: 1_000 }),
      nodes: [node('a', 1, 8, { location: 'dublin' }), node('b', 2, 8, { location: 'frankfurt' })],
      workloads: [app('cache', 1, { a: 1 }, PINNED), app('db', 1, { b: 1 }), app('web', 1, { b: 1 })],
    },
    stored: { latencyIn: 'slots', budgets: { replicasPerSlot: 1 } },
    looser: { latencyIn: 'end' },
  },
  headroom: { snapshot: two(), stored: { headroom: { cpu: '20%' } }, looser: { headroom: { pods: 1 } } },
  gpuHeadroom: {
    snapshot: { ...two(), nodes: [node('a', 1, 8, { allocatable: { cpu: 8, [GPU]: 1 } }), node('b', 2)] },
    stored: { gpuHeadroom: { cpu: 2 } },
    looser: { gpuHeadroom: {} },
  },
  bandwidthHeadroom: {
    snapshot: {
      ...far(),
      bandwidth: { pairs: [{ from: 'a', to: 'c', megabitsPerSecond: 20 }] },
    },
    stored: { bandwidthHeadroom: 80 },
    looser: { bandwidthHeadroom: 0 },
  },
  pools: {
    snapshot: {
      ...two(),
      nodes: [node('a', 1, 8, { labels: { pool: 'green' } }), node('b', 2, 8, { labels: blue.selector })],
    },
    stored: { pools: [blue] },
    looser: { pools: [{ name: 'green', selector: { pool: 'green' }, minimum: 1 }] },
  },
  keepRoom: {
    snapshot: two({}, app('new', 4.5, {}, { pending: 1 })),
    stored: { keepRoom: true },
    looser: { keepRoom: false },
  },
  ignorePriorityBelow: {
    snapshot: two({ priority: 100 }, app('jobs', 3, { a: 1 }, PINNED)),
    stored: {},
    looser: { ignorePriorityBelow: 1 },
  },
};
