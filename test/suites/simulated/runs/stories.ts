/** How runs end: at a deadline, without their goal, halfway through a slot, and with settings that have gone stale. */
import assert from 'node:assert/strict';
import { agentConfig } from '../../../../client/agent/config.ts';
import { Orders } from '../../../../client/agent/orders.ts';
import { loadCluster } from '../../../../client/cluster/source.ts';
import { abort } from '../../../../client/commands/abort.ts';
import type { Command } from '../../../../client/commands/command.ts';
import { drain } from '../../../../client/commands/drain.ts';
import { resume } from '../../../../client/commands/resume.ts';
import { rollback } from '../../../../client/commands/rollback.ts';
import type { Story } from '../marks/site.ts';
import { app } from '../ordinary/apps.ts';
import { type Apps, DATABASE, type Nodes, PINNED, type Scene, story, THREE } from '../rules/scene.ts';
import { networkOf } from './network.ts';

const TWO: Nodes = { a: [5], b: [1] };
const FAR: Nodes = { a: [5], b: [1, 1] };
const SHOP: Apps = { web: ['a'], api: ['a'], log: ['b', 100, PINNED] };
const NEAR = networkOf([['web', 'api']], [0]);

async function evictRest(scene: Scene, evictions: number, ...flags: string[]): Promise<void> {
  const code = await scene.run(drain, 'a', '--yes', '--evict-rest', ...flags);
  assert.deepEqual([code, scene.site.appsOn('a'), scene.site.count(/^Evicted/)], [0, [], evictions]);
}

/** A newcomer takes the rest of b between the two batches of web. */
async function planHalfSlot(scene: Scene) {
  const { cluster } = scene.site;
  cluster.onMove = () => cluster.apps.has('late') || cluster.apps.set('late', app('late', 1, 5500, 64));
  return scene.plan('--network', NEAR);
}

export const ENDINGS: readonly Story[] = [
  {
    ...story('a saved plan removes no excluded node', THREE, SHOP, async (scene) => {
      const plan = await scene.plan();
      scene.save({ ...plan, options: { ...plan.options, exclude: { nodes: ['c'], workloads: [] } } });
      assert.deepEqual([await scene.apply('--emptied', 'karpenter'), scene.site.nodes()], [0, 'bc']);
    }),
    hasKarpenter: true,
  },
  {
    ...story(
      'the removal of an empty node names a stale exclusion, and its saving',
      TWO,
      { log: SHOP['log'] },
      async (scene) => {
        await assert.rejects(scene.plan('--exclude-nodes old'), /unknown node/);
        await assert.rejects(scene.plan('--config', { excludeWorkloads: ['shop/old'] }), /unknown workload/);
        await scene.plan('--config', { excludeNodes: ['old'] });
        assert.equal(await scene.apply('--emptied', 'karpenter'), 0);
        scene.assertSaid(/No pods move Warning: .*protect nothing: old\..*from 1 empty node: 5 USD/);
        assert.equal(scene.site.count(/promised/), 0);
      },
    ),
    hasKarpenter: true,
  },
  story('slow services start first within half of the timeout', TWO, { ...SHOP, cart: ['a'] }, (scene) => {
    scene.site.cluster.startMsOf = () => 45_000;
    return evictRest(scene, 0, '--timeout=2m');
  }),
  story(
    'a drain keeps the copies that are Ready at its deadline',
    TWO,
    { ...SHOP, web: ['aabbbb', 100], cart: ['a'] },
    async (scene) => {
      const ofWeb = [20_000];
      scene.site.cluster.startMsOf = ({ name }) =>
        ({ api: 20_000, cart: 100_000 })[name] ?? ofWeb.pop() ?? 100_000;
      await evictRest(scene, 2, '--timeout=2m');
      scene.assertSaid(/Done: 2 moves/);
      assert.deepEqual([scene.at('web'), scene.at('cart'), scene.site.exposed], ['bbbbbb', 'b', []]);
    },
  ),
  story(
    'the limits that an eviction ignores give way together',
    TWO,
    { ...SHOP, log: ['b', 5000, PINNED] },
    async (scene) => {
      scene.useMemory({ web: '10Gi', api: '10Gi', log: '45Gi' });
      await evictRest(
        scene,
        0,
        '--config',
        scene.write('json', { headroom: { cpu: '30%' }, maxMoves: 1, maxSlots: 9 }),
      );
      for (const rule of ['headroom', 'max-moves', 'peak-usage'])
        scene.assertSaid(new RegExp(`may break the rule ${rule}`));
      assert.equal(scene.site.count(/may break/), 3);
    },
  ),
  story('a drain evicts a Job that cannot start, and promises no uptime', TWO, SHOP, async (scene) => {
    const waiting = {
      name: 'main',
      image: '',
      imageID: '',
      ready: false,
      restartCount: 0,
      state: { waiting: { reason: 'ImagePullBackOff' } },
    };
    scene.site.cluster.failureOf = (pod) =>
      pod.app.kind === 'Job' ? { phase: 'Pending', containerStatuses: [waiting] } : undefined;
    scene.site.startJob('report', 'a');
    await scene.site.wait(1);
    await evictRest(scene, 1);
    assert.equal(scene.site.count(/no downtime|new pods start first|nothing is saved/), 0);
  }),
  story(
    'a policy makes no moves that only paid with a lost one',
    FAR,
    { web: ['a', 3000], api: ['a'], cart: ['a'], log: ['a', 100, PINNED], db: ['b', 1000, DATABASE] },
    async (scene) => {
      await scene.plan(
        '--strategy hybrid --network',
        networkOf(
          ['api', 'cart', 'db'].map((to) => ['web', to]),
          [],
        ),
      );
      await scene.assertHolds(true);
      await scene.start('late', 'b', 4500);
      assert.deepEqual([await scene.apply(), scene.at('api'), scene.at('cart')], [1, 'a', 'a']);
      scene.assertSaid(/would not serve the goal/);
    },
  ),
  story(
    'a rebalancing stops once a scale-up has evened the zones',
    FAR,
    { ...SHOP, web: ['aaaa', 500] },
    async (scene) => {
      await scene.plan('--rebalance');
      await scene.start('web', 'bbbb');
      await scene.assertHolds(false);
      assert.deepEqual([await scene.apply(), scene.at('web')], [0, 'aaaabbbb']);
    },
  ),
  story(
    'no room is made for a pod that has started',
    TWO,
    { web: ['a', 3000], api: ['b', 3000] },
    async (scene) => {
      scene.site.cluster.apps.set('large', app('large', 1, 6000, 64));
      await scene.site.wait(1);
      await scene.plan('--make-room');
      await scene.apply('--slots', '0');
      scene.addNode('c', [1]);
      await scene.site.wait(3);
      assert.deepEqual([await scene.run(resume), scene.at('web'), scene.at('api')], [0, 'a', 'b']);
      scene.assertSaid(/Stopped: no pod needs the room/);
    },
  ),
  story(
    'a rollback stays near a caller that others have moved',
    { ...FAR, c: [1] },
    { api: ['a'], web: ['c', 100, DATABASE] },
    async (scene) => {
      await scene.plan('--network', NEAR);
      await scene.apply('--commit');
      for (const pod of scene.site.cluster.pods) scene.editPod(pod, { nodeName: 'b' });
      assert.deepEqual([await scene.run(rollback), scene.at('api')], [0, 'b']);
    },
  ),
  story('a partial rollback keeps a latency limit', FAR, SHOP, async (scene) => {
    await scene.plan('--network', NEAR);
    await scene.apply('--commit');
    await scene.start('web', 'b');
    assert.deepEqual([await scene.run(rollback), scene.at('api')], [0, 'b']);
  }),
  ...(
    [
      [rollback, 'aa'],
      [abort, 'ab'],
    ] as const
  ).map(([command, end]) =>
    story(
      `a run pauses on a limit that it broke, and can end at ${end}`,
      FAR,
      { ...SHOP, web: ['aa'] },
      async (scene) => {
        await planHalfSlot(scene);
        assert.deepEqual([await scene.apply(), scene.site.hasRun], [1, true]);
        scene.assertSaid(/Paused: .* the rule latency/);
        assert.deepEqual([await scene.run(command), scene.at('web'), scene.site.hasRun], [0, end, false]);
      },
    ),
  ),
  story('the agent takes back the moves that break a limit', FAR, { ...SHOP, web: ['aa'] }, async (scene) => {
    const { site } = scene;
    const [plan, { kube }, { kubeconfig }] = [await planHalfSlot(scene), site.store, site.agent];
    const config = agentConfig(
      scene.write('agent.json', { mode: 'automatic', policy: { namespaces: ['*'] } }),
    );
    const run: Command['run'] = async (_, terminal) => {
      const orders = new Orders(kube, { kubeconfig }, config, undefined, terminal);
      const state = await loadCluster({ kubeconfig });
      await orders.start(
        { plan, request: { snapshot: state.snapshot, options: {} }, movesPerDay: 100 },
        state,
      );
      while (await orders.isUnderWay()) await orders.next(new AbortController().signal);
      return 0;
    };
    await site.run({ ...abort, run: (...args) => site.store.roles.asAgent(config, () => run(...args)) });
    scene.assertSaid(/Rolling back: 2 moves.*Plan automatic failed: .*the rule latency/);
    assert.deepEqual([scene.at('web'), scene.at('api'), site.hasRun, site.cordoned], ['aa', 'a', false, '']);
  }),
  story('a callee that is scaled to zero stops no drain', TWO, SHOP, async (scene) => {
    scene.site.cluster.apps.set('api', app('api', 0, 1000, 64));
    await scene.site.wait(1);
    await evictRest(
      scene,
      0,
      '--config',
      scene.write('json', { network: scene.write('calls.json', NEAR), excludeWorkloads: ['shop/api'] }),
    );
    scene.assertSaid(/workloads without pods: shop.api/);
  }),
  story('usage that has risen since the plan counts', TWO, SHOP, async (scene) => {
    scene.useMemory({ web: '20Gi', log: '5Gi' });
    await scene.plan();
    scene.useMemory({ web: '1Gi', log: '50Gi' });
    await scene.assertHolds(false);
    assert.deepEqual([await scene.apply(), scene.at('web')], [1, 'a']);
  }),
  story(
    'the agent accepts its own plan that ignores placeholders',
    TWO,
    { ...SHOP, web: ['a', 3000], spare: ['b', 6000] },
    async (scene) => {
      scene.editPod(scene.site.podsOf('spare')[0], { priority: -10 });
      await scene.site.startAgent({ planning: { ignorePriorityBelow: 0 } }, { reserve: 'none' });
      await scene.site.until(/started as run|refused/);
      scene.assertSaid(/started as run/);
    },
  ),
  story(
    'a drain crosses a border, and its rollback returns',
    { a: [1], b: [1, 0, { 'eks.amazonaws.com/compute-type': 'hybrid' }] },
    SHOP,
    async (scene) => {
      await scene.plan('--evacuate a');
      await scene.assertHolds(true);
      assert.deepEqual([await scene.apply('--commit'), scene.at('web')], [0, 'b']);
      assert.deepEqual([await scene.run(rollback), scene.at('web')], [0, 'a']);
      await scene.start('debug', 'a', 100, { kind: 'StatefulSet' });
      scene.site.lines.length = 0;
      await evictRest(scene, 1);
      scene.assertSaid(/may move to nodes with another.*Restart: shop.debug/);
    },
  ),
];
