/** Runs under the roles that `install` and the chart ship, with the tokens of service accounts. */
import assert from 'node:assert/strict';
import { existsSync, readdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { parseAllDocuments } from 'yaml';
import type { Finding } from '../../../../client/doctor/finding.ts';
import { freePort } from '../../../../scripts/dev-server.ts';
import type { Snapshot } from '../../../../src/model/snapshot.ts';
import { checkOut } from '../../released/checkout.ts';
import { RELEASE_COMMITS } from '../../released/releases.ts';
import type { KubernetesObject, List } from '../api.ts';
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
const DB = { ...WEB, name: 'db', mode: 'recreate' } as const;
const SYSTEM = '/api/v1/namespaces/restow-system';
const VALUES = ['image.repository=restow', 'namespaces={default}', 'agent.replicas=0', 'sweeper.replicas=0'];
const ACTING = [
  'mode=automatic',
  ...['surplusFor=0s', 'interval=2s', 'reserve=none'].map((each) => `agent.config.policy.${each}`),
];

/** @param program the command that installs; by default today's */
async function installFor({ cluster, api }: Driver, program?: string[]): Promise<InCluster> {
  assertExit(await startClient(cluster.kubeconfig, INSTALL, undefined, program).ended, 0);
  await api.post('/api/v1/namespaces/restow-system/serviceaccounts', { metadata: { name: 'ann' } });
  return InCluster.as(cluster, 'ann');
}

/** kwok's pods run nothing, so the test runs the containers. */
function installChart({ cluster }: Driver, ...values: string[]): Promise<string> {
  return helm(
    cluster,
    'install',
    'restow',
    CHART,
    '--create-namespace',
    '--set',
    [...VALUES, ...values].join(),
  );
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
  await installChart(user, ...ACTING, 'agent.config.policy.allowRecreate=true');
  const { account } = await runContainer(cluster, 'restow-agent');
  await until('the run has ended', async () => /^Plan automatic applied/m.test(account.said));
  await user.assertOn('b,b');
  assert.deepEqual(await shielded(user), []);
  await assertNoneRefused(account);
}

async function assertLongOverlap(user: Driver): Promise<void> {
  await until('the replacement is Ready', async () => (await user.pods()).filter(isReady).length === 2);
  const readyAt = Date.now();
  await until('the original stops', async () => (await user.pods()).length === 1, 240);
  const overlapS = (Date.now() - readyAt) / 1000;
  // The polls may have seen the replacement late.
  assert.ok(overlapS > 175, `the original stopped after ${overlapS} s`);
}

async function awaitsBalancer(user: Driver): Promise<void> {
  await bringToLife(user.cluster, twoNodes(1), QUICK_PODS);
  await addBalancer(user);
  const ann = await installFor(user);
  assert.equal(await rightsFound(ann.kubeconfig), '');
  const { ended } = startClient(ann.kubeconfig, ['drain', 'a', '--yes']);
  await assertLongOverlap(user);
  assertExit(await ended, 0, /Waiting 180 seconds for the load balancer/);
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
  await bringToLife(cluster, { ...twoNodes(), workloads: [WEB, DB] }, QUICK_PODS);
  const ann = await installFor(user, [releasedProgram(cluster, '0.15')]);
  assert.equal(await rightsFound(ann.kubeconfig), '');
  assert.match(await rightsFound(cluster.kubeconfig), /restow-mover: .*list events.*install/s);
  assertExit(await startClient(ann.kubeconfig, ['drain', 'a', '--yes', '--allow-recreate']).ended, 0);
  await user.assertOn('b');
  await user.assertOn('b', 'db');
  await runClient(ann.kubeconfig, 'pause');
  await runClient(cluster.kubeconfig, ...INSTALL);
  assert.equal(await rightsFound(cluster.kubeconfig), '');
  await runClient(cluster.kubeconfig, 'uninstall', '--yes');
  for (const path of ['/apis/rbac.authorization.k8s.io/v1/clusterroles', `${SYSTEM}/configmaps`]) {
    const { items } = await user.api.get<List<KubernetesObject>>(path);
    assert.deepEqual(
      items.filter(({ metadata }) => metadata.name.startsWith('restow')),
      [],
    );
  }
}

/** The chart of 0.14 withholds the permission by default, and `--reuse-values` keeps that. */
async function awaitsUnseenBalancer(user: Driver): Promise<void> {
  const { cluster } = user;
  await bringToLife(cluster, twoNodes(1), QUICK_PODS);
  await addBalancer(user);
  const old = join(checkOut(RELEASE_COMMITS['0.14'], cluster.folder), 'charts/restow');
  await helm(
    cluster,
    'install',
    'restow',
    old,
    '--create-namespace',
    '--set',
    [...VALUES, ...ACTING, 'podEvents.enabled=true'].join(),
  );
  await helm(cluster, 'upgrade', 'restow', CHART, '--reuse-values');
  const { account } = await runContainer(cluster, 'restow-agent');
  await assertLongOverlap(user);
  assert.match(account.said, /Waiting 180 seconds .* no permission to list targetgroupbindings/);
}

async function liftsShields(user: Driver): Promise<void> {
  await bringToLife(user.cluster, twoNodes(1), { [FAULT.readyAfter]: '5s' });
  const ann = await installFor(user);
  const client = startClient(ann.kubeconfig, ['drain', 'a', '--yes']);
  await until('there is a copy', async () => (await user.pods()).length === 2);
  assert.deepEqual(await shielded(user), ['a', 'b']);
  client.process.kill('SIGINT');
  assertExit(await client.ended, 1, /autoscalers: a\. No sweeper runs/);
  assert.deepEqual(await shielded(user), ['a']);
  await runClient(ann.kubeconfig, 'resume');
  await user.assertOn('b');
  await assertNoneRefused(ann);
}

async function keepsUncheckedDatabase(user: Driver): Promise<void> {
  const { cluster } = user;
  await bringToLife(cluster, { ...twoNodes(), workloads: [DB] }, QUICK_PODS);
  const [before] = await user.pods('db');
  await installChart(
    user,
    ...ACTING,
    'agent.config.policy.allowRecreate=true',
    'agent.config.policy.adopt=false',
  );
  const { account } = await runContainer(cluster, 'restow-agent');
  await until('the agent has planned', async () =>
    /^(Policy|NothingToSave|NoRemover|Slot)/m.test(account.said),
  );
  assert.match(account.said, /restart needs the agent policy adopt: true/);
  assert.equal((await user.pods('db'))[0].metadata.uid, before.metadata.uid);
  await assertNoneRefused(account);
}

async function pausesAgent(user: Driver): Promise<void> {
  const { cluster, api } = user;
  await bringToLife(cluster, twoNodes(1), QUICK_PODS);
  const operator = ['kind=ServiceAccount', 'name=ann', 'namespace=restow-system'];
  await installChart(user, ...ACTING, ...operator.map((each) => `operators[0].${each}`));
  await api.post(`${SYSTEM}/serviceaccounts`, { metadata: { name: 'ann' } });
  const ann = await InCluster.as(cluster, 'ann');
  await runClient(ann.kubeconfig, 'pause');
  await helm(cluster, 'upgrade', 'restow', CHART, '--reuse-values');
  const { account } = await runContainer(cluster, 'restow-agent');
  await until('the agent holds', async () => /^Stopped: restow pause/m.test(account.said));
  await user.assertOn('a');
  await runClient(ann.kubeconfig, 'resume');
  await until('the run has ended', async () => /^Plan automatic applied/m.test(account.said));
  await user.assertOn('b');
  await assertNoneRefused(ann);
  await assertNoneRefused(account);
}

/** Runs `helm uninstall`, and stands in for the kubelet of its hook. @returns the output of both */
async function uninstallChart({ cluster, api }: Driver): Promise<string> {
  type HookPod = KubernetesObject & {
    spec: { serviceAccountName: string; containers: { args: string[] }[] };
    status: { phase: string };
  };
  const hooks = async (): Promise<HookPod[]> =>
    (await api.get<List<HookPod>>(`${SYSTEM}/pods`)).items.filter(({ status }) => status.phase === 'Running');
  const helmSaid = helm(cluster, 'uninstall', 'restow').catch((error: Error) => error.message);
  await until('the hook runs', async () => (await hooks()).length > 0);
  const [{ metadata, spec }] = await hooks();
  const account = await InCluster.as(cluster, spec.serviceAccountName);
  const { code, stderr } = await startClient(account.kubeconfig, spec.containers[0].args).ended;
  await assertNoneRefused(account);
  await api.patch(`${SYSTEM}/pods/${metadata.name}/status`, {
    status: { phase: code === 0 ? 'Succeeded' : 'Failed' },
  });
  return stderr + (await helmSaid);
}

async function refusesUninstall(user: Driver): Promise<void> {
  const { cluster, api } = user;
  await bringToLife(cluster, twoNodes(1), QUICK_PODS);
  await api.patch('/api/v1/nodes/b', { metadata: { labels: { 'kubernetes.io/os': 'linux' } } });
  await api.post('/api/v1/namespaces', {
    metadata: { name: 'restow-system', labels: { 'pod-security.kubernetes.io/enforce': 'restricted' } },
  });
  await installChart(user, 'mode=automatic');
  const file = join(cluster.folder, 'plan.json');
  await runClient(cluster.kubeconfig, 'plan', '--out', file, '--steps', 'none', ...NO_RESERVE);
  await runClient(cluster.kubeconfig, 'apply', file, '--yes', '--commit');
  assert.match(await uninstallChart(user), /restow abort.*restow-abort-any-run-before-uninstall/s);
  await api.get(`/apis/apps/v1/namespaces/restow-system/deployments/restow-agent`);
  // The guide's way to keep the release.
  await helm(cluster, 'rollback', 'restow', '1');
  await helm(cluster, 'upgrade', 'restow', CHART, '--reuse-values');
  await runClient(cluster.kubeconfig, 'abort');
  assert.match(await uninstallChart(user), /release "restow" uninstalled/);
  assert.deepEqual(
    [await user.marks(), (await api.get<List<object>>('/apis/batch/v1/jobs')).items],
    [[], []],
  );
}

/** No Job ends here, as under an image that cannot be pulled. */
async function removesFirstInstall(user: Driver): Promise<void> {
  const { cluster } = user;
  await installChart(user);
  assert.match(
    await helm(cluster, 'uninstall', 'restow', '--timeout', '20s'),
    /release "restow" uninstalled/,
  );
  await installChart(user, 'operators[0].kind=User', 'operators[0].name=ann');
  assert.match(await helm(cluster, 'get', 'hooks', 'restow'), /restow-abort-any-run-before-uninstall/);
}

async function listensOnLoopback(user: Driver): Promise<void> {
  await installChart(user);
  const account = await InCluster.as(user.cluster, 'restow-sweeper');
  for (const [env, isOpen] of [
    [{}, false],
    [{ KUBERNETES_SERVICE_HOST: '127.0.0.1' }, true],
  ] as const) {
    const port = await freePort();
    const agent = await account.start([], port, env);
    // Only a server on every interface answers at this second address of the machine.
    const isAnswered = await fetch(`http://127.0.0.2:${port}/healthz`).then(
      () => true,
      () => false,
    );
    await agent.stop();
    assert.equal(isAnswered, isOpen);
  }
}

/** The model of `test/suites/simulated` takes its roles from `install`. */
async function bindsAlike({ cluster }: Driver): Promise<void> {
  type Binding = KubernetesObject & { roleRef?: { name: string } };
  const bound = (text: string): string[] =>
    parseAllDocuments(text)
      .map((each): Binding | null => each.toJS())
      .flatMap((each) => (each?.roleRef ? `${each.metadata.name} ${each.metadata.namespace}` : []))
      .sort();
  const file = join(cluster.folder, 'agent.json');
  for (const [mode, adopt, hasKarpenter] of [
    ['report', false, false],
    ['automatic', false, false],
    ['automatic', true, true],
  ] as const) {
    const karpenter = hasKarpenter && { open: 'karpenter', emptied: 'karpenter' };
    writeFileSync(file, JSON.stringify({ mode, ...karpenter, policy: { namespaces: ['default'], adopt } }));
    const values = [
      ...VALUES,
      `mode=${mode}`,
      `agent.config.policy.adopt=${adopt}`,
      `karpenter.enabled=${hasKarpenter}`,
    ];
    assert.deepEqual(
      bound(await helm(cluster, 'template', 'restow', CHART, '--set', values.join())),
      bound(
        await runClient(cluster.kubeconfig, 'install', '--dry-run', '--image', 'restow', '--agent', file),
      ),
    );
  }
}

const CASES = {
  "apply keeps the only node in the zone of a failed node's volume": keepsNodeForVolume,
  'an agent restarts the pods of an Argo Rollout': restartsRollout,
  'a drain waits for the AWS load balancer of an Ingress': awaitsBalancer,
  'a sweeper for one namespace cleans up what it may': sweepsOneNamespace,
  'under the roles of 0.15, a drain finishes, and uninstall leaves nothing': worksUnderOldRoles,
  'an agent that may not see AWS load balancers waits as long as they need': awaitsUnseenBalancer,
  'Ctrl-C without a sweeper lifts the shields': liftsShields,
  'an agent without adopt restarts no database': keepsUncheckedDatabase,
  'an operator pauses the agent across an upgrade, and resumes it': pausesAgent,
  'helm uninstall refuses during a run': refusesUninstall,
  'a first install is removed without its image': removesFirstInstall,
  'the agent listens on every interface only in a pod': listensOnLoopback,
  'the chart and install bind the same roles': bindsAlike,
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
