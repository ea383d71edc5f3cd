/** Dumps and what their reports must say. The command and the service are both tested with them. */
import { expect } from 'vitest';
import type { Report } from '../../src/planning/report/format.ts';
import { deployment, node } from '../kubernetes/objects.ts';
import { daemonSet, EDGE, machines, ON_EDGE, service } from '../kubernetes/platforms.ts';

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
const POOLED = { 'karpenter.sh/nodepool': 'default' };
const MIXED = [...machines('m1'), ...machines('k1 k2', POOLED), ...deployment('web', ['k1'])];

export const NODE_PURPOSES: Case[] = [
  [
    'an excluded empty node stays on the bill',
    EDGE,
    { exclude: { nodes: ['e1'] } },
    (report) => {
      removes('e2', /it is excluded/)(report);
      expect([report.plan.returnable.length, report.savedPercent]).toEqual([1, '33.33']);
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
    removes('e1 e2 w1'),
  ],
  [
    'an annotation releases the nodes of a daemon',
    [...BALANCED, ...daemonSet('proxy', 'e1 e2', ON_EDGE, RELEASED)],
    {},
    removes('e1 e2'),
  ],
  [
    'an exporter keeps no node, and is named',
    [
      ...EDGE,
      ...daemonSet('gpu', 'e1 e2', ON_EDGE),
      service('gpu', { type: 'NodePort', ports: [{ name: 'metrics' }] }),
    ],
    {},
    removes('e1 e2', /shop.gpu loses its last pod/),
  ],
  [
    'storage nodes stay, unless they are annotated',
    [...EDGE, node('s1', {}, { annotations: RELEASED }), ...daemonSet('linstor-satellite', 'n1 e1 e2 s1')],
    {},
    removes('s1', /linstor-satellite may keep the data/),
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
    removes('e1 e2 s3'),
  ],
  [
    "the autoscaler's only pod keeps a reserve",
    [...MIXED, ...deployment('karpenter', ['m1'], { labels: { 'app.kubernetes.io/name': 'karpenter' } })],
    {},
    removes('k2', /cannot add a node for itself/),
  ],
];
