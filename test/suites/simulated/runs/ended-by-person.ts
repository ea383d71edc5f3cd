/** Fixed cases of what the agent reports once a person has ended its paused run. */
import assert from 'node:assert/strict';
import { setTimeout as sleep } from 'node:timers/promises';
import type { ConfigMap } from 'kubernetes-types/core/v1';
import { Ledger } from '../../../../client/agent/ledger.ts';
import { abort } from '../../../../client/commands/abort.ts';
import type { Command } from '../../../../client/commands/command.ts';
import { pause } from '../../../../client/commands/pause.ts';
import { resume } from '../../../../client/commands/resume.ts';
import { rollback } from '../../../../client/commands/rollback.ts';
import { Cloud, LISTED, OPEN } from '../acts/cloud.ts';
import { ask } from '../approvals/person.ts';
import type { Fleet } from '../large/fleet.ts';
import { awaitMove, migration, startAgent, workloadsOn } from '../large/migration.ts';
import type { Site, Story } from '../marks/site.ts';
import { NODE_POOL } from '../ordinary/objects.ts';
import { PINNED, story } from '../rules/scene.ts';
import { Client } from './client.ts';
import { approve } from './pauses.ts';

const ENDED = /^Plan \S+ (applied|failed)/;
const LEDGER = 'restow-agent';
const JOURNAL = 'restow-run';

async function pauseRun(site: Site): Promise<void> {
  await site.run(pause);
  await site.until(/^Paused/);
}

/** The server and the ledger must agree, and an applied plan must cause no back-off. */
async function assertResult(site: Site, plan: string, state: string, reason?: string): Promise<void> {
  await site.until(ENDED);
  const { last, backOffs = [] } = await new Ledger(site.store.kube).history();
  assert.deepEqual([(await ask('GET', plan)).state, last?.result, last?.reason], [state, state, reason]);
  if (state === 'applied') assert.deepEqual(backOffs, []);
}

/** The approved plan empties a, b and c, and is paused after the first. */
function paused(name: string, play: (site: Site, plan: string, fleet: Fleet) => Promise<void>): Story {
  const begin = async (fleet: Fleet): Promise<void> => {
    const { site } = fleet.scene;
    const plan = await approve(site);
    await awaitMove(fleet);
    await pauseRun(site);
    await play(site, plan, fleet);
  };
  return migration(name, workloadsOn('abc', 1), begin, { startS: 20, step: 1 });
}

/** The approved plan adds two nodes, and is paused before the second. It saves enough to allow a dearer type. */
function pausedBeforeNewNode(name: string, play: (site: Site, plan: string) => Promise<void>): Story {
  return {
    ...story(
      name,
      { a: [5, 0, LISTED], b: [5, 0, LISTED], c: [5, 0, LISTED], y: [1, 0, LISTED] },
      { web: ['ab', 5000], api: ['c', 500], full: ['y', 7900, PINNED] },
      async ({ site }) => {
        site.store.put(NODE_POOL);
        new Cloud(site);
        const plan = await approve(site, {}, { open: 'karpenter', catalog: true });
        await site.until(/^Slot 1 of/);
        await pauseRun(site);
        await play(site, plan);
      },
    ),
    hasKarpenter: true,
  };
}

/** Kills the command, and restarts the agent, at the command's first such request to that ConfigMap. */
async function killAt(
  site: Site,
  command: Command,
  [when, method, name]: readonly ['before' | 'after', 'patch' | 'delete', string],
): Promise<void> {
  const real = Reflect.get(site.store, method).bind(site.store);
  let isHit = false;
  Reflect.set(site.store, method, async (path: string, ...rest: unknown[]) => {
    if (isHit || !path.endsWith(`/configmaps/${name}`)) return real(path, ...rest);
    if (when === 'after') await real(path, ...rest);
    isHit = true;
    return new Promise(() => undefined);
  });
  const client = new Client(site, command);
  await site.until(() => isHit || client.code !== undefined);
  assert.ok(isHit, `the command sends no ${method} to ${name}`);
  await client.kill();
  site.agent.restart();
}

const LAST_WRITES = [
  ['before', 'patch', LEDGER],
  ['after', 'patch', LEDGER],
  ['before', 'delete', JOURNAL],
  ['after', 'delete', JOURNAL],
] as const;

export const ENDED_BY_PERSON: readonly Story[] = [
  pausedBeforeNewNode('a run that is resumed with an --open command is applied', async (site, plan) => {
    assert.equal(await site.run(resume, '--open', OPEN.named), 0);
    await assertResult(site, plan, 'applied');
  }),
  pausedBeforeNewNode('a resumed run that gets another instance type is applied', async (site, plan) => {
    const create = site.store.create.bind(site.store);
    let hasCapacity = false;
    // Karpenter deletes a claim for which it has no capacity.
    site.store.create = async (path, body) => {
      if (hasCapacity || !path.endsWith('/nodeclaims')) return create(path, body);
      hasCapacity = true;
      return body as never;
    };
    assert.deepEqual([await site.run(resume), site.count(/could not launch .* Trying/)], [0, 1]);
    await assertResult(site, plan, 'applied');
  }),
  paused('a resumed run that is repaired is applied', async (site, plan, { scene }) => {
    assert.equal(scene.at('a0'), 'y');
    site.cordon('x');
    assert.deepEqual([await site.run(resume), site.inUse], [0, 'xy']);
    assert.equal(scene.at('c0'), 'y');
    await assertResult(site, plan, 'applied');
  }),
  paused('a resumed run whose workload is scaled afterwards is applied', async (site, plan) => {
    Object.assign(site.cluster.apps.get('a0') ?? assert.fail(), { replicas: 0 });
    assert.equal(await site.run(resume), 0);
    await assertResult(site, plan, 'applied');
  }),
  paused('a resumed run that keeps a node fails with the reason', async (site, plan) => {
    site.startJob('job', 'a');
    assert.equal(await site.run(resume, '--drain-timeout=5'), 1);
    await site.until(ENDED);
    const { state, reason } = await ask('GET', plan);
    assert.match(`${state} ${reason}`, /^failed .*a stays/);
  }),
  ...Object.entries({ aborted: abort, 'rolled back': rollback }).map(([verb, command]) =>
    paused(`the agent reports that its run was ${verb}`, async (site, plan) => {
      assert.equal(await site.run(command), 0);
      await assertResult(site, plan, 'failed', `the run was ${verb}`);
    }),
  ),
  ...Object.entries({ agent: undefined, person: resume }).map(([who, command]) =>
    paused(`a rollback that the ${who} finishes is not applied`, async (site, plan, fleet) => {
      const client = new Client(site, rollback);
      await awaitMove(fleet, 2);
      await client.kill();
      if (command) assert.equal(await site.run(command), 0);
      site.agent.restart();
      // The agent moves no pod while it is paused.
      if (!command) await site.store.kube.delete('/api/v1/namespaces/restow-system/configmaps/restow-pause');
      await assertResult(site, plan, 'failed', 'the run was rolled back');
    }),
  ),
  ...LAST_WRITES.flatMap((write) => [
    paused(`a resume that is killed ${write.join(' ')} ends as applied`, async (site, plan) => {
      await killAt(site, resume, write);
      await assertResult(site, plan, 'applied');
    }),
    paused(`a rollback that is killed ${write.join(' ')} ends as failed`, async (site, plan) => {
      await killAt(site, rollback, write);
      await site.until(ENDED);
      assert.deepEqual([(await ask('GET', plan)).state, site.hasRun], ['failed', false]);
    }),
  ]),
  migration(
    'a rollback replaces the result of a resume that was killed at its end',
    workloadsOn('abc', 1),
    async (fleet) => {
      const { site } = fleet.scene;
      const plan = await approve(site, {}, { emptied: 'cluster-autoscaler' });
      await awaitMove(fleet);
      await pauseRun(site);
      await killAt(site, resume, ['after', 'patch', LEDGER]);
      assert.equal(await site.run(rollback, '--take-over'), 0);
      await assertResult(site, plan, 'failed', 'the run was rolled back');
    },
    { startS: 20, step: 1, hasKarpenter: false },
  ),
  migration(
    'an agent that has read its order before the end of the run reports the recorded result',
    workloadsOn('abc', 1),
    async (fleet) => {
      const { site } = fleet.scene;
      await startAgent(fleet, { nodesPerSlot: 1 });
      await awaitMove(fleet);
      await pauseRun(site);
      const { order } = Ledger.prototype;
      let isHeld = false;
      Ledger.prototype.order = async function (this: Ledger) {
        Ledger.prototype.order = order;
        const stale = await order.call(this);
        for (isHeld = true; site.hasRun;) await sleep(1000);
        return stale;
      };
      await site.until(() => isHeld);
      await site.run(abort);
      await site.until(/^Plan automatic failed: the run was aborted/);
    },
    { startS: 20, step: 1 },
  ),
  paused('a damaged ledger does not prevent an abort', async (site) => {
    const ledger = site.store.all<ConfigMap>('configmaps').find(({ metadata }) => metadata?.name === LEDGER);
    site.agent.kill();
    site.store.put({ ...ledger, data: { ledger: '{' } });
    assert.deepEqual([await site.run(abort), site.hasRun], [0, false]);
  }),
];
