/** Pods, webhooks and load balancers take their time. */
import assert from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { parse } from 'yaml';
import { endRun } from '../../../../client/execute/end-run.ts';
import { execute, takeOverJournal } from '../../../../client/execute/executing.ts';
import { Run } from '../../../../client/execute/run.ts';
import { binary } from '../build/build.ts';
import { runClient } from '../client.ts';
import { until } from '../scene.ts';
import { FAULT } from '../stages.ts';
import { TIME_OUT, withWebhook } from '../webhook.ts';
import { failingPods, TWO_SOURCES } from './failed-starts.ts';
import { APPS, assertExit, DEFAULT_PODS, type Scenario, twoNodes } from './scenario.ts';

const [web] = twoNodes(1).workloads;
const EXCLUDED = 'node.kubernetes.io/exclude-from-external-load-balancers';

function slowToStop(seconds, ...apps) {
  return ({ template }, name) => {
    if (!apps.includes(name)) return;
    template.metadata.annotations = { ...template.metadata.annotations, [FAULT.goneAfter]: `${seconds}s` };
    template.spec.terminationGracePeriodSeconds = 3600;
  };
}

async function barePod(user, app, { annotations, ownerReferences }) {
  const spec = { nodeName: 'a', containers: [{ name: 'main', image: app }] };
  return (
    await user.api.post(DEFAULT_PODS, {
      metadata: { name: app, labels: { app }, annotations, ownerReferences },
      spec,
    })
  ).metadata;
}

export const SLOW_STEPS: readonly Scenario[] = [
  {
    name: "a slowly stopping pod does not use up a drain's time for moves",
    snapshot: TWO_SOURCES,
    customize: slowToStop(50, 'web', 'api'),
    async play(user) {
      await user.settle();
      const ended = await user.run(['drain', 'a', 'b', '--yes', '--evict-rest', '--timeout=100s']);
      assertExit(ended, 0, /Slot 2 of 2[\s\S]*Done: 2 moves\n/);
      assert.doesNotMatch(ended.stderr, /Evict/);
      assert.deepEqual(
        (await user.api.get(DEFAULT_PODS)).items.map(({ spec }) => spec.nodeName),
        ['x', 'x'],
      );
    },
  },
  {
    name: 'a webhook that times out leaves a drain the time to evict',
    snapshot: {
      ...twoNodes(),
      workloads: Array.from({ length: 8 }, (_, i) => ({
        ...web,
        name: `app${i}`,
        requests: { cpu: '100m' },
      })),
    },
    play: (user) =>
      withWebhook(
        user.cluster,
        [({ kind, dryRun }) => (kind.kind === 'Pod' && dryRun ? TIME_OUT : undefined)],
        async () => {
          const ended = await user.run(['drain', 'a', '--yes', '--evict-rest', '--timeout=2m']);
          assertExit(ended, 0, /the replacements of 8 pods were not checked/);
          assert.equal(ended.stderr.match(/Evicted /g)?.length, 8);
        },
      ),
  },
  {
    name: 'a node with a pod that finishes its work is not offered for removal',
    snapshot: TWO_SOURCES,
    customize: slowToStop(3000, 'api'),
    async play(user) {
      await user.api.patch(`${APPS}/deployments/api`, { spec: { replicas: 0 } });
      await user.plan();
      const ended = await user.apply();
      assertExit(ended, 0, /do not remove b yet: default.api-\S+ may run until \S+\n$/);
      assert.doesNotMatch(ended.stderr, /Empty before the run/);
    },
  },
  {
    name: "a pod that serves another's disk is not evicted while that one stops",
    async play(user) {
      const { name, uid } = await barePod(user, 'machine', { annotations: { [FAULT.goneAfter]: '8s' } });
      await barePod(user, 'disk', {
        ownerReferences: [{ apiVersion: 'v1', kind: 'Pod', name, uid, controller: true }],
      });
      const draining = user.run(['drain', 'a', '--yes', '--force']);
      await until('the disk goes', async () => (await user.pods('disk')).length === 0);
      await assert.rejects(user.api.get(`${DEFAULT_PODS}/machine`));
      const ended = await draining;
      assertExit(ended, 0, /Waiting for default.disk: default.machine may need it/);
    },
  },
  {
    name: 'a restarted pod stays beyond its timeout while its image is being pulled',
    snapshot: { ...twoNodes(), workloads: [{ ...web, mode: 'recreate' }] },
    async play(user) {
      await user.plan('--allow-recreate');
      assertExit(await user.apply(['--adopt', '--slots=0']), 1);
      const lines = [];
      const pull = async () => {
        await until('the pod has moved', async () => (await user.pods())[0]?.spec.nodeName === 'b');
        const [
          {
            metadata: { name, namespace, uid },
          },
        ] = await user.pods();
        await user.api.post('/api/v1/namespaces/default/events', {
          metadata: { name: uid },
          involvedObject: { kind: 'Pod', namespace, name, uid },
          reason: 'Pulling',
          lastTimestamp: new Date().toISOString(),
        });
        await sleep(25_000);
        await user.api.patch(`${DEFAULT_PODS}/${name}`, {
          metadata: { uid, annotations: { [FAULT.waiting]: null } },
        });
      };
      // A stated --ready-timeout would turn the Events off, so this run has a shorter default.
      const resume = () =>
        execute(
          { kubeconfig: user.cluster.kubeconfigOf('bed') },
          { say: (line) => lines.push(line) },
          takeOverJournal,
          async (_, context) => {
            await new Run({ ...context, patience: { ...context.patience, ready: 20_000 } }).carryOut();
            await endRun(context);
          },
        );
      await withWebhook(user.cluster, [failingPods(1, 'ContainerCreating')], async () => {
        const [code] = await Promise.all([resume(), pull()]);
        assert.equal(code, 0, lines.join('\n'));
      });
      await user.assertOn('b');
    },
  },
  {
    name: "a node is out of load balancers during the guide's removal script, and back in after a failure",
    async play(user) {
      const guide = readFileSync(join(import.meta.dirname, '../../../../docs/guides/apply.md'), 'utf8');
      const [, block] = /```sh\n(aws [^`]*)/.exec(guide) ?? [];
      await user.api.post('/api/v1/namespaces/default/services', {
        metadata: { name: 'web' },
        spec: { type: 'NodePort', selector: { app: 'web' }, ports: [{ port: 80 }] },
      });
      const [script, log] = ['remove-node.sh', 'removal.log'].map((name) => join(user.cluster.folder, name));
      // The cloud is a stand-in, which logs what it sees. The first removal fails.
      const standIns = `
        kubectl() { ${binary('kubectl')} --kubeconfig ${user.cluster.kubeconfigOf('restricted')} "$@"; }
        aws() { echo "aws $(kubectl get nodes -l ${EXCLUDED} -o name)" >>${log}; [ "$(grep -c aws ${log})" = 2 ]; }`;
      writeFileSync(script, [standIns, block].join('\n'));
      const label = async () => (await user.api.get('/api/v1/nodes/a')).metadata.labels[EXCLUDED];
      await user.plan();
      assertExit(await user.apply(['--emptied', `sh -e ${script}`]), 1);
      assert.equal(await label(), undefined);
      assertExit(await user.run(['resume', '--yes']), 0, /Removed: a/);
      assert.equal(await label(), 'true');
      assert.equal(readFileSync(log, 'utf8'), 'aws node/a\n'.repeat(2));
    },
  },
  {
    name: "health and removal commands talk to the run's context, and not to the current one",
    async play(user) {
      const { folder, kubeconfig } = user.cluster;
      const config = parse(readFileSync(kubeconfig, 'utf8'));
      const contexts = ['staging', 'production'].map((name) => ({ ...config.contexts[0], name }));
      const [both, plan, log] = ['both.kubeconfig', 'context-plan.json', 'contexts.log'].map((name) =>
        join(folder, name),
      );
      writeFileSync(both, JSON.stringify({ ...config, contexts, 'current-context': 'staging' }));
      const restow = (...args: string[]) => runClient(both, ...args, '--context', 'production');
      const kubectl = binary('kubectl');
      const note = (what: string) =>
        `${kubectl} get nodes && echo ${what} $(${kubectl} config current-context) >>${log}`;
      await restow('plan', '--out', plan, '--steps', 'none', '--reserve', 'none');
      await restow('apply', plan, '--yes', '--health', note('health'), '--emptied', note('removal'));
      assert.deepEqual(
        [...new Set(readFileSync(log, 'utf8').trim().split('\n'))],
        ['health production', 'removal production'],
      );
    },
  },
];
