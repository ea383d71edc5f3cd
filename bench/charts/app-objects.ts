/** The Kubernetes objects of one application. */
import { ZONE } from '../../src/model/scheduling/pod-selection.ts';
import { type App, disruptionsAllowed } from './apps.ts';
import { podSpec, templateSpec } from './pod-spec.ts';
import type { Host } from './scheduler.ts';

export const EBS = 'ebs.csi.aws.com';
export const CREATED = '2026-08-01T08:00:00Z';
const STORAGE = { accessModes: ['ReadWriteOnce'], storageClassName: 'gp3' };
const CLAIM = { ...STORAGE, resources: { requests: { storage: '8Gi' } } };
const CRASHING = {
  name: 'main',
  ready: false,
  restartCount: 5000,
  state: { waiting: { reason: 'CrashLoopBackOff' } },
};
const STUCK = {
  type: 'Progressing',
  status: 'False',
  reason: 'ProgressDeadlineExceeded',
  lastTransitionTime: CREATED,
};

interface Item {
  apiVersion: string;
  kind: string;
  metadata: { name: string; uid: string; labels: object; [field: string]: unknown };
}

interface Parts {
  name?: string;
  owner?: Item | undefined;
  labels?: object | undefined;
  spec?: object;
  status?: object;
}

/** @param type the API version and the kind */
function itemOf(app: App, type: string, { name = app.name, owner, labels, ...body }: Parts = {}): Item {
  const [[apiVersion, kind], { namespace }] = [type.split(' '), app];
  const metadata = {
    name,
    namespace,
    uid: `${kind}-${namespace}-${name}`,
    generation: 1,
    labels: { app: app.name, ...labels },
  };
  const ownerReferences = owner && [
    {
      apiVersion: owner.apiVersion,
      kind: owner.kind,
      name: owner.metadata.name,
      uid: owner.metadata.uid,
      controller: true,
    },
  ];
  return { apiVersion, kind, metadata: { ...metadata, ...(owner && { ownerReferences }) }, ...body };
}

export function objectsOf(app: App, hosts: readonly Host[]): object[] {
  const type = app.kind === 'Job' ? 'batch/v1 Job' : app.operator;
  const unlisted = type ? itemOf(app, type) : undefined;
  const controllers = controllersOf(app, hosts.length, unlisted);
  const pods = hosts.flatMap((host, i) => {
    const isReady = i > 0 || !app.fault;
    const owner = controllers.at(isReady && app.fault === 'stuck-rollout' ? -2 : -1) ?? unlisted;
    const labels = app.kind === 'StatefulSet' ? { 'controller-revision-hash': 'r1' } : owner?.metadata.labels;
    const conditions = [{ type: 'Ready', status: isReady ? 'True' : 'False', lastTransitionTime: CREATED }];
    const status = {
      phase: 'Running',
      startTime: CREATED,
      conditions,
      ...(!isReady && { containerStatuses: [CRASHING] }),
    };
    const name = `${app.name}-${i}`;
    const pod = itemOf(app, 'v1 Pod', {
      name,
      owner,
      labels,
      spec: podSpec(app, host.name, `data-${name}`),
      status,
    });
    return [pod, ...(app.hasClaim ? volumeOf(app, name, host) : [])];
  });
  return [...controllers, ...pods, ...companionsOf(app)];
}

function templateOf(app: App, more?: object): object {
  const labels = { app: app.name, ...more };
  return { selector: { matchLabels: labels }, template: { metadata: { labels }, spec: templateSpec(app) } };
}

function statusOf(replicas: number, hasUnready = false): object {
  const ready = replicas - Number(hasUnready);
  return {
    observedGeneration: 1,
    replicas,
    updatedReplicas: replicas,
    readyReplicas: ready,
    availableReplicas: ready,
  };
}

/** The last one owns the newest pods. */
function controllersOf(app: App, replicas: number, owner?: Item): Item[] {
  if (app.kind === 'Deployment') return deploymentOf(app);
  if (app.kind === 'DaemonSet')
    return [
      itemOf(app, 'apps/v1 DaemonSet', {
        spec: templateOf(app),
        status: { desiredNumberScheduled: replicas, numberReady: replicas },
      }),
    ];
  if (app.kind !== 'StatefulSet') return [];
  const volumeClaimTemplates = app.hasClaim ? [{ metadata: { name: 'data' }, spec: CLAIM }] : [];
  const spec = { ...templateOf(app), replicas, serviceName: app.name, volumeClaimTemplates };
  const status = { ...statusOf(replicas), currentRevision: 'r1', updateRevision: 'r1' };
  return [itemOf(app, 'apps/v1 StatefulSet', { owner, spec, status })];
}

function deploymentOf(app: App): Item[] {
  const isStuck = app.fault === 'stuck-rollout';
  const wanted = app.replicas - Number(isStuck);
  const strategy = app.isRecreated
    ? { type: 'Recreate' }
    : { type: 'RollingUpdate', rollingUpdate: { maxSurge: '25%', maxUnavailable: '25%' } };
  const owner = itemOf(app, 'apps/v1 Deployment', {
    spec: { ...templateOf(app), replicas: wanted, strategy },
    status: {
      ...statusOf(app.replicas, app.fault !== undefined),
      ...(isStuck && { updatedReplicas: 1, conditions: [STUCK] }),
    },
  });
  const replicaSet = (hash: string, replicas: number, hasUnready: boolean): Item => {
    const labels = { 'pod-template-hash': hash };
    const [spec, status] = [{ ...templateOf(app, labels), replicas }, statusOf(replicas, hasUnready)];
    return itemOf(app, 'apps/v1 ReplicaSet', { name: `${app.name}-${hash}`, owner, labels, spec, status });
  };
  return [
    owner,
    replicaSet('r1', wanted, app.fault === 'crash-loop'),
    ...(isStuck ? [replicaSet('r2', 1, true)] : []),
  ];
}

function volumeOf(app: App, pod: string, { zone }: Host): object[] {
  const [name, volumeName, status] = [`data-${pod}`, `pv-${pod}`, { phase: 'Bound' }];
  const spec = {
    ...STORAGE,
    capacity: CLAIM.resources.requests,
    csi: { driver: EBS, volumeHandle: volumeName },
    claimRef: { namespace: app.namespace, name },
    nodeAffinity: {
      required: {
        nodeSelectorTerms: [{ matchExpressions: [{ key: ZONE, operator: 'In', values: [zone] }] }],
      },
    },
  };
  return [
    itemOf(app, 'v1 PersistentVolumeClaim', { name, spec: { ...CLAIM, volumeName }, status }),
    { apiVersion: 'v1', kind: 'PersistentVolume', metadata: { name: volumeName }, spec, status },
  ];
}

/** Its Service, disruption budget and HPA. */
function companionsOf(app: App): Item[] {
  const { name, kind, replicas, budget, maxReplicas } = app;
  const allowed = disruptionsAllowed(app);
  const target = { type: 'Utilization', averageUtilization: 80 };
  return [
    app.hasService &&
      itemOf(app, 'v1 Service', { spec: { selector: { app: name }, ports: [{ port: 8080 }] } }),
    budget &&
      itemOf(app, 'policy/v1 PodDisruptionBudget', {
        spec: { selector: { matchLabels: { app: name } }, ...budget },
        status: {
          observedGeneration: 1,
          expectedPods: replicas,
          currentHealthy: replicas,
          desiredHealthy: replicas - allowed,
          disruptionsAllowed: allowed,
        },
      }),
    maxReplicas &&
      itemOf(app, 'autoscaling/v2 HorizontalPodAutoscaler', {
        spec: {
          scaleTargetRef: { apiVersion: 'apps/v1', kind, name },
          minReplicas: replicas,
          maxReplicas,
          metrics: [{ type: 'Resource', resource: { name: 'cpu', target } }],
        },
        status: { currentReplicas: replicas, desiredReplicas: replicas },
      }),
  ].flatMap((item) => item || []);
}
