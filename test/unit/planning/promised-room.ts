/** Small clusters whose reports once promised too much. The command is tested with all, and the service with some. */
import { expect } from 'vitest';
import type { Report } from '../../../src/planning/report/format.ts';
import { controller, deployment, list, node, pod, statefulSet } from '../kubernetes/objects.ts';

export const ZONE = 'topology.kubernetes.io/zone';
const REQUIRED = 'requiredDuringSchedulingIgnoredDuringExecution';
const PRICE = 'restow.dev/price-per-hour';

/** `w1` is in the zone `w`, and `wa1` in the zone `wa` of the region `w`. */
export const nodes = (
  names: string,
  { price = '1', labels = {}, ...more }: { price?: string } & NonNullable<Parameters<typeof node>[2]> = {},
) =>
  names
    .split(' ')
    .map((name) =>
      node(
        name,
        { cpu: '4', memory: '8Gi' },
        { ...more, labels: { [ZONE]: name.slice(0, -1), region: name[0], [PRICE]: price, ...labels } },
      ),
    );
const sized = (cpu: string, more = {}) => ({
  containers: [{ name: 'main', resources: { requests: { cpu } }, ...more }],
});
export const app = (name: string, hosts: string, cpu = '1', spec = {}, annotations = {}) =>
  deployment(name, hosts.split(' ').filter(Boolean), { spec: { ...sized(cpu), ...spec }, annotations });
const object = (apiVersion: string, kind: string, name: string, rest: object) => ({
  apiVersion,
  kind,
  metadata: { name, namespace: 'shop' },
  ...rest,
});
const hpa = (name: string, maxReplicas: number) =>
  object('autoscaling/v2', 'HorizontalPodAutoscaler', name, {
    spec: { scaleTargetRef: { apiVersion: 'apps/v1', kind: 'Deployment', name }, maxReplicas },
  });
export const uses = (name: string, memory: string) =>
  object('metrics.k8s.io/v1beta1', 'PodMetrics', name, {
    containers: [{ name: 'main', usage: { cpu: '1m', memory } }],
  });
export const daemon = (name: string, hosts: string, spec = {}) =>
  hosts.split(' ').map((host) =>
    pod(`${name}-${host}`, host, {
      metadata: controller('apps/v1', 'DaemonSet', name),
      spec: { ...sized('10m'), ...spec },
    }),
  );
export const writer = (hosts: string, readOnly = false, annotations = {}) =>
  app(
    'db',
    hosts,
    '1',
    {
      ...sized('1', { volumeMounts: [{ name: 'data', mountPath: '/d', readOnly }] }),
      volumes: [{ name: 'data', nfs: { server: 'nas', path: '/' } }],
    },
    annotations,
  );

const among = (key: string, ...values: string[]) => ({ key, operator: 'In', values });
const hold = (mark: string, zones: string[]) => ({
  matchExpressions: [{ key: `restow.dev/${mark}`, operator: 'DoesNotExist' }, among(ZONE, ...zones)],
});
export const heldIn = (...zones: string[]) => ({
  affinity: { nodeAffinity: { [REQUIRED]: { nodeSelectorTerms: [hold('hold', zones)] } } },
});
export const preferring = (zone: string, own = {}) => ({
  affinity: {
    nodeAffinity: {
      ...own,
      preferredDuringSchedulingIgnoredDuringExecution: [
        { weight: 100, preference: hold('preferred-hold', [zone]) },
      ],
    },
  },
});
const ZONES = ['wa', 'wb', 'wc', 'na'];
export const latency = {
  pairs: ZONES.flatMap((from, i) =>
    ZONES.slice(i + 1).map((to) => ({ from, to, microseconds: from[0] === to[0] ? 700 : 25_000 })),
  ),
};
export const limit = (from: string, to: string, maxLatencyMicroseconds = 5000) => ({
  from: `shop/${from}`,
  to: `shop/${to}`,
  maxLatencyMicroseconds,
});
const limited = { latency, calls: [limit('web', 'api')] };
const chatty = {
  network: { latency, calls: [{ from: 'shop/web', to: 'shop/api', stress: 1e7 }] },
  prices: {
    trafficPrices: ZONES.flatMap((from) =>
      ZONES.filter((to) => to !== from).map((to) => ({ from, to, pricePerGB: 0.1 })),
    ),
  },
};
/** These two nodes stay, and have room for every other pod. */
export const north = [
  ...nodes('na1 na2'),
  ...app('batch', 'na1 na2', '100m', { nodeSelector: { region: 'n' } }),
];
export const regions = (spec = {}) => [
  ...north,
  ...nodes('wa1 wb1 wc1', { price: '0.5' }),
  ...app('web', 'wa1', '1', spec),
  ...app('api', 'wa1', '1', { nodeSelector: { region: 'w' } }),
];
const TAINTS = [{ key: 'dedicated', value: 'ci', effect: 'NoSchedule' }];
const APPS = 'w1 w2 w3 w4';

const risk = ({ risks }: Report, code: string) => risks?.find((each) => each.code === code)?.message;

interface Case {
  readonly objects: ReturnType<typeof list>;
  readonly network?: object;
  readonly prices?: object;
  readonly manifests?: ReturnType<typeof list>;
  readonly holdLocations?: true;
  readonly reserve?: string;
  /** Whether the report needs its further searches. */
  readonly isWhole?: true;
  verify(report: Report): void;
}

const added = list(['web', 'api'].map((name) => app(name, 'x x', '100m')[0]));

export const PROMISED_ROOM: Record<string, Case> = {
  'a required hold covers its region, which keeps room for a lost node': {
    objects: list(regions(), app('cart', 'wb1 wc1', '1500m')),
    network: { latency, calls: [limit('web', 'api'), limit('cart', 'api')] },
    holdLocations: true,
    verify({ plan, resilience, nodesToRemove }) {
      const wide = { locations: ['wa', 'wb', 'wc'], strength: 'required' };
      expect(plan.holds).toMatchObject({ workloads: [wide, wide], unprotected: [] });
      // Five cores do not fit on one node.
      expect([nodesToRemove, resilience.nodeLoss.after]).toEqual([[], 0]);
    },
  },
  'a split between two zones does not last, and no hold is advised for it': {
    objects: list(
      nodes('wa1 wb1 wc1'),
      ...['web', 'api'].map((name) => app(name, 'wa1 wa1 wa1 wb1 wc1', '100m')),
    ),
    ...chatty,
    verify(report) {
      // Of 5,256 USD, 56 % cross zones today, 32 % with the pods at 4:1, and 50 % once they are spread.
      expect(report.gathering).toMatchObject({ monthlySaving: '1261.44', lastingSaving: '315.36' });
      expect(risk(report, 'rollout-undoes')).toMatch(/a month of traffic\.$/);
    },
  },
  'existing holds are priced, and not asked for again': {
    reserve: 'no-zone-loss',
    objects: list(
      north,
      nodes('wa1 wa2'),
      ...['web', 'api'].map((name) => app(name, 'wa1', '1', heldIn('wa'))),
    ),
    network: limited,
    holdLocations: true,
    isWhole: true,
    verify({ existingHolds, facts }) {
      expect(existingHolds).toEqual({ monthlyCost: '1460', workloads: ['shop/api', 'shop/web'] });
      expect(facts?.filter((fact) => fact.includes('hold'))).toEqual([
        expect.stringContaining('cost 1,460 USD'),
      ]);
    },
  },
  "added manifests are billed for the scheduler's placement": {
    objects: list(nodes('wa1 wa2 wb1 wb2'), app('jobs', 'wa1')),
    ...chatty,
    manifests: added,
    // Half of 36 GB an hour crosses zones in each direction.
    verify: ({ headline }) => expect(headline).toMatch(/2,628 USD a month more/),
  },
  'added manifests get their patches': {
    objects: list(nodes('wa1 wa2 wb1 wb2'), app('jobs', 'wa1')),
    ...chatty,
    manifests: added,
    holdLocations: true,
    verify: ({ holdPatches, room }) => expect([holdPatches?.length, room?.monthlyChange]).toEqual([2, '0']),
  },
  'a StatefulSet is advised a selector, and no hold': {
    objects: list(regions(), statefulSet('db', ['wa1'])),
    network: { latency, calls: [limit('api', 'db')] },
    verify: (report) =>
      expect(risk(report, 'rollout-undoes')).toBe(
        'A rollout of shop/db can break 1 latency limit. shop/db moves only by a restart, so it gets no hold: give it a node selector for wa, wb, wc.',
      ),
  },
  "a preferred hold does not hide the workload's own affinity": {
    objects: list(
      regions(
        preferring('wa', {
          [REQUIRED]: { nodeSelectorTerms: [{ matchExpressions: [among('region', 'w')] }] },
        }),
      ),
    ),
    network: limited,
    verify: (report) => expect(risk(report, 'rollout-undoes')).toBeUndefined(),
  },
  "the reserve counts measured memory, and the daemons' too": {
    objects: list(
      nodes(APPS),
      app('web', APPS, '100m'),
      daemon('logs', APPS),
      APPS.split(' ').flatMap((host, i) => [uses(`web-${i}`, '2Gi'), uses(`logs-${host}`, '1Gi')]),
    ),
    verify({ nodesToRemove, cluster }) {
      // 8Gi of pods need two nodes of 7Gi, and a third may fail.
      expect(nodesToRemove).toHaveLength(1);
      expect(cluster.otherResources).toEqual([{ resource: 'peak:memory', before: 29, after: 38 }]);
    },
  },
  'memory that is short today is named, and requests keep their room': {
    objects: list(
      nodes('w1 w2'),
      app('web', 'w1'),
      uses('web-0', '7Gi'),
      daemon('logs', 'w2'),
      uses('logs-w2', '2Gi'),
    ),
    verify: ({ nodesToRemove, resilience }) =>
      expect([nodesToRemove, resilience.nodeLoss]).toMatchObject([[], { before: 1, after: 1, ofMemory: 1 }]),
  },
  'a workload that its HPA can wake keeps a node': {
    objects: list(
      north,
      nodes('w1 w2', { spec: { taints: TAINTS } }),
      app('model', '', '2', { tolerations: TAINTS, nodeSelector: { region: 'w' } }),
      hpa('model', 2),
    ),
    verify: ({ nodesToRemove }) => expect(nodesToRemove).toEqual(['w2']),
  },
  'a tainted pool keeps its last node': {
    objects: list(north, nodes('w1 w2', { spec: { taints: TAINTS } })),
    verify: ({ nodesToRemove, blockers }) =>
      expect([nodesToRemove, blockers]).toMatchObject([['w2'], [{ cause: 'tainted-pool', nodes: ['w1'] }]]),
  },
  'a group without a taint that loses its last node is named': {
    objects: list(north, nodes('w1 w2', { price: '9', labels: { 'eks.amazonaws.com/nodegroup': 'etl' } })),
    verify: (report) => expect(risk(report, 'last-pool-node')).toMatch(/pool etl loses.*--keep w1/),
  },
  "a gateway with a user's taint under node.kubernetes.io stays, and is named without its cordon": {
    objects: list(
      north,
      nodes('w1', {
        spec: {
          taints: ['egress', 'unschedulable'].map((name) => ({
            key: `node.kubernetes.io/${name}`,
            effect: 'NoSchedule',
          })),
        },
      }),
      daemon('cni', 'n1 w1', { tolerations: [{ operator: 'Exists' }] }),
    ),
    verify: ({ blockers }) =>
      expect(blockers).toMatchObject([{ workloads: ['the pool with the taint node.kubernetes.io/egress'] }]),
  },
  'an HPA that loses much of its range is named': {
    objects: list(nodes(APPS), app('web', 'w1 w2'), hpa('web', 20)),
    verify: (report) =>
      expect(risk(report, 'less-scale-up')).toMatch(/16 replicas today, and to 8 .*scale-up=700%/),
  },
  'the only writer of a shared volume stays': {
    objects: list(north, nodes('w1'), writer('w1')),
    verify: ({ blockers, plan }) =>
      expect([blockers, plan.slots]).toMatchObject([[{ cause: 'recreate' }], []]),
  },
  'its only reader moves': {
    reserve: 'no-zone-loss',
    objects: list(north, nodes('w1'), writer('w1', true)),
    verify: ({ nodesToRemove }) => expect(nodesToRemove).toEqual(['w1']),
  },
  'an ingress on the main pool keeps two nodes': {
    objects: list(
      north,
      nodes(APPS),
      app('web', APPS, '100m'),
      daemon('ingress', APPS, {
        nodeSelector: { region: 'w' },
        ...sized('10m', { ports: [{ containerPort: 80, hostPort: 80 }] }),
      }),
    ),
    verify({ nodesToRemove, blockers }) {
      expect(nodesToRemove).toEqual(['w3', 'w4']);
      expect(blockers).toMatchObject([{ cause: 'ingress-nodes', alone: { nodes: ['w1', 'w2'] } }]);
    },
  },
  'a TargetGroupBinding shows a load balancer that sends to pods': {
    reserve: 'no-zone-loss',
    objects: list(
      north,
      nodes('w1'),
      app('web', 'w1'),
      object('v1', 'Service', 'web', { spec: { selector: { app: 'web' } } }),
      object('elbv2.k8s.aws/v1beta1', 'TargetGroupBinding', 'web', {
        spec: { targetType: 'ip', serviceRef: { name: 'web' } },
      }),
    ),
    verify: ({ warnings }) => expect(warnings.map(({ code }) => code)).toContain('no-readiness-gate'),
  },
  'a node stays if it or its DaemonSet is marked as not removable': {
    objects: list(
      north,
      nodes('w1', { annotations: { 'restow.dev/removable': 'false' } }),
      nodes('w2 w3'),
      daemon('radio', 'w2'),
      object('apps/v1', 'DaemonSet', 'radio', {
        metadata: { name: 'radio', namespace: 'shop', annotations: { 'restow.dev/removable': 'false' } },
      }),
    ),
    verify: ({ nodesToRemove }) => expect(nodesToRemove).toEqual(['w3']),
  },
};
