import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { loadCluster } from '../../../../client/cluster/source.ts';
import { WEB } from '../runs/web.ts';
import type { ClusterOptions } from '../start.ts';
import { OPERATOR } from './operator.ts';
import { APPS, assertExit, DEFAULT_PODS, type Driver, type Scenario, twoNodes } from './scenario.ts';

const GKE = 'gke.io/optimize-utilization-scheduler';

/** Kubernetes 1.34 with beta admission policies, and a scheduler profile that packs as GKE's does. */
export const OWNERS_CLUSTER: ClusterOptions = {
  version: '1.34',
  profiles: [
    { schedulerName: 'default-scheduler' },
    {
      schedulerName: GKE,
      pluginConfig: [{ name: 'NodeResourcesFit', args: { scoringStrategy: { type: 'MostAllocated' } } }],
    },
  ],
};

/** The garbage collector leaves objects alone whose owner is of an unknown kind. */
const ownedBy = (apiVersion: string, kind: string) => [
  { apiVersion, kind, name: 'web', uid: kind, controller: true },
];
const containers = [{ name: 'main', image: 'web', resources: { requests: { cpu: '500m' } } }];
const NO_PODS = { ...twoNodes(), workloads: [] };
const [web] = twoNodes().workloads;

async function movesAll(user: Driver, ...flags: string[]): Promise<string[]> {
  await user.plan(...flags);
  const ended = await user.apply();
  assertExit(ended, 0, /Done: 2 moves/);
  await user.assertOn('b,b');
  return ended.writes;
}

export const OWNERS: readonly Scenario[] = [
  {
    name: "1.34: pods of GKE's packing scheduler are gated and steered",
    customize: ({ template }) => Object.assign(template.spec, { schedulerName: GKE }),
    play: async (user) =>
      assert.ok(
        (await movesAll(user)).some((write) => write.includes('v1beta1/mutatingadmissionpolicybindings')),
      ),
  },
  {
    name: "1.34: an Argo Rollout's pods move without a change to its ReplicaSet, unless a Service selects their hash",
    snapshot: NO_PODS,
    async play(user) {
      const labels = { app: 'web', 'rollouts-pod-template-hash': 'abc' };
      const spec = {
        replicas: 2,
        selector: { matchLabels: labels },
        template: { metadata: { labels }, spec: { containers } },
      };
      await user.onA(() =>
        user.api.post(`${APPS}/replicasets`, {
          metadata: { name: 'web-abc', ownerReferences: ownedBy('argoproj.io/v1alpha1', 'Rollout') },
          spec,
        }),
      );
      await user.plan();
      const services = '/api/v1/namespaces/default/services';
      await user.api.post(services, {
        metadata: { name: 'stable' },
        spec: { selector: labels, clusterIP: 'None' },
      });
      const refused = await user.apply();
      assertExit(refused, 1, /Service default\/stable selects rollouts-pod-template-hash/);
      assert.deepEqual(refused.writes, []);
      assert.equal((await user.plan()).objective.moves, 0);
      assert.equal((await user.plan('--allow-recreate')).downtime, 2);
      await user.api.delete(`${services}/stable`);
      assert.ok(!(await movesAll(user)).some((write) => write.includes('/apps/')));
    },
  },
  {
    name: "1.34: an addon manager's Deployment in kube-system moves without being scaled",
    snapshot: { ...twoNodes(), workloads: [{ ...web, namespace: 'kube-system' }] },
    async play(user) {
      await user.api.patch(WEB.replace('default', 'kube-system'), {
        metadata: { labels: { 'addonmanager.kubernetes.io/mode': 'Reconcile' } },
      });
      assert.ok(!(await movesAll(user)).some((write) => write.includes('/apps/')));
    },
  },
  {
    name: "1.34: an operator's StatefulSet is recreated within its budget",
    snapshot: {
      ...twoNodes(),
      workloads: [{ ...web, mode: 'recreate' }],
      disruptionBudgets: [{ name: 'web', workloads: ['web'], maxUnavailable: 1 }],
    },
    customize: (spec) => Object.assign(spec, { updateStrategy: { type: 'OnDelete' } }),
    async play(user) {
      await user.api.patch(`${APPS}/statefulsets/web`, {
        metadata: { ownerReferences: ownedBy('example.com/v1', 'Database') },
      });
      await movesAll(user, '--allow-recreate');
    },
  },
  OPERATOR,
  {
    name: '1.34: a Deployment with maxSurge: 0 is recreated',
    customize: (spec) =>
      Object.assign(spec, { strategy: { rollingUpdate: { maxSurge: 0, maxUnavailable: 1 } } }),
    play: async (user) =>
      assert.ok(!(await movesAll(user, '--allow-recreate')).some((write) => write.includes('/apps/'))),
  },
  {
    name: "1.34: a custom controller's pod is left out of live plans, and refused before any write",
    snapshot: NO_PODS,
    async play(user) {
      const metadata = {
        name: 'web',
        labels: { app: 'web' },
        annotations: { 'cluster-autoscaler.kubernetes.io/safe-to-evict': 'true' },
        ownerReferences: ownedBy('example.com/v1', 'Fleet'),
      };
      await user.onA(() => user.api.post(DEFAULT_PODS, { metadata, spec: { containers } }));
      assert.equal((await user.plan('--allow-recreate')).objective.moves, 0);
      const dump = join(user.cluster.folder, 'snapshot.json');
      writeFileSync(
        dump,
        JSON.stringify((await loadCluster({ kubeconfig: user.cluster.kubeconfig })).snapshot),
      );
      await user.plan('--allow-recreate', dump);
      const ended = await user.apply();
      assertExit(ended, 1, /cannot move pods owned by example.com\/v1 Fleet/);
      assert.deepEqual(ended.writes, []);
    },
  },
];
