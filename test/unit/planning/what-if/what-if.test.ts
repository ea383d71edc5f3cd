import { readFileSync } from 'node:fs';
import { Context } from 'hono';
import { describe, expect, test } from 'vitest';
import { stringify } from 'yaml';
import { embedded } from '../../../../client/planner/embedded.ts';
import { requestReader } from '../../../../src/api/requests/reader.ts';
import { markdownReport } from '../../../../src/planning/report/markdown.ts';
import { createReport } from '../../../../src/planning/report/report.ts';
import { harness } from '../../client/commands/harness.ts';
import { planCommand } from '../../client/plan-command.ts';
import { machine, nodePool, requesting } from '../../kubernetes/machines.ts';
import { claimed, controller, deployment, list, node, pod, statefulSet } from '../../kubernetes/objects.ts';
import { apart } from '../../kubernetes/pod-specs.ts';

const { file, restow } = harness();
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

const reader = requestReader({ strict: 'none' });

async function ask(manifests: object[] | string, options = {}, cluster = CLUSTER, query = '') {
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
    new Request(`http://localhost?addNamespace=shop${query}`, { method: 'POST', body: form }),
  );
  const { request: valid, stated } = await reader.read(context, {} as never);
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
  ]);
  expect(warnings.map(({ message }) => message).join('\n')).toMatch(
    /needs the claim data.*\n.*needs the PriorityClass gold/,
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
  [
    [manifest('api', 1, { containers: [{ name: 'main', resources: { request: {} } }] })],
    /unknown field Container resources.request/,
  ],
  [[manifest('api', 1, { containers: cores(1), nodeName: 'n1' })], /its pods set nodeName/],
  [
    [{ apiVersion: 'apps/v1', kind: 'Deployment', metadata: { name: 'api' }, spec: { replicas: 4 } }],
    /has no containers/,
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

const roomOf = async (...args: Parameters<typeof ask>) => (await ask(...args)).room;
const notesOf = ({ warnings }: Awaited<ReturnType<typeof ask>>) =>
  warnings.map(({ message }) => message).join('\n');
const object = (apiVersion: string, kind: string, spec: object, metadata: object = {}) => ({
  ...{ apiVersion, kind, spec },
  metadata: { name: 'main', ...metadata },
});
const rolling = (maxUnavailable: number, maxSurge = 1) => ({
  strategy: { rollingUpdate: { maxUnavailable, maxSurge } },
});

describe('a rollout', () => {
  /** Each node has 1.5 CPUs free. */
  const tight = [...nodes, ...deployment('web', ['n1', 'n2'], requesting({ cpu: '2500m' }))];
  const web = (more = {}, cpu = 2.5) =>
    manifest('web', 2, { containers: [{ ...cores(cpu)[0], image: 'web:2' }] }, 'Deployment', more);

  test('needs room for its surge, even if only the image changes', async () => {
    const report = await ask([web()], {}, tight);
    expect(report.room?.verdict).toBe('does-not-fit');
    expect(notesOf(report)).toContain('its rollout stalls');
    expect(await roomOf([web()], { openable }, tight)).toMatchObject({
      verdict: 'with-nodes',
      monthlyChange: '365',
    });
  });

  test.each([[rolling(1)], [rolling(0, 0)], [{ strategy: { type: 'Recreate' } }]])(
    'needs none with %j',
    async (more) => {
      expect((await ask([web(more)], {}, tight)).headline).toBe('It fits as it is: the bill does not change');
    },
  );

  test('starts with a new annotation, but not without one', async () => {
    const same = manifest('web', 2, { containers: cores(2.5) });
    expect(await roomOf([same], {}, tight)).toMatchObject({ verdict: 'fits', pods: 0 });
    Object.assign(same.spec.template.metadata, { annotations: { 'checksum/config': 'b' } });
    expect(await roomOf([same], {}, tight)).toMatchObject({ verdict: 'does-not-fit' });
  });

  test('stalls on its own anti-affinity', async () => {
    const spec = { containers: cores(0.5), affinity: { podAntiAffinity: apart('web') } };
    const verdictOf = async (more: object) =>
      (await roomOf([manifest('web', 2, spec, 'Deployment', more)], {}, tight))?.verdict;
    expect(await verdictOf(rolling(0))).not.toBe('fits');
    expect(await verdictOf(rolling(1))).toBe('fits');
  });

  test('that fits only in some orders says so', async () => {
    const { headline, room } = await ask([
      manifest('small', 2, { containers: cores(1) }),
      manifest('large', 1, { containers: cores(2) }),
    ]);
    expect(room).toMatchObject({ verdict: 'fits', dependsOnOrder: true });
    expect(headline).toContain("depends on the scheduler's order");
  });
});

describe('a quota', () => {
  const quota = (hard: object, spec = {}) => object('v1', 'ResourceQuota', { hard, ...spec });
  const api = manifest('api', 3, { containers: cores(0.5) });

  test.each([
    [quota({ 'requests.cpu': '5500m' }), 0],
    [quota({ 'requests.cpu': '4500m' }), 2],
    [quota({ pods: 6 }), 1],
    [quota({ 'limits.cpu': 99 }), 3],
    [quota({ pods: 0 }, { scopes: ['BestEffort'] }), 0],
    [object('v1', 'LimitRange', { limits: [{ type: 'Container', min: { cpu: 1 } }] }), 3],
  ])('%j refuses %i pods', async (limit, refused) => {
    expect(await roomOf([limit, api])).toMatchObject({
      verdict: refused > 0 ? 'does-not-fit' : 'fits',
      podsLeft: refused,
    });
  });

  test('must hold the surge too', async () => {
    const web = (more: object) => manifest('web', 3, { containers: cores(0.5) }, 'Deployment', more);
    expect(notesOf(await ask([quota({ pods: 4 }), web(rolling(0))]))).toContain(
      'the surge of its rollout exceeds pods',
    );
    expect((await roomOf([quota({ pods: 4 }), web(rolling(1))]))?.verdict).toBe('fits');
  });

  test('makes the command exit with 1', async () => {
    const full = {
      ...quota({ pods: 4 }),
      metadata: { name: 'all', namespace: 'shop' },
      status: { used: { pods: '4' } },
    };
    const { code, out } = await restow(
      'plan',
      file(list(CLUSTER, full)),
      '--add',
      file(api),
      '--add-namespace',
      'shop',
    );
    expect([code, out.split('\n')[0]]).toEqual([1, 'It does not fit: the cluster would refuse 3 of 3 pods']);
  });
});

test('sidecars that running pods show count, unless a template refuses them', async () => {
  const spec = { containers: [...cores(0.5), { ...cores(0.5)[0], name: 'istio-proxy' }] };
  const mesh = {
    apiVersion: 'v1',
    kind: 'Namespace',
    metadata: { name: 'shop', labels: { 'istio-injection': 'enabled' } },
  };
  const cluster = [
    ...nodes,
    mesh,
    ...deployment('web', ['n1'], { spec, template: { containers: cores(0.5) } }),
  ];
  const left = async (added: object) => (await roomOf([added], {}, cluster))?.podsLeft;
  expect(await left(manifest('web', 9, { containers: cores(0.5) }))).toBe(1);
  const api = manifest('api', 9, { containers: cores(0.5) });
  expect(await left(api)).toBe(2);
  Object.assign(api.spec.template.metadata.labels, { 'sidecar.istio.io/inject': 'false' });
  expect(await left(api)).toBe(0);
});

test("autoscalers keep today's replicas, within their limits", async () => {
  const scaleTargetRef = { kind: 'Deployment', name: 'web' };
  const pods = async (...scalers: object[]) =>
    (await roomOf([manifest('web', 1, { containers: cores(0.5) }), ...scalers]))?.workloads?.[0].after.pods;
  expect(await pods()).toBe(1);
  expect(
    await pods(object('autoscaling/v2', 'HorizontalPodAutoscaler', { scaleTargetRef, maxReplicas: 9 })),
  ).toBe(3);
  expect(
    await pods(object('autoscaling/v2', 'HorizontalPodAutoscaler', { scaleTargetRef, maxReplicas: 2 })),
  ).toBe(2);
  expect(
    await pods(
      object('keda.sh/v1alpha1', 'ScaledObject', { scaleTargetRef: { name: 'web' }, minReplicaCount: 7 }),
    ),
  ).toBe(7);
});

test('the users of a ReadWriteOnce claim need one node', async () => {
  const volumes = [{ name: 'data', persistentVolumeClaim: { claimName: 'main' } }];
  const using = (mode: string, cpu: number) =>
    roomOf([
      object('v1', 'PersistentVolumeClaim', { accessModes: [mode] }),
      manifest('cms', 2, { containers: cores(cpu), volumes }),
    ]);
  expect(await using('ReadWriteMany', 2)).toMatchObject({ verdict: 'fits' });
  expect(await using('ReadWriteOnce', 2)).not.toMatchObject({ verdict: 'fits' });
  expect(await using('ReadWriteOnce', 1)).toMatchObject({ verdict: 'fits', dependsOnOrder: true });
  expect(await using('ReadWriteOncePod', 1)).toMatchObject({ verdict: 'does-not-fit' });
  expect(await roomOf([manifest('cms', 1, { containers: cores(1), volumes })])).toMatchObject({
    verdict: 'does-not-fit',
  });
  const bound = [...nodes, ...claimed('main', 'n1'), ...deployment('cms', ['n1'], { spec: { volumes } })];
  expect(await roomOf([manifest('cms', 1, { containers: cores(2), volumes })], {}, bound)).toMatchObject({
    dependsOnOrder: true,
  });
});

test.each([
  [{ 'helm.sh/hook': 'pre-install,pre-upgrade' }, 1],
  [{ 'argocd.argoproj.io/hook': 'PreSync' }, 1],
  [{ 'helm.sh/hook': 'pre-delete' }, 0],
  [{ 'helm.sh/hook': 'test' }, 0],
  [{ 'argocd.argoproj.io/hook': 'SyncFail' }, 0],
])('a hook with %j and a generated name adds %i pods', async (annotations, pods) => {
  const job = {
    ...manifest('', undefined, { containers: cores(1) }, 'Job'),
    metadata: { generateName: 'migrate-', annotations },
  };
  job.spec.template.metadata.labels.app = 'migrate';
  expect(await roomOf([job])).toMatchObject({ verdict: 'fits', pods });
});

test("Helm's note on a pulled chart is skipped, and a patch keeps the template", async () => {
  const patch = stringify({
    apiVersion: 'apps/v1',
    kind: 'Deployment',
    metadata: { name: 'web' },
    spec: { replicas: 9 },
  });
  expect(await roomOf(`Pulled: registry.example/app:1\nDigest: sha256:ab\n---\n${patch}`)).toMatchObject({
    pods: 4,
    podsLeft: 2,
  });
});

describe("an operator's resource", () => {
  const resources = { requests: { cpu: '2' } };
  const strimzi = (kind: string, spec: object, metadata = {}) =>
    object('kafka.strimzi.io/v1', kind, spec, metadata);

  test.each([
    [[object('postgresql.cnpg.io/v1', 'Cluster', { instances: 3, resources })]],
    [[object('monitoring.coreos.com/v1', 'Prometheus', { shards: 3, resources })]],
    [[strimzi('Kafka', { kafka: { replicas: 2, resources }, zookeeper: { replicas: 1, resources } })]],
    [
      [
        strimzi('Kafka', { kafka: { resources } }),
        strimzi('KafkaNodePool', { replicas: 3 }, { labels: { 'strimzi.io/cluster': 'main' } }),
      ],
    ],
  ])('has its pods counted: %#', async (manifests) => {
    expect(await roomOf(manifests)).toMatchObject({ pods: 2, podsLeft: 1 });
  });

  test('keeps the pods that already run', async () => {
    const labels = { 'cnpg.io/cluster': 'main', 'cnpg.io/podRole': 'instance' };
    const cluster = [...nodes, pod('main-1', 'n1', { labels, ...requesting(resources.requests) })];
    expect(
      await roomOf([object('postgresql.cnpg.io/v1', 'Cluster', { instances: 2, resources })], {}, cluster),
    ).toMatchObject({ pods: 1 });
  });

  test('passes if it starts no pod', async () => {
    const { headline } = await ask([
      object('monitoring.coreos.com/v1', 'ServiceMonitor', { endpoints: [{ port: 'http' }] }),
      object('cert-manager.io/v1', 'Certificate', { secretName: 'tls', privateKey: { size: 2048 } }),
      strimzi('KafkaTopic', { replicas: 3 }),
    ]);
    expect(headline).toBe('It fits as it is: the bill does not change');
  });

  test('allows no verdict if it is unknown, unless that is accepted', async () => {
    const search = [object('elasticsearch.k8s.elastic.co/v1', 'Elasticsearch', { nodeSets: [{ count: 3 }] })];
    await expect(ask(search)).rejects.toThrow(
      /cannot tell whether Elasticsearch shop\/main fits.*--accept-uncounted/,
    );
    expect((await ask(search, {}, CLUSTER, '&acceptUncounted=true')).headline).toMatch(
      /^It fits.*not counted: Elasticsearch shop\/main$/,
    );
  });
});

describe('new nodes', () => {
  const cloud = [machine('n1', 'm5.xlarge'), ...deployment('web', ['n1'], requesting({ cpu: '3' }))];
  const typesOf = ({ nodes: all }: Awaited<ReturnType<typeof ask>>) =>
    all.filter(({ outcome }) => outcome === 'added').map(({ instanceType }) => instanceType);
  const gpu = manifest('llm', 1, {
    containers: [{ name: 'main', resources: { limits: { cpu: 6, 'nvidia.com/gpu': 1 } } }],
  });

  test.each([
    [1, 30],
    [60, 1],
  ])('are offered for %i pods of %i cores', async (replicas, cpu) => {
    const report = await ask(
      [manifest('api', replicas, { containers: cores(cpu) })],
      { workLimit: 100_000 },
      cloud,
    );
    expect(report.room).toMatchObject({ verdict: 'with-nodes', pods: replicas });
    expect(report.facts[0]).toMatch(/among the existing nodes and \d+ offered types/);
  });

  test('have GPUs where a group has them or a NodePool allows them', async () => {
    const withGpu = [
      ...cloud,
      machine('g1', 'g4dn.xlarge', { 'eks.amazonaws.com/nodegroup': 'gpu' }, { 'nvidia.com/gpu': 1 }),
    ];
    expect(typesOf(await ask([gpu], {}, withGpu))).toEqual(['g4dn.2xlarge']);
    expect(typesOf(await ask([gpu], {}, [...cloud, nodePool()]))).toEqual([expect.stringMatching(/^g/)]);
    expect((await roomOf([gpu], {}, cloud))?.verdict).toBe('does-not-fit');
  });

  test('run the new DaemonSets too', async () => {
    const api = manifest('api', 1, { containers: cores(3.5) });
    const daemon = manifest('logs', undefined, { containers: cores(0.8) }, 'DaemonSet');
    const noMoves = { maxMoves: 0 };
    expect(typesOf(await ask([api], noMoves, cloud))).toEqual([expect.stringMatching(/\.xlarge$/)]);
    expect(typesOf(await ask([api, daemon], noMoves, cloud))).toEqual([expect.stringMatching(/\.2xlarge$/)]);
  });
});

test('the Markdown has a row for each workload, and new nodes show their pods', async () => {
  const report = await ask([manifest('web', 4, { containers: cores(2) })], { openable });
  expect(markdownReport(report)).toContain(
    '| `Deployment shop/web` | 3 → 4 | 1 → 2 | 0 | 547.50 → 1,460.00 |',
  );
  expect(report.nodes.find(({ outcome }) => outcome === 'added')?.pods).not.toEqual([]);
});

test("estimates say that they lack EKS Auto Mode's fee", async () => {
  const cluster = [
    machine('n1', 'm5.xlarge', { 'eks.amazonaws.com/compute-type': 'auto' }),
    ...deployment('web', ['n1']),
  ];
  expect(notesOf(await ask([manifest('api', 1, { containers: cores(1) })], {}, cluster))).toContain(
    'EKS Auto Mode adds',
  );
});

test.each([
  ['DaemonSet', {}, 0],
  ['StatefulSet', {}, 0],
  ['Deployment', { strategy: { type: 'Recreate' } }, 0],
  ['Deployment', {}, 1],
])('an added %s with %j needs room for %i rollouts', async (kind, more, after) => {
  const containers = [{ name: 'main', ports: [{ containerPort: 80, hostPort: 80 }] }];
  const { resilience } = await ask([manifest('api', 2, { containers }, kind, more)]);
  expect(resilience.rollouts).toMatchObject({ before: 0, after });
  if (kind === 'DaemonSet') expect(resilience.nodeLoss.after).toBe(resilience.nodeLoss.before);
});

test('a pending Job needs no room for a rollout', async () => {
  const job = pod('report-0', undefined, {
    metadata: controller('batch/v1', 'Job', 'report'),
    spec: { containers: cores(2.5) },
    status: { phase: 'Pending', conditions: [] },
  });
  const dump = file(list([...nodes, ...deployment('web', ['n1', 'n2', 'n2']), job]));
  const { out } = await restow('plan', dump, '--steps', 'none', '-o', 'report');
  expect(JSON.parse(out).resilience.rollouts).toMatchObject({ before: 0, after: 0 });
});
