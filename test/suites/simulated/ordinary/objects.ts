/** The Kubernetes objects of the model's nodes and workloads. */
import type { Node, PodTemplateSpec } from 'kubernetes-types/core/v1';
import { controller } from '../../../unit/kubernetes/objects.ts';
import { type App, desiredHealthy } from './apps.ts';
import { SHORT_NAMES } from './names.ts';
import { type Host, TYPES } from './placement.ts';

export const NAMESPACE = 'shop';
export const HASH = 'pod-template-hash';
export const DELETION_COST = 'controller.kubernetes.io/pod-deletion-cost';
export const KARPENTER_POOL = 'default';
const [HOST, ZONE, TYPE] = [
  'kubernetes.io/hostname',
  'topology.kubernetes.io/zone',
  'node.kubernetes.io/instance-type',
];

export function nodeOf({ name, type, zone, pool }: Host): Node {
  const isKarpenters = pool === KARPENTER_POOL;
  const labels = {
    ...{ [HOST]: name, [ZONE]: zone, [TYPE]: type.name, 'topology.kubernetes.io/region': 'us-east-1' },
    ...{ 'kubernetes.io/os': 'linux', 'kubernetes.io/arch': 'amd64' },
    ...(isKarpenters
      ? {
          'karpenter.sh/nodepool': pool,
          'karpenter.sh/capacity-type': 'on-demand',
          'karpenter.sh/initialized': 'true',
        }
      : { 'eks.amazonaws.com/nodegroup': pool }),
  };
  const finalizers = isKarpenters ? ['karpenter.sh/termination'] : [];
  return {
    apiVersion: 'v1',
    kind: 'Node',
    metadata: { name, labels, annotations: {}, finalizers, creationTimestamp: new Date().toISOString() },
    spec: { providerID: `aws:///${zone}/${name}` },
    status: {
      capacity: {
        cpu: `${type.cores}`,
        memory: `${Math.floor(0.925 * 1024 * type.gib)}Mi`,
        pods: `${type.pods}`,
      },
      allocatable: { cpu: `${type.cpu}m`, memory: `${type.memory}Mi`, pods: `${type.pods}` },
      conditions: [{ type: 'Ready', status: 'True' }],
    },
  };
}

export const NODE_POOL = {
  apiVersion: 'karpenter.sh/v1',
  kind: 'NodePool',
  metadata: { name: KARPENTER_POOL },
  spec: {
    template: {
      spec: {
        nodeClassRef: { group: 'karpenter.k8s.aws', kind: 'EC2NodeClass', name: 'default' },
        requirements: [
          { key: TYPE, operator: 'In', values: TYPES.map(({ name }) => name) },
          { key: 'karpenter.sh/capacity-type', operator: 'In', values: ['on-demand'] },
        ],
      },
    },
  },
  status: { conditions: [{ type: 'Ready', status: 'True' }] },
};

export function nodePoolWith(budget: string): typeof NODE_POOL & { spec: { disruption: object } } {
  return { ...NODE_POOL, spec: { ...NODE_POOL.spec, disruption: { budgets: [{ nodes: budget }] } } };
}

export function hashLabelOf({ isRollout }: App): string {
  return isRollout ? `rollouts-${HASH}` : HASH;
}

export function hashOf({ name, names = SHORT_NAMES }: App, revision: number): string {
  return names.templateHash(name, revision);
}

export function templateOf(app: App, revision = app.revision): Required<PodTemplateSpec> {
  const { name, kind, spread } = app;
  const labelSelector = { matchLabels: { app: name } };
  const requests = { cpu: `${app.cpu}m`, memory: `${app.memory}Mi` };
  const apart = [{ weight: 100, podAffinityTerm: { topologyKey: HOST, labelSelector } }];
  const image = {
    image: `${app.registry ? `${app.registry}/` : ''}${name}:${revision}`,
    ...(app.pullsAlways && { imagePullPolicy: 'Always' }),
  };
  const hostPort = 1024 + (Number.parseInt(name, 36) % 60_000);
  const ports = app.apartBy === 'host-port' && { ports: [{ containerPort: 80, hostPort }] };
  const annotations = {
    'karpenter.sh/do-not-disrupt': 'true',
    'cluster-autoscaler.kubernetes.io/safe-to-evict': 'false',
  };
  return {
    metadata: {
      labels: { app: name, ...(kind === 'Deployment' && { [hashLabelOf(app)]: hashOf(app, revision) }) },
      ...(app.isProtected && { annotations }),
    },
    spec: {
      containers: [
        { name: 'main', ...image, resources: { requests }, ...ports, ...(app.env && { env: app.env }) },
      ],
      ...(app.stop && { terminationGracePeriodSeconds: app.stop.graceS }),
      ...(app.apartBy === 'anti-affinity' && {
        affinity: {
          podAntiAffinity: { requiredDuringSchedulingIgnoredDuringExecution: [apart[0].podAffinityTerm] },
        },
      }),
      ...(app.emptyDir && { volumes: [{ name: app.emptyDir, emptyDir: {} }] }),
      ...(app.hasScratch && { volumes: [{ name: 'tmp', emptyDir: {} }] }),
      ...(kind === 'DaemonSet' && { tolerations: [{ operator: 'Exists' }] }),
      ...(spread && {
        topologySpreadConstraints: [
          { maxSkew: 1, topologyKey: ZONE, whenUnsatisfiable: spread, labelSelector },
        ],
      }),
      ...(app.prefersOwnNode && {
        affinity: { podAntiAffinity: { preferredDuringSchedulingIgnoredDuringExecution: apart } },
      }),
    },
  };
}

/** The owner reference of a workload's pods. */
export function ownerOf(app: App): object {
  const { name, kind, revision, names = SHORT_NAMES } = app;
  const set = `${name}-${hashOf(app, revision)}`;
  if (kind === 'Pod') return {};
  if (kind === 'Deployment') return controller('apps/v1', 'ReplicaSet', set, names.uid(set));
  return controller(kind === 'Job' ? 'batch/v1' : 'apps/v1', kind, name, names.uid(name));
}

export interface Counts {
  readonly current: number;
  readonly old: number;
  readonly ready: number;
}

/** A workload's controller, with its ReplicaSet, disruption budget and HPA. */
export function controllersOf(
  app: App,
  { current, old, ready }: Counts,
): { kind: string; metadata: object }[] {
  const { name, namespace = NAMESPACE, kind, replicas, revision, names = SHORT_NAMES } = app;
  if (kind === 'Pod') return [];
  const metadata = { name, namespace, uid: names.uid(name), generation: 1 };
  const selector = { matchLabels: { app: name } };
  const template = templateOf(app);
  const status = {
    ...{ observedGeneration: 1, replicas: current + old, updatedReplicas: current },
    ...{ readyReplicas: ready, availableReplicas: ready, currentRevision: 'r1', updateRevision: 'r1' },
  };
  const annotations = { 'deployment.kubernetes.io/revision': `${revision}` };
  const set = `${name}-${hashOf(app, revision)}`;
  const own = {
    apiVersion: kind === 'Job' ? 'batch/v1' : 'apps/v1',
    kind,
    metadata: { ...metadata, annotations },
    spec: { replicas, selector, template },
    status,
  };
  const hash = hashOf(app, revision);
  const top = app.isRollout
    ? {
        apiVersion: 'argoproj.io/v1alpha1',
        kind: 'Rollout',
        metadata,
        spec: { ...own.spec, strategy: { blueGreen: { activeService: name } } },
        status: { phase: 'Healthy', stableRS: hash, currentPodHash: hash },
      }
    : own;
  return [
    top,
    app.isRollout && {
      apiVersion: 'v1',
      kind: 'Service',
      metadata: { name, namespace },
      spec: { selector: template.metadata.labels, ports: [{ port: 80 }] },
    },
    kind === 'Deployment' && {
      apiVersion: 'apps/v1',
      kind: 'ReplicaSet',
      metadata: {
        ...metadata,
        name: set,
        uid: names.uid(set),
        annotations,
        ...controller(top.apiVersion, top.kind, name, metadata.uid),
      },
      spec: {
        replicas: old > 0 ? current : replicas,
        template,
        selector: { matchLabels: template.metadata.labels },
      },
      status: { ...status, replicas: current },
    },
    app.hasBudget && {
      ...{
        apiVersion: 'policy/v1',
        kind: 'PodDisruptionBudget',
        metadata: { name, namespace },
        spec: {
          selector,
          ...(app.minAvailable ? { minAvailable: app.minAvailable } : { maxUnavailable: 1 }),
        },
      },
      status: {
        ...{
          observedGeneration: 1,
          expectedPods: replicas,
          currentHealthy: ready,
          desiredHealthy: desiredHealthy(app),
        },
        disruptionsAllowed: Math.max(0, ready - desiredHealthy(app)),
      },
    },
    app.hasHpa && {
      ...{
        apiVersion: 'autoscaling/v2',
        kind: 'HorizontalPodAutoscaler',
        metadata: { name, namespace },
      },
      spec: { maxReplicas: app.maxReplicas ?? 20, scaleTargetRef: { apiVersion: 'apps/v1', kind, name } },
    },
  ].filter((each) => typeof each === 'object');
}
