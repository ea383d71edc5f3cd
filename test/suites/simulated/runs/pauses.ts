/** Fixed cases of a pause, the stop switch and a rejection that come late, or during a wait. */
import assert from 'node:assert/strict';
import { mock } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import type { ConfigMap } from 'kubernetes-types/core/v1';
import { Service } from '../../../../client/claims/service.ts';
import { ApiError } from '../../../../client/cluster/api-error.ts';
import { abort } from '../../../../client/commands/abort.ts';
import { commit } from '../../../../client/commands/commit.ts';
import { drain } from '../../../../client/commands/drain.ts';
import { pause } from '../../../../client/commands/pause.ts';
import { resume } from '../../../../client/commands/resume.ts';
import { rollback } from '../../../../client/commands/rollback.ts';
import { CommandLog } from '../../../../client/execute/nodes/command-log.ts';
import { Reconciler } from '../../../../client/execute/reconcile.ts';
import { Cloud, LISTED } from '../acts/cloud.ts';
import { APPROVE_MODE } from '../approvals/approver.ts';
import { ask } from '../approvals/person.ts';
import { MINUTE } from '../cluster.ts';
import type { Fleet } from '../large/fleet.ts';
import { awaitMove, beginApply, migration, POLICY, startAgent, workloadsOn } from '../large/migration.ts';
import type { Site, Story } from '../marks/site.ts';
import { NODE_POOL } from '../ordinary/objects.ts';
import { type Apps, PINNED, story } from '../rules/scene.ts';
import { SimulatedService } from '../targets/service.ts';
import { Client } from './client.ts';
import { setStopSwitch } from './disturbances.ts';

const ONE = workloadsOn('a', 1);
const THREE = workloadsOn('abc', 1);
/** No pod fits on y, so Karpenter may disrupt it without harm to the plan. */
const BESIDE_FULL: Apps = { ...ONE, full: ['y', 7800, PINNED] };
const ENDED = /^Plan \S+ (applied|failed)/;

/** A slot ends before the agent's next regular renewal of its claim. */
function stopped(
  name: string,
  apps: Apps,
  play: (fleet: Fleet, site: Site) => Promise<void>,
  budget = '100%',
): Story {
  return migration(name, apps, (fleet) => play(fleet, fleet.scene.site), { budget, startS: 20, step: 1 });
}

/** Starts the service and an agent, and approves its first plan. @returns the plan's path */
export async function approve(site: Site, policy: object = {}, config: object = {}): Promise<string> {
  new SimulatedService(() => []);
  await site.startAgent(
    { ...APPROVE_MODE, emptied: 'karpenter', ...config },
    { ...POLICY, nodesPerSlot: 1, ...policy },
  );
  await site.until(/^Requested/);
  const path = `/plans/${(await ask('GET', '/plans/latest')).id}`;
  await ask('POST', `${path}/approve`);
  return path;
}

export const STOPS: Record<string, (site: Site, plan: string) => unknown> = {
  'a pause': (site) => site.run(pause),
  'the stop switch': (site) => setStopSwitch(site, true),
  'a rejection': (_, plan) => ask('POST', `${plan}/reject`),
};

async function flickSwitch(site: Site): Promise<void> {
  setStopSwitch(site, true);
  await site.wait(0.1);
  setStopSwitch(site, false);
}

/** While Karpenter disrupts y, a budget of one node allows nothing else. */
function setBudgetUsed(site: Site, isUsed: boolean): void {
  site.edit('y', {
    spec: { taints: isUsed ? [{ key: 'karpenter.sh/disrupted', effect: 'NoSchedule' }] : [] },
  });
}

/** Mocks the removal command, whose process would take real time. Its nodes stay Ready, as while machines shut down. */
async function withCommand(
  exitCodeFor: (node: string) => Promise<number>,
  play: () => Promise<void>,
): Promise<void> {
  const run: CommandLog['run'] = async (_, __, variables) => ({
    code: await exitCodeFor(variables['RESTOW_NODE']),
    last: '',
  });
  const mocked = mock.method(CommandLog.prototype, 'run', run);
  await play().finally(() => mocked.mock.restore());
}

const OF_COMMANDS: readonly Story[] = [
  ...Object.entries({ resume, commit, rollback }).map(([name, command]) =>
    stopped(`a pause in the last slot keeps the emptied node for ${name}`, ONE, async (fleet, site) => {
      site.sweeper = 'elected';
      await fleet.scene.plan();
      const client = beginApply(fleet, '--emptied=karpenter');
      await awaitMove(fleet);
      await site.run(pause);
      assert.equal(await client.end(), 1);
      await site.wait(20);
      assert.deepEqual([fleet.removed, site.cordoned, site.muted], [[], 'a', 'a']);
      assert.equal(await site.run(command), 0);
      assert.deepEqual([fleet.removed, site.inUse], command === rollback ? [[], 'axy'] : [['a'], 'xy']);
    }),
  ),
  stopped('a drain that is paused in its only slot waits for resume', ONE, async (fleet, site) => {
    const client = new Client(site, drain, 'a', '--yes');
    await awaitMove(fleet);
    await site.run(pause);
    assert.deepEqual([await client.end(), await site.run(resume), site.cordoned], [1, 0, 'a']);
  }),
  stopped(
    'a pause during the listing and repair before a slot prevents it',
    ONE,
    async ({ scene, history }, site) => {
      await scene.plan();
      // Both take no time in the model, so the pause has to come from within.
      const { next } = Reconciler.prototype;
      const mocked = mock.method(Reconciler.prototype, 'next', async function (this: Reconciler) {
        await site.begin(pause);
        return next.call(this);
      });
      const code = await scene.apply().finally(() => mocked.mock.restore());
      assert.deepEqual([code, history.has('begin')], [1, false]);
    },
  ),
  stopped('a late rollback reopens a named node that no removal command has seen', THREE, (fleet, site) =>
    withCommand(
      async () => 1,
      async () => {
        site.sweeper = 'standby';
        await fleet.scene.plan('--drain a,b,c --nodes-per-slot 3');
        const client = beginApply(fleet, '--emptied=false', '--drain-timeout=5');
        await awaitMove(fleet);
        site.startJob('job', 'b');
        await client.end();
        await site.wait(17);
        assert.deepEqual([await site.run(rollback, '--yes'), fleet.scene.at('b0')], [0, 'b']);
      },
    ),
  ),
  stopped('a pause between two deletions spares the other nodes', THREE, async (fleet, site) => {
    await fleet.scene.plan();
    fleet.history.onEntry = ({ is }) => is === 'deleted' && void site.begin(pause);
    const remove = site.store.delete.bind(site.store);
    site.store.delete = (...request) => remove(...request).finally(() => sleep(100));
    assert.deepEqual([await fleet.scene.apply('--emptied=karpenter'), fleet.removed], [1, ['a']]);
    fleet.scene.assertSaid(/Removed: a Paused/);
    await site.run(rollback);
    assert.deepEqual([site.inUse, site.appsOn('a')], ['bcxy', []]);
  }),
  stopped('a pause between two removal commands spares the other nodes', THREE, (fleet, site) =>
    withCommand(
      async (node) => (node === 'a' && !site.count(/^Paused/) ? site.begin(pause) : 0),
      async () => {
        await fleet.scene.plan();
        assert.equal(await fleet.scene.apply('--emptied=true'), 1);
        fleet.scene.assertSaid(/Removed: a Paused/);
        assert.deepEqual([await site.run(resume, '--yes'), site.hasRun], [0, false]);
        fleet.scene.assertSaid(/Removed: a, b, c/);
      },
    ),
  ),
  ...[[], ['--drain a,b,c']].map((flags) =>
    stopped(
      `a rollback returns no pod to a ${flags.length > 0 ? 'named ' : ''}node that is shutting down`,
      THREE,
      (fleet, site) =>
        withCommand(
          async (node) => Number(node !== 'a'),
          async () => {
            await fleet.scene.plan(...flags);
            assert.equal(await fleet.scene.apply('--emptied=true'), 1);
            await site.run(rollback, '--yes');
            assert.deepEqual([site.inUse, site.cordoned], ['bcxy', 'a']);
          },
        ),
    ),
  ),
  ...(['none', 'elected'] as const).map((sweeper) =>
    stopped(
      `after a crash during a removal command, a rollback opens only the other nodes (sweeper: ${sweeper})`,
      THREE,
      (fleet, site) => {
        site.sweeper = sweeper;
        const seen: string[] = [];
        return withCommand(
          (node) => new Promise(() => seen.push(node)),
          async () => {
            await fleet.scene.plan('--drain a,b,c');
            const client = beginApply(fleet, '--emptied=true');
            await site.wait(20, () => seen.length > 0);
            await client.kill();
            await site.wait(5);
            await site.run(rollback, '--yes');
            assert.deepEqual([seen, site.inUse, site.cordoned], [['a'], 'bcxy', 'a']);
          },
        );
      },
    ),
  ),
  stopped(
    'resume keeps a node that a person has uncordoned after its removal command',
    THREE,
    (fleet, site) => {
      const codes = [0, 1];
      return withCommand(
        async () => codes.shift() ?? 0,
        async () => {
          await fleet.scene.plan();
          assert.equal(await fleet.scene.apply('--emptied=true'), 1);
          site.edit('a', { spec: { unschedulable: false } });
          assert.deepEqual([await site.run(resume, '--emptied=true'), site.cordoned], [1, 'bc']);
          fleet.scene.assertSaid(/a stays: it was uncordoned/);
        },
      );
    },
  ),
];

const OF_EACH_STOP: readonly Story[] = Object.entries(STOPS).flatMap(([name, stop]) => [
  ...Object.entries({ first: THREE, last: ONE }).map(([slot, apps]) =>
    stopped(
      `after ${name} in the ${slot} slot, the agent begins no slot and deletes no node`,
      apps,
      async (fleet, site) => {
        const plan = await approve(site);
        await awaitMove(fleet);
        await stop(site, plan);
        await site.wait(2);
        assert.deepEqual(
          [fleet.history.all('adopted').length, fleet.removed, site.count(/^Plan \S+ applied/)],
          [1, [], 0],
        );
      },
    ),
  ),
  ...Object.entries({ slot: 'run', deletion: 'begin' }).map(([step, moment]) =>
    stopped(
      `${name} prevents the ${step} that waits for a NodePool's budget`,
      BESIDE_FULL,
      async (fleet, site) => {
        fleet.history.onEntry = ({ is }) => is === moment && setBudgetUsed(site, true);
        const plan = await approve(site);
        await site.until(/^Waiting: the budget/);
        await stop(site, plan);
        setBudgetUsed(site, false);
        await site.wait(2);
        assert.deepEqual([fleet.history.has('begin'), fleet.removed], [step === 'deletion', []]);
      },
      '1',
    ),
  ),
]);

const OF_AGENT: readonly Story[] = [
  ...['0s', '1m'].map((soak) =>
    stopped(
      `a brief stop switch in the last slot wastes no run, with a soak of ${soak}`,
      ONE,
      async (fleet, site) => {
        const plan = await approve(site, { soak });
        await awaitMove(fleet);
        await flickSwitch(site);
        await site.until(ENDED);
        assert.deepEqual([(await ask('GET', plan)).state, fleet.removed], ['applied', ['a']]);
      },
    ),
  ),
  stopped(
    'the agent withdraws the request that version 0.9 has made for its stop switch',
    ONE,
    async (fleet, site) => {
      await startAgent(fleet);
      await awaitMove(fleet);
      await flickSwitch(site);
      const journal = site.store
        .all<ConfigMap>('configmaps')
        .find(({ metadata }) => metadata?.name === 'restow-run');
      const { stopSwitch: _, ...data } = journal?.data ?? {};
      await site.wait(1, () => true);
      site.store.put({ ...journal, data: { ...data, wish: 'pause' } });
      site.agent.restart();
      await site.wait(2);
      assert.deepEqual([fleet.removed, site.hasRun], [['a'], false]);
    },
  ),
  stopped('one failed renewal hides no rejection', ONE, async (fleet, site) => {
    const { renew } = Service.prototype;
    const mocked = mock.method(Service.prototype, 'renew', renew);
    mocked.mock.mockImplementationOnce(() => Promise.reject(new Error('the service answered 502')));
    const plan = await approve(site);
    await awaitMove(fleet).finally(() => mocked.mock.restore());
    await ask('POST', `${plan}/reject`);
    await site.until(ENDED);
    assert.deepEqual([site.count(/502$/), fleet.removed], [1, []]);
  }),
  ...['a pause', 'a rejection'].map((name) =>
    stopped(`a brief stop switch does not withdraw ${name}`, ONE, async (fleet, site) => {
      const plan = await approve(site);
      await awaitMove(fleet);
      await STOPS[name](site, plan);
      await flickSwitch(site);
      await site.wait(2);
      assert.deepEqual([fleet.removed, site.hasRun], [[], name === 'a pause']);
    }),
  ),
  ...Object.entries({ applied: resume, failed: rollback }).map(([state, command]) =>
    stopped(
      `a plan whose workload is scaled during a late pause can end as ${state}`,
      ONE,
      async (fleet, site) => {
        const plan = await approve(site);
        await awaitMove(fleet);
        await site.run(pause);
        await site.until(/^Paused/);
        Object.assign(site.cluster.apps.get('a0') ?? assert.fail(), { replicas: 4 });
        await site.run(command);
        await site.until(ENDED);
        assert.equal((await ask('GET', plan)).state, state);
      },
    ),
  ),
  ...Object.entries({ applied: resume, failed: rollback }).map(([state, command]) => ({
    ...story(
      `a plan that adds nodes and is paused before its last slot can end as ${state}`,
      { a: [5, 0, LISTED], b: [5, 0, LISTED], y: [1, 0, LISTED] },
      { web: ['ab', 5000], full: ['y', 7900, PINNED] },
      async ({ site }) => {
        site.store.put(NODE_POOL);
        new Cloud(site);
        const plan = await approve(site, {}, { open: 'karpenter', catalog: true });
        await site.until(/^Slot 1 of 2/);
        await site.run(pause);
        await site.until(/^Paused/);
        assert.equal(await site.run(command), 0);
        await site.until(ENDED);
        assert.equal((await ask('GET', plan)).state, state);
      },
    ),
    hasKarpenter: true,
  })),
  stopped('an aborted plan fails, even if others have drained its nodes', THREE, async (fleet, site) => {
    const plan = await approve(site);
    await awaitMove(fleet);
    await site.run(pause);
    await site.wait(2);
    for (const name of Object.keys(THREE))
      Object.assign(site.cluster.apps.get(name) ?? assert.fail(), { replicas: 0 });
    await site.wait(2);
    for (const name of 'abc') await site.store.kube.delete(`/api/v1/nodes/${name}`);
    await site.run(abort);
    await site.until(ENDED);
    assert.equal((await ask('GET', plan)).state, 'failed');
  }),
  stopped('a window may close in the last slot', ONE, async (fleet, site) => {
    site.cluster.startMsOf = () => 5 * MINUTE;
    const end = new Date(Date.now() + 4 * MINUTE).toISOString().slice(11, 16);
    await startAgent(fleet, { windows: [`23:00-${end} UTC`] });
    await site.until(ENDED);
    assert.deepEqual(fleet.removed, ['a']);
  }),
  stopped('a run ends while the service hangs', THREE, async (fleet, site) => {
    await approve(site);
    await awaitMove(fleet);
    globalThis.fetch = () => sleep(30_000).then(() => Promise.reject(new TypeError('fetch failed')));
    await site.wait(3, () => !site.hasRun);
    assert.deepEqual(fleet.removed, ['a', 'b', 'c']);
  }),
  ...(['none', 'elected'] as const).map((sweeper) =>
    stopped(
      `a run that hangs names its error and notices its rejection (sweeper: ${sweeper})`,
      THREE,
      async (fleet, site) => {
        site.sweeper = sweeper;
        const plan = await approve(site, { soak: '1m' });
        await site.until(/^Soaking/);
        site.store.intercept = (method, path) => {
          if (method === 'PATCH' && path.includes('/nodes/'))
            throw new ApiError(403, 'Forbidden', 'nodes is forbidden');
        };
        await site.wait(7);
        const { state, reason } = await ask('GET', plan);
        assert.match(`${state} ${reason}`, /^claimed retrying: .*nodes is forbidden/);
        await ask('POST', `${plan}/reject`);
        site.store.intercept = () => undefined;
        await site.until(ENDED);
        assert.deepEqual([site.inUse, fleet.removed, site.hasRun], ['bcxy', [], false]);
      },
    ),
  ),
  stopped("a rejection does not stop a person's rollback", THREE, async (fleet, site) => {
    const plan = await approve(site);
    await awaitMove(fleet, 2);
    await site.run(pause);
    await site.until(/^Paused/);
    site.cluster.startMsOf = () => MINUTE;
    const client = new Client(site, rollback);
    await client.wait(20);
    await ask('POST', `${plan}/reject`);
    assert.deepEqual([await client.end(), site.inUse], [0, 'abcxy']);
  }),
];

export const PAUSES: readonly Story[] = [...OF_COMMANDS, ...OF_EACH_STOP, ...OF_AGENT];
