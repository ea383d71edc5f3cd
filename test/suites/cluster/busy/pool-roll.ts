/** A pool of twelve nodes rolls onto a new one, by `restow drain` and by `kubectl drain`. */
import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { setTimeout as sleep } from 'node:timers/promises';
import type { Snapshot } from '../../../../src/model/snapshot.ts';
import type { List } from '../api.ts';
import { binary } from '../build/build.ts';
import { judge } from '../judge/judge.ts';
import { record } from '../judge/recording.ts';
import { isReady, type Pod } from '../pods.ts';
import { node } from '../runs/scenes.ts';
import { until } from '../scene.ts';
import { FAULT } from '../stages.ts';
import { APPS, assertExit, DEFAULT_PODS, type Driver, type Scenario } from './scenario.ts';

const SIZE = 12;
const REPLICAS = { db: 3, dns: 2, ingress: 2, metrics: 1, certificates: 1, login: 1, api: 6, web: 8 };
const APP_OF_POD = Object.entries(REPLICAS).flatMap(([name, count]) => Array<string>(count).fill(name));
const POOLS: Snapshot = {
  nodes: ['old', 'new'].flatMap((pool) =>
    Array.from({ length: SIZE }, (_, i) => ({
      ...node(`${pool}-${i}`, '1'),
      location: `zone-${i % 3}`,
      labels: { pool },
    })),
  ),
  workloads: Object.keys(REPLICAS).map((name) => ({
    name,
    requests: { cpu: '500m', memory: '128Mi' },
    replicas: APP_OF_POD.flatMap((app, i) => (app === name ? { node: `old-${i % SIZE}` } : [])),
    ...(name === 'db' && { mode: 'recreate' as const }),
  })),
  disruptionBudgets: [
    ...['db', 'dns', 'api'].map((name) => ({ name, workloads: [name], maxUnavailable: 1 })),
    ...['ingress', 'login'].map((name) => ({ name, workloads: [name], minAvailable: 1 })),
  ],
};
const SCENE: Pick<Scenario, 'snapshot' | 'customize'> = {
  snapshot: POOLS,
  customize(spec) {
    spec.template.metadata.annotations[FAULT.readyAfter] = '5s';
    if (spec['strategy']) spec['strategy'] = {};
  },
};
const DRAIN = ['drain', '-l', 'pool=old', '--restarts', 'replicated', '--yes'];

/** Adds a DaemonSet, and prints what the work does to the workloads. @returns the pods that it has started, and left */
async function measured(
  user: Driver,
  work: () => Promise<void>,
): Promise<{ started: number; left: string[] }> {
  const labels = { app: 'logs' };
  const template = { metadata: { labels }, spec: { containers: [{ name: 'main', image: 'logs' }] } };
  await user.api.post(`${APPS}/daemonsets`, {
    metadata: { name: 'logs' },
    spec: { selector: { matchLabels: labels }, template },
  });
  await until('the daemons run', async () => (await user.pods('logs')).filter(isReady).length === 2 * SIZE);
  const seen = new Set<string | undefined>();
  const seconds = { run: 0, deploymentsShort: 0, deploymentsDown: 0, databaseShort: 0 };
  let [isDone, pods]: [boolean, Pod[]] = [false, []];
  const working = work().then(() => user.settle());
  void Promise.allSettled([working]).then(() => (isDone = true));
  for (let last = Date.now(); !isDone; await sleep(500)) {
    pods = (await user.api.get<List<Pod>>(`${DEFAULT_PODS}?labelSelector=app!%3Dlogs`)).items.filter(
      ({ metadata }) => !metadata.deletionTimestamp,
    );
    const passed = (Date.now() - last) / 1000;
    last = Date.now();
    seconds.run += passed;
    for (const { metadata } of pods) seen.add(metadata.uid);
    for (const [app, wanted] of Object.entries(REPLICAS)) {
      const ready = pods.filter((pod) => isReady(pod) && pod.metadata.labels?.['app'] === app).length;
      if (ready < wanted) seconds[app === 'db' ? 'databaseShort' : 'deploymentsShort'] += passed;
      if (ready === 0) seconds.deploymentsDown += passed;
    }
  }
  await user.api.delete(`${APPS}/daemonsets/logs`);
  await working;
  const left = pods.flatMap(
    ({ spec, metadata }) => (spec.nodeName?.startsWith('old') && metadata.labels?.['app']) || [],
  );
  const result = { started: seen.size - APP_OF_POD.length, left };
  console.log(
    `       ${JSON.stringify({ ...result, seconds }, (_, value) => (typeof value === 'number' ? Math.round(value) : value))}`,
  );
  return result;
}

async function assertRolls(user: Driver, work: () => Promise<void>): Promise<void> {
  const stopRecording = await record(user.api);
  assert.deepEqual(await measured(user, work), { started: APP_OF_POD.length, left: [] });
  const faults = judge(await stopRecording(), { slots: [], end: 'anywhere', downtime: { 'default/db': 1 } });
  assert.deepEqual(
    [faults, (await user.cordoned()).length, (await user.nodes()).length],
    [[], SIZE, 2 * SIZE],
  );
}

export const POOL_ROLL: readonly Scenario[] = [
  {
    name: 'restow drain moves each pod of a pool once, although it is killed and run again',
    ...SCENE,
    play: (user) =>
      assertRolls(user, async () => {
        const hurried = [...DRAIN, '--member-wait', '0s', '--nodes-per-slot', '4'];
        await user.run(
          hurried,
          user.onceArrived((kill) => kill()),
        );
        assertExit(await user.run([...hurried, '--take-over']), 0, /Emptied: 12 of 12 nodes/);
      }),
  },
  {
    name: 'restow drain rolls a pool with its defaults',
    ...SCENE,
    isSlow: true,
    play: (user) => assertRolls(user, async () => assertExit(await user.run(DRAIN), 0)),
  },
  {
    name: 'kubectl drain cannot move the single replica that has a budget',
    ...SCENE,
    isSlow: true,
    async play(user) {
      // With a selector, kubectl cordons the whole pool first.
      const args = [
        '--kubeconfig',
        user.cluster.kubeconfig,
        'drain',
        '-l',
        'pool=old',
        '--ignore-daemonsets',
        '--timeout=30s',
      ];
      const { left } = await measured(
        user,
        () => new Promise((resolve) => execFile(binary('kubectl'), args, () => resolve())),
      );
      assert.deepEqual(left, ['login']);
    },
  },
];
