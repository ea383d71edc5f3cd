import assert from 'node:assert/strict';
import { randomBytes } from 'node:crypto';
import { Ledger } from '../../../../client/agent/ledger.ts';
import { throwUnless } from '../../../../client/cluster/api-error.ts';
import { Kube } from '../../../../client/cluster/kube.ts';
import { Journal } from '../../../../client/execute/journal/journal.ts';
import { orderOf, runSpecWith } from '../../../unit/client/large-records.ts';
import type { KubernetesObject, List } from '../api.ts';
import type { Cases } from '../cases.ts';
import { until } from '../scene.ts';
import type { Cluster } from '../start.ts';

const MAPS = '/api/v1/namespaces/restow-system/configmaps';
const START = { run: 'run', epoch: 1, slot: 0 };

/** The ledger and the journal beyond the size limit of a ConfigMap. */
export async function testSizeLimits(cases: Cases, { api, kubeconfig }: Cluster): Promise<void> {
  const kube = new Kube({ kubeconfig });
  await kube.create('/api/v1/namespaces', { metadata: { name: 'restow-system' } }).catch(throwUnless(409));
  const freeBytes = async (name: string): Promise<number> => {
    const { data } = await kube.get<{ data: object }>(`${MAPS}/${name}`);
    return 2 ** 20 - Buffer.byteLength(Object.values(data).join(''));
  };
  const countParts = async (record: string): Promise<number> => {
    const { items } = await api.get<List<KubernetesObject>>(MAPS);
    return items.filter(({ metadata }) => metadata.name.startsWith(`${record}-`)).length;
  };
  const deleteByHand = async (record: string): Promise<void> => {
    await kube.delete(`${MAPS}/${record}`);
    await until(`the parts of ${record} are gone`, async () => (await countParts(record)) === 0);
  };

  await cases.run('a ledger is stored at 1 MiB, and in parts above it', async () => {
    const [ledger, order] = [new Ledger(kube), orderOf(3500)];
    await ledger.begin({ ...order, result: 'failed', reason: '' }, 1);
    const reason = 'x'.repeat(await freeBytes('restow-agent'));
    await ledger.settle('run', 'failed', reason);
    assert.equal(await freeBytes('restow-agent'), 0);
    for (const longer of [`${reason}x`, `${reason}xx`]) {
      await ledger.settle('run', 'failed', longer);
      assert.deepEqual(await new Ledger(kube).order(), { ...order, result: 'failed', reason: longer });
      assert.equal(await countParts('restow-agent'), 1);
    }
    await deleteByHand('restow-agent');
    return [];
  });

  await cases.run(
    'a plan of 90,000 moves has parts, which go with a journal that a person deletes',
    async () => {
      const workloads = [{ workload: randomBytes(40_000).toString('hex') }];
      const runSpec = { ...runSpecWith(90_000), network: {}, rules: { workloads } };
      await Journal.begin(kube.dryRun(), runSpec, START);
      assert.equal(await countParts('restow-run'), 0);
      await Journal.begin(kube, runSpec, START);
      const journal = await Journal.read(kube);
      await journal?.loadFacts();
      assert.deepEqual(journal?.runSpec, { ...runSpec, factParts: 1 });
      assert.ok((await countParts('restow-run')) > 3);
      await deleteByHand('restow-run');
      return [];
    },
  );
}
