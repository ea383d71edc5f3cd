/** For each binding entry of the table of roles: a plan, a change that tempts its repair, and the final placement. */
import assert from 'node:assert/strict';
import { ROLES, withRole } from '../../../../src/model/options/roles.ts';
import type { Story } from '../marks/site.ts';
import {
  type Apps,
  DATABASE,
  LIMITED,
  type Nodes,
  network,
  ON_AWS,
  PINNED,
  type Scene,
  SHOP,
  story,
  THREE,
  ZONED,
} from './scene.ts';

interface Temptation {
  readonly nodes?: Nodes;
  readonly apps?: Apps;
  readonly prepare?: (scene: Scene) => unknown;
  readonly flags: readonly (string | object)[];
  /** By default b fills up, which leaves c. */
  readonly change?: (scene: Scene) => Promise<unknown>;
  /** The nodes in use afterwards. By default no pod may move. */
  readonly inUse?: string;
  readonly says: RegExp;
}

const fill = (node: string, millicores: number) => (scene: Scene) =>
  scene.start('late', node, millicores, PINNED);
const arrive = (more?: Apps[string][2]) => (scene: Scene) => scene.start('late', 'aa', 500, more);
const inRegion = (name: string) => ({ 'topology.kubernetes.io/region': name });
const SLOW = /found no way.*latency/;
const UPLINK = { ...network(), bandwidth: { uplinks: [{ node: 'c', megabitsPerSecond: 12 }] } };
const PATH = {
  latency: LIMITED.latency,
  paths: [{ workloads: ['shop/web', 'shop/db'], maxLatencyMicroseconds: 1000 }],
};
const RESIDENTS: Apps = { log: ['bc', 1000, PINNED] };

const CASES: Partial<Record<string, readonly Temptation[]>> = {
  network: [
    { nodes: ZONED, flags: ['--network', LIMITED], says: SLOW },
    { nodes: ZONED, flags: ['--network', PATH], says: /found no way.*shop\/web -> shop\/db/ },
    { nodes: ZONED, flags: ['--zone-latency 5000 --network', { calls: LIMITED.calls }], says: SLOW },
  ],
  prices: [{ nodes: ON_AWS, flags: ['--network', network({ stress: '100M' })], says: /added traffic/ }],
  usage: [{ prepare: (scene) => scene.useMemory({ web: '30Gi', log: '50Gi' }), flags: [], says: /at peak/ }],
  keepLatency: [
    { nodes: ZONED, flags: ['--keep-latency --network', network()], says: SLOW },
    { nodes: ZONED, flags: ['--keep-latency --network', { calls: network().calls }], says: SLOW },
  ],
  latencyFloorMicroseconds: [
    { nodes: ZONED, flags: ['--latency-floor 29000 --network', network()], says: SLOW },
    { nodes: ZONED, flags: ['--latency-floor 30000 --network', network()], inUse: 'bc', says: /Done/ },
  ],
  latencyIn: [
    {
      nodes: ZONED,
      apps: { ...RESIDENTS, web: ['a', 500], db: ['a', 500] },
      flags: ['--latency-in copies --network', LIMITED],
      change: fill('b', 7000),
      says: SLOW,
    },
  ],
  bandwidthHeadroom: [{ flags: ['--bandwidth-headroom 50 --network', UPLINK], says: /found no way.*link/ }],
  headroom: [
    {
      apps: { ...SHOP, log: ['c', 5000, PINNED] },
      flags: ['--headroom cpu=3'],
      says: /found no way.*node c/,
    },
  ],
  gpuHeadroom: [
    {
      prepare(scene) {
        const { cluster, store } = scene.site;
        const requests = { cpu: '1', 'nvidia.com/gpu': '1' };
        scene.editPod(scene.site.podsOf('log')[0], {
          containers: [{ name: 'main', resources: { requests } }],
        });
        const [, , node] = cluster.nodes;
        store.put({
          ...node,
          status: { ...node.status, allocatable: { ...node.status?.allocatable, 'nvidia.com/gpu': '2' } },
        });
      },
      flags: ['--gpu-headroom cpu=7'],
      says: /idle GPU/,
    },
  ],
  keepSpread: [{ apps: { ...SHOP, web: ['ac'] }, flags: [], says: /found no way.*shop\/web/ }],
  spreadExceptions: [
    {
      apps: { ...SHOP, web: ['ac'] },
      flags: ['--spread-exceptions [{"workload":"shop/web","level":"none"}]'],
      inUse: 'bc',
      says: /Done/,
    },
  ],
  spreadLevel: [
    {
      nodes: {
        a: [5, 0, inRegion('far')],
        b: [1, 0, inRegion('far')],
        c: [1, 1, inRegion('near')],
        d: [1, 2, inRegion('near')],
      },
      apps: { web: ['ad'], log: ['bcd', 1000, PINNED] },
      flags: [],
      says: /found no way.*single region/,
    },
  ],
  keepZoneBalance: [
    {
      nodes: ZONED,
      apps: { ...SHOP, web: ['abcc'] },
      flags: ['--keep-zone-balance'],
      change: fill('b', 5500),
      says: /found no way.*shop\/web/,
    },
  ],
  keepLoad: [
    {
      nodes: ZONED,
      apps: { ...SHOP, web: ['ac'] },
      prepare: (scene) => scene.routeByZone('web'),
      flags: ['--pack'],
      says: /routed locally/,
    },
  ],
  keepMajority: [
    {
      nodes: { ...THREE, d: [1] },
      apps: { pg: ['acd', 1000, DATABASE], log: ['bcd', 1000, PINNED] },
      flags: ['--restarts replicated'],
      says: /found no way.*shop\/pg/,
    },
  ],
  reserve: [
    {
      apps: { web: ['a', 2000], api: ['b', 2000], cart: ['c', 2000], log: ['bc', 100, PINNED] },
      flags: ['--reserve rollouts,node-loss'],
      change: (scene) => scene.start('api', 'bc'),
      says: /reserve needs it/,
    },
  ],
  holdLocations: [
    {
      nodes: ZONED,
      flags: ['--hold-locations --reserve rollouts --network', LIMITED],
      change: fill('b', 5500),
      says: /reserve needs it/,
    },
  ],
  pools: [
    {
      nodes: { ...THREE, a: [5, 0, { team: 'x' }], c: [1, 0, { team: 'x' }] },
      flags: ['--pool team=x:1'],
      change: async ({ site }) => site.edit('c', { metadata: { labels: { team: 'y' } } }),
      says: /the minimum is 1/,
    },
  ],
  exclude: [{ flags: ['--exclude-nodes c'], says: /no other node takes/ }],
  include: [
    { flags: ['--include-workloads shop/web'], change: arrive(), says: /does not cover it/ },
    {
      flags: ['--include-nodes a,b'],
      async change(scene) {
        scene.addNode('d', [1]);
        await scene.start('late', 'bd', 6500, PINNED);
      },
      says: /no other node takes/,
    },
  ],
  maxMoves: [{ flags: ['--max-moves 1'], change: arrive(), says: /--max-moves/ }],
  maxSlots: [{ flags: ['--max-slots 1 --replicas-per-slot 1'], change: arrive(), says: /limit on slots/ }],
  budgets: [{ flags: ['--replicas-per-slot 1'], change: arrive(), inUse: 'bc', says: /Slot 3/ }],
  maxDowntime: [
    { flags: ['--restarts replicated --max-downtime 0'], change: arrive(DATABASE), says: /--max-downtime/ },
  ],
  emptyDirs: [{ flags: ['--empty-dirs stay'], change: arrive({ hasScratch: true }), says: /emptyDir/ }],
  allowRecreate: [{ flags: [], change: arrive(DATABASE), says: /would add downtime/ }],
  restarts: [
    { flags: ['--restarts replicated'], change: arrive({ kind: 'StatefulSet' }), says: /would add downtime/ },
    { flags: ['--restarts replicated'], change: arrive(DATABASE), inUse: 'bc', says: /Done: 3 moves/ },
  ],
  unpin: [
    { flags: ['--unpin do-not-disrupt'], change: arrive({ isProtected: true }), says: /safe-to-evict/ },
    {
      flags: ['--unpin do-not-disrupt,not-safe-to-evict'],
      change: arrive({ isProtected: true }),
      inUse: 'bc',
      says: /Done: 3 moves/,
    },
  ],
  ignorePriorityBelow: [
    {
      flags: ['--ignore-priority-below=-5'],
      async change(scene) {
        await scene.start('late', 'a', 500, PINNED);
        await scene.start('spare', 'a', 500, PINNED);
        scene.editPod(scene.site.podsOf('spare')[0], { priority: -10 });
      },
      says: /^(?!.*spare).*late\S* cannot move/,
    },
  ],
};

function tempted(name: string, temptation: Temptation): Story {
  const { nodes = THREE, apps = SHOP, prepare, flags, change = fill('b', 6500), inUse, says } = temptation;
  return story(`${name} binds a repair`, nodes, apps, async (scene) => {
    const { site } = scene;
    const placement = () => [...site.cluster.apps.keys()].map((each) => scene.at(each));
    prepare?.(scene);
    const plan = await scene.plan(...flags);
    assert.deepEqual(plan.slots.at(-1)?.emptied, ['a']);
    await scene.assertHolds(true);
    await change(scene);
    await scene.assertHolds(false);
    const before = placement();
    site.lines.length = 0;
    const code = await scene.apply();
    assert.deepEqual([code, inUse ? site.inUse : placement()], inUse ? [0, inUse] : [1, before]);
    scene.assertSaid(says);
  });
}

export const BINDING: readonly Story[] = Object.keys(withRole(ROLES, ({ exempt }) => !exempt)).flatMap(
  (name) =>
    CASES[name]?.map((each) => tempted(name, each)) ?? {
      name,
      play: () => assert.fail(`${name} binds runs, and needs a case here`),
    },
);
