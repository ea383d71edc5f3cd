/** Dumps whose Services are reached only through some nodes. The command and the service are both tested with them. */
import { expect } from 'vitest';
import type { Report } from '../../../src/planning/report/format.ts';
import { controller, deployment, node, pod, statefulSet } from '../kubernetes/objects.ts';
import { CONTROL_PLANE, EXCLUDED, LOCAL } from '../kubernetes/outside-traffic.ts';
import { machines, service } from '../kubernetes/platforms.ts';

type Json = Record<string, unknown>;
type Case = [name: string, objects: Json[], options: Json, check: (report: Report) => void];

const PACK = { reserve: 'none' };
const RELEASED = { 'restow.dev/removable': 'true' };
const BALANCED = { type: 'LoadBalancer' };
const TAINTED = { taints: [{ key: 'node-role.kubernetes.io/control-plane', effect: 'NoSchedule' }] };
const TOLERANT = { tolerations: [{ operator: 'Exists' }] };
const MASTERS = machines('cp1 cp2 cp3', CONTROL_PLANE);
const WORKERS = machines('w1 w2 w3');
const ON_W3 = deployment('ingress', ['w3']);
const AWS_FILTER = 'service.beta.kubernetes.io/aws-load-balancer-target-node-labels';
const HETZNER_FILTER = 'load-balancer.hetzner.cloud/node-selector';

function annotated(object: Json, annotations: Json): Json {
  return { ...object, metadata: { ...(object['metadata'] as Json), annotations } };
}

const exposed = (spec: Json, annotations: Json = {}): Json =>
  annotated(service('ingress', spec), annotations);

/** @param hosts matches the nodes of the ingress after the plan */
function ends(removed: string, hosts = /./, remedy?: RegExp): Case[3] {
  return ({ nodesToRemove, plan, blockers }) => {
    expect(nodesToRemove.join(' ')).toBe(removed);
    const { nodes = {} } = plan.placement.find(({ workload }) => workload === 'shop/ingress') ?? {};
    expect(Object.keys(nodes).join(' ')).toMatch(hosts);
    const blocker = blockers.find(({ cause }) => cause === 'ingress-nodes');
    expect(blocker && `${blocker.workloads}: ${blocker.remedy}`).toEqual(
      remedy && expect.stringMatching(remedy),
    );
  };
}

const BY_LABEL = /^Service shop.ingress: .*exclude-from-external-load-balancers.*restow.dev.removable=true/;

function addressed(name: string, last: number): Json {
  const status = {
    conditions: [{ type: 'Ready', status: 'True' }],
    addresses: [{ type: 'InternalIP', address: `192.0.2.${last}` }],
  };
  return node(name, {}, { labels: { 'node.kubernetes.io/instance-type': 'm5.xlarge' }, status });
}

const APART = {
  affinity: {
    podAntiAffinity: {
      requiredDuringSchedulingIgnoredDuringExecution: [
        { topologyKey: 'kubernetes.io/hostname', labelSelector: { matchLabels: { app: 'ingress' } } },
      ],
    },
  },
};
const SPREAD_ON_LINUX = {
  nodeSelector: { 'kubernetes.io/os': 'linux' },
  topologySpreadConstraints: [
    {
      maxSkew: 1,
      topologyKey: 'kubernetes.io/os',
      whenUnsatisfiable: 'DoNotSchedule',
      labelSelector: { matchLabels: { app: 'ingress' } },
    },
  ],
};
const BINDING = {
  apiVersion: 'elbv2.k8s.aws/v1beta1',
  kind: 'TargetGroupBinding',
  metadata: { name: 'ingress', namespace: 'shop' },
  spec: { targetType: 'ip', serviceRef: { name: 'ingress' } },
};
const EGRESS = { 'k8s.ovn.org/egress-assignable': '' };

export const SERVICE_ENTRIES: Case[] = [
  [
    'a pod with local traffic moves only to a node of its load balancer',
    [...MASTERS, ...WORKERS, ...ON_W3, exposed(LOCAL)],
    {},
    ends('w3', /^w[12]$/, BY_LABEL),
  ],
  [
    'two nodes of a load balancer stay under the default traffic policy',
    [...MASTERS, ...WORKERS, ...ON_W3, exposed(BALANCED)],
    {},
    ends('w3', /./, BY_LABEL),
  ],
  [
    'the annotation on the Service gives the whole saving back',
    [...MASTERS, ...WORKERS, ...ON_W3, exposed(LOCAL, RELEASED)],
    {},
    ends('w1 w2 w3', /^cp/),
  ],
  [
    'released nodes go, but for the one that the pod needs',
    [...MASTERS, ...WORKERS.map((each) => annotated(each, RELEASED)), ...ON_W3, exposed(LOCAL)],
    PACK,
    ends('w1 w2', /^w3$/, BY_LABEL),
  ],
  [
    'a replica on an excluded node does not open the border for others',
    [...MASTERS, ...WORKERS, ...deployment('ingress', ['cp1', 'w3']), exposed(LOCAL)],
    {},
    ends('w3', /^cp1 w[12]$/, BY_LABEL),
  ],
  [
    'pods that must be apart keep more nodes, which the blocker lists',
    [...MASTERS, ...WORKERS, ...deployment('ingress', ['w1', 'w2', 'w3'], { spec: APART }), exposed(LOCAL)],
    PACK,
    ({ blockers }) =>
      expect(blockers).toMatchObject([{ cause: 'ingress-nodes', alone: { nodes: ['w1', 'w2', 'w3'] } }]),
  ],
  [
    'the blocker names every Service',
    [...MASTERS, ...WORKERS, ...ON_W3, exposed(BALANCED), service('mail', BALANCED)],
    {},
    ends('w3', /./, /^Service shop.ingress,Service shop.mail: [^;]*$/),
  ],
  [
    'a spread and a selector for Linux do not pin the pod',
    [...MASTERS, ...WORKERS, ...deployment('ingress', ['w3'], { spec: SPREAD_ON_LINUX }), exposed(LOCAL)],
    PACK,
    ends('w3', /^w[12]$/, BY_LABEL),
  ],
  [
    'tainted control-plane nodes change nothing',
    [...machines('cp1 cp2', CONTROL_PLANE, TAINTED), ...WORKERS, ...ON_W3, exposed(LOCAL)],
    PACK,
    ends('w1 w2'),
  ],
  [
    'they count if every pod tolerates them',
    [
      ...machines('cp1 cp2', CONTROL_PLANE, TAINTED),
      ...WORKERS,
      ...deployment('ingress', ['w3'], { spec: TOLERANT }),
      exposed(BALANCED),
    ],
    PACK,
    ends('w3', /./, BY_LABEL),
  ],
  [
    'the label on every node changes nothing',
    [...machines('w1 w2 w3', { [EXCLUDED]: '' }), ...ON_W3, exposed(LOCAL)],
    PACK,
    ends('w1 w2'),
  ],
  [
    'the value false lets a node serve where all have the label',
    [...MASTERS, ...machines('w1 w2 w3', { [EXCLUDED]: 'false' }), ...ON_W3, exposed(LOCAL)],
    {},
    ends('w3', /^w[12]$/, BY_LABEL),
  ],
  ...Object.entries({
    Karpenter: { taints: [{ key: 'karpenter.sh/disrupted', effect: 'NoSchedule' }] },
    'a termination handler': { unschedulable: true },
  }).map(
    ([who, spec]): Case => [
      `the label of ${who} on a node that leaves changes nothing`,
      [
        ...machines('old', { [EXCLUDED]: 'leaving' }, spec),
        ...WORKERS,
        ...deployment('ingress', ['old', 'w3'], { spec: TOLERANT }),
        exposed(LOCAL),
      ],
      { ...PACK, keepSpread: false },
      ends('old w1 w2', /^w3$/),
    ],
  ),
  [
    'nodes that stay anyway serve as the last ones',
    [
      ...MASTERS,
      ...machines('w1 w2'),
      ...machines('w3 w4').map((each) => annotated(each, { 'restow.dev/removable': 'false' })),
      ...ON_W3,
      exposed(LOCAL),
    ],
    {},
    ends('w1 w2'),
  ],
  ...Object.entries({
    recreate: statefulSet('db', ['w3', 'w4']),
    'bare-pod': [pod('a', 'w3'), pod('b', 'w4')],
  }).map(
    ([cause, pods]): Case => [
      `so do nodes that the blocker ${cause} holds`,
      [...MASTERS, ...machines('w1 w2 w3 w4'), ...pods, ...ON_W3, exposed(BALANCED)],
      {},
      ({ nodesToRemove, blockers }) => {
        expect(nodesToRemove).toEqual(['w1', 'w2']);
        expect(blockers.find((each) => each.cause === cause)?.nodes).toEqual(['w3', 'w4']);
        expect(blockers.flatMap(({ alone }) => alone?.nodes ?? [])).toEqual([]);
      },
    ],
  ),
  [
    'the node of a Job does not, because the Job may end before the run',
    [
      ...MASTERS,
      ...machines('w1 w2 w3 w4'),
      pod('report', 'w4', { metadata: controller('batch/v1', 'Job', 'report') }),
      ...ON_W3,
      exposed(BALANCED),
    ],
    {},
    ends('w3', /./, BY_LABEL),
  ],
  [
    'the smallest nodes serve as the last ones',
    [
      ...MASTERS,
      ...['a1', 'a2'].map((name) =>
        node(name, { cpu: '32' }, { labels: { 'node.kubernetes.io/instance-type': 'm5.8xlarge' } }),
      ),
      ...machines('w2 w3'),
      ...ON_W3,
      exposed(BALANCED),
    ],
    {},
    ends('a1 a2', /^w3$/, BY_LABEL),
  ],
  [
    "a pod that selects its load balancer's nodes keeps no further one",
    [
      ...machines('n1'),
      ...machines('w1 w2 w3', { tier: 'edge' }),
      ...deployment('ingress', ['w3'], { spec: { nodeSelector: { tier: 'edge' } } }),
      exposed(LOCAL, { [AWS_FILTER]: 'tier=edge' }),
    ],
    PACK,
    ends('n1 w1 w2', /^w3$/),
  ],
  [
    'a selector that every node meets is no blocker',
    [
      ...WORKERS,
      ...deployment('ingress', ['w2', 'w3']),
      exposed(LOCAL, { [AWS_FILTER]: 'kubernetes.io/os=linux' }),
    ],
    {},
    ends('w1'),
  ],
  [
    'a node with a taint is the last choice',
    [
      ...MASTERS,
      ...machines(
        'a1',
        { 'eks.amazonaws.com/capacityType': 'SPOT' },
        { taints: [{ key: 'gpu', effect: 'NoSchedule' }] },
      ),
      ...machines('w2 w3'),
      ...ON_W3,
      exposed(LOCAL),
    ],
    { unpin: ['tainted-pool'] },
    ends('a1', /^w3$/, BY_LABEL),
  ],
  [
    'IP targets need no node',
    [
      ...MASTERS,
      ...WORKERS,
      ...ON_W3,
      exposed(LOCAL, { 'service.beta.kubernetes.io/aws-load-balancer-nlb-target-type': 'ip' }),
    ],
    {},
    ends('w1 w2 w3'),
  ],
  [
    'nor do those of a TargetGroupBinding',
    [...MASTERS, ...WORKERS, ...ON_W3, exposed(LOCAL), BINDING],
    {},
    ends('w1 w2 w3'),
  ],
  ...[
    [AWS_FILTER, 'tier=edge'],
    [AWS_FILTER, 'kubernetes.io/os=linux, tier'],
    [HETZNER_FILTER, 'tier in (edge, dmz)'],
    [HETZNER_FILTER, '!node-role.kubernetes.io/master,tier==edge'],
    [HETZNER_FILTER, 'not a selector!,tier=edge'],
  ].map(
    ([key, text]): Case => [
      `the selector ${text} limits a load balancer`,
      [
        ...machines('cp1', { 'node-role.kubernetes.io/master': '' }),
        ...machines('w1 w2 w3', { tier: 'edge' }),
        ...ON_W3,
        exposed(LOCAL, { [key]: text }),
      ],
      PACK,
      ends('w3', /^w[12]$/, /^Service shop.ingress: .*label tier,/),
    ],
  ),
  [
    'a node whose address a Service lists stays',
    [
      addressed('w1', 1),
      addressed('w2', 2),
      ...deployment('ingress', ['w2']),
      exposed({ externalIPs: ['192.0.2.1'] }),
    ],
    PACK,
    ends('w2', /^w1$/, /externalIPs/),
  ],
  [
    'an address of no node keeps none',
    [
      addressed('w1', 1),
      addressed('w2', 2),
      ...deployment('ingress', ['w2']),
      exposed({ externalIPs: ['192.0.2.9'] }),
    ],
    PACK,
    ends('w1'),
  ],
  [
    'with local traffic, the pod moves only to such a node',
    [
      ...machines('cp1', CONTROL_PLANE),
      addressed('w1', 1),
      addressed('w3', 3),
      ...ON_W3,
      ...deployment('full', ['w1', 'w1', 'w1', 'w1'], { annotations: { 'restow.dev/movable': 'false' } }),
      exposed({ externalIPs: ['192.0.2.1'], externalTrafficPolicy: 'Local' }),
    ],
    PACK,
    ends('', /^w3$/, /externalIPs/),
  ],
  [
    "two of OpenShift's egress nodes stay",
    [...machines('g1 g2 g3', EGRESS), ...machines('w3'), ...ON_W3],
    { ...PACK, keep: { nodes: ['w3'] } },
    ends('g3', /./, /^EgressIP: .*egress-assignable.*removable=true/),
  ],
  [
    'they need not if no other node takes pods',
    [...machines('cp1', CONTROL_PLANE, TAINTED), ...machines('w1 w2 w3', EGRESS), ...ON_W3],
    PACK,
    ends('w1 w2'),
  ],
  [
    'a drain warns of a node without outside traffic',
    [...MASTERS, ...machines('w3'), ...ON_W3, exposed(LOCAL)],
    { evacuate: { nodes: ['w3'] } },
    ({ risks }) =>
      expect(risks).toContainEqual(
        expect.objectContaining({
          code: 'crosses-border',
          message: expect.stringContaining('no outside traffic'),
        }),
      ),
  ],
];
