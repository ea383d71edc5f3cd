/** Dumps and what their reports must say. The command is tested with all, and the service with some. */
import { expect } from 'vitest';
import type { Report } from '../../../src/planning/report/format.ts';
import { controller, deployment, node, pod } from '../kubernetes/objects.ts';
import { daemonSet, EDGE, machines, ON_EDGE, service } from '../kubernetes/platforms.ts';
import { SERVICE_ENTRIES } from './service-entries.ts';

type Json = Record<string, unknown>;
type Case = [name: string, objects: Json[], options: Json, check: (report: Report) => void];

/** @param said matches the report's headline, risks and reasons */
function removes(names: string, said = /./): Case[3] {
  return ({ nodesToRemove, headline, risks = [], nodes }) => {
    expect(nodesToRemove.join(' ')).toBe(names);
    expect(
      [headline, ...risks.map(({ message }) => message), ...nodes.map(({ reason }) => reason)].join('\n'),
    ).toMatch(said);
  };
}

/** The edge pool has a taint, so it keeps one node even if no daemon needs it. */
const TAINTED = /has no autoscaler that would bring its last node back/;
const PACK = { reserve: 'none' };
const BALANCED = [...EDGE, service('proxy', { type: 'LoadBalancer' })];
const INGRESS = [...BALANCED, ...daemonSet('proxy', 'e1 e2', ON_EDGE)];
const RELEASED = { 'restow.dev/removable': 'true' };
const onPort = (port: Json): Json => ({ ...ON_EDGE, containers: [{ name: 'main', ports: [port] }] });
const requiring = (key: string, value: string): Json => ({
  affinity: {
    nodeAffinity: {
      requiredDuringSchedulingIgnoredDuringExecution: {
        nodeSelectorTerms: [{ matchExpressions: [{ key, operator: 'In', values: [value] }] }],
      },
    },
  },
});
const STORAGE_LABELS: Record<string, Record<string, string>> = {
  GlusterFS: { 'glusterfs-node': 'pod' },
  Ceph: { app: 'ceph', daemon: 'osd' },
  'Ceph from OpenStack-Helm': { application: 'ceph', component: 'osd' },
  CubeFS: { 'app.kubernetes.io/component': 'metanode' },
  HDFS: { name: 'hdfs-datanode' },
};
const POOLED = { 'karpenter.sh/nodepool': 'default' };
const MIXED = [...machines('m1'), ...machines('k1 k2', POOLED), ...deployment('web', ['k1'])];

const ANCHOR = pod('anchor', 'n2');
const TOLERANT = { tolerations: [{ key: 'spot', operator: 'Exists' }] };
const BORDERS = [
  ['eks.amazonaws.com/compute-type', undefined, 'hybrid'],
  ['openyurt.io/is-edge-worker', 'false', 'true'],
  ['topology.ebs.csi.aws.com/outpost-id', undefined, 'op-1'],
  ['node.kubernetes.io/windows-build', '10.0.17763', '10.0.20348'],
  ['iam.gke.io/gke-metadata-server-enabled', 'true', undefined],
] as const;

/** A pod with a toleration that its Deployment lacks. @param origin the template of its ReplicaSet */
function tolerating(origin: Json): Json[] {
  const template = { containers: [{ name: 'main' }] };
  const [owner, set, running] = deployment('web', ['n1'], { spec: TOLERANT, template });
  const nodes = machines('n1 n2', {}, { taints: [{ key: 'spot', effect: 'NoSchedule' }] });
  return [
    ...nodes,
    ANCHOR,
    owner,
    running,
    { ...set, spec: { replicas: 1, template: { spec: { ...template, ...origin } } } },
  ];
}

const REVISION = { app: 'web', 'rollouts-pod-template-hash': 'h' };
const [{ spec: OF_WEB }, SET, WEB] = deployment('web', ['n1'], { labels: REVISION });
const BLUE_GREEN = [
  ...machines('n1 n2'),
  ANCHOR,
  WEB,
  service('active', { selector: REVISION }),
  {
    ...SET,
    spec: OF_WEB,
    metadata: { name: 'web-1', namespace: 'shop', ...controller('argoproj.io/v1alpha1', 'Rollout', 'web') },
  },
];

export const NODE_PURPOSES: Case[] = [
  ...SERVICE_ENTRIES,
  [
    'an excluded empty node stays on the bill',
    [...EDGE, ...machines('e3', { role: 'edge' }, { taints: [{ key: 'edge', effect: 'NoSchedule' }] })],
    { exclude: { nodes: ['e2'] } },
    (report) => {
      removes('e3', /it is excluded/)(report);
      expect([report.plan.returnable.length, report.savedPercent]).toEqual([1, '25']);
    },
  ],
  ['a node that is not included stays', EDGE, { include: { nodes: ['n1', 'e2'] } }, removes('e2')],
  [
    'dedicated ingress nodes stay',
    INGRESS,
    {},
    (report) => {
      removes('', /shop.proxy takes outside traffic/)(report);
      expect(report.blockers).toMatchObject([
        {
          cause: 'ingress-nodes',
          workloads: ['shop/proxy'],
          remedy: expect.stringContaining('restow.dev/removable'),
        },
      ]);
      expect(JSON.stringify([report.warnings, report.plan.warnings])).not.toContain('ingress-nodes');
    },
  ],
  [
    'an affinity confines an ingress too',
    [...BALANCED, ...daemonSet('proxy', 'e1 e2', requiring('role', 'edge'))],
    {},
    removes(''),
  ],
  [
    'an ingress node stays while its pod is replaced',
    [...BALANCED, ...daemonSet('proxy', 'e1', { ...ON_EDGE, tolerations: [{ operator: 'Exists' }] })],
    {},
    removes(''),
  ],
  [
    'a host port takes outside traffic',
    [...EDGE, ...daemonSet('proxy', 'e1 e2', onPort({ hostPort: 443 }))],
    {},
    removes(''),
  ],
  [
    'without Services, a web port counts',
    [...EDGE.slice(0, -1), ...daemonSet('proxy', 'e1 e2', onPort({ containerPort: 80 }))],
    {},
    removes(''),
  ],
  [
    'an ingress on all Linux nodes keeps none',
    [
      ...BALANCED,
      ...machines('w1', { 'kubernetes.io/os': 'windows' }),
      ...daemonSet('proxy', 'n1 e1 e2', requiring('kubernetes.io/os', 'linux')),
    ],
    {},
    removes('e2 w1'),
  ],
  [
    'an annotation releases the nodes of a daemon',
    [...BALANCED, ...daemonSet('proxy', 'e1 e2', ON_EDGE, RELEASED)],
    {},
    removes('e2', TAINTED),
  ],
  [
    'an exporter keeps no node, and is named',
    [
      ...EDGE,
      ...daemonSet('gpu', 'e2', ON_EDGE),
      service('gpu', { type: 'NodePort', ports: [{ name: 'metrics' }] }),
    ],
    {},
    removes('e2', /shop.gpu loses its last pod/),
  ],
  [
    'storage nodes stay, unless they are annotated',
    [...EDGE, node('s1', {}, { annotations: RELEASED }), ...daemonSet('linstor-satellite', 'n1 e1 e2 s1')],
    {},
    removes('s1', /linstor-satellite may keep the data/),
  ],
  ...Object.entries(STORAGE_LABELS).map(
    ([system, labels]): Case => [
      `the storage nodes of ${system} stay`,
      [...EDGE, ...daemonSet('disks', 'e1 e2', ON_EDGE, {}, labels)],
      {},
      removes('', /shop.disks may keep the data/),
    ],
  ),
  [
    'a storage client keeps no node',
    [...EDGE, ...daemonSet('cfs-csi-node', 'n1 e1 e2')],
    {},
    removes('e2', TAINTED),
  ],
  [
    'a storage node can be drained',
    [...EDGE, ...machines('n2'), ...daemonSet('io-engine', 'n1 n2')],
    { evacuate: { nodes: ['n1'] } },
    ({ plan }) => expect(plan.slots[0].moves).toMatchObject([{ to: 'n2' }]),
  ],
  [
    'the report says who removes each node',
    MIXED,
    {},
    (report) => {
      removes('k2 m1', /No autoscaler removes m1, so 50 % .* --keep m1/)(report);
      expect(report.nodes.map(({ removedBy }) => removedBy)).toEqual([undefined, 'karpenter', 'user']);
    },
  ],
  [
    'a system pool of AKS keeps two nodes',
    [
      ...EDGE,
      ...machines(
        's1 s2 s3',
        { 'kubernetes.azure.com/mode': 'system' },
        { taints: [{ key: 'system', effect: 'NoSchedule' }] },
      ),
    ],
    PACK,
    removes('e2 s3'),
  ],
  [
    "the autoscaler's only pod keeps a reserve",
    [...MIXED, ...deployment('karpenter', ['m1'], { labels: { 'app.kubernetes.io/name': 'karpenter' } })],
    {},
    removes('k2', /cannot add a node for itself/),
  ],

  ['a toleration from admission counts', tolerating({}), PACK, removes('n1')],
  ['a toleration that the owner has removed does not count', tolerating(TOLERANT), PACK, removes('')],
  ...BORDERS.flatMap(([key, own, other]): Case[] => {
    const objects = [
      ...machines('n1', { [key]: own }),
      ...machines('n2', { [key]: other }),
      ANCHOR,
      ...deployment('web', ['n1']),
    ];
    const drain = { evacuate: { nodes: ['n1'] } };
    return [
      [`a saving does not cross ${key}`, objects, PACK, removes('')],
      [
        `a drain crosses ${key} with a warning`,
        objects,
        drain,
        (report) => {
          removes('', /shop.web may move to nodes with another/)(report);
          expect(report.plan.slots[0].moves).toMatchObject([{ to: 'n2' }]);
        },
      ],
      [
        `a drain stays on its side of ${key} if it can`,
        [...objects, ...machines('n3', { [key]: own })],
        drain,
        ({ plan }) => expect(plan.slots[0].moves).toMatchObject([{ to: 'n3' }]),
      ],
    ];
  }),
  ['a list price leads the headline', EDGE, {}, removes('e2', /^Save about 140 USD/)],
  [
    'a guessed price does not',
    [...machines('n1 n2', { 'node.kubernetes.io/instance-type': 'cx33' }), ANCHOR],
    {},
    (report) => {
      removes('n1', /^Save 1 node \(50 %\)/)(report);
      expect(report.caveats.join()).toContain('guessed');
    },
  ],
  [
    'bind mount options need a node that declares them',
    [
      node(
        'n1',
        {},
        {
          status: {
            conditions: [{ type: 'Ready', status: 'True' }],
            declaredFeatures: ['VolumeBindMountOptions'],
          },
        },
      ),
      node('n2'),
      ANCHOR,
      ...deployment('web', ['n1'], {
        spec: {
          containers: [{ name: 'main', volumeMounts: [{ name: 'tmp', bindMountOptions: ['noexec'] }] }],
        },
      }),
    ],
    PACK,
    removes(''),
  ],
  ['a Rollout stays if its Service selects a revision', BLUE_GREEN, PACK, removes('', /Service shop.active/)],
  ['such a Rollout may restart', BLUE_GREEN, { ...PACK, allowRecreate: true }, removes('n1', /briefly down/)],
];
