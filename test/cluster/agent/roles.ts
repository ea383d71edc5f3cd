/** Runs under the roles that `install` and the chart ship, with the tokens of service accounts. */
import assert from 'node:assert/strict';
import { existsSync, readdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Finding } from '../../../client/doctor/finding.ts';
import type { Snapshot } from '../../../src/model/snapshot.ts';
import { releasedProgram } from '../busy/released-command.ts';
import { APPS, assertExit, Driver, twoNodes } from '../busy/scenario.ts';
import type { Cases } from '../cases.ts';
import { runClient, startClient } from '../client.ts';
import { failNode } from '../faults.ts';
import { isReady } from '../pods.ts';
import { NO_RESERVE } from '../runs/run.ts';
import { node } from '../runs/scenes.ts';
import { bringToLife, until } from '../scene.ts';
import { FAULT, QUICK_PODS } from '../stages.ts';
import { startCluster, WITHOUT_POLICIES } from '../start.ts';
import { CLAIM_TEMPLATES, provideVolumes } from '../volumes.ts';
import { CHART, helm, runContainer } from './chart.ts';
import { InCluster } from './in-cluster.ts';

const SERVICES = '/api/v1/namespaces/default/services';
const INSTALL = ['install', '--yes', '--service-account', 'restow-system/ann'];
const [WEB] = twoNodes(1).workloads;

/** @param program the command that installs; by default today's */
async function installFor({ cluster, api }: Driver, program?: string[]): Promise<InCluster> {
  assertExit(await startClient(cluster.kubeconfig, INSTALL, undefined, program).ended, 0);
  await api.post('/api/v1/namespaces/restow-system/serviceaccounts', { metadata: { name: 'ann' } });
  return InCluster.as(cluster, 'ann');
}

/** kwok's pods run nothing, so the test runs the containers. */
function installChart({ cluster }: Driver, ...values: string[]): Promise<string> {
  const all = [
    'image.repository=restow',
    'namespaces={default}',
    'agent.replicas=0',
    'sweeper.replicas=0',
    ...values,
  ];
  return helm(cluster, 'install', 'restow', CHART, '--create-namespace', '--set', all.join());
}

/** Serves a kind without its controller. @returns a function that creates an object named web */
async function define({ api }: Driver, group: string, version: string, kind: string) {
  const plural = `${kind.toLowerCase()}s`;
  const schema = { openAPIV3Schema: { type: 'object', 'x-kubernetes-preserve-unknown-fields': true } };
  await api.post('/apis/apiextensions.k8s.io/v1/customresourcedefinitions', {
    metadata: { name: `${plural}.${group}` },
    spec: {
      group,
      scope: 'Namespaced',
      names: { plural, kind },
      versions: [{ name: version, served: true, storage: true, schema }],
    },
  });
  const path = `/apis/${group}/${version}/namespaces/default/${plural}`;
  await until(`${plural} are served`, () => api.get(path).then(() => true));
  return (fields: object) =>
    api.post<{ metadata: { uid: string } }>(path, {
      apiVersion: `${group}/${version}`,
      kind,
      metadata: { name: 'web' },
      ...fields,
    });
}

/** An Ingress's load balancer sends to the pods of web. */
async function addBalancer(user: Driver): Promise<void> {
  const create = await define(user, 'elbv2.k8s.aws', 'v1beta1', 'TargetGroupBinding');
  await user.api.post(SERVICES, {
    metadata: { name: 'web' },
    spec: { selector: { app: 'web' }, ports: [{ port: 80 }] },
  });
  await create({ spec: { targetType: 'ip', serviceRef: { name: 'web', port: 80 } } });
}

async function assertNoneRefused(account: InCluster): Promise<void> {
  assert.deepEqual(
    (await account.misfits()).filter((line) => line.startsWith('forbidden')),
    [],
  );
}

async function shielded(user: Driver): Promise<string[]> {
  const nodes = await user.nodes();
  return nodes.flatMap(({ metadata }) =>
    metadata.annotations?.['karpenter.sh/do-not-disrupt'] ? metadata.name : [],
  );
}

/** The findings of `doctor` about permissions, one a line. */
async function rightsFound(kubeconfig: string): Promise<string> {
  const { findings }: { findings: Finding[] } = JSON.parse(
    await runClient(kubeconfig, 'doctor', '-o', 'json'),
  );
  return findings
    .filter(({ code }) => code === 'missing-rights' || code === 'outdated-roles')
    .map(({ objects, reason, remedy }) => `${objects}: ${reason}. ${remedy}`)
    .join('\n');
}

const zoned = (name: string, price: string, location: string) => ({ ...node(name, price), location });

/** The plan empties c and a. Both a and x have room for the database, but only a is in the zone of its volume. */
const ZONAL: Snapshot = {
  nodes: [
    zoned('c', '6', 'one'),
    zoned('a', '5', 'two'),
    zoned('d', '1', 'two'),
    { ...zoned('x', '1', 'one'), allocatable: { cpu: '16', memory: '16Gi' } },
  ],
  workloads: [
    { ...WEB, name: 'api', replicas: { c: 1 } },
    { ...WEB, name: 'cart', replicas: { a: 1 } },
    { name: 'db', requests: { cpu: '7800m' }, replicas: { d: 1 }, mode: 'recreate' },
    { ...WEB, name: 'log', replicas: { x: 1 } },
  ],
};

async function keepsNodeForVolume(user: Driver): Promise<void> {
  const { cluster, api } = user;
  await bringToLife(cluster, ZONAL, QUICK_PODS, (spec) => {
    if (spec['serviceName']) spec['volumeClaimTemplates'] = CLAIM_TEMPLATES;
  });
  const stopDriver = await provideVolumes(api);
  stopDriver();
  const ann = await installFor(user);
  const file = join(cluster.folder, 'plan.json');
  await runClient(ann.kubeconfig, 'plan', '--out', file, '--steps', 'none', ...NO_RESERVE);
  const command = `cd '${cluster.folder}'; touch "removed-$RESTOW_NODE"; until [ -e failed ]; do sleep 0.2; done`;
  const { ended } = startClient(ann.kubeconfig, ['apply', file, '--yes', '--emptied', command]);
  try {
    await until('c is being removed', async () => existsSync(join(cluster.folder, 'removed-c')));
    await failNode(api, 'd');
  } finally {
    writeFileSync(join(cluster.folder, 'failed'), '');
  }
  assertExit(await ended, 1, /a stays: pods on failed nodes \(d\) need its room/);
  assert.deepEqual(
    readdirSync(cluster.folder).filter((name) => name.startsWith('removed-')),
    ['removed-c'],
  );
  await api.delete('/api/v1/namespaces/default/pods/db-0', { gracePeriodSeconds: 0 });
  await until('the database runs on a', async () =>
    (await user.pods('db')).some((pod) => isReady(pod) && pod.spec.nodeName === 'a'),
  );
  await assertNoneRefused(ann);
}

async function restartsRollout(user: Driver): Promise<void> {
  const { cluster, api } = user;
  await bringToLife(cluster, { ...twoNodes(), workloads: [] });
  const labels = { app: 'web', 'rollouts-pod-template-hash': 'abc' };
  const containers = [{ name: 'main', image: 'web', resources: { requests: { cpu: '500m' } } }];
  const template = { metadata: { labels, annotations: QUICK_PODS }, spec: { containers } };
  const create = await define(user, 'argoproj.io', 'v1alpha1', 'Rollout');
  const { metadata } = await create({
    spec: { replicas: 2, template, strategy: { blueGreen: { activeService: 'web' } } },
    status: { phase: 'Healthy', stableRS: 'abc', currentPodHash: 'abc' },
  });
  await api.post(SERVICES, { metadata: { name: 'web' }, spec: { selector: labels, ports: [{ port: 80 }] } });
  const owner = {
    apiVersion: 'argoproj.io/v1alpha1',
    kind: 'Rollout',
    name: 'web',
    uid: metadata.uid,
    controller: true,
  };
  await user.onA(() =>
    api.post(`${APPS}/replicasets`, {
      metadata: { name: 'web-abc', ownerReferences: [owner] },
      spec: { replicas: 2, selector: { matchLabels: labels }, template },
    }),
  );
  const policy = ['surplusFor=0s', 'interval=2s', 'allowRecreate=true', 'adopt=false', 'reserve=none'];
  await installChart(user, 'mode=automatic', ...policy.map((each) => `agent.config.policy.${each}`));
  const { account } = await runContainer(cluster, 'restow-agent');
  await until('the run has ended', async () => /^Plan automatic applied/m.test(account.said));
  await user.assertOn('b,b');
  assert.deepEqual(await shielded(user), []);
  assert.match(
    account.said,
    /no permission to list events in default.*no permission to create pods in default.*Slot 1/s,
  );
  await assertNoneRefused(account);
}

async function awaitsBalancer(user: Driver): Promise<void> {
  await bringToLife(user.cluster, twoNodes(1), QUICK_PODS);
  await addBalancer(user);
  const ann = await installFor(user);
  assert.equal(await rightsFound(ann.kubeconfig), '');
  const { ended } = startClient(ann.kubeconfig, ['drain', 'a', '--yes']);
  await until('the replacement is Ready', async () => (await user.pods()).filter(isReady).length === 2);
  const readyAt = Date.now();
  await until('the original stops', async () => (await user.pods()).length === 1, 240);
  const overlapS = (Date.now() - readyAt) / 1000;
  assertExit(await ended, 0, /Waiting 180 seconds for the load balancer/);
  // The polls may have seen the replacement late.
  assert.ok(overlapS > 175, `the original stopped after ${overlapS} s`);
  await assertNoneRefused(ann);
}

async function sweepsOneNamespace(user: Driver): Promise<void> {
  const { cluster } = user;
  const scene = { ...twoNodes(), workloads: [WEB, { ...WEB, name: 'dns', namespace: 'other' }] };
  await bringToLife(cluster, scene, { [FAULT.readyAfter]: '10s' });
  await installChart(user, 'agent.enabled=true');
  const { account } = await runContainer(cluster, 'restow-sweeper');
  const client = startClient(cluster.kubeconfig, ['drain', 'a', '--yes']);
  const count = async (app: string) => (await user.pods(app)).length;
  await until('both have copies', async () => (await count('web')) + (await count('dns')) === 4);
  client.process.kill('SIGKILL');
  await client.ended;
  await user.ageLease(600);
  await until('the sweeper has cleaned up', async () => account.said.includes('Cleaned up'));
  await user.assertOn('a');
  assert.deepEqual([await count('dns'), await shielded(user)], [2, ['a']]);
  assert.match(
    await runClient(cluster.kubeconfig, 'status'),
    /the moves in other are not undone.*other\/dns-.*autoscalers: a\. The sweeper has left these shields/s,
  );
  await assertNoneRefused(account);
  await runClient(cluster.kubeconfig, 'abort');
  assert.deepEqual([await count('dns'), await shielded(user)], [1, []]);
}

async function worksUnderOldRoles(user: Driver): Promise<void> {
  const { cluster } = user;
  await bringToLife(
    cluster,
    { ...twoNodes(), workloads: [WEB, { ...WEB, name: 'db', mode: 'recreate' }] },
    QUICK_PODS,
  );
  const ann = await installFor(user, [releasedProgram(cluster, '0.14')]);
  assert.match(
    await rightsFound(ann.kubeconfig),
    /^ClusterRole restow-pod-events: No permission to list events in default.*$/,
  );
  await addBalancer(user);
  assert.match(
    await rightsFound(ann.kubeconfig),
    /list targetgroupbindings.elbv2.k8s.aws: .*`kubectl restow install` again/,
  );
  assert.match(
    await rightsFound(cluster.kubeconfig),
    /restow-mover: .*get replicasets.*restow-monitor: .*list persistentvolumeclaims.*install/s,
  );
  assertExit(
    await startClient(ann.kubeconfig, ['drain', 'a', '--yes', '--allow-recreate']).ended,
    0,
    /no permission to list targetgroupbindings.*no permission to list events.*Slot 1 of/s,
  );
  await user.assertOn('b');
  await user.assertOn('b', 'db');
  await runClient(cluster.kubeconfig, ...INSTALL);
  assert.equal(await rightsFound(cluster.kubeconfig), '');
  assert.doesNotMatch(await rightsFound(ann.kubeconfig), /targetgroupbindings/);
}

async function withholdsBalancers(user: Driver): Promise<void> {
  const { cluster } = user;
  await bringToLife(cluster, twoNodes(1), QUICK_PODS);
  await addBalancer(user);
  await installChart(user, 'mode=automatic');
  assert.equal(await rightsFound(cluster.kubeconfig), '');
  await helm(
    cluster,
    'upgrade',
    'restow',
    CHART,
    '--reuse-values',
    '--set',
    'awsLoadBalancers.enabled=false',
  );
  assert.match(
    await rightsFound(cluster.kubeconfig),
    /The agent has no permission to list targetgroupbindings/,
  );
}

const CASES = {
  "apply keeps the only node in the zone of a failed node's volume": keepsNodeForVolume,
  'an agent without adopt restarts the pods of an Argo Rollout': restartsRollout,
  'a drain waits for the AWS load balancer of an Ingress': awaitsBalancer,
  'a sweeper for one namespace cleans up what it may': sweepsOneNamespace,
  'under the roles of 0.14, a drain finishes and doctor names what is missing': worksUnderOldRoles,
  'the chart lets the agent see load balancers, unless its value is false': withholdsBalancers,
};

/** Each case installs other roles, so each gets its own control plane. */
export async function testRoles(cases: Cases): Promise<void> {
  for (const [name, play] of Object.entries(CASES))
    await cases.run(`shipped roles: ${name}`, async () => {
      const cluster = await startCluster(WITHOUT_POLICIES);
      await play(new Driver(cluster)).finally(() => cluster.stop());
      return [];
    });
}
