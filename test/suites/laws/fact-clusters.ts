/** Dumps of 6 to 9 typed nodes, with a random choice of the features from which a conversion derives facts. */
import type { Random } from '../../generate/random.ts';
import { range } from '../../generate/zoned-regions.ts';
import { model } from '../../unit/kubernetes/devices/objects.ts';
import { controller, deployment, list, node, pod } from '../../unit/kubernetes/objects.ts';
import { FUTURE_PODS } from './clusters.ts';

type Json = Record<string, unknown>;

interface Machine {
  name: string;
  type?: string;
  region?: string;
  provider?: string;
  labels?: Json;
  taints?: Json[];
  conditions?: Json[];
}

const requesting = (cpu: string, rest: Json = {}) => ({
  containers: [{ name: 'main', resources: { requests: { cpu, memory: '1Gi' } }, ...rest }],
});

export function typedNode(machine: Machine): Json {
  const { name, type = 'm5.xlarge', region = 'eu-central-1', provider = 'aws:///i-' } = machine;
  const labels = {
    'kubernetes.io/hostname': name,
    'node.kubernetes.io/instance-type': type,
    'topology.kubernetes.io/region': region,
    'topology.kubernetes.io/zone': `${region}a`,
    ...machine.labels,
  };
  const conditions = [{ type: 'Ready', status: 'True' }, ...(machine.conditions ?? [])];
  return node(
    name,
    {},
    { labels, spec: { providerID: provider + name, taints: machine.taints }, status: { conditions } },
  );
}

export function app(name: string, hosts: readonly string[], spec: Json = {}): Json[] {
  return deployment(name, hosts, { spec: { ...requesting('500m'), ...spec } });
}

export function daemon(name: string, host: string, labels: Json = {}, container: Json = {}): Json[] {
  const spec = { ...requesting('50m', container), nodeSelector: { 'kubernetes.io/hostname': host } };
  return [
    {
      apiVersion: 'apps/v1',
      kind: 'DaemonSet',
      metadata: { name, namespace: 'shop' },
      spec: { template: { spec } },
    },
    pod(`${name}-0`, host, { labels, spec, metadata: controller('apps/v1', 'DaemonSet', name) }),
  ];
}

/** A Service whose load balancer sends only to the nodes with the label `edge`. */
export function edgeService(name: string, spec: Json = {}): Json {
  const annotations = { 'service.beta.kubernetes.io/aws-load-balancer-target-node-labels': 'edge=true' };
  return {
    apiVersion: 'v1',
    kind: 'Service',
    metadata: { name, namespace: 'shop', annotations },
    spec: { type: 'LoadBalancer', selector: { app: name }, ports: [{ port: 80 }], ...spec },
    status: { loadBalancer: { ingress: [{ hostname: 'balancer.example.com' }] } },
  };
}

export const API_SERVICE = {
  apiVersion: 'v1',
  kind: 'Service',
  metadata: { name: 'kubernetes', namespace: 'default' },
  spec: {},
};

interface Draft {
  readonly machines: Machine[];
  readonly objects: Json[];
  readonly settings: { emptyDirs?: string; unpin?: string[] };
}

const label = (machine: Machine, labels: Json) =>
  Object.assign(machine, { labels: { ...machine.labels, ...labels } });

const FEATURES: ((draft: Draft, draw: Random) => void)[] = [
  ({ machines, objects }, draw) => {
    for (const machine of machines.slice(0, 4)) label(machine, { edge: 'true' });
    objects.push(edgeService('web', draw.chance(0.5) ? { externalTrafficPolicy: 'Local' } : {}));
  },
  ({ machines }) => {
    for (const machine of machines.slice(-3))
      Object.assign(machine, { type: 'ccx33', region: 'fsn1', provider: 'hcloud://' });
  },
  ({ machines, objects }) => {
    machines.push({ name: 'far', region: 'us-east-1' });
    objects.push({ ...edgeService('api'), metadata: { name: 'api', namespace: 'shop' } });
  },
  ({ machines }) =>
    machines.push({ name: 'ci', taints: [{ key: 'dedicated', value: 'ci', effect: 'NoSchedule' }] }),
  ({ machines }) => {
    for (const machine of machines.slice(1, 4)) label(machine, { 'k8s.ovn.org/egress-assignable': '' });
  },
  ({ objects }) => objects.push(...daemon('backup', 'n2')),
  ({ objects }) => objects.push(...model('llm', 'n0:0')),
  ({ objects }) => objects.push(...daemon('osd', 'n1', { app: 'ceph-osd' })),
  ({ objects }) =>
    objects.push(...daemon('proxy', 'n3', {}, { ports: [{ containerPort: 80, hostPort: 80 }] })),
  ({ machines }) => {
    for (const [i, machine] of machines.entries())
      machine.conditions = [{ type: 'KernelDeadlock', status: i === 4 ? 'True' : 'False' }];
  },
  ({ machines, objects }) => {
    for (const machine of machines.slice(0, 2)) label(machine, { 'karpenter.sh/nodepool': 'main' });
    const spec = { limits: { cpu: '8' } };
    objects.push({ apiVersion: 'karpenter.sh/v1', kind: 'NodePool', metadata: { name: 'main' }, spec });
    objects.push(...deployment('karpenter', ['n5'], { labels: { 'app.kubernetes.io/name': 'karpenter' } }));
  },
  ({ objects }) =>
    objects.push(...app('cache', ['n0', 'n5'], { volumes: [{ name: 'cache', emptyDir: {} }] })),
  ({ objects }, draw) => objects.push(...FUTURE_PODS.sleeping('later', draw.pick([2, 8]), 2)),
  ({ objects }) =>
    objects.push({
      apiVersion: 'metrics.k8s.io/v1beta1',
      kind: 'PodMetrics',
      metadata: { name: 'web-0', namespace: 'shop' },
      containers: [{ name: 'main', usage: { cpu: '900m', memory: '2Gi' } }],
    }),
  ({ objects }) =>
    objects.push(pod('db-0', 'n0', { metadata: controller('apps/v1', 'StatefulSet', 'absent') })),
  ({ objects }) =>
    objects.push(...app('gateway', ['n1'], requesting('100m', { image: 'traefik:v3' })), {
      ...API_SERVICE,
      metadata: { name: 'cache', namespace: 'shop' },
      spec: { selector: { app: 'api' }, internalTrafficPolicy: 'Local' },
    }),
  ({ settings }, draw) =>
    Object.assign(
      settings,
      draw.pick([{ emptyDirs: 'stay' }, { unpin: ['node-broken', 'resized', 'tainted-pool'] }]),
    ),
];

export function drawFactCluster(draw: Random): { objects: Json; settings: Draft['settings'] } {
  const machines = range(draw.int(6, 8)).map((i): Machine => ({ name: `n${i}` }));
  const hosts = machines.map(({ name }) => name);
  const draft: Draft = {
    machines,
    objects: [...app('web', hosts), ...app('api', hosts.slice(2))],
    settings: {},
  };
  for (const feature of FEATURES) if (draw.chance(0.3)) feature(draft, draw);
  return { objects: list(machines.map(typedNode), draft.objects, API_SERVICE), settings: draft.settings };
}
