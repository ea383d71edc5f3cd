/** An approved plan whose run is paused halfway, as a release left it in the cluster and in the server's database. */

import assert from 'node:assert/strict';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { DatabaseSync } from 'node:sqlite';
import { gunzipSync } from 'node:zlib';
import { abort } from '../../../client/commands/abort.ts';
import { pause } from '../../../client/commands/pause.ts';
import { resume } from '../../../client/commands/resume.ts';
import { rollback } from '../../../client/commands/rollback.ts';
import type { Stored } from '../../unit/client/memory-kube.ts';
import { clock } from '../simulated/agent.ts';
import { ask } from '../simulated/approvals/person.ts';
import { TWO_DEAR } from '../simulated/approvals/setups.ts';
import { Team } from '../simulated/approvals/team.ts';
import { Site, type Story } from '../simulated/marks/site.ts';
import { story } from '../simulated/rules/scene.ts';
import { SimulatedService } from '../simulated/targets/service.ts';
import { releasesFrom } from './releases.ts';

interface PausedRun {
  readonly now: number;
  /** The store's resource version, from which new objects get their uids. */
  readonly version: number;
  readonly path: string;
  readonly objects: Stored[];
  /** The SQLite file in base64. */
  readonly database: string;
}

const SETTINGS = { policy: { nodesPerSlot: 1 } };
const PLURALS = ['namespaces', 'nodes', 'deployments', 'replicasets', 'pods', 'configmaps', 'leases'];
/** More than the IDs that the recorded service has drawn. */
const FIRST_SERIAL = 1_000_000;

async function withFile<T>(use: (file: string) => Promise<T>): Promise<T> {
  const folder = mkdtempSync(join(tmpdir(), 'restow-paused-'));
  return use(join(folder, 'restow.sqlite')).finally(() => rmSync(folder, { recursive: true }));
}

/** Pauses a run after the first of its two slots. */
export async function recordPausedRun(): Promise<PausedRun> {
  let recorded: PausedRun | undefined;
  const scene = story('', TWO_DEAR.nodes, TWO_DEAR.apps, ({ site }) =>
    withFile(async (file) => {
      new SimulatedService(() => [], new DatabaseSync(file));
      const team = new Team(site);
      await team.configure(SETTINGS);
      await site.until(/^Requested/);
      const path = `/plans/${(await ask('GET', '/plans/latest')).id}`;
      await ask('POST', `${path}/approve`);
      await site.until(() => site.podsOf('web').length + site.podsOf('api').length > 2);
      await site.run(pause);
      await site.wait(5);
      assert.deepEqual([site.hasRun, site.inUse.length], [true, 3]);
      const objects = PLURALS.flatMap((plural) => site.store.all(plural));
      const database = readFileSync(file, 'base64');
      recorded = { now: clock.now, version: site.store.version, path, objects, database };
    }),
  );
  await Site.play(scene, scene.play);
  return recorded as PausedRun;
}

function restoreCluster({ store }: Site, { objects, version, now }: PausedRun): void {
  for (const pod of store.all('pods')) store.remove(pod);
  do for (const object of objects) store.put(object);
  while (store.version < version);
  clock.now = now;
}

/** Each command, with the plan's state and the nodes in use after it. */
const ENDINGS = [
  ['resumes', resume, 'applied', 'bc'],
  ['rolls back', rollback, 'failed', 'abcd'],
  ['aborts', abort, 'failed', undefined],
] as const;

export const PAUSED_RUNS: readonly Story[] = releasesFrom('0.16').flatMap(({ number, commit }) =>
  ENDINGS.map(([verb, command, state, inUse]) =>
    story(`an approved run that ${commit} paused ${verb}`, TWO_DEAR.nodes, TWO_DEAR.apps, ({ site }) =>
      withFile(async (file) => {
        const packed = readFileSync(join(import.meta.dirname, `paused-run-${number}.json.gz`));
        const paused: PausedRun = JSON.parse(gunzipSync(packed).toString());
        restoreCluster(site, paused);
        writeFileSync(file, paused.database, 'base64');
        new SimulatedService(() => [], new DatabaseSync(file), FIRST_SERIAL);
        await new Team(site).configure(SETTINGS);
        await site.wait(10);
        const halfway = site.inUse;
        assert.deepEqual([site.hasRun, halfway.length], [true, 3]);
        assert.equal(await site.run(command), 0);
        await site.wait(10);
        assert.partialDeepStrictEqual(await ask('GET', paused.path), { state, approvedBy: 'person' });
        assert.deepEqual([site.hasRun, site.inUse, site.muted], [false, inUse ?? halfway, '']);
        assert.ok([...site.cordoned].every((node) => !site.inUse.includes(node)));
      }),
    ),
  ),
);
