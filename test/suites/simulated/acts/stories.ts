/** Fixed cases in which a mark, a name or an old reading suggests that something may be destroyed. */
import assert from 'node:assert/strict';
import type { Deployment } from 'kubernetes-types/apps/v1';
import { abort } from '../../../../client/commands/abort.ts';
import { apply } from '../../../../client/commands/apply.ts';
import { commit } from '../../../../client/commands/commit.ts';
import { drain } from '../../../../client/commands/drain.ts';
import { resume } from '../../../../client/commands/resume.ts';
import { rollback } from '../../../../client/commands/rollback.ts';
import { Journal } from '../../../../client/execute/journal/journal.ts';
import { isUp, MINUTE } from '../cluster.ts';
import type { Story } from '../marks/site.ts';
import { type App, app } from '../ordinary/apps.ts';
import { NODE_POOL } from '../ordinary/objects.ts';
import { type Apps, type Nodes, PINNED, type Scene, story } from '../rules/scene.ts';
import { ApiServer } from '../runs/api-server.ts';
import { Client } from '../runs/client.ts';
import { STORE } from '../runs/draw.ts';
import { History } from '../runs/history.ts';
import { failedStatus } from '../runs/kubelets.ts';
import { isReplacement } from '../runs/state.ts';
import { Cloud, LISTED, OPEN, REMOVE } from './cloud.ts';
import { copyForDebugging, deleteClaim, orphan, storeData, takeBack } from './person.ts';

const NODES: Nodes = { a: [5], x: [1], y: [1] };
const LOG: Apps = { log: ['xy', 100, PINNED] };
const WEB: Apps = { web: ['a'], ...LOG };
const DATABASE: Apps = { db: ['a', 1000, { ...STORE, hasClaim: 'regional' }], ...LOG };
const EVICT = ['a', '--yes', '--evict-rest'];

/** The plan replaces a with the new node n. */
export function growing(name: string, play: (scene: Scene, cloud: Cloud) => Promise<void>): Story {
  const laidOut = story(
    name,
    { a: [5, 0, LISTED], b: [1, 0, LISTED] },
    { web: ['a', 500], full: ['b', 7900, PINNED] },
    async (scene) => {
      scene.site.store.put(NODE_POOL);
      await scene.plan('--catalog');
      await play(scene, new Cloud(scene.site));
    },
  );
  return { ...laidOut, hasKarpenter: true };
}

const NEEDS: Record<string, (scene: Scene, node: string) => unknown> = {
  'a local volume': ({ site }, node) => storeData(site, node),
  'a storage daemon': ({ site }) => site.cluster.addDaemon(app('portworx', 0, 10, 16, { kind: 'DaemonSet' })),
  'the control plane': ({ site }, node) =>
    site.edit(node, { metadata: { labels: { 'node-role.kubernetes.io/control-plane': '' } } }),
};

const NEW_NODES: readonly Story[] = [
  ...['karpenter', OPEN.named].flatMap((open) =>
    Object.entries({ nothing: () => undefined, ...NEEDS }).map(([what, add]) =>
      growing(
        `a rollback ${what === 'nothing' ? 'removes' : 'keeps'} a node from ${open} with ${what}`,
        async (scene, cloud) => {
          await scene.apply('--open', open, '--emptied', REMOVE, '--commit');
          add(scene, 'n');
          await scene.site.wait(3);
          assert.equal(await scene.run(rollback, '--yes'), 0);
          assert.deepEqual([scene.at('web'), cloud.destroyed], ['a', what === 'nothing' ? ['n'] : []]);
          if (what !== 'nothing')
            assert.deepEqual([scene.site.cordoned, scene.site.count(/^n stays/)], ['', 1]);
        },
      ),
    ),
  ),
  growing("abort leaves somebody else's node of the requested type", async (scene, cloud) => {
    assert.equal(await scene.apply('--open', OPEN.failing, '--emptied', REMOVE), 1);
    await scene.site.wait(60);
    cloud.addStranger();
    await scene.site.wait(5);
    assert.deepEqual([await scene.run(abort, '--yes'), cloud.destroyed, scene.site.cordoned], [0, [], '']);
    scene.assertSaid(/may be someone else's, stay: n/);
  }),
  growing(
    'a node that was recognized by its type, and then used, is removed after a prompt that names it',
    async (scene, cloud) => {
      const { site } = scene;
      await scene.apply('--open', OPEN.silent, '--emptied', REMOVE, '--commit');
      const questions: string[] = [];
      site.confirm = async (question) => questions.push(question) > 0;
      assert.deepEqual([await scene.run(rollback), cloud.destroyed], [0, ['n']]);
      assert.match(questions.join(), /^Remove the run's new nodes n from/);
    },
  ),
  growing('a node that joined just before the request is not taken for the new one', async (scene, cloud) => {
    // This attempt tells the cloud which type to add.
    await scene.apply('--open', OPEN.failing, '--emptied', REMOVE);
    await scene.run(abort, '--yes');
    const stranger = cloud.addStranger();
    await scene.site.wait(5);
    // The run requests its node within a minute, so by the clock this one is not older.
    const creationTimestamp = new Date(Date.now() + 60_000).toISOString();
    scene.site.edit(stranger, { metadata: { creationTimestamp } });
    assert.equal(await scene.apply('--open', OPEN.silent, '--emptied', REMOVE), 0);
    scene.assertSaid(/is Ready as o/);
  }),
  growing('a node that was recognized by its type, and never used, stays', async (scene, cloud) => {
    const client = new Client(
      scene.site,
      apply,
      scene.file,
      '--yes',
      '--open',
      OPEN.silent,
      '--emptied',
      REMOVE,
    );
    await scene.site.until(/^Provisioning/);
    // Without its workload, the plan has no use for the node.
    scene.site.cluster.uninstall(scene.site.cluster.apps.get('web') ?? assert.fail());
    assert.deepEqual([await client.end(), cloud.destroyed.includes('n')], [1, false]);
  }),
  growing('data that arrives during the prompt keeps the node', async (scene, cloud) => {
    await scene.apply('--open', OPEN.named, '--emptied', REMOVE, '--commit');
    scene.site.confirm = async () => !storeData(scene.site, 'n');
    assert.deepEqual([await scene.run(rollback), cloud.destroyed, scene.site.cordoned], [0, [], '']);
  }),
  ...[true, false].map((mayList) =>
    growing(
      `a sweeper that may ${mayList ? '' : 'not '}list volumes ${mayList ? 'removes' : 'leaves'} an unused node`,
      async (scene, cloud) => {
        const { site } = scene;
        const client = new Client(site, apply, scene.file, '--yes', '--open', 'karpenter');
        await site.until(/is Ready as n/);
        await client.kill();
        if (!mayList) site.store.roles.withheld.add('list persistentvolumes');
        await site.until(/^Cleaned up the abandoned run/);
        assert.deepEqual([cloud.destroyed, site.cordoned], [mayList ? ['n'] : [], '']);
        if (!mayList) scene.assertSaid(/n stays: without the permission to list persistentvolumes/);
        site.store.roles.withheld.clear();
        assert.deepEqual([await scene.run(abort), cloud.destroyed], [0, ['n']]);
      },
    ),
  ),
];

const DURING_WAIT: Record<string, (scene: Scene, node: string) => unknown> = {
  ...NEEDS,
  'a workload': ({ site }, node) => takeBack(site, node),
  'an uncordon': ({ site }, node) => site.cordon(node, false),
};

const EMPTIED_NODES: readonly Story[] = Object.entries({ nothing: () => undefined, ...DURING_WAIT }).map(
  ([what, add]) =>
    story(
      `a removal command waits for a stopping pod, while its node gets ${what}`,
      NODES,
      WEB,
      async (scene) => {
        const { site } = scene;
        const cloud = new Cloud(site);
        await scene.plan();
        await scene.apply('--emptied', REMOVE, '--commit');
        await scene.start('worker', 'a', 100, { stop: { needsS: 600, graceS: 900 } });
        Object.assign(site.cluster.apps.get('worker') ?? {}, { replicas: 0 });
        await site.wait(0.5);
        const client = new Client(site, commit, '--yes');
        assert.equal(await client.wait(180), false);
        add(scene, 'a');
        assert.deepEqual([await client.end(), cloud.destroyed], what === 'nothing' ? [0, ['a']] : [1, []]);
      },
    ),
);

function failStarts({ site }: Scene, name: string, reason: string): void {
  const status = failedStatus('ImagePullBackOff');
  const containerStatuses = status.containerStatuses?.map((each) => ({
    ...each,
    state: { waiting: { reason } },
  }));
  site.cluster.failureOf = ({ app }) => (app.name === name ? { ...status, containerStatuses } : undefined);
}

const PODS: readonly Story[] = [
  story('a drain leaves a database that is orphaned while it starts', NODES, DATABASE, async (scene) => {
    const { site } = scene;
    const client = new Client(site, drain, 'a', '--yes', '--allow-recreate');
    await site.until(() => site.podsOf('db').some(isReplacement));
    orphan(site, 'db');
    await client.end();
    await site.wait(3);
    assert.equal(site.podsOf('db').filter(isUp).length, 1);
    assert.deepEqual([await scene.run(abort, '--yes'), site.podsOf('db').length], [1, 1]);
  }),
  story("an undo leaves a person's debug copy", NODES, WEB, async (scene) => {
    const { site } = scene;
    failStarts(scene, 'web', 'ImagePullBackOff');
    const client = new Client(site, drain, 'a', '--yes');
    await site.until(() => site.podsOf('web').some((pod) => isReplacement(pod) && pod.spec?.nodeName));
    copyForDebugging(site, site.podsOf('web').find(isReplacement) ?? {});
    assert.deepEqual([await client.end(), scene.at('web'), site.podsOf('debug').length], [1, 'a', 1]);
  }),
  story(
    'a drain that is forced leaves a pod whose claim is being deleted',
    NODES,
    DATABASE,
    async (scene) => {
      deleteClaim(scene.site, scene.site.podsOf('db')[0]);
      assert.deepEqual(
        [await scene.run(drain, ...EVICT, '--force', '--allow-recreate'), scene.at('db')],
        [1, 'a'],
      );
      scene.assertSaid(/db-0: Its claim is being deleted/);
    },
  ),
  ...[['--allow-recreate'], []].map((flags) =>
    story(
      `a drain leaves a pod whose claim is deleted before its ${flags.length ? 'restart' : 'eviction'}`,
      NODES,
      { ...DATABASE, ...WEB },
      async (scene) => {
        const { site } = scene;
        const client = new Client(site, drain, ...EVICT, ...flags);
        await site.until(() => site.podsOf('web').some(isReplacement));
        deleteClaim(site, site.podsOf('db')[0]);
        assert.deepEqual([await client.end(), site.appsOn('a')], [1, ['db']]);
      },
    ),
  ),
  ...(
    [
      ['ImagePullBackOff', 'a', [], 1],
      ['CreateContainerConfigError', 'aa', [], 1],
      // The time for moves ends before the kubelet has had its retries.
      ['ErrImagePull', 'a', ['--timeout=100s'], 1],
      ['ImagePullBackOff', 'a', ['--force'], 0],
      ['ImagePullBackOff', 'ax', [], 0],
      ['CreateContainerError', 'a', [], 0],
    ] as const
  ).map(([reason, hosts, flags, code]) =>
    story(
      `a drain ${code ? 'keeps' : 'evicts'} pods on ${hosts} after ${reason} ${flags}`,
      NODES,
      { ...LOG, web: [hosts], api: ['a'] },
      async (scene) => {
        failStarts(scene, 'web', reason);
        assert.equal(await scene.run(drain, ...EVICT, ...flags), code);
        assert.deepEqual(scene.site.appsOn('a'), code ? Array.from(hosts, () => 'web') : []);
        assert.equal(scene.site.count(/stays: .*lacks its image.*--force/), code * hosts.length);
      },
    ),
  ),
];

/** Starts the gate and its sweeper, so that runs move pods by scaling. @returns the app web */
async function startGate(scene: Scene): Promise<App> {
  const { site } = scene;
  new ApiServer(scene, { sweeper: 'gates', scales: true }, new History());
  site.sweeper = 'elected';
  await site.wait(0.5);
  return site.cluster.apps.get('web') ?? assert.fail();
}

/** Kills a drain of a that has added a replica to web. */
async function killDuringScale(scene: Scene): Promise<App> {
  const { site } = scene;
  const web = await startGate(scene);
  const client = new Client(site, drain, 'a', '--yes');
  await site.until(() => site.podsOf('web').some(isReplacement));
  await client.kill();
  return web;
}

const ROLLOUTS: readonly Story[] = (['ImagePullBackOff', 'ContainerCreating', undefined] as const).map(
  (failure) =>
    story(
      `abort ends a run during a rollout with ${failure ?? 'no failure'}`,
      NODES,
      { ...LOG, web: ['axy'] },
      async (scene) => {
        const { site } = scene;
        const web = await killDuringScale(scene);
        site.cluster.failureOf = () => failure && failedStatus(failure);
        web.revision++;
        site.cluster.reconcile();
        const startedAt = Date.now();
        assert.deepEqual([await scene.run(abort, '--take-over'), site.hasRun], [0, false]);
        assert.deepEqual(
          [web.replicas, site.count(/web keeps its 4 replicas.*--replicas=3/)],
          failure ? [4, 1] : [3, 0],
        );
        assert.ok(site.podsOf('web').filter(isUp).length >= 3);
        if (failure === 'ImagePullBackOff') assert.ok(Date.now() - startedAt < 2 * MINUTE);
      },
    ),
);

const SLOW_ROLLOUT = story(
  'an undo that nobody has asked for waits out a slow rollout, and restores the count',
  NODES,
  { ...LOG, web: ['axy'] },
  async (scene) => {
    const { site } = scene;
    const web = await killDuringScale(scene);
    site.cluster.startMsOf = () => 15 * MINUTE;
    web.revision++;
    // The sweeper leaves the batch alone, so its journal is marked for an undo by hand.
    await (await Journal.read(site.store.kube))?.write({ stage: 'undo' });
    assert.deepEqual([await scene.run(resume, '--take-over'), web.replicas], [1, 4]);
    await site.wait(90);
    assert.deepEqual([await scene.run(abort), web.replicas], [0, 3]);
  },
);

const WAITING_COMMANDS: readonly Story[] = (
  [
    ['rollback', rollback, []],
    ['a drain of another node', drain, ['b']],
  ] as const
).map(([name, command, nodes]) =>
  story(
    `${name} pauses during a slow rollout, so that the count can be restored`,
    { ...NODES, b: [5] },
    { ...LOG, web: ['axy'] },
    async (scene) => {
      const { site } = scene;
      const web = await killDuringScale(scene);
      site.cluster.startMsOf = () => 15 * MINUTE;
      web.revision++;
      site.cluster.reconcile();
      assert.deepEqual([await scene.run(command, ...nodes, '--yes', '--take-over'), site.hasRun], [1, true]);
      await site.wait(90);
      assert.deepEqual([await scene.run(abort), web.replicas], [0, 3]);
    },
  ),
);

/** Lets `change` edit every Deployment that is stored from now on. */
function editDeployments({ site: { store } }: Scene, change: (deployment: Deployment) => Deployment): void {
  const put = store.put.bind(store);
  store.put = (object, ...rest) => put(object.kind === 'Deployment' ? change(object) : object, ...rest);
}

function withProgress(status: string, reason: string) {
  return (deployment: Deployment): Deployment => ({
    ...deployment,
    status: { ...deployment.status, conditions: [{ type: 'Progressing', status, reason }] },
  });
}

/** Starts a rollout of `web` whose image is missing. @returns a function that mends it */
function deployBadImage({ site }: Scene, web: App): () => void {
  site.cluster.failureOf = () => failedStatus('ImagePullBackOff');
  web.revision++;
  site.cluster.reconcile();
  return () => {
    site.cluster.failureOf = () => undefined;
    web.revision++;
    for (const pod of site.podsOf('web')) if (pod.status?.phase === 'Pending') site.store.remove(pod);
    site.cluster.reconcile();
  };
}

const MENDED_ROLLOUTS: readonly Story[] = [
  story(
    'the agent restores the count after a rollout that fails briefly',
    NODES,
    { ...LOG, web: ['axy', 200] },
    async (scene) => {
      const { site } = scene;
      const web = await startGate(scene);
      await site.startAgent({ emptied: 'cluster-autoscaler' }, { reserve: 'none', surplusFor: '0s' });
      await site.until(() => web.replicas > 3);
      await site.wait(0.02);
      const mend = deployBadImage(scene, web);
      await site.wait(4);
      mend();
      await site.wait(30);
      assert.deepEqual([web.replicas, site.hasRun], [3, false]);
    },
  ),
  story(
    'a rollback gives up on a failing rollout only when Kubernetes has',
    NODES,
    { ...LOG, web: ['axy'] },
    async (scene) => {
      const { site } = scene;
      const web = await killDuringScale(scene);
      deployBadImage(scene, web);
      assert.deepEqual([await scene.run(rollback, '--yes', '--take-over'), site.hasRun], [1, true]);
      editDeployments(scene, withProgress('False', 'ProgressDeadlineExceeded'));
      for (const each of site.store.all('deployments')) site.store.put(each);
      assert.deepEqual([await scene.run(rollback, '--yes'), site.hasRun], [0, false]);
      assert.deepEqual([web.replicas, site.count(/web keeps its 4 replicas/)], [4, 1]);
    },
  ),
  ...(
    [
      ['resume waits for', resume, 3],
      ['abort leaves', abort, 4],
    ] as const
  ).map(([name, command, replicas]) =>
    story(`${name} a rollout that is paused for a minute`, NODES, { ...LOG, web: ['axy'] }, async (scene) => {
      const { site } = scene;
      const web = await killDuringScale(scene);
      const until = Date.now() + MINUTE;
      editDeployments(scene, (each) => ({
        ...each,
        spec: each.spec && { ...each.spec, paused: Date.now() < until },
      }));
      site.cluster.startMsOf = () => 100_000;
      web.revision++;
      site.cluster.reconcile();
      assert.deepEqual([await scene.run(command, '--take-over'), web.replicas], [0, replicas]);
    }),
  ),
  story(
    'abort without a journal restores the count of a single version that has never completed',
    NODES,
    { ...LOG, web: ['axy'] },
    async (scene) => {
      const { site } = scene;
      editDeployments(scene, withProgress('True', 'ReplicaSetUpdated'));
      const web = await killDuringScale(scene);
      for (const each of site.store.all('configmaps'))
        if (each.metadata?.name === 'restow-run') site.store.remove(each);
      await site.wait(3);
      assert.deepEqual([await scene.run(abort, '--take-over'), web.replicas], [0, 3]);
    },
  ),
];

export const DESTRUCTION: readonly Story[] = [
  ...NEW_NODES,
  ...EMPTIED_NODES,
  ...PODS,
  ...ROLLOUTS,
  SLOW_ROLLOUT,
  ...WAITING_COMMANDS,
  ...MENDED_ROLLOUTS,
];
