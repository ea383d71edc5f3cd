import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { countReplicas } from '../../src/model/replicas/placement.ts';
import type { Snapshot } from '../../src/model/snapshot.ts';
import type { Api, KubernetesObject, List } from '../../test/cluster/api.ts';
import { runClient, startClient } from '../../test/cluster/client.ts';
import {
  allowDisruption,
  CLAIMS,
  machine,
  populate,
  priceFile,
  startKarpenter,
} from '../../test/cluster/karpenter.ts';
import { isReady, type Pod } from '../../test/cluster/pods.ts';
import { install } from '../../test/cluster/runs/run.ts';
import { until } from '../../test/cluster/scene.ts';
import { type Cluster, startCluster } from '../../test/cluster/start.ts';
import { TYPES, typeOf } from './clusters.ts';

export interface Measured {
  readonly end: Snapshot;
  /** Ready pods that were removed. */
  readonly restarts: number;
  /** Missing Ready replicas, integrated over time. */
  readonly unavailableSeconds: number;
  readonly seconds: number;
  /** False when Karpenter hit the time limit, or `apply` did not exit with 0. */
  readonly isComplete: boolean;
}

/** Karpenter looks every 10 seconds and validates a decision for 15. */
const QUIET_MS = 90_000;
const LIMIT_MS = 2_400_000;

/**
 * Lets one tool consolidate a fresh control plane. Karpenter provides and removes the nodes either way.
 * @param planFlags of `restow plan`; without them, Karpenter consolidates
 */
export async function measure(start: Snapshot, planFlags?: readonly string[]): Promise<Measured> {
  const cluster = await startCluster({ silence: 600 });
  const { api } = cluster;
  try {
    await startKarpenter(cluster, TYPES);
    await populate(cluster, start, (spec) => {
      spec['strategy'] = {};
    });
    if (planFlags) await install(cluster, '--open-nodes', '--delete-nodes');
    const stop = await watchPods(api, start);
    const timing = await (planFlags ? runRestow(cluster, planFlags) : runKarpenter(api)).finally(stop);
    return { ...timing, ...stop(), end: await endState(api, start) };
  } finally {
    await cluster.stop();
  }
}

async function runKarpenter(api: Api): Promise<Pick<Measured, 'seconds' | 'isComplete'>> {
  const begun = Date.now();
  await allowDisruption(api, 'WhenEmptyOrUnderutilized');
  let changed = begun;
  for (let last = ''; Date.now() - changed < QUIET_MS && Date.now() - begun < LIMIT_MS; await sleep(5000)) {
    const { items } = await api.get<List<KubernetesObject>>(CLAIMS);
    const names = items.map(({ metadata }) => metadata.name).join();
    if (names !== last || items.some(({ metadata }) => metadata.deletionTimestamp)) changed = Date.now();
    last = names;
  }
  return { seconds: (changed - begun) / 1000, isComplete: Date.now() - changed >= QUIET_MS };
}

async function runRestow(
  cluster: Cluster,
  flags: readonly string[],
): Promise<Pick<Measured, 'seconds' | 'isComplete'>> {
  const { api, restrictedKubeconfig: kubeconfig } = cluster;
  const begun = Date.now();
  const prices = priceFile(cluster, TYPES);
  const file = join(cluster.folder, 'plan.json');
  await runClient(kubeconfig, 'plan', '--prices', prices, '--catalog', prices, '--out', file, ...flags);
  await allowDisruption(api, 'WhenEmpty');
  const args = ['apply', file, '--yes', '--prices', prices, '--open', 'karpenter', '--emptied', 'karpenter'];
  const { code, stderr } = await startClient(kubeconfig, args, LIMIT_MS).ended;
  console.error(stderr);
  await until(
    'the removed nodes are gone',
    async () =>
      (await api.get<List<KubernetesObject>>('/api/v1/nodes')).items.every(
        ({ metadata }) => !metadata.deletionTimestamp,
      ),
    600,
  );
  return { seconds: (Date.now() - begun) / 1000, isComplete: code === 0 };
}

async function watchPods(
  api: Api,
  { workloads }: Snapshot,
): Promise<() => Pick<Measured, 'restarts' | 'unavailableSeconds'>> {
  const apps = new Map(
    workloads.map((each) => [each.name, { wanted: countReplicas(each), ready: new Set<string>() }]),
  );
  const readyOf = ({ metadata }: Pod) => apps.get(metadata.labels?.['app'] ?? '')?.ready;
  const { items, metadata } = await api.get<List<Pod>>('/api/v1/pods');
  for (const pod of items.filter(isReady)) readyOf(pod)?.add(pod.metadata.name);
  const totals = { restarts: 0, unavailableSeconds: 0 };
  let last = Date.now();
  const integrate = () => {
    for (const { wanted, ready } of apps.values())
      totals.unavailableSeconds += (Math.max(0, wanted - ready.size) * (Date.now() - last)) / 1000;
    last = Date.now();
  };
  const stop = await api.watch<Pod>('/api/v1/pods', metadata.resourceVersion, ({ type, object }) => {
    integrate();
    if (type !== 'DELETED' && isReady(object)) readyOf(object)?.add(object.metadata.name);
    else if (readyOf(object)?.delete(object.metadata.name)) totals.restarts++;
  });
  return () => {
    stop();
    integrate();
    return totals;
  };
}

async function endState(api: Api, start: Snapshot): Promise<Snapshot> {
  const nodes = (await api.get<List<KubernetesObject>>('/api/v1/nodes')).items;
  const pods = (await api.get<List<Pod>>('/api/v1/pods')).items.filter(isReady);
  return {
    ...start,
    nodes: nodes.map(({ metadata }, i) => machine(`node-${i}`, typeOf(metadata.labels))),
    workloads: start.workloads.map((workload) => ({
      ...workload,
      replicas: pods
        .filter(({ metadata }) => metadata.labels?.['app'] === workload.name)
        .map(({ spec }) => ({
          node: `node-${nodes.findIndex(({ metadata }) => metadata.name === spec.nodeName)}`,
        })),
    })),
  };
}
