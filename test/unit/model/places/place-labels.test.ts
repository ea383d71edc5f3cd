import { expect, test } from 'vitest';
import { check, plan } from '../../../../client/library.ts';
import { embedded } from '../../../../client/planner/embedded.ts';
import { anonymous } from '../../../../client/planner/pseudonyms/planner.ts';
import { snapshotDigest } from '../../../../src/model/canonical.ts';
import { withPlaceLabels } from '../../../../src/model/places/place-labels.ts';
import type { Node, Snapshot, Workload } from '../../../../src/model/snapshot.ts';
import { planCommand } from '../../client/plan-command.ts';

const ZONE = 'topology.kubernetes.io/zone';
const REGION = 'topology.kubernetes.io/region';
const labelSelector = { matchLabels: { app: 'auth' } };
const apartBy = (topologyKey: string) => ({
  affinity: {
    podAntiAffinity: { requiredDuringSchedulingIgnoredDuringExecution: [{ topologyKey, labelSelector }] },
  },
});
const SPREAD: Partial<Workload> = {
  topologySpreadConstraints: [
    { topologyKey: ZONE, labelSelector, maxSkew: 1, whenUnsatisfiable: 'DoNotSchedule' },
  ],
};

function zones(auth: Partial<Workload>): Snapshot {
  return {
    nodes: ['a1', 'a2', 'b1', 'c1'].map((name) => ({
      ...{ name, location: `eu-west-1${name[0]}` },
      ...{ pricePerHour: 0.2, allocatable: { cpu: 4 } },
    })),
    workloads: [
      { name: 'legacy', requests: { cpu: 1 }, replicas: { a2: 1 }, movable: false },
      {
        name: 'auth',
        labels: { app: 'auth' },
        requests: { cpu: 1 },
        replicas: { a1: 1, b1: 1, c1: 1 },
        ...auth,
      },
    ],
  };
}

const INTO_ONE_ZONE = {
  slots: [
    {
      moves: [{ workload: 'default/auth', replica: 'auth-1', from: 'b1', to: 'a2', mode: 'surge' as const }],
    },
  ],
};
const brokenRules = (snapshot: Snapshot) =>
  check(snapshot, INTO_ONE_ZONE, {}).violations.map(({ rule }) => rule);

test('a required zone anti-affinity holds among nodes that state only a location', async () => {
  const snapshot = zones(apartBy(ZONE));
  const found = await plan(snapshot);
  expect(found.slots).toEqual([]);
  expect(brokenRules(snapshot)).toEqual(['pod-anti-affinity']);
  expect(JSON.stringify(found)).not.toContain(REGION);
  expect(found.snapshotDigest).toBe(await snapshotDigest(snapshot));
});

test('it also holds under pseudonyms, as does a selector', async () => {
  const planner = anonymous(embedded);
  const apart = await planner.plan({ snapshot: zones(apartBy(ZONE)), options: {} });
  expect(apart.slots).toEqual([]);
  const snapshot = zones({ replicas: {}, pending: 1, nodeSelector: { [ZONE]: 'eu-west-1d' } });
  const openable = [
    { name: 'd', location: 'eu-west-1d', count: 1, pricePerHour: 1, allocatable: { cpu: 4 } },
  ];
  const { room } = await planner.plan({ snapshot, options: { makeRoom: true, openable } });
  expect(room?.places).toEqual([{ workload: 'default/auth', node: 'd-new-1' }]);
});

test('a converted cluster has only its own labels', () => {
  expect(brokenRules({ ...zones(apartBy(ZONE)), defaults: {} })).toEqual([]);
});

test('a zone spread neither freezes its workload nor strands its pending replicas', async () => {
  const moved = await plan(zones(SPREAD));
  expect(moved.slots.flatMap(({ moves }) => moves.map(({ from, to }) => [from, to]))).toEqual([['a1', 'a2']]);
  const { room } = await plan(zones({ ...SPREAD, replicas: {}, pending: 3 }), { makeRoom: true });
  expect(room?.places.map(({ node }) => node[0]).sort()).toEqual(['a', 'b', 'c']);
});

test.each<[Partial<Node>, Record<string, string> | undefined]>([
  [{}, undefined],
  [{ location: 'n' }, undefined],
  [{ location: 'fra-a' }, { [ZONE]: 'fra-a' }],
  [{ location: 'gra/nova' }, { [ZONE]: 'gra/nova' }],
  [{ location: 'us-east-1a' }, { [ZONE]: 'us-east-1a', [REGION]: 'us-east-1' }],
  [{ location: 'westeurope/1' }, { [ZONE]: 'westeurope/1', [REGION]: 'westeurope' }],
  [
    { location: 'us-east-1a', region: 'East' },
    { [ZONE]: 'us-east-1a', [REGION]: 'East' },
  ],
  [{ labels: { [ZONE]: 'us-east1-b' } }, { [ZONE]: 'us-east1-b', [REGION]: 'us-east1' }],
  [
    { location: 'x', region: 'y', labels: { [ZONE]: 'a', [REGION]: '' } },
    { [ZONE]: 'a', [REGION]: '' },
  ],
  [{ location: 'hall' }, { [ZONE]: 'hall', [REGION]: 'north' }],
])('the node %j has the labels %j', (fields, labels) => {
  const nodes = [
    { name: 'n', allocatable: {}, ...fields },
    { name: 'other', allocatable: {}, location: 'hall', region: 'north' },
  ];
  expect(withPlaceLabels({ nodes, workloads: [] }).nodes[0].labels).toEqual(labels);
});

test('the first screen names a topology key that no node has, and the nearest one', async () => {
  const { stdout, stderr } = await planCommand(['s.json', '--steps', 'none'], () =>
    JSON.stringify(zones(apartBy('zone'))),
  );
  expect((stdout + stderr).replaceAll(/\s+/g, ' ')).toContain(
    `No node has the topology key zone of default/auth; the nearest is ${ZONE}.`,
  );
});

test('a key that a pool has, and any key of a converted cluster, gets no warning', async () => {
  const snapshot = zones(apartBy('rack'));
  const openable = [{ name: 'p', count: 1, pricePerHour: 1, allocatable: { cpu: 1 }, labels: { rack: '1' } }];
  const plans = [
    await plan(snapshot),
    await plan(snapshot, { openable }),
    await plan({ ...snapshot, defaults: {} }),
  ];
  expect(plans.map(({ warnings }) => warnings.some(({ cause }) => cause === 'unknown-topology-key'))).toEqual(
    [true, false, false],
  );
});

test('a location does not hide the former zone label from a reservation', async () => {
  const labels = {
    'failure-domain.beta.kubernetes.io/zone': 'eu-west-1a',
    'node.kubernetes.io/instance-type': 'm5.large',
  };
  const { bill } = await plan({
    nodes: [{ name: 'n', location: 'rack-1', labels, pricePerHour: 1, allocatable: { cpu: 2 } }],
    workloads: [{ name: 'web', requests: { cpu: 1 }, replicas: { n: 1 } }],
    commitments: [{ instanceType: 'm5.large', zone: 'eu-west-1a', count: 1, pricePerHour: 0.5 }],
  });
  expect(bill.before).toBe('0.5');
});
