/** A person works on a Deployment between two runs, and may bring an ended run's surge mark back. */
import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { run } from '../../../../sdk/tools.ts';
import type { KubernetesObject } from '../api.ts';
import { binary } from '../build/build.ts';
import { node } from '../runs/scenes.ts';
import { type Deployment, WEB } from '../runs/web.ts';
import { until } from '../scene.ts';
import { installRelease, RELEASE_SECRETS } from './neighbours.ts';
import { releasedCommand } from './released-command.ts';
import { APPS, assertExit, type Driver, JOURNAL, type Scenario, twoNodes } from './scenario.ts';

const SURGE = 'restow.dev/surge';
const LAST_APPLIED = 'kubectl.kubernetes.io/last-applied-configuration';
const SNAPSHOT = { ...twoNodes(1), nodes: [node('a', '10'), node('b', '1'), node('c', '1')] };

function tool(name: 'kubectl' | 'helm', { cluster }: Driver, ...args: string[]): Promise<string> {
  return run(binary(name), [...args, '--kubeconfig', cluster.kubeconfig], '.', { HOME: cluster.folder });
}

async function kubectl(user: Driver, ...args: string[]): Promise<void> {
  await tool('kubectl', user, ...args);
  await settle(user);
}

/** A terminating pod would keep its node from being emptied. */
async function settle(user: Driver): Promise<void> {
  await user.settle();
  await until('no pod terminates', async () => {
    const { items } = await user.api.get<{ items: KubernetesObject[] }>('/api/v1/pods');
    return items.every(({ metadata }) => metadata.deletionTimestamp === undefined);
  });
}

const sourceOf = async (user: Driver): Promise<string> => (await user.pods())[0].spec.nodeName ?? '';
const markOf = async ({ api }: Driver) =>
  (await api.get<KubernetesObject>(WEB)).metadata.annotations?.[SURGE];

async function uncordon(user: Driver): Promise<void> {
  for (const name of await user.cordoned())
    await user.api.patch(`/api/v1/nodes/${name}`, { spec: { unschedulable: null } });
  await until(
    'no node is tainted',
    async () => !JSON.stringify(await user.nodes()).includes('unschedulable"'),
  );
  await settle(user);
}

/** Drains the node of web. @returns the Deployment as it was during the move, without its version */
async function drainAndSave(user: Driver): Promise<KubernetesObject> {
  let saved: KubernetesObject | undefined;
  const save = user.onceArrived(async () => (saved = await user.api.get(WEB)));
  assertExit(await user.run(['drain', await sourceOf(user), '--yes'], save), 0);
  await uncordon(user);
  assert.ok(saved?.metadata.annotations?.[SURGE]);
  const { resourceVersion, uid, ...metadata } = saved.metadata;
  return { ...saved, metadata };
}

/** As `kubectl get -o json` shows it, without the field managers. */
function manifestOf({ cluster }: Driver, { metadata, ...rest }: KubernetesObject): string {
  const file = join(cluster.folder, 'web.json');
  writeFileSync(file, JSON.stringify({ ...rest, metadata: { ...metadata, managedFields: undefined } }));
  return file;
}

async function undoRollout(user: Driver): Promise<void> {
  await kubectl(user, 'set', 'image', 'deployment/web', 'main=registry.example/web:2');
  await kubectl(user, 'rollout', 'undo', 'deployment/web');
}

async function assertReplicas(user: Driver, replicas: number): Promise<void> {
  await settle(user);
  const { spec } = await user.api.get<Deployment>(WEB);
  assert.deepEqual([spec.replicas, (await user.pods()).length], [replicas, replicas]);
}

async function assertNoRemnants(user: Driver): Promise<void> {
  const { stdout, stderr } = await user.run(['doctor', '-o', 'json']);
  assert.ok(stdout, stderr);
  const { findings } = JSON.parse(stdout);
  assert.deepEqual(
    findings.filter(
      ({ severity, code }: Record<string, string>) => severity === 'error' || code === 'remnants',
    ),
    [],
  );
  assertExit(await user.run(['abort']), 1, /no run in progress/);
}

/** @param warns whether the first run must name a replica that may be extra */
async function assertRunsKeep(user: Driver, replicas: number, warns = false): Promise<void> {
  const drained = await user.run(['drain', await sourceOf(user), '--yes']);
  assertExit(drained, 0);
  assert.equal(/web keeps its \d replicas/.test(drained.stderr), warns, drained.stderr);
  await uncordon(user);
  await assertReplicas(user, replicas);
  await user.plan('--drain', await sourceOf(user));
  assertExit(await user.apply(), 0, /Done/);
  await uncordon(user);
  await assertReplicas(user, replicas);
  await assertNoRemnants(user);
}

/** @param act gets the Deployment as it was saved during the first run, with two replicas instead of one */
function between(
  title: string,
  replicas: number,
  act: (user: Driver, saved: KubernetesObject) => Promise<unknown>,
  warns = false,
): Scenario {
  return {
    name: `person: runs keep the owner's replicas after ${title}`,
    snapshot: SNAPSHOT,
    async play(user) {
      await act(user, await drainAndSave(user));
      await assertNoRemnants(user);
      await assertRunsKeep(user, replicas, warns);
      // The copy of an applied manifest quotes the mark.
      await user.api.patch(WEB, { metadata: { annotations: { [LAST_APPLIED]: null } } });
    },
  };
}

export const ROLLOUT_UNDO = between('scale and rollout undo', 2, async (user) => {
  await kubectl(user, 'scale', 'deployment/web', '--replicas=2');
  await undoRollout(user);
  assert.match((await markOf(user)) ?? '', / 1\+1$/);
});

async function removeWeb(user: Driver): Promise<void> {
  await tool('kubectl', user, 'delete', 'deployment/web', '--cascade=foreground');
}

export const PERSON: readonly Scenario[] = [
  between('rollout restart and scale', 3, async (user) => {
    await kubectl(user, 'rollout', 'restart', 'deployment/web');
    await kubectl(user, 'scale', 'deployment/web', '--replicas=3');
  }),
  ...[['apply'], ['apply', '--server-side', '--force-conflicts'], ['replace']].map((verb) =>
    between(
      `${verb.join(' ')} of a manifest that was saved during a run`,
      2,
      (user, saved) => kubectl(user, ...verb, '-f', manifestOf(user, saved)),
      true,
    ),
  ),
  between(
    'the restore of a deleted Deployment',
    2,
    async (user, saved) => {
      await removeWeb(user);
      await kubectl(user, 'create', '-f', manifestOf(user, saved));
    },
    true,
  ),
  {
    name: 'person: a run leaves a replica that a backup has restored with its field managers, and says so',
    snapshot: SNAPSHOT,
    async play(user) {
      const saved = await drainAndSave(user);
      await removeWeb(user);
      // Velero restores the managers in a second write.
      await user.api.post(`${APPS}/deployments`, saved);
      await user.api.patch(WEB, { metadata: { managedFields: saved.metadata['managedFields'] } });
      await settle(user);
      await assertRunsKeep(user, 2, true);
    },
  },
  {
    name: "person: runs keep the owner's replicas after helm rollback",
    snapshot: { ...SNAPSHOT, workloads: [] },
    async play(user) {
      await installRelease(user, 'back', 1);
      await settle(user);
      await drainAndSave(user);
      await installRelease(user, 'back', 2);
      await installRelease(user, 'back', 3);
      await tool('helm', user, 'rollback', 'back');
      await settle(user);
      await assertNoRemnants(user);
      await assertRunsKeep(user, 2);
      await user.api.delete(RELEASE_SECRETS);
    },
  },
  {
    name: 'person: a rollout undo during a move leaves a replica too many, and the run says so',
    snapshot: SNAPSHOT,
    async play(user) {
      await kubectl(user, 'set', 'image', 'deployment/web', 'main=registry.example/web:2');
      const undo = user.onceArrived(() => tool('kubectl', user, 'rollout', 'undo', 'deployment/web'));
      const ended = await user.run(['drain', await sourceOf(user), '--yes'], undo);
      assertExit(ended, 0, /web keeps its 2 replicas.*--replicas=1/);
      await assertReplicas(user, 2);
    },
  },
  {
    name: 'person: a run knows its own mark behind a proxy that replaces the user agent',
    snapshot: SNAPSHOT,
    async play(user) {
      user.headers = { 'user-agent': 'Go-http-client/2.0' };
      await drainAndSave(user);
      await assertReplicas(user, 1);
    },
  },
  ...(['resume', 'rollback', 'abort'] as const).map(
    (sequel): Scenario => ({
      name: `person: ${sequel} ends a run that version 0.12 cannot end after rollout undo`,
      isSlow: sequel === 'rollback',
      snapshot: SNAPSHOT,
      async play(user) {
        const released = releasedCommand(user.cluster, '0.12');
        assertExit(await released('drain', 'a', '--yes'), 0);
        await uncordon(user);
        await undoRollout(user);
        await user.plan('--drain', await sourceOf(user));
        const healthy = join(user.cluster.folder, `healthy-${sequel}`);
        assertExit(await released('apply', user.file, '--yes', '--health', `test -e ${healthy}`), 1);
        writeFileSync(healthy, '');
        assertExit(await released('resume', '--yes'), 1, /is being moved by run/);
        assertExit(await user.run([sequel, ...(sequel === 'rollback' ? [] : ['--yes'])]), 0);
        await assert.rejects(user.api.get(JOURNAL));
        await assertReplicas(user, 1);
        await assertNoRemnants(user);
        // The restored mark is its owner's, and stays where no move has replaced it.
        await user.api.patch(WEB, { metadata: { annotations: { [SURGE]: null } } });
      },
    }),
  ),
];
