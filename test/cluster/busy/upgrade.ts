import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { mkdirSync, symlinkSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { gzipSync } from 'node:zlib';
import type { KubernetesObject } from '../api.ts';
import { runWith } from '../runs/carry-out.ts';
import { judged } from '../runs/run.ts';
import { ALL_KINDS } from '../runs/scenes.ts';
import { WEB } from '../runs/web.ts';
import { assertExit, JOURNAL, type Scenario } from './scenario.ts';

const ROOT = join(import.meta.dirname, '../../..');
const RELEASES = ['191d912', 'cbf18b4'];

/** Runs of version 0.1 can be finished. */
export const UPGRADE: readonly Scenario[] = [
  {
    name: 'a journal in the format of version 0.1 resumes',
    async play(user) {
      const [{ moves, emptied }] = (await user.plan()).slots;
      const pods = await user.pods();
      const { kind, name, uid } = pods[0].metadata.ownerReferences?.[0] ?? {};
      const group = {
        ...{
          way: 'adopt',
          title: 'default/web',
          namespace: 'default',
          revision: '1',
          controller: { kind, name, uid },
        },
        deployment: (await user.api.get<KubernetesObject>(WEB)).metadata.uid,
        hash: pods[0].metadata.labels?.['pod-template-hash'],
        errands: pods.map(({ metadata }, i) => ({
          id: `old/1.0.${i}`,
          name: metadata.name,
          uid: metadata.uid,
          from: 'a',
          to: 'b',
        })),
      };
      const packed = (value: object) => gzipSync(JSON.stringify(value)).toString('base64');
      const data = {
        progress: JSON.stringify({ run: 'old', epoch: 1, slot: 0, stage: 'arrive' }),
        commission: packed({
          slots: [{ moves, emptied }],
          options: { keepSpread: false },
          prices: {},
          start: [{ workload: 'default/web', nodes: { a: 2 } }],
          network: {},
          terms: {},
        }),
        slot: packed({ groups: [group], isGated: false }),
      };
      await user.api.post(dirname(JOURNAL), { metadata: { name: 'restow-run' }, data });
      assertExit(await user.run(['resume']), 0, /Done: 2 moves/);
      await user.assertOn('b,b');
    },
  },
  ...RELEASES.map(
    (release): Scenario => ({
      name: `a run whose client of ${release} was killed resumes`,
      isSlow: true,
      snapshot: ALL_KINDS,
      async play(user) {
        const { cluster } = user;
        const folder = join(cluster.folder, release);
        mkdirSync(folder);
        execFileSync('tar', ['x', '-C', folder], {
          input: execFileSync('git', ['archive', release, 'client', 'server', 'src', 'package.json'], {
            cwd: ROOT,
            maxBuffer: 2 ** 28,
          }),
        });
        symlinkSync(join(ROOT, 'node_modules'), join(folder, 'node_modules'));
        const { slots, apply } = await runWith(cluster);
        const faults = await judged(cluster, { slots, downtime: { 'default/stateful': 1 } }, async () => {
          const old = cluster.runAlongside(
            'released',
            process.execPath,
            [join(folder, 'client/kubectl-restow.ts'), ...apply],
            { KUBECONFIG: cluster.restrictedKubeconfig },
          );
          await old.until('the released client', async () => (await user.pods('adopted')).length > 2);
          await old.crash();
          assertExit(await user.run(['resume', '--take-over']), 0, /Done/);
        });
        assert.deepEqual(faults, []);
      },
    }),
  ),
];
