import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Node } from 'kubernetes-types/core/v1';
import { afterAll, describe, expect, onTestFinished, test, vi } from 'vitest';
import { viewCluster } from '../../../../client/agent/cluster-view.ts';
import { agentConfig, type Planning } from '../../../../client/agent/config.ts';
import { PlanningCycle } from '../../../../client/agent/cycle.ts';
import { Ledger } from '../../../../client/agent/ledger.ts';
import { type Figures, publishedFigures } from '../../../../client/agent/published.ts';
import { reportMetrics } from '../../../../client/agent/report-metrics.ts';
import { agentStatus, statusText } from '../../../../client/agent/status.ts';
import { embedded } from '../../../../client/planner/embedded.ts';
import { nodesToRemove } from '../../../../src/model/plan/removable.ts';
import { apps, aws, google } from '../../kubernetes/clouds.ts';
import { machine, nodePool, requesting } from '../../kubernetes/machines.ts';
import { controller, deployment, node, pod, statefulSet } from '../../kubernetes/objects.ts';
import { service } from '../../kubernetes/platforms.ts';
import { ONE_TYPE } from '../../planning/routed-clusters.ts';
import { MemoryKube } from '../memory-kube.ts';

const folder = mkdtempSync(join(tmpdir(), 'restow-cycle-'));
afterAll(() => rmSync(folder, { recursive: true }));
const HOUR = 3_600_000;
const today = () => Math.floor(Date.now() / (24 * HOUR));

const nodes = (more = {}) =>
  Object.entries({ a: '3', b: '1', c: '1' }).map(([name, price]) =>
    node(name, {}, { annotations: { 'restow.dev/price-per-hour': price }, ...more }),
  );
/** `a` can go, once `web` has left it. */
const SHOP = [...nodes(), ...deployment('web', ['a']), ...deployment('api', ['b', 'c'])];
const HPA = {
  kind: 'HorizontalPodAutoscaler',
  metadata: { name: 'api', namespace: 'shop' },
  spec: { maxReplicas: 50, scaleTargetRef: { kind: 'Deployment', name: 'api' } },
};
const pool = (...budgets: object[]) => ({
  kind: 'NodePool',
  metadata: { name: 'default' },
  spec: { disruption: { budgets } },
});
const IN_POOL = { labels: { 'karpenter.sh/nodepool': 'default', 'karpenter.sh/initialized': 'true' } };
const backOff = (kind: string, name: string) => ({
  backOffs: [{ kind, name, failures: 2, until: Date.now() + HOUR, why: 'no image' }],
});

/** Runs one cycle. */
async function cycle(objects: object[], policy = {}, ledger = {}, mode = 'automatic', more = {}) {
  const file = join(folder, 'agent.json');
  writeFileSync(
    file,
    JSON.stringify({ mode, ...more, policy: { namespaces: ['*'], workLimit: 20_000, ...policy } }),
  );
  const config = agentConfig(file);
  const metadata = { name: 'restow-agent', namespace: 'restow-system' };
  const store = new MemoryKube(...objects, {
    kind: 'ConfigMap',
    metadata,
    data: { ledger: JSON.stringify(ledger) },
  });
  const quiet = () => undefined;
  const said: string[] = [];
  const due = await new PlanningCycle(store.kube, config, config.planning as Planning, (line) =>
    said.push(line),
  ).run(await viewCluster(store.kube, config, quiet), Date.now(), new AbortController().signal);
  const status = await agentStatus(store.kube);
  return { due, store, said, text: status ? statusText(status, status.at) : '' };
}

describe('the status says why nothing happens, and what to change', () => {
  const moved = [{ at: new Date().toISOString(), moves: 20 }];
  test.each([
    [/ReportMode[\s\S]*set mode: automatic/, SHOP, {}, {}, 'report'],
    [/SurplusWait: a can be removed[\s\S]*plans again in 5m; the wait ends in (10m|9m)/, SHOP, {}, {}],
    [
      /MinimumSaving: removing a saves 3 USD an hour, less than the minimum of 70%[\s\S]*lower policy/,
      SHOP,
      { minimumSaving: '70%' },
      {},
    ],
    [
      /Cooldown: a saving needs to move shop\/web again[\s\S]*ends in [^\n]*\n.*policy.cooldown/,
      SHOP,
      {},
      { movedAt: { 'shop/web': Date.now(), 'shop/api': Date.now() } },
    ],
    [/MovesPerDay: a saving needs 1 move, and the day's limit leaves 0/, SHOP, {}, { moved }],
    [
      /Policy: a could go if shop\/web could move: policy.namespaces does not include shop/,
      SHOP,
      { namespaces: ['other'] },
      {},
    ],
    [
      /Policy: a could go if shop\/db could move: it would restart/,
      [...nodes(), ...statefulSet('db', ['a']), ...deployment('api', ['b', 'c'])],
      { minimumSaving: '2' },
      {},
    ],
    [/BackOff: the last plan failed: no image[\s\S]*Backing off: all plans/, SHOP, {}, backOff('plan', '')],
    [
      /Culprit: a saving needs the workload shop\/web/,
      SHOP,
      { minimumSaving: '2' },
      backOff('workload', 'shop/web'),
    ],
    [/NoRemover: nothing removes the empty nodes a/, [...nodes(), ...deployment('api', ['b', 'c'])], {}, {}],
    [
      /Reserve: the room on a is reserved/,
      [...nodes(), ...deployment('api', ['a', 'a', 'b', 'b', 'c', 'c'])],
      {},
      {},
    ],
    [/NothingToSave/, [nodes()[0], ...deployment('web', ['a'])], {}, {}],
    [
      /DisruptionBudget: .*NodePool default .*lets 0 nodes/,
      [...SHOP, ...nodes(IN_POOL), pool({ nodes: '0', schedule: '@hourly', duration: '1h' })],
      {},
      {},
    ],
  ])('%s', async (expected, objects, policy, ledger, mode?: string) => {
    const { text, due, store } = await cycle(objects, policy, ledger, mode);
    expect(text).toMatch(expected);
    expect(due).toBeUndefined();
    const events = store.all<{ reason: string }>('events').map(({ reason }) => reason);
    expect(events).toEqual(mode ? [] : [/Reason: (\w+)/.exec(text)?.[1]]);
  });
});

const NOW = { surplusFor: '0s' };
const emptied = async (...args: Parameters<typeof cycle>) =>
  (await cycle(...args)).due?.plan.slots.flatMap((slot) => slot.emptied);

test.each([
  ['a minute', 60_000, ['a']],
  ['an hour', HOUR, undefined],
])("Karpenter's budget, used by a deletion that began %s ago", async (_, age, expected) => {
  const deletionTimestamp = new Date(Date.now() - age).toISOString();
  const leaving = { ...node('d'), metadata: { name: 'd', ...IN_POOL, deletionTimestamp } };
  const objects = [...SHOP, ...nodes(IN_POOL), leaving, pool({ nodes: '1' })];
  expect(await emptied(objects, NOW)).toEqual(expected);
});

test('a pending pod does not make the agent raise the bill', async () => {
  const objects = [
    nodePool([], { disruption: { budgets: [{ nodes: '100%' }] } }),
    ...Object.entries({ a: 'm6i.xlarge', b: 't3.small' }).map(([name, type]) => {
      const one = machine(name, type, { ...IN_POOL.labels, 'karpenter.sh/nodepool': 'main' });
      return {
        ...one,
        metadata: { ...(one['metadata'] as object), finalizers: ['karpenter.sh/termination'] },
      };
    }),
    ...deployment('web', ['a'], requesting({ cpu: '1', memory: '4Gi' })),
    ...deployment('api', ['b'], requesting({ cpu: '100m' })),
    pod('large', undefined, { ...requesting({ cpu: '3500m' }), status: { phase: 'Pending' } }),
  ];
  const karpenter = { open: 'karpenter', emptied: 'karpenter' };
  const { due, text } = await cycle(objects, NOW, {}, 'automatic', karpenter);
  expect(text).not.toContain('the bill rises');
  expect(Number(due?.plan.bill?.whole?.saved)).toBeGreaterThan(0);
});

test('a plan that raises the bill for no purpose is not applied', async () => {
  const { plan } = embedded;
  const solver = vi.spyOn(embedded, 'plan').mockImplementation(async (request) => {
    const found = await plan(request);
    return {
      ...found,
      bill: found.bill && { ...found.bill, after: '6' },
      cost: { ...found.cost, after: '6' },
    };
  });
  onTestFinished(() => solver.mockRestore());
  const { due, text } = await cycle(SHOP, NOW);
  expect([due, text]).toEqual([undefined, expect.stringContaining('NothingToSave')]);
});

test('room is made only while the window is open', async () => {
  const conditions = [{ type: 'PodScheduled', status: 'False', reason: 'Unschedulable' }];
  const large = pod('large', undefined, {
    ...requesting({ cpu: '4' }),
    metadata: { creationTimestamp: new Date(Date.now() - HOUR).toISOString() },
    status: { phase: 'Pending', conditions },
  });
  const clock = (hours: number) => new Date(Date.now() + hours * HOUR).toISOString().slice(11, 16);
  const within = (from: number) =>
    cycle([...SHOP, large], { makeRoom: true, windows: [`${clock(from)}-${clock(from + 2)}`] });
  expect((await within(-1)).text).toContain('making room');
  expect((await within(3)).due).toBeUndefined();
});

test('a target that has failed receives no pod', async () => {
  const targets = async (ledger = {}) =>
    (await cycle(SHOP, { ...NOW, reserve: 'none' }, ledger)).due?.plan.slots.flatMap(({ moves }) =>
      moves.map(({ to }) => to),
    );
  const [first = ''] = (await targets()) ?? [];
  expect(await targets(backOff('node', first))).toEqual([first === 'b' ? 'c' : 'b']);
});

test('without an autoscaler, the reserve covers the peak of the last week', async () => {
  const peak = (replicas: number, age: number) => ({ peaks: { 'shop/api': [[replicas, today() - age]] } });
  expect(await emptied([...SHOP, HPA], NOW, peak(7, 1))).toEqual(['a']);
  expect(await emptied([...SHOP, HPA], NOW, peak(8, 7))).toBeUndefined();
  expect(await emptied([...SHOP, HPA], NOW, peak(8, 9))).toEqual(['a']);
  expect(await emptied([...SHOP, HPA], { ...NOW, reserve: 'none' }, peak(8, 1))).toEqual(['a']);
  expect(await emptied([...SHOP, HPA, ...nodes(IN_POOL)], NOW, peak(8, 1))).toEqual(['a']);
  const { store } = await cycle([...SHOP, HPA], {}, peak(8, 1), 'report');
  const [{ data }] = store.all<{ data: { ledger: string } }>('configmaps');
  expect(JSON.parse(data.ledger).peaks).toEqual({
    'shop/api': [
      [8, today() - 1],
      [2, today()],
    ],
  });
});

test.each([
  ['outside its namespaces', deployment('db', ['b', 'b', 'c', 'c'], { namespace: 'other' })],
  ['that would restart', statefulSet('db', ['b', 'b', 'c', 'c'])],
])('the reserve covers a workload %s', async (_, pinned) => {
  const objects = [...nodes(), ...deployment('web', ['a']), ...pinned];
  expect(await emptied(objects, { ...NOW, namespaces: ['shop'] })).toBeUndefined();
  expect(await emptied(objects, { ...NOW, namespaces: ['shop'], reserve: 'none' })).toEqual(['a']);
});

test('the figures count what the reserve no longer covers', async () => {
  const { store } = await cycle([...nodes(), ...deployment('api', [...'aaaabbbbccc'])]);
  expect((await publishedFigures(store.kube))?.report?.shortfalls).toEqual({ rollouts: 0, nodeLoss: 3 });
});

test("slots drain no more nodes than their NodePool's budget allows", async () => {
  const objects = [...nodes(IN_POOL), ...[...'abc'].flatMap((name) => deployment(name, [name]))];
  const slots = async (budget: string) =>
    (await cycle([...objects, pool({ nodes: budget })], { ...NOW, nodesPerSlot: 5 })).due?.plan.slots.length;
  expect([await slots('2'), await slots('1')]).toEqual([1, 2]);
});

test("no run starts if the NodePool's budget leaves no plan", async () => {
  const objects = [
    ...nodes(IN_POOL),
    ...[...'abc'].flatMap((name) => deployment(name, [name])),
    pool({ nodes: '1' }),
  ];
  const policy = { ...NOW, nodesPerSlot: 5, minimumSaving: '4' };
  const { due, text } = await cycle(objects, policy, {}, 'automatic', { planning: { maxSlots: 1 } });
  expect([due, text]).toEqual([undefined, expect.stringContaining('Reason: DisruptionBudget')]);
});

test.each([
  [{}, undefined],
  [{ movesPerReplica: 7 }, ['a']],
  [{ movesPerReplica: 7, movesPerDay: 20 }, undefined],
])('after 20 moves of three replicas, the policy %j empties %j', async (policy, expected) => {
  const moved = [{ at: new Date().toISOString(), moves: 20 }];
  expect(await emptied(SHOP, { ...NOW, ...policy }, { moved })).toEqual(expected);
});

test("the log says which of a run's nodes are gone, and the ledger keeps those that still wait", async () => {
  const waiting = node('d', {}, { labels: { 'restow.dev/emptied': 'true' }, spec: { unschedulable: true } });
  const removals = [
    { name: 'x', pricePerHour: '0.1' },
    { name: 'y', pricePerHour: '0.2' },
    { name: 'a' },
    { name: 'd' },
  ];
  const { said, store } = await cycle([...SHOP, waiting], {}, { removals });
  expect(said.slice(0, 2)).toEqual(['Gone: x, y, priced at 0.3 USD an hour', 'Still billed: a']);
  expect((await new Ledger(store.kube).history()).removals).toEqual([{ name: 'd' }]);
});

test('the status names unneeded nodes, and a removal that is stuck', async () => {
  const stuck = node(
    'd',
    {},
    {
      labels: { 'restow.dev/emptied': 'true' },
      annotations: { 'restow.dev/until': '2026-01-01T00:00:00Z' },
      spec: { taints: [{ key: 'ToBeDeletedByClusterAutoscaler', effect: 'NoSchedule' }] },
    },
  );
  const unneeded = node('e', {}, { labels: { 'restow.dev/emptied': 'unneeded' } });
  const { said, text } = await cycle(
    [...SHOP, stuck, unneeded],
    {},
    { removals: [{ name: 'd' }, { name: 'e' }] },
  );
  expect(said[0]).toBe('Still billed: d');
  expect(text).toMatch(/and billed: e\nStill being removed.*: d\n/);
});

test.each([
  ['Unknown', 0, 'UnreadyNodes'],
  ['False', HOUR, 'UnreadyNodes'],
  ['False', 0, 'Running'],
])('beside a node that is Ready=%s at the age of %i ms, the reason is %s', async (status, age, code) => {
  const sick = node('d', {}, { status: { conditions: [{ type: 'Ready', status }] } });
  const metadata = { name: 'd', creationTimestamp: new Date(Date.now() - age).toISOString() };
  expect((await cycle([...SHOP, { ...sick, metadata }], NOW)).text).toContain(`Reason: ${code}`);
});

test('failed nodes are not announced as a saving', async () => {
  const failed = node('d', {}, { status: { conditions: [{ type: 'Ready', status: 'Unknown' }] } });
  expect((await cycle(SHOP)).said.join()).toContain('Save ');
  expect((await cycle([...SHOP, failed])).said.join()).not.toContain('Save ');
});

test('the planning settings hold beside back-offs, and may name what has left the cluster', async () => {
  const planned = (planning: object) =>
    emptied(SHOP, NOW, backOff('workload', 'shop/old'), 'automatic', { planning });
  expect(await planned({ exclude: { workloads: ['shop/gone'], nodes: ['gone'] } })).toContain('a');
  for (const planning of [{ exclude: { workloads: ['shop/web'] } }, { keep: { nodes: ['a', 'gone'] } }])
    expect((await planned(planning)) ?? []).not.toContain('a');
});

test.each([
  ['a recent Job', 0, {}, ['a']],
  ['a Job older than jobWait', HOUR, {}, []],
  ['a recent Job, without jobWait', 0, { jobWait: '0s' }, []],
])('a surplus node with %s: %i ms old, %j, cordons %j', async (_, age, policy, expected) => {
  const metadata = {
    creationTimestamp: new Date(Date.now() - age).toISOString(),
    ...controller('batch/v1', 'Job', 'ci'),
  };
  const objects = [...nodes(), pod('ci', 'a', { metadata }), ...deployment('api', ['b', 'c'])];
  const settings = { ...NOW, reserve: 'none', minimumSaving: '2', ...policy };
  const { store, due, text } = await cycle(objects, settings, {}, 'automatic', {
    emptied: 'cluster-autoscaler',
  });
  const cordoned = store.all<Node>('nodes').filter(({ spec }) => spec?.unschedulable);
  expect([cordoned.map(({ metadata }) => metadata?.name), due]).toEqual([expected, undefined]);
  expect(/JobsEnding[\s\S]*Cordoned until their Jobs end: a/.test(text)).toBe(expected.length > 0);
});

test('the next cycle comes at the end of a short wait', async () => {
  const { text } = await cycle(SHOP, { surplusFor: '2m' });
  expect(text).toMatch(/plans again in (2m|1m \d+s); the wait ends in \1/);
});

test('a node that has outstayed its time is kept, and named', async () => {
  const annotations = {
    'restow.dev/price-per-hour': '3',
    'restow.dev/until': new Date(Date.now() + HOUR).toISOString(),
  };
  const kept = node('a', {}, { labels: { 'restow.dev/emptied': 'outstayed' }, annotations });
  const { due, text } = await cycle([...SHOP, kept], NOW, {}, 'automatic', { emptied: 'cluster-autoscaler' });
  expect(due?.plan.slots.flatMap((slot) => slot.emptied) ?? []).not.toContain('a');
  expect(text).toContain('Not removed in time, so reopened and kept for now: a');
});

test('no run starts while the Cluster Autoscaler has an emptied node to remove', async () => {
  const annotations = { 'restow.dev/until': new Date(Date.now() + HOUR).toISOString() };
  const waiting = node(
    'd',
    {},
    { labels: { 'restow.dev/emptied': 'true' }, annotations, spec: { unschedulable: true } },
  );
  const { due, text } = await cycle([...SHOP, waiting], NOW, {}, 'automatic', {
    emptied: 'cluster-autoscaler',
  });
  expect([due, text]).toEqual([undefined, expect.stringMatching(/AwaitingRemoval: .* remove d/)]);
});

test('a changed cluster is planned from the last plan, and an unchanged one not at all', async () => {
  const file = join(folder, 'agent.json');
  writeFileSync(
    file,
    JSON.stringify({ mode: 'automatic', policy: { namespaces: ['*'], workLimit: 20_000 } }),
  );
  const config = agentConfig(file);
  const quiet = () => undefined;
  const ledger = { kind: 'ConfigMap', metadata: { name: 'restow-agent', namespace: 'restow-system' } };
  const { kube } = new MemoryKube({ ...ledger, data: { ledger: '{}' } });
  const planning = new PlanningCycle(kube, config, config.planning as Planning, quiet, false);
  const asked = vi.spyOn(embedded, 'plan');
  onTestFinished(() => asked.mockRestore());
  const grown = [...SHOP, ...deployment('worker', ['b'])];
  for (const objects of [SHOP, SHOP, grown]) {
    const view = await viewCluster(new MemoryKube(...objects).kube, config, quiet);
    await planning.run(view, Date.now(), new AbortController().signal);
  }
  expect(asked.mock.calls.map(([{ options }]) => 'from' in options)).toEqual([false, true]);
});

describe('policy.rebalance', () => {
  const zoned = (...names: string[]) =>
    names.map((name) =>
      node(
        name,
        {},
        {
          annotations: { 'restow.dev/price-per-hour': '1' },
          labels: { ...IN_POOL.labels, 'topology.kubernetes.io/zone': name[0] },
        },
      ),
    );
  const BACK = [...zoned('a1', 'b1', 'c1'), ...deployment('web', ['a1', 'a1', 'b1'])];
  const ON = { ...NOW, rebalance: true, reserve: 'none' };
  const clock = (hours: number) => new Date(Date.now() + hours * HOUR).toISOString().slice(11, 16);

  test.each([
    [/Running: c1 can be removed/, { rebalance: undefined }, {}],
    [/Running: rebalancing: 1 pod out of crowded zones/, {}, {}],
    [/Window: pods can be rebalanced/, { windows: [`${clock(3)}-${clock(5)}`] }, {}],
    [/Cooldown: pods can be rebalanced/, {}, { movedAt: { 'shop/web': Date.now() } }],
    [/MovesPerDay: pods can be rebalanced/, {}, { moved: [{ at: new Date().toISOString(), moves: 20 }] }],
  ])('a zone is back: %s', async (said, policy, ledger) => {
    const { text } = await cycle(BACK, { ...ON, ...policy }, ledger, 'automatic', {
      emptied: 'cluster-autoscaler',
    });
    expect(text).toMatch(said);
  });

  test("obeys a NodePool's budget", async () => {
    expect((await cycle([...BACK, pool({ nodes: '0' })], ON)).due).toBeUndefined();
  });

  test('separates replicas only if consolidation would not pack them again', async () => {
    const shared = [...zoned('a1', 'a2', 'a3'), ...deployment('web', ['a1', 'a1', 'a2'])];
    expect((await cycle(shared, ON)).due).toBeUndefined();
    expect((await cycle([...shared, pod('bare', 'a3')], { ...ON, minimumSaving: '50%' })).text).toContain(
      '1 pod off shared nodes',
    );
  });
});

test.each([
  ['on-demand', true],
  ['spot', false],
])('at estimated prices, a slightly cheaper type replaces %s nodes: %s', async (capacityType, isDue) => {
  const hosts = ['a', 'b', 'c', 'd', 'e', 'f'];
  const key = 'karpenter.sh/capacity-type';
  const labels = { ...IN_POOL.labels, 'karpenter.sh/nodepool': 'main', [key]: capacityType };
  const machines = hosts.map((name) => machine(name, 'm5.xlarge', labels));
  for (const { metadata } of machines)
    Object.assign(metadata as object, { finalizers: ['karpenter.sh/termination'] });
  const objects = [
    ...machines,
    nodePool([{ key, operator: 'In', values: [capacityType] }]),
    ...deployment('web', hosts, requesting({ cpu: '3500m', memory: '13Gi' })),
  ];
  const policy = { minimumSaving: '1%', surplusFor: '0s', workLimit: 100_000 };
  const { due } = await cycle(objects, policy, {}, 'automatic', {
    open: 'karpenter',
    emptied: 'karpenter',
  });
  expect(Boolean(due)).toBe(isDue);
});

describe('in a cluster that spans regions', () => {
  const balancer = service('front', { type: 'LoadBalancer' });
  const prices = { ...ONE_TYPE, nodePrices: { a1: 3, a2: 4, g1: 1 } };
  const run = (objects: object[], mode = 'automatic', more = {}) =>
    cycle([...google('g1'), ...apps('a1 g1'), ...objects], { surplusFor: '0s', adopt: true }, {}, mode, {
      prices,
      planning: { reserve: 'none', crossRegions: true },
      ...more,
    });
  const second = [...aws('a2'), ...apps('a2')];
  const labelled = (key: string) => aws('a1', { labels: { [key]: '' } });

  test.each([
    ['a load balancer keeps one worker', [...aws('a1'), balancer], ['a2']],
    ['another Service keeps none', [...aws('a1'), service('front')], ['a1', 'a2']],
    [
      'a node that takes no traffic is no worker',
      [...labelled('node.kubernetes.io/exclude-from-external-load-balancers'), balancer],
      ['a1'],
    ],
    [
      'the control plane is no worker',
      [...labelled('node-role.kubernetes.io/control-plane'), balancer],
      undefined,
    ],
  ])('%s', async (_, objects, removed) => {
    const { due } = await run([...second, ...objects]);
    expect(due && nodesToRemove(due.plan).sort()).toEqual(removed);
  });

  test('the request for a service keeps the workers too', async () => {
    vi.stubEnv('RESTOW_API_KEY', 'key');
    onTestFinished(() => void vi.unstubAllEnvs());
    const { due } = await run([...aws('a1'), ...second, balancer], 'approve', {
      service: { url: 'http://localhost:1', deployment: 'shop' },
    });
    const kept = due?.request.snapshot.nodes.filter(({ removable }) => removable === false);
    expect(kept?.map(({ name }) => name)).toEqual(['a1', 'g1']);
  });

  test('the last workers leave nothing to save', async () => {
    expect((await run([...aws('a1'), balancer])).text).toMatch(/NothingToSave/);
  });
});

test.each([
  ['automatic', 4, /Reason: RoomMissing: losing the zone a or b would leave pods of shop\/web Pending/, 2],
  ['report', 4, /ReportMode[\s\S]*Room for an outage is missing: losing the zone a or b/, 2],
  ['automatic', 1, /Reason: (?!RoomMissing)/, 0],
])(
  'in mode %s, the status and a metric tell whether %i pods a node leave room for an outage',
  async (mode, load, expected, places) => {
    const zoned = ['a', 'b'].map((name) =>
      node(name, { cpu: '4' }, { labels: { 'topology.kubernetes.io/zone': name } }),
    );
    const web = deployment('web', [...'a'.repeat(load), ...'b'.repeat(load)], requesting({ cpu: '1' }));
    const { text, due, store } = await cycle([...zoned, ...web], { reserve: { zoneLoss: true } }, {}, mode);
    expect([text, due]).toEqual([expect.stringMatching(expected), undefined]);
    const metrics = reportMetrics((await publishedFigures(store.kube)) as Figures, Date.now());
    const samples = metrics.find(({ name }) => name === 'restow_places_without_room')?.samples();
    expect(samples).toEqual([['', { level: 'zone' }, places]]);
  },
);
