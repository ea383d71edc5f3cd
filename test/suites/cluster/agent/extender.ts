import { Ledger } from '../../../../client/agent/ledger.ts';
import { validatePlan } from '../../../../client/agent/validate-plan.ts';
import { Kube } from '../../../../client/cluster/kube.ts';
import { loadCluster } from '../../../../client/cluster/source.ts';
import { embedded } from '../../../../client/planner/embedded.ts';
import { freePort } from '../../../../scripts/dev-server.ts';
import type { Snapshot } from '../../../../src/model/snapshot.ts';
import type { Api, KubernetesObject, List } from '../api.ts';
import type { Cases } from '../cases.ts';
import { runClient } from '../client.ts';
import { isReady, type Pod } from '../pods.ts';
import { bringToLife, until } from '../scene.ts';
import { startCluster } from '../start.ts';
import { InCluster } from './in-cluster.ts';

const CHEAP = Array.from({ length: 5 }, (_, i) => `cheap-${i}`);
const REPLICAS = 50;
/** The planned placement: five replicas of each workload, ten pods on each cheap node. */
const TARGET = Array.from({ length: REPLICAS / 5 }, (_, i) => ({
  workload: `default/web-${i}`,
  nodes: Object.fromEntries([2, 2, 1].map((count, j) => [CHEAP[(i + j) % CHEAP.length], count])),
}));

const node = (name: string, pricePerHour: string, cpu: string) => ({
  ...{ name, pricePerHour, allocatable: { cpu, memory: '64Gi' } },
});
/** All pods start on two expensive nodes, which are so large that the scheduler would put most of them there again. */
const SCENE: Snapshot = {
  nodes: [
    ...['dear-1', 'dear-2'].map((name) => node(name, '9', '64')),
    ...CHEAP.map((name) => node(name, '1', '6')),
  ],
  workloads: TARGET.map(({ workload }) => ({
    name: workload.slice('default/'.length),
    requests: { cpu: '500m', memory: '256Mi' },
    replicas: { 'dear-1': 3, 'dear-2': 2 },
  })),
};

/** Runs the real scheduler against an agent with only the permissions of `restow-sweeper`. */
export async function testExtender(cases: Cases): Promise<void> {
  const port = await freePort();
  const extender = {
    urlPrefix: `http://127.0.0.1:${port}/extender/secret`,
    filterVerb: 'filter',
    prioritizeVerb: 'prioritize',
    weight: 100,
    nodeCacheCapable: true,
    ignorable: true,
  };
  const cluster = await startCluster({ extenders: [extender] });
  const { api } = cluster;
  try {
    await bringToLife(cluster, SCENE);
    await runClient(cluster.kubeconfig, 'install', '--user', 'restricted', '--image', '-', '--yes');
    await api.delete('/apis/apps/v1/namespaces/restow-system/deployments/restow-sweeper');
    const account = await InCluster.as(cluster, 'restow-sweeper');
    const agent = await account.start([], port, { RESTOW_EXTENDER_TOKEN: 'secret' });

    await cases.run('the extender refuses a missing or wrong token', async () => {
      const answers = await Promise.all(
        ['filter', 'wrong/filter'].map((path) =>
          fetch(`http://127.0.0.1:${port}/extender/${path}`, { method: 'POST', body: '{}' }),
        ),
      );
      return answers.flatMap(({ status, url }) => (status === 401 ? [] : [`${url} answers ${status}`]));
    });

    await cases.run('50 pods that are made at once land exactly as planned', async () => {
      const now = await loadCluster({ kubeconfig: cluster.kubeconfig });
      const options = { strategy: 'target', target: TARGET };
      const plan = await embedded.plan({ snapshot: now.snapshot, options });
      const judged = validatePlan(plan, now, { policy: { namespaces: ['*'] }, prices: {}, runPolicy: {} }, 0);
      if (typeof judged === 'string') return [judged];
      const { places, moves } = judged;
      await new Ledger(new Kube(cluster)).begin({ plan: 'dpl_1', claim: 1, run: 'run', places }, moves);
      await startAnew(api);
      const found = await placesOf(api);
      return TARGET.flatMap(({ workload, nodes }) => {
        const [is, wanted] = [found[workload], nodes].map(sorted);
        return is === wanted ? [] : [`${workload} is on ${is}, not on ${wanted}`];
      });
    });

    await cases.run('a pod that waits for a client that died is let go', async () => {
      await makeWaiting(api);
      await until('it is Ready', async () => isReady(await api.get<Pod>(WAITING)), 60);
      const text = await (await fetch(`http://127.0.0.1:${port}/metrics`)).text();
      return text.includes('restow_sweeper_alive 1') ? [] : [text];
    });
    await agent.stop();

    await cases.run('without the agent the cluster goes on scheduling', async () => {
      await startAnew(api);
      return [];
    });
  } finally {
    await cluster.stop();
  }
}

/** Deletes all pods at once, and waits for their replacements. */
async function startAnew(api: Api): Promise<void> {
  const path = '/api/v1/namespaces/default/pods';
  const before = new Set((await api.get<List<Pod>>(path)).items.map(({ metadata }) => metadata.uid));
  await api.delete(`${path}?gracePeriodSeconds=0`);
  await until('all pods are there again', async () => {
    const { items } = await api.get<List<Pod>>(path);
    return items.filter((pod) => isReady(pod) && !before.has(pod.metadata.uid)).length === REPLICAS;
  });
}

/** Replicas by workload and node. */
async function placesOf(api: Api): Promise<Record<string, Record<string, number>>> {
  const { items } = await api.get<List<Pod>>('/api/v1/namespaces/default/pods');
  const places: Record<string, Record<string, number>> = {};
  for (const { metadata, spec } of items) {
    const [workload, node] = [`default/${metadata.labels?.['app']}`, spec.nodeName ?? ''];
    places[workload] = { ...places[workload], [node]: (places[workload]?.[node] ?? 0) + 1 };
  }
  return places;
}

function sorted(nodes: Readonly<Record<string, number>> = {}): string {
  return JSON.stringify(Object.entries(nodes).sort());
}

const WAITING = '/api/v1/namespaces/default/pods/waiting';

/** Creates a gated pod that no client will release, and the policy binding that would have gated it. */
async function makeWaiting(api: Api): Promise<void> {
  await api.post<KubernetesObject>('/apis/admissionregistration.k8s.io/v1/mutatingadmissionpolicybindings', {
    metadata: { name: 'restow-gate-dead' },
    spec: {
      policyName: 'restow-gate',
      matchResources: { objectSelector: { matchLabels: { app: 'waiting' } } },
    },
  });
  await api.post('/api/v1/namespaces/default/pods', {
    metadata: { name: 'waiting', labels: { app: 'waiting' } },
    spec: {
      schedulingGates: [{ name: 'restow.dev/placement' }],
      containers: [{ name: 'main', image: 'registry.example/waiting:1' }],
    },
  });
}
