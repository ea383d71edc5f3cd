/** Fixed cases of what a run does under default flags and the shipped roles. */
import assert from 'node:assert/strict';
import type { Pod } from 'kubernetes-types/core/v1';
import { ApiError } from '../../../../client/cluster/api-error.ts';
import type { PatchOperation } from '../../../../client/cluster/kube.ts';
import { abort } from '../../../../client/commands/abort.ts';
import { apply } from '../../../../client/commands/apply.ts';
import { drain } from '../../../../client/commands/drain.ts';
import { pause } from '../../../../client/commands/pause.ts';
import { resume } from '../../../../client/commands/resume.ts';
import { rollback } from '../../../../client/commands/rollback.ts';
import { Cloud, REMOVE } from '../acts/cloud.ts';
import { isUp } from '../cluster.ts';
import { PLAN_ENDED, type Site, type Story } from '../marks/site.ts';
import { type Apps, LIMITED, type Nodes, PINNED, type Scene, story } from '../rules/scene.ts';
import { ApiServer } from './api-server.ts';
import { Client } from './client.ts';
import { setStopSwitch } from './disturbances.ts';
import { History } from './history.ts';
import { Kubelets } from './kubelets.ts';

const NODES: Nodes = { a: [5], x: [1], y: [1] };
const LOG: Apps = { log: ['xy', 100, PINNED] };
const WEB: Apps = { web: ['a'], ...LOG };
const DB: Apps = { db: ['a', 1000, { kind: 'StatefulSet', stop: { needsS: 20, graceS: 30 } }], ...LOG };
const EXCLUDED = 'node.kubernetes.io/exclude-from-external-load-balancers';
const POLICY = { reserve: 'none', nodesPerSlot: 1 };

/** Gives the cluster the admission policy and a sweeper. */
async function addGates(scene: Scene): Promise<History> {
  const history = new History();
  new ApiServer(scene, { sweeper: 'gates' }, history);
  scene.site.sweeper = 'elected';
  await scene.site.wait(0.5);
  return history;
}

/** Acts once, as soon as the condition holds. */
function when(site: Site, holds: () => unknown, act: () => void): void {
  site.watch = () => {
    if (!holds()) return;
    site.watch = () => undefined;
    act();
  };
}

/** Each leaves a run open. */
const STOPS: Record<string, (scene: Scene) => Promise<unknown>> = {
  async 'Ctrl-C'({ site, file }) {
    const client = new Client(site, apply, file, '--yes');
    await site.until(() => site.podsOf('web').length > 1);
    await client.signal('SIGINT');
  },
  '--timeout': (scene) => scene.run(drain, 'a', '--yes', '--timeout', '1m'),
  '--commit': (scene) => scene.apply('--commit'),
  async "the agent's end"({ site }) {
    await site.startAgent({}, POLICY);
    await site.until(() => site.podsOf('web').length > 1);
    process.emit('SIGTERM', 'SIGTERM');
    await site.until(() => !site.agent.isWorking);
  },
};

const SHIELDS = Object.entries(STOPS).map(([name, stop]) =>
  story(`without a sweeper, only cordoned nodes stay shielded after ${name}`, NODES, WEB, async (scene) => {
    const { site } = scene;
    site.sweeper = 'none';
    site.cluster.startMsOf = () => 120_000;
    await scene.plan();
    await stop(scene);
    assert.deepEqual([site.hasRun, site.muted, site.exposed], [true, site.cordoned, []]);
    assert.doesNotMatch(site.lines.join() + (await site.agent.status()), /A sweeper lifts/);
    if (name === '--commit') return;
    const client = new Client(site, resume, '--yes');
    await site.until(() => site.podsOf('web').length > 1);
    assert.equal(site.muted, 'axy');
    assert.deepEqual([await client.end(), site.inUse, site.muted], [0, 'xy', '']);
  }),
);

const EMPTY_DIRS = Object.entries({ 'on disk': {}, 'in memory': { medium: 'Memory' } }).flatMap(
  ([where, emptyDir]) =>
    [[], ['--evict-rest']].map((flags) =>
      story(`drain ${flags} erases an emptyDir ${where} only with its flag`, NODES, WEB, async (scene) => {
        const { site } = scene;
        scene.editPod(site.podsOf('web')[0], { volumes: [{ name: 'uploads', emptyDir }] });
        const words = ['a', '--yes', ...flags];
        assert.deepEqual([await scene.run(drain, ...words), scene.at('web'), site.cordoned], [1, 'a', '']);
        assert.match(site.lines.at(-1) ?? '', /--kubeconfig \S+ --delete-emptydir-data$/);
        site.watch = () => assert.ok(site.podsOf('web').some(isUp));
        assert.deepEqual([await scene.run(drain, ...words, '--delete-emptydir-data'), site.inUse], [0, 'xy']);
      }),
    ),
);

const LATE_EMPTY_DIR = story(
  'a drain leaves a pod with an emptyDir that has come since its plan',
  NODES,
  WEB,
  async (scene) => {
    const { site } = scene;
    site.cluster.startMsOf = ({ name }) => (name === 'web' ? 60_000 : 1000);
    const client = new Client(site, drain, 'a', '--yes');
    await site.until(() => site.podsOf('web').length > 1);
    await scene.start('late', 'aa', 100, { hasScratch: true });
    assert.deepEqual([await client.end(), scene.at('late')], [1, 'aa']);
    scene.assertSaid(/needs --delete-emptydir-data/);
  },
);

function balanced(
  name: string,
  play: (scene: Scene, excluded: () => string) => Promise<void>,
  more: Nodes = {},
): Story {
  return story(name, { ...NODES, ...more }, WEB, async (scene) => {
    const { site } = scene;
    const spec = { type: 'NodePort', selector: { app: 'log' } };
    site.store.put({
      apiVersion: 'v1',
      kind: 'Service',
      metadata: { name: 'door', namespace: 'shop' },
      spec,
    });
    await scene.plan();
    await play(scene, () => site.nodes(({ metadata }) => metadata?.labels?.[EXCLUDED]));
  });
}

const IDLE: Nodes = { i: [5], j: [5] };

const REMOVALS = [
  balanced(
    'a node of AWS leaves its load balancers 180 seconds before its removal command',
    async (scene, excluded) => {
      const cloud = new Cloud(scene.site);
      let [since, waitedMs] = [Infinity, 0];
      when(scene.site, excluded, () => (since = Date.now()));
      cloud.onDestroy = () => (waitedMs = Date.now() - since);
      assert.deepEqual([await scene.apply('--emptied', REMOVE), cloud.destroyed], [0, ['a']]);
      assert.ok(waitedMs >= 180_000 && waitedMs < 185_000, `${waitedMs} ms`);
    },
  ),
  ...Object.entries<(site: Site, client: Client) => unknown>({
    'a pause': (site) => site.run(pause),
    'Ctrl-C': (_, client) => client.signal('SIGINT'),
    'an uncordon': (site) => site.cordon('a', false),
    async 'a crash and abort'(site, client) {
      await client.kill();
      client.code = await site.run(abort, '--yes', '--take-over');
    },
  }).map(([name, interfere]) =>
    balanced(`after ${name}, the node stays and returns to its load balancers`, async (scene, excluded) => {
      const { site } = scene;
      const cloud = new Cloud(site);
      const client = new Client(site, apply, scene.file, '--yes', '--emptied', REMOVE);
      await site.until(excluded);
      await interfere(site, client);
      await client.end();
      assert.deepEqual([cloud.destroyed, excluded()], [[], '']);
    }),
  ),
  balanced(
    'a machine that comes back after its removal command gets traffic again',
    async (scene, excluded) => {
      const { site } = scene;
      new Cloud(site);
      // As after a power-off, the Node stays.
      site.cluster.retire = () => undefined;
      await scene.apply('--emptied', REMOVE);
      await site.wait(30);
      assert.equal(excluded(), 'a');
      await scene.plan();
      assert.doesNotMatch(site.lines.join(), /excluded-by/);
      site.cordon('a', false);
      await site.wait(6);
      assert.equal(excluded(), '');
    },
  ),
  ...Object.entries({ 'aws:///i-1': 180_000, 'gce://vm': 30_000 }).map(([providerID, waitMs]) =>
    balanced(
      `an emptied node and two empty ones of ${providerID} share one wait of ${waitMs / 1000} seconds`,
      async (scene, excluded) => {
        const cloud = new Cloud(scene.site);
        for (const name of 'aij') scene.site.edit(name, { spec: { providerID } });
        let since = Infinity;
        const waits: number[] = [];
        when(
          scene.site,
          () => excluded().length === 3,
          () => (since = Date.now()),
        );
        cloud.onDestroy = () => waits.push(Date.now() - since);
        assert.deepEqual([await scene.apply('--emptied', REMOVE), waits.length], [0, 3]);
        assert.ok(
          waits.every((each) => each >= waitMs - 1_000 && each < waitMs + 10_000),
          `${waits}`,
        );
      },
      IDLE,
    ),
  ),
  balanced(
    'a node that gets a pod during the shared wait stays, and returns to its load balancers',
    async (scene, excluded) => {
      const cloud = new Cloud(scene.site);
      when(
        scene.site,
        () => excluded().length === 3,
        () => scene.site.startJob('late', 'j'),
      );
      await scene.apply('--emptied', REMOVE);
      assert.deepEqual([cloud.destroyed.toSorted(), excluded()], [['a', 'i'], '']);
    },
    IDLE,
  ),
  balanced(
    'a pause during the shared wait returns all nodes to their load balancers',
    async (scene, excluded) => {
      const cloud = new Cloud(scene.site);
      when(
        scene.site,
        () => excluded().length === 3,
        () => void scene.site.begin(pause),
      );
      assert.deepEqual([await scene.apply('--emptied', REMOVE), cloud.destroyed, excluded()], [1, [], '']);
    },
    IDLE,
  ),
  balanced("a person's label for load balancers stays", async (scene, excluded) => {
    const { site } = scene;
    site.edit('a', { metadata: { labels: { [EXCLUDED]: 'true' } } });
    const client = new Client(site, apply, scene.file, '--yes', '--emptied', REMOVE);
    await site.until(() => site.inUse === 'xy');
    await site.wait(0.25);
    site.cordon('a', false);
    assert.deepEqual([await client.end(), excluded()], [1, 'a']);
  }),
];

const PAUSES = [
  story("resuming a person's drain leaves an earlier pause of the agent", NODES, WEB, async (scene) => {
    const { site } = scene;
    await scene.run(pause);
    const client = new Client(site, drain, 'a', '--yes');
    await site.until(() => site.podsOf('web').length > 1);
    await client.signal('SIGINT');
    await client.end();
    assert.equal(await scene.run(resume), 0);
    assert.deepEqual([site.count(/stays paused/), site.count(/no longer paused/)], [1, 0]);
    assert.deepEqual([await scene.run(resume), site.count(/no longer paused/)], [0, 1]);
  }),
  story("resuming a person's drain lifts the pause that stopped it", NODES, WEB, async (scene) => {
    const { site } = scene;
    const client = new Client(site, drain, 'a', '--yes');
    await site.until(() => site.podsOf('web').length > 1);
    await site.run(pause);
    await client.end();
    assert.deepEqual([await scene.run(resume), site.count(/no longer paused/)], [0, 1]);
  }),
  story('pause stops an idle agent, and resume releases it', NODES, WEB, async (scene) => {
    const { site } = scene;
    assert.deepEqual([await scene.run(pause), await scene.run(pause)], [0, 0]);
    await site.startAgent({}, POLICY);
    await site.wait(60);
    assert.equal(scene.at('web'), 'a');
    assert.match(await site.agent.status(), /The agent is paused.*restow pause has stopped the agent/s);
    assert.deepEqual([await scene.run(resume), await scene.run(resume)], [0, 1]);
    await site.until(/^Plan automatic applied/);
  }),
  story('resume does not lift the annotation, and names it', NODES, WEB, async (scene) => {
    const { site } = scene;
    setStopSwitch(site, true);
    await scene.run(pause);
    await site.startAgent({}, POLICY);
    assert.equal(await scene.run(resume), 0);
    scene.assertSaid(/To remove it: kubectl annotate/);
    await site.wait(60);
    assert.equal(scene.at('web'), 'a');
  }),
  ...Object.entries({ resume, abort }).map(([name, command]) =>
    story(
      `the agent's paused run waits for ${name}`,
      { ...NODES, b: [5] },
      { ...WEB, api: ['b'] },
      async (scene) => {
        const { site } = scene;
        await site.startAgent({}, POLICY);
        await site.until(/^Slot 1 of 2/);
        await scene.run(pause);
        await site.wait(10);
        assert.deepEqual([site.hasRun, site.inUse.length, site.count(PLAN_ENDED)], [true, 3, 0]);
        assert.equal(await scene.run(command, '--yes'), 0);
        await site.wait(180);
        const isPaused = /The agent is paused/.test(await site.agent.status());
        assert.deepEqual(
          [site.hasRun, site.inUse.length, isPaused],
          name === 'abort' ? [false, 3, true] : [false, 2, false],
        );
      },
    ),
  ),
];

const EVICTING = ['a', '--yes', '--evict-rest', '--allow-recreate'];

const OUTCOMES = [false, true].flatMap((hasGates) => {
  const failing = (
    how: 'ImagePullBackOff' | 'CrashLoopBackOff',
    name: string,
    play: (scene: Scene) => Promise<void>,
  ): Story =>
    story(`${name}, ${hasGates ? 'with' : 'without'} gates`, NODES, DB, async (scene) => {
      if (hasGates) await addGates(scene);
      new Kubelets(scene.site.cluster).faultOf = ({ pod }) => (pod.spec?.nodeName === 'a' ? undefined : how);
      await play(scene);
    });
  return [
    failing(
      'ImagePullBackOff',
      'a drain that evicts returns a database whose image is gone',
      async (scene) => {
        const code = await scene.run(drain, ...EVICTING);
        await scene.site.wait(5);
        assert.deepEqual(
          [code, scene.at('db'), scene.site.podsOf('db').every(isUp), scene.site.cordoned],
          [1, 'a', true, 'a'],
        );
        scene.assertSaid(/db-0 stays: .*--force/);
      },
    ),
    failing('CrashLoopBackOff', 'a drain that leaves a database down exits with 1', async (scene) => {
      assert.equal(await scene.run(drain, ...EVICTING), 1);
      scene.assertSaid(/db-0 is down on [xy]: .*CrashLoopBackOff.* Incomplete/);
    }),
  ];
});

const SINGLE_RESTART = story(
  'a drain that evicts restarts a database once if its target is cordoned',
  NODES,
  DB,
  async (scene) => {
    const { site } = scene;
    const history = await addGates(scene);
    when(
      site,
      () => site.cluster.stopping.length,
      () => site.cordon(/shop\/db +1 +a +(\w)/.exec(site.lines.join('\n'))?.[1] ?? ''),
    );
    assert.deepEqual([await scene.run(drain, ...EVICTING), history.all('stop').length], [0, 1]);
  },
);

/** web calls api, and api calls cart. After the first slot, web gains a pod in the other zone. */
const LOST_LIMIT = [['rollback'], ['rollback', 'resume']].map((commands) =>
  story(
    `${commands.join(' and ')} restores one limit although another is lost, and exits with 1`,
    { a: [5], b: [4], x: [1, 1], y: [1, 1] },
    { web: ['b'], api: ['a'], cart: ['b'], ...LOG },
    async (scene) => {
      const calls = [
        ['web', 'api'],
        ['api', 'cart'],
      ].map(([from, to]) => ({
        from: `shop/${from}`,
        to: `shop/${to}`,
        stress: '1M',
        maxLatencyMicroseconds: 2000,
      }));
      await scene.plan('--latency-in end --nodes-per-slot 1 --network', { ...LIMITED, calls });
      await scene.apply('--slots', '1');
      await scene.start('web', 'x');
      if (commands.length > 1) await scene.run(rollback, '--slots=0');
      const code = await scene.run(commands.length > 1 ? resume : rollback, '--yes');
      assert.deepEqual([code, scene.at('api'), scene.at('cart'), scene.site.hasRun], [1, 'a', 'b', false]);
      scene.assertSaid(/(?=.*Incomplete).*shop.web -> shop.api is slower than its limit/);
    },
  ),
);

function ways(history: History): string {
  return [...new Set(history.all('begin').map(({ way }) => way))].join();
}

const METHODS = [
  story("a move keeps a person's scaling", NODES, { web: ['axy'], ...LOG }, async (scene) => {
    const { site } = scene;
    await addGates(scene);
    await scene.plan('--pack');
    const patch = [{ op: 'add', path: '/spec/replicas', value: 4 }] as const;
    when(
      site,
      () => site.podsOf('web').length > 3,
      () => void site.store.patch('/apis/apps/v1/namespaces/shop/deployments/web', patch),
    );
    assert.deepEqual([await scene.apply(), site.cluster.apps.get('web')?.replicas], [0, 4]);
  }),
  story('--scale moves by scaling', NODES, WEB, async (scene) => {
    const history = await addGates(scene);
    assert.deepEqual([await scene.run(drain, 'a', '--yes', '--scale'), ways(history)], [0, 'scale']);
  }),
  story('an agent without adopt moves by scaling', NODES, WEB, async (scene) => {
    const history = await addGates(scene);
    await scene.site.startAgent({}, { ...POLICY, adopt: false });
    await scene.site.until(/^Plan automatic applied/);
    assert.equal(ways(history), 'scale');
  }),
  story('a workload moves by scaling if admission refuses its copy', NODES, WEB, async (scene) => {
    const { site } = scene;
    const history = await addGates(scene);
    const create = site.store.create.bind(site.store);
    Reflect.set(site.store, 'create', (path: string, body: Pod) =>
      path.includes('/shop/pods?') && !body.metadata?.labels?.['pod-template-hash']
        ? Promise.reject(new ApiError(403, 'Forbidden', 'denied request: a label is missing'))
        : create(path, body),
    );
    assert.deepEqual([await scene.run(drain, 'a', '--yes'), ways(history)], [0, 'scale']);
  }),
  story('a workload moves by scaling if admission fixes the labels of pods', NODES, WEB, async (scene) => {
    const { site } = scene;
    const history = await addGates(scene);
    const patch = site.store.patch.bind(site.store);
    Reflect.set(site.store, 'patch', (path: string, body: PatchOperation[]) =>
      path.includes('/shop/pods/') && JSON.stringify(body).includes('/metadata/labels/')
        ? Promise.reject(new ApiError(403, 'Forbidden', 'denied request: labels are immutable'))
        : patch(path, body),
    );
    assert.deepEqual([await scene.run(drain, 'a', '--yes'), ways(history)], [0, 'scale']);
  }),
];

export const DEFAULTS: readonly Story[] = [
  ...SHIELDS,
  ...EMPTY_DIRS,
  LATE_EMPTY_DIR,
  ...REMOVALS,
  ...PAUSES,
  ...OUTCOMES,
  SINGLE_RESTART,
  ...LOST_LIMIT,
  ...METHODS,
];
