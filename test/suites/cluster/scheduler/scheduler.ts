import { setTimeout as sleep } from 'node:timers/promises';
import { collect } from '../../../../client/cluster/collect.ts';
import { Kube } from '../../../../client/cluster/kube.ts';
import { toSnapshot } from '../../../../client/library.ts';
import type { Snapshot } from '../../../../src/model/snapshot.ts';
import { random } from '../../../generate/random.ts';
import { NAMESPACES } from '../../oracle/draw-pod-rules.ts';
import { Report } from '../../oracle/report.ts';
import type { Api } from '../api.ts';
import type { Cases } from '../cases.ts';
import { clear } from '../clear.ts';
import type { Pod } from '../pods.ts';
import { until } from '../scene.ts';
import { startCluster } from '../start.ts';
import { Judge, WAITING, withWaiting } from './compare.ts';
import { drawState, sharingNodes, UNIT } from './draw-state.ts';
import { addWaiting, bind, makeNamespaces, PATIENCE_S, podsOf, raise } from './live-state.ts';
import { Recorder } from './recorder.ts';

/** The number of workloads whose pods are recreated, which is slow. */
const RECREATED = 4;

/**
 * Compares the real scheduler's feasible nodes with those that the converter and checker allow. Each random state
 * has pending pods, surge pods and recreated pods.
 * @param pods the minimum number of pods to compare, on 20 nodes each
 */
export async function testScheduler(cases: Cases, seed: number, pods: number): Promise<void> {
  const recorder = new Recorder();
  const cluster = await startCluster({ extenders: [await recorder.start()], silence: 600 });
  const report = new Report('feasible nodes (the running scheduler)');
  await cases.run(`the scheduler's feasible nodes for ${pods} pods, and ours`, async () => {
    await makeNamespaces(cluster.api);
    const kube = new Kube({ kubeconfig: cluster.kubeconfig });
    for (let i = seed; (report.counts.get('pods') ?? 0) < pods; i++) {
      const state = drawState(random(i));
      await raise(cluster.api, state);
      // Let the scheduler's watches catch up with volumes and nodes.
      await sleep(1000);
      const added = await refused(cluster.api, await addWaiting(cluster.api, state));
      const snapshot = await snapshotOf(kube);
      const sharing = sharingNodes(state);
      const arrivals = new Judge(withWaiting(snapshot), sharing, report, `seed ${i}`);
      for (const pod of added) arrivals.compare(keyOf(pod), 'recreate', passed(pod, recorder), WAITING);
      const judge = new Judge(snapshot, sharing, report, `seed ${i}`);
      await surgeAll(cluster.api, judge, recorder);
      for (const name of judge.movable('recreate').slice(0, RECREATED))
        await recreate(cluster.api, name, judge, recorder);
      await clear(cluster.api, NAMESPACES);
    }
    report.print();
    return report.failed === 0 ? [] : [`${report.failed} verdicts differ`];
  });
  await cluster.stop();
  recorder.stop();
}

async function snapshotOf(kube: Kube): Promise<Snapshot> {
  return toSnapshot((await collect(kube)).objects).snapshot;
}

/** Scales up each movable Deployment by one, which gives the same pod as a plan's surge move. */
async function surgeAll(api: Api, judge: Judge, recorder: Recorder): Promise<void> {
  const names = judge.movable('surge');
  const known = await waiting(api);
  await Promise.all(
    names.map(async (key) => {
      const path = `/apis/apps/v1/namespaces/${key.replace('/', '/deployments/')}`;
      const { spec } = await api.get<{ spec: { replicas: number } }>(path);
      await api.patch(path, { spec: { replicas: spec.replicas + 1 } });
    }),
  );
  for (const pod of await refusedSince(api, known, names.length))
    judge.compare(keyOf(pod), 'surge', passed(pod, recorder));
}

/** Deletes a pod first, and finally binds its successor to the same node. */
async function recreate(api: Api, key: string, judge: Judge, recorder: Recorder): Promise<void> {
  const old = (await podsOf(api)).find((pod) => keyOf(pod) === key && pod.spec.nodeName !== undefined);
  if (old === undefined) throw new Error(`${key} has no pod`);
  const { namespace, name } = old.metadata;
  const known = await waiting(api);
  await api.delete(`/api/v1/namespaces/${namespace}/pods/${name}`, { gracePeriodSeconds: 0 });
  // The ReplicaSet reacts to the deletion timestamp, so the scheduler may judge its first successor beside the old pod.
  const [first] = await refusedSince(api, known, 1);
  await api.delete(`/api/v1/namespaces/${namespace}/pods/${first.metadata.name}`, { gracePeriodSeconds: 0 });
  const [next] = await refusedSince(api, known, 1);
  judge.compare(key, 'recreate', passed(next, recorder), name);
  await bind(api, next, old.spec.nodeName);
}

async function waiting(api: Api): Promise<Pod[]> {
  return (await podsOf(api)).filter(({ spec }) => spec.nodeName === undefined);
}

async function refusedSince(api: Api, known: readonly Pod[], count: number): Promise<Pod[]> {
  const uids = new Set(known.map(({ metadata }) => metadata.uid));
  const pods = await refused(api, known.length + count);
  return pods.filter(({ metadata }) => !uids.has(metadata.uid));
}

function passed({ metadata }: Pod, recorder: Recorder): ReadonlySet<string> {
  return recorder.passed(metadata.uid ?? '');
}

/** Pods that the scheduler has tried to place. */
async function refused(api: Api, count: number): Promise<Pod[]> {
  let pods: Pod[] = [];
  const areThere = async () => {
    pods = (await waiting(api)).filter(({ status }) =>
      status?.conditions?.some(({ type, status }) => type === 'PodScheduled' && status === 'False'),
    );
    return pods.length === count;
  };
  await until(`${count} pods wait`, areThere, PATIENCE_S);
  return pods;
}

function keyOf({ metadata }: Pod): string {
  return `${metadata.namespace}/${metadata.labels?.[UNIT]}`;
}
