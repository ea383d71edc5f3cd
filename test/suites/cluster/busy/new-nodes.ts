import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import type { Snapshot } from '../../../../src/model/snapshot.ts';
import { binary } from '../build/build.ts';
import type { Cases } from '../cases.ts';
import { allowDisruption, machine, populate, priceFile, startKarpenter, TYPE_LABEL } from '../karpenter.ts';
import { install, savePlan } from '../runs/run.ts';
import { nodeObject, until } from '../scene.ts';
import { startCluster } from '../start.ts';
import { testNodePoolRequirements } from './node-pools.ts';
import { assertExit, Driver, type Scenario, twoNodes } from './scenario.ts';

const LARGE = { name: 'large', cpu: 8, memoryGi: 16, price: '10' };
const CATALOG = [LARGE, { name: 'small', cpu: 2, memoryGi: 4, price: '1' }];
const ONLY_A: Snapshot = { ...twoNodes(), nodes: [machine('a', LARGE)] };

async function planWithCatalog(user: Driver): Promise<string[]> {
  const prices = priceFile(user.cluster, CATALOG);
  assert.equal((await user.plan('--prices', prices, '--catalog', prices)).opened?.length, 1);
  return ['--prices', prices];
}

/** Commands that stand in for a cloud's CLI. The first fails if it runs twice. */
function commands({ cluster }: Driver): string[] {
  const manifest = join(cluster.folder, 'node.json');
  writeFileSync(manifest, JSON.stringify(nodeObject(machine('fresh', CATALOG[1]))));
  const kubectl = `'${binary('kubectl')}' --kubeconfig '${cluster.kubeconfig}' --cache-dir '${cluster.folder}'`;
  return [
    '--open',
    `test $RESTOW_INSTANCE_TYPE = small && ${kubectl} create --validate=false -f '${manifest}'`,
    '--emptied',
    `${kubectl} delete node $RESTOW_NODE`,
  ];
}

function awaitTypes(user: Driver, types: string): Promise<void> {
  return until(
    `the nodes are ${types}`,
    async () => (await user.nodes()).map(({ metadata }) => metadata.labels?.[TYPE_LABEL]).join() === types,
  );
}

export const NEW_NODES: readonly Scenario[] = [
  {
    name: 'a command opens a node once despite a crash, and the bill falls',
    snapshot: ONLY_A,
    async play(user) {
      const prices = await planWithCatalog(user);
      const refused = await user.apply(prices);
      assertExit(refused, 1, /use --open/);
      assert.deepEqual(refused.writes, []);
      await user.apply([...prices, ...commands(user)], {
        when: (write) => write.endsWith('/nodes/fresh'),
        act: (kill) => kill(),
      });
      const isShielded = async () => {
        for (const { metadata } of await user.nodes())
          assert.equal(metadata.annotations?.['karpenter.sh/do-not-disrupt'], 'true');
      };
      assertExit(
        await user.run(['resume', '--take-over', '--yes'], user.onceArrived(isShielded)),
        0,
        /9 achieved/,
      );
      await user.assertOn('fresh,fresh');
      assertExit(await user.run(['verify', user.file, ...prices]), 0);
    },
  },
  {
    name: 'a repair rents empty spares for the loss of a zone, and the run keeps them',
    snapshot: {
      nodes: ['a', 'b'].map((name) => ({ ...machine(name, CATALOG[1]), location: `zone-${name}` })),
      workloads: [{ name: 'web', requests: { cpu: '500m', memory: '128Mi' }, replicas: { a: 3, b: 3 } }],
    },
    async play(user) {
      const { folder, kubeconfig } = user.cluster;
      const prices = priceFile(user.cluster, CATALOG);
      await user.settle();
      const { plan, file } = await savePlan(
        user.cluster,
        '--prices',
        prices,
        '--catalog',
        prices,
        '--reserve',
        'zone-loss',
        '--repair',
      );
      user.file = file;
      assert.deepEqual([plan.slots.length, plan.opened?.length], [0, 2]);
      for (const location of ['zone-a', 'zone-b'])
        writeFileSync(
          join(folder, `${location}.json`),
          JSON.stringify(nodeObject({ ...machine(`spare-${location}`, CATALOG[1]), location })),
        );
      const kubectl = `'${binary('kubectl')}' --kubeconfig '${kubeconfig}' --cache-dir '${folder}'`;
      const open = `${kubectl} create --validate=false -f '${folder}'/$RESTOW_ZONE.json`;
      assertExit(
        await user.apply([
          '--prices',
          prices,
          '--open',
          open,
          '--emptied',
          `${kubectl} delete node $RESTOW_NODE`,
        ]),
        0,
        /is Ready as spare-zone-b/,
      );
      await awaitTypes(user, 'small,small,small,small');
      assert.deepEqual(await user.cordoned(), []);
      assertExit(await user.run(['verify', user.file, '--prices', prices]), 0);
    },
  },
  {
    name: 'rollback removes the node that the run opened',
    snapshot: ONLY_A,
    async play(user) {
      assertExit(await user.apply([...(await planWithCatalog(user)), ...commands(user), '--commit']), 0);
      assertExit(await user.run(['rollback', '--yes']), 0);
      await user.assertOn('a,a');
      await awaitTypes(user, 'large');
    },
  },
  {
    name: 'a node stays when its group has reached its minimum',
    async play(user) {
      await user.api.patch('/api/v1/nodes/a', {
        metadata: { labels: { 'eks.amazonaws.com/nodegroup': 'main' } },
      });
      await user.plan();
      const maps = '/api/v1/namespaces/kube-system/configmaps';
      const status = {
        metadata: { name: 'cluster-autoscaler-status' },
        data: { status: 'nodeGroups:\n- name: eks-main-1\n  health: {minSize: 1}' },
      };
      const ended = await user.apply(
        ['--emptied', 'cluster-autoscaler'],
        user.onceArrived(() => user.api.post(maps, status)),
      );
      await user.api.delete(`${maps}/cluster-autoscaler-status`);
      assertExit(ended, 1, /a stays.*minimum size of 1/);
      assert.deepEqual(await user.cordoned(), []);
    },
  },
];

/** Needs the Karpenter build, so it runs with `--full` or by name. */
export async function testKarpenter(cases: Cases): Promise<void> {
  await testNodePoolRequirements(cases);
  await cases.run('a failed launch is noticed at once, and the next type is tried', async () => {
    const cluster = await startCluster();
    try {
      const user = new Driver(cluster);
      const medium = { name: 'medium', cpu: 4, memoryGi: 8, price: '2' };
      // The catalog offers `small`, which this Karpenter cannot launch.
      await startKarpenter(cluster, [LARGE, medium]);
      await populate(cluster, ONLY_A);
      await install(cluster, '--open-nodes', '--delete-nodes');
      const prices = priceFile(cluster, [...CATALOG, medium]);
      await user.plan('--prices', prices, '--catalog', prices);
      assertExit(
        await user.apply(['--prices', prices, '--open', 'karpenter', '--emptied', 'karpenter']),
        0,
        /could not launch small.*LaunchFailed.*Trying medium[\s\S]*9 USD promised, 8 (expected|achieved)/,
      );
      await awaitTypes(user, 'medium');
      return await user.marks();
    } finally {
      await cluster.stop();
    }
  });
  await cases.run(
    'Karpenter provides a node, the sweeper removes it after a crash, and resume lowers the bill',
    async () => {
      const cluster = await startCluster();
      try {
        const user = new Driver(cluster);
        await startKarpenter(cluster, CATALOG);
        await populate(cluster, ONLY_A);
        await install(cluster, '--open-nodes', '--delete-nodes');
        const prices = await planWithCatalog(user);
        await user.apply(
          [...prices, '--open', 'karpenter', '--emptied', 'karpenter'],
          user.onceArrived((kill) => kill()),
        );
        await user.ageLease(600);
        await user.awaitJournal('sweeper');
        await awaitTypes(user, 'large');
        // Karpenter takes up to 25 s to remove an empty node that is not shielded.
        const tempt = () => allowDisruption(user.api, 'WhenEmptyOrUnderutilized').then(() => sleep(28_000));
        assertExit(
          await user.run(['resume'], { when: (write) => write.endsWith('bindings'), act: tempt }),
          0,
          /Done: 2 moves\n.*9 (expected|achieved)/,
        );
        await awaitTypes(user, 'small');
        assertExit(await user.run(['verify', user.file, ...prices]), 0);
        return await user.marks();
      } finally {
        await cluster.stop();
      }
    },
  );
}
