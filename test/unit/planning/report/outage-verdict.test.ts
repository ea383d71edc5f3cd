import { describe, expect, test } from 'vitest';
import { plan, report } from '../../../../client/library.ts';
import { screenRisks } from '../../../../client/terminal/screen-risks.ts';
import { nodesToRemove } from '../../../../src/model/plan/removable.ts';
import type { Plan } from '../../../../src/model/plan.ts';
import { ZONE } from '../../../../src/model/scheduling/pod-selection.ts';
import type { Node, Snapshot, Workload } from '../../../../src/model/snapshot.ts';
import { outageTexts } from '../../../../src/planning/report/outages.ts';
import { cluster, nodeIn, offers, withWorkload, ZONES } from '../../../generate/even-places.ts';
import { list } from '../../kubernetes/objects.ts';
import { app, nodes } from '../promised-room.ts';

const zoneLoss = { reserve: { zoneLoss: true } };

function warningOf({ warnings }: Plan, cause: string) {
  return warnings.find((warning) => warning.cause === cause);
}

describe('beside a full pool', () => {
  function withPool(node: Partial<Node>, train: Partial<Workload>): Snapshot {
    const general = cluster(4, 1);
    const pool = ZONES.map((zone, z) => ({ ...nodeIn(zone, `gpu${z}`), ...node }));
    const replicas = { gpu0: 1, gpu1: 1, gpu2: 1 };
    const workload = { name: 'train', requests: { cpu: '3', 'nvidia.com/gpu': '1' }, replicas, ...train };
    return withWorkload({ ...general, nodes: [...general.nodes, ...pool] }, workload);
  }
  const allocatable = { cpu: '4', 'nvidia.com/gpu': '1' };
  const tolerations = [{ operator: 'Exists' as const }];
  const tainted = withPool({ allocatable, taints: [{ key: 'gpu', effect: 'NoSchedule' }] }, { tolerations });

  test('the other nodes still go, and the warning names the workload', async () => {
    const made = await plan(tainted, zoneLoss);
    expect(made.cost.after).toBe('8');
    expect(warningOf(made, 'short-outage')).toMatchObject({
      workloads: ['default/train'],
      message: expect.stringMatching(/default\/train Pending/),
    });
  });

  test('a small workload that may run anywhere keeps no node', async () => {
    const agent = { name: 'operator', requests: { cpu: '0' }, replicas: { a1: 1 }, tolerations };
    expect((await plan(withWorkload(tainted, agent), zoneLoss)).cost.after).toBe('8');
  });

  test('its nodes and its pods stay, also where other pods may use them', async () => {
    const snapshot = withPool(
      { allocatable: { cpu: '4', 'nvidia.com/gpu': '3' } },
      {
        requests: { cpu: '1', 'nvidia.com/gpu': '1' },
        replicas: { gpu0: 3, gpu1: 2, gpu2: 2 },
      },
    );
    const made = await plan(snapshot, zoneLoss);
    expect(nodesToRemove(made).filter((node) => node.startsWith('gpu'))).toEqual([]);
    expect(
      made.slots.flatMap(({ moves }) => moves.filter(({ workload }) => workload.endsWith('train'))),
    ).toEqual([]);
  });
});

describe('the workloads that stay short whatever the room', () => {
  const labels = { app: 'web' };
  function spreading(more: object): Snapshot {
    const snapshot = cluster(3, 1);
    const spread = {
      maxSkew: 1,
      topologyKey: ZONE,
      whenUnsatisfiable: 'DoNotSchedule' as const,
      labelSelector: { matchLabels: labels },
      ...more,
    };
    return {
      ...snapshot,
      workloads: [{ ...snapshot.workloads[0], labels, topologySpreadConstraints: [spread] }],
    };
  }

  test.each([
    [{}, [{ workload: 'default/web', pods: 3, replicas: 9, cause: 'spread' }]],
    [{ nodeTaintsPolicy: 'Honor' }, []],
    [{ nodeTaintsPolicy: 'Honor', minDomains: 3 }, [{ pods: 3, cause: 'min-domains' }]],
  ])('under a spread with %j', async (more, short) => {
    const { plan: made, resilience, risks } = await report(spreading(more), zoneLoss);
    expect(resilience.outages?.[0].shortWorkloads).toMatchObject(short);
    const said = [
      warningOf(made, 'stays-short')?.message,
      risks.find(({ code }) => code === 'stays-short')?.message,
      outageTexts(resilience)[0],
    ];
    expect(said.map((text) => text?.includes('default/web (3 of 9 pods') ?? false)).toEqual(
      said.map(() => short.length > 0),
    );
  });

  test.each([
    [['a1', 'a2', 'b1'], 2, true],
    [['a1', 'b1', 'c1'], 1, false],
  ])('with volumes on %j', async (nodes, pods, warns) => {
    const replicas = nodes.map((node, i) => {
      const matchExpressions = [
        { key: ZONE, operator: 'In' as const, values: [ZONES['abc'.indexOf(node[0])]] },
      ];
      return {
        name: `db-${i}`,
        node,
        volumes: [{ nodeAffinity: { required: { nodeSelectorTerms: [{ matchExpressions }] } } }],
      };
    });
    const db = { name: 'db', requests: { cpu: '1' }, mode: 'recreate' as const, replicas };
    const { plan: made, resilience } = await report(withWorkload(cluster(3, 1), db), zoneLoss);
    expect(resilience.outages?.[0].shortWorkloads).toMatchObject([
      { workload: 'default/db', pods, cause: 'volume' },
    ]);
    expect(warningOf(made, 'stays-short') !== undefined).toBe(warns);
  });
});

test('where placeholders hold the room, the warning names the option that frees it', async () => {
  const snapshot = cluster(2, 2);
  const held = withWorkload(snapshot, { ...snapshot.workloads[0], name: 'placeholder', priority: -10 });
  expect(warningOf(await plan(held, zoneLoss), 'short-outage')).toMatchObject({
    message: expect.stringContaining('--ignore-priority-below 0'),
    flags: ['--ignore-priority-below', '0'],
  });
  const repaired = await plan(held, { ...zoneLoss, repair: true, openable: offers(3) });
  expect(warningOf(repaired, 'short-outage')?.message).toMatch(/rents room.*--ignore-priority-below 0/);
  expect(
    warningOf(await plan(held, { ...zoneLoss, ignorePriorityBelow: 0 }), 'short-outage'),
  ).toBeUndefined();
});

test('a plan that ends in one cloud says so, and has one warning for all fatal levels', async () => {
  const snapshot = cluster(2, 1, ['eu-central-1a', 'eu-central-1b', 'europe-west3-a']);
  snapshot.nodes = snapshot.nodes.map((node) =>
    node.name[0] === 'c' ? { ...node, pricePerHour: '2' } : node,
  );
  const { plan: made, risks } = await report(snapshot, { spreadLevel: 'zone' });
  expect(risks.find(({ code }) => code === 'ends-in-one-cloud')?.subjects).toEqual(['default/web']);
  const fatal = made.warnings.filter(({ cause }) => /^fatal-(?!node)/.test(cause ?? ''));
  expect(fatal).toMatchObject([
    {
      cause: 'fatal-zone-loss',
      message: expect.stringMatching(/the zone .*the region eu-central-1.*the cloud aws/),
    },
  ]);
});

test('a workload that ends in one zone is one risk, whichever option allowed that', async () => {
  const snapshot = cluster(1, 1, ZONES.slice(0, 2));
  for (const options of [{ spreadLevel: 'node' as const }, { keepSpread: false }]) {
    const nodes = [...snapshot.nodes, nodeIn(ZONES[0], 'a2')].map((node) =>
      node.name === 'b1' ? { ...node, pricePerHour: '3' } : node,
    );
    const { risks } = await report({ ...snapshot, nodes }, options);
    expect(risks.filter(({ code }) => code === 'one-location')).toMatchObject([
      { message: expect.stringContaining('default/web') },
    ]);
  }
});

test('room that is short today, and shorter after the plan, is a risk', async () => {
  const { risks, resilience, nodesToRemove } = await report(cluster(2, 3, ZONES.slice(0, 2)));
  expect(nodesToRemove).toHaveLength(1);
  expect(risks.find(({ code }) => code === 'shorter-outage')?.message).toMatch(
    /more pods Pending than today/,
  );
  // The loss of a node is likelier than that of a zone, so its risk comes first.
  expect(risks.slice(0, 2)).toMatchObject([{ event: 'nodeLoss' }, { code: 'shorter-outage' }]);
  expect(outageTexts(resilience)[0]).toMatch(/more than today/);
  const kept = await report(cluster(2, 3, ZONES.slice(0, 2)), { maxMoves: 0 });
  expect(kept.risks.map(({ code }) => code)).not.toContain('shorter-outage');
});

test('room on autoscaled nodes gets a warning, even if no node is empty', async () => {
  const snapshot = { ...cluster(1, 2), alternatives: { offers: [], autoscaled: ['a1', 'b1', 'c1'] } };
  expect(warningOf(await plan(snapshot, zoneLoss), 'empty-spares')?.message).toMatch(/on autoscaled nodes/);
});

describe('a spare for the loss of a cloud', () => {
  const snapshot: Snapshot = {
    nodes: [nodeIn('eu-central-1a', 'aws-1')],
    workloads: [{ name: 'web', requests: { cpu: '3' }, replicas: { 'aws-1': 1 } }],
    externals: [{ name: 'visitors', locations: { berlin: 1 } }],
    calls: [{ from: 'visitors', to: 'web', maxLatencyMicroseconds: 30_000, stress: 0 }],
    latency: {
      pairs: Object.entries({
        'eu-central-1a': 11_000,
        'europe-west3-a': 11_000,
        'us-central1-a': 120_000,
      }).map(([to, microseconds]) => ({ from: 'berlin', to, microseconds })),
    },
  };
  const iowa = { ...nodeIn('us-central1-a', 'iowa'), pricePerHour: '0.8', count: 2 };
  const frankfurt = { ...nodeIn('europe-west3-a', 'frankfurt'), pricePerHour: '1.1', count: 2 };

  test.each([
    [[frankfurt, iowa], 'frankfurt-new-1', undefined],
    [[iowa], 'iowa-new-1', expect.stringMatching(/visitors.*web/)],
  ])('is rented within the latency limits, or the plan names them: %#', async (openable, node, message) => {
    const made = await plan(snapshot, { reserve: { cloudLoss: true }, repair: true, openable });
    expect(made.opened?.map((opened) => opened.node)).toEqual([node]);
    expect(warningOf(made, 'slow-in-outage')?.message).toEqual(message);
  });
});

test.each(['drain', 'evacuate'])(
  'a %s that leaves one zone advises no reserve for its loss',
  async (order) => {
    const made = await plan(cluster(1, 1), { [order]: { nodes: ['b1', 'c1'] } });
    expect(warningOf(made, 'fatal-zone-loss')?.message).toMatch(/unlike today\.$/);
  },
);

test('the screen advises no reserve after an evacuation either', async () => {
  const made = await report(list(nodes('a1 a2 b1 b2'), app('web', 'a1 a2 b1 b2', '2')), {
    evacuate: { nodes: ['b1', 'b2'] },
  });
  const joined = screenRisks(made).find(({ message }) => message.startsWith('Afterwards, losing'));
  expect(joined?.message).toMatch(/node.* or the zone .* leaves pods Pending[^.]*\.$/);
});
