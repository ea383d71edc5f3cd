import { readFileSync } from 'node:fs';
import { Context } from 'hono';
import { expect, test } from 'vitest';
import { stringify } from 'yaml';
import { planCommand } from '../../client/commands/plan.ts';
import { embedded } from '../../client/planner/embedded.ts';
import { requestReader } from '../../src/api/requests/reader.ts';
import { markdownReport } from '../../src/planning/report/markdown.ts';
import { createReport } from '../../src/planning/report/report.ts';
import { deployment, list, node, statefulSet } from '../kubernetes/objects.ts';
import { apart } from '../kubernetes/pod-specs.ts';

const cores = (cpu: number) => [{ name: 'main', resources: { requests: { cpu: `${cpu}` } } }];
const nodes = ['n1', 'n2'].map((name) =>
  node(
    name,
    {},
    {
      labels: { 'kubernetes.io/hostname': name, 'topology.kubernetes.io/zone': name },
      annotations: { 'restow.dev/price-per-hour': '1' },
    },
  ),
);
/** Each node has 2 of its 4 CPUs free. */
const CLUSTER = [
  ...nodes,
  ...deployment('web', ['n1', 'n1', 'n2']),
  ...statefulSet('db', ['n2'], { zones: ['n2'] }),
];

function manifest(name: string, replicas: number | undefined, spec: object, kind = 'Deployment', more = {}) {
  return {
    apiVersion: 'apps/v1',
    kind,
    metadata: { name },
    spec: { replicas, template: { metadata: { labels: { app: name } }, spec }, ...more },
  };
}

async function ask(manifests: object[] | string, options = {}, cluster = CLUSTER) {
  const form = new FormData();
  form.set('dump', JSON.stringify(list(cluster)));
  form.set('options', JSON.stringify(options));
  form.set(
    'add',
    typeof manifests === 'string'
      ? manifests
      : `${manifests.map((one) => `---\n# Source: chart\n${stringify(one)}`).join('')}---\n`,
  );
  const context = new Context(
    new Request('http://localhost?addNamespace=shop', { method: 'POST', body: form }),
  );
  const { request: valid, stated } = await requestReader({ strict: 'none' }).read(context, {} as never);
  const request = { snapshot: valid.snapshot, options: stated };
  return createReport(request, (each) => embedded.plan(each));
}

const openable = [
  { name: 'more', count: 5, pricePerHour: '0.5', allocatable: { cpu: 8, memory: '16Gi' }, labels: {} },
];

test.each([
  [2, 2, 'It fits as it is: the bill does not change'],
  [1, 3, 'It fits after 1 move, no downtime: the bill does not change'],
  [4, 2, 'It fits with 1 new node, 365 USD a month more'],
  [1, 9, 'It does not fit: no room for 1 of 1 pod'],
])('%i pods of %i cores', async (replicas, cpu, headline) => {
  const report = await ask(
    [{ kind: 'Service', metadata: { name: 'api' } }, manifest('api', replicas, { containers: cores(cpu) })],
    { openable },
  );
  expect(report).toMatchObject({ headline, nodesToRemove: [], next: { action: 'deploy' } });
  expect(markdownReport(report)).toContain(`## ${headline}`);
});

test('a workload that exists is replaced, and keeps its count if the manifest states none', async () => {
  const roomOf = async (replicas: number | undefined, cpu: number) =>
    (await ask([manifest('web', replicas, { containers: cores(cpu) })])).room;
  expect(await roomOf(undefined, 1)).toMatchObject({ verdict: 'fits', pods: 0 });
  expect(await roomOf(5, 1)).toMatchObject({ verdict: 'fits', pods: 2 });
  expect(await roomOf(undefined, 2)).toMatchObject({ verdict: 'fits', pods: 3 });
  expect(await roomOf(4, 2)).toMatchObject({ verdict: 'does-not-fit', podsLeft: 1 });
});

test('a replaced StatefulSet pod stays with its volume', async () => {
  const more = { volumeClaimTemplates: [{ metadata: { name: 'data' } }] };
  const { plan } = await ask([manifest('db', 2, { containers: cores(2) }, 'StatefulSet', more)]);
  expect(plan.room?.places.map(({ node: name }) => name).sort()).toEqual(['n1', 'n2']);
});

test('limits, LimitRanges, autoscalers and anti-affinity count', async () => {
  const left = async (...manifests: object[]) => (await ask(manifests)).room?.podsLeft;
  expect(
    await left(manifest('api', 3, { containers: [{ name: 'main', resources: { limits: { cpu: 2 } } }] })),
  ).toBe(1);
  const range = {
    kind: 'LimitRange',
    metadata: { name: 'all' },
    spec: { limits: [{ type: 'Container', defaultRequest: { cpu: 2 } }] },
  };
  expect(await left(range, manifest('api', 3, { containers: [{ name: 'main' }] }))).toBe(1);
  const scaleTargetRef = { kind: 'Deployment', name: 'api' };
  const hpa = {
    kind: 'HorizontalPodAutoscaler',
    metadata: { name: 'api' },
    spec: { minReplicas: 6, scaleTargetRef },
  };
  expect(await left(hpa, manifest('api', undefined, { containers: cores(1) }))).toBe(2);
  expect(
    await left(manifest('api', 3, { containers: cores(1), affinity: { podAntiAffinity: apart('api') } })),
  ).toBe(1);
});

test('a DaemonSet needs room on every node', async () => {
  const daemon = (cpu: number) => manifest('logs', undefined, { containers: cores(cpu) }, 'DaemonSet');
  expect((await ask([daemon(2)])).room).toMatchObject({ verdict: 'fits', pods: 2 });
  expect((await ask([daemon(3)])).room).toMatchObject({ verdict: 'does-not-fit', podsLeft: 1 });
});

test('what the answer rests on and cannot see is named', async () => {
  const volumes = [{ name: 'data', persistentVolumeClaim: { claimName: 'data' } }];
  const { warnings } = await ask([
    manifest('api', 1, { containers: cores(1), volumes, priorityClassName: 'gold' }),
    {
      apiVersion: 'postgresql.cnpg.io/v1',
      kind: 'Cluster',
      metadata: { name: 'db' },
      spec: { instances: 3 },
    },
  ]);
  expect(warnings.map(({ message }) => message).join('\n')).toMatch(
    /needs the claim data.*\n.*needs the PriorityClass gold.*\n.*Cluster shop\/db is not counted/,
  );
});

test('pods that wait for another scheduler are not called absent', async () => {
  const spec = { containers: cores(1), schedulerName: 'volcano' };
  const waiting = {
    apiVersion: 'v1',
    kind: 'Pod',
    metadata: { name: 'job', namespace: 'shop' },
    spec,
    status: { phase: 'Pending' },
  };
  const dump = JSON.stringify(list([...CLUSTER, waiting]));
  const { stdout } = await planCommand(['dump.json', '--make-room', '-o', 'report'], () => dump);
  expect(JSON.parse(stdout).headline).toContain('--unpin other-scheduler');
});

test.each([
  [
    [manifest('api', 1, { containers: cores(1), schedulerName: 'volcano' })],
    /cannot tell whether Deployment shop\/api fits/,
  ],
  [
    [
      {
        apiVersion: 'kubeflow.org/v1',
        kind: 'PyTorchJob',
        metadata: { name: 'train' },
        spec: { pytorchReplicaSpecs: { Worker: { template: { spec: { containers: cores(1) } } } } },
      },
    ],
    /cannot tell whether PyTorchJob shop\/train fits/,
  ],
  [[manifest('api', -1, { containers: cores(1) })], /not a whole number/],
  [[manifest('api', 1e9, { containers: cores(1) })], /more than 20000 pods/],
  ['replicaCount: 3\n', /needs "kind"/],
  ['', /no Kubernetes objects/],
])('manifests that allow no answer are refused: %#', async (manifests, message) => {
  await expect(ask(manifests)).rejects.toThrow(message);
});

test('the command exits with 1 unless the manifests fit as it is', async () => {
  const run = (...flags: string[]) =>
    planCommand(['examples/gpu/dump.json', '--add', 'examples/gpu/app.yaml', ...flags], (file) =>
      readFileSync(file, 'utf8'),
    );
  expect(await run('-o', 'markdown')).toMatchObject({
    exitCode: 1,
    stdout: expect.stringMatching(/^## It fits after 1 move/),
  });
  expect(await run('--out', 'plan.json')).toMatchObject({
    exitCode: 2,
    stderr: expect.stringContaining('--add conflicts with --out'),
  });
});
