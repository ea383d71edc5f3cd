import { describe, expect, test } from 'vitest';
import { loadHighs } from '../../../../server/highs.ts';
import type { Options } from '../../../../src/model/options.ts';
import type { Plan } from '../../../../src/model/plan.ts';
import { readPlanRequest } from '../../../../src/model/read-request.ts';
import { type Snapshot, workloadKey } from '../../../../src/model/snapshot.ts';
import { createEngine } from '../../../../src/solver/core/highs.ts';
import { CHATTY, CROWDED, LATE, regions } from '../../../generate/regions.ts';
import { movesOf, planOf } from '../planned.ts';

const engine = createEngine(loadHighs);
function plan(snapshot: Snapshot, options: object = {}): Promise<Plan> {
  const read = readPlanRequest({ snapshot, options });
  if ('errors' in read) throw new Error(read.errors[0].message);
  return planOf(read.snapshot, read.options, engine);
}
const withApi = (snapshot: Snapshot, change: object): Snapshot => ({
  ...snapshot,
  workloads: snapshot.workloads.with(0, { ...snapshot.workloads[0], ...change }),
});
const targetsOf = ({ slots }: Plan) => slots.flatMap(({ moves }) => moves.map(({ to }) => to)).sort();

describe.each(['auto', 'ilp'])('among equal plans, %s', (strategy) => {
  const path = { ...LATE, calls: [], paths: [{ workloads: ['api', 'db'], maxLatencyMicroseconds: 5000 }] };
  const pulled = { ...LATE, calls: [...(LATE.calls ?? []), { from: 'api', to: 'batch', stress: '1G' }] };
  test.each([
    ['takes the least communication', CHATTY],
    ['meets a limit', LATE],
    ['meets the limit of a path', path],
    ['puts a limit before communication', pulled],
    ['meets a limit that needs all replicas near', withApi(LATE, { replicas: { 'c-old': 4 } })],
  ])('%s', async (_, snapshot) => {
    const found = await plan(snapshot, { strategy });
    expect(new Set(targetsOf(found))).toEqual(new Set(['b-near']));
    expect(found).toMatchObject({ status: 'optimal', network: { missed: [] } });
  });

  test.each([
    ['dublin', 'virginia'],
    ['virginia', 'dublin'],
  ])('opens the nearer of two equal nodes in %s and %s', async (...locations) => {
    const snapshot = {
      ...CROWDED,
      nodes: CROWDED.nodes.with(0, { ...CROWDED.nodes[0], allocatable: { cpu: 1 } }),
      latency: {
        pairs: [...(CROWDED.latency?.pairs ?? []), { from: 'dublin', to: 'frankfurt', microseconds: 25_000 }],
      },
    };
    const openable = locations.map((location, i) => ({
      name: `p${i}`,
      location,
      count: 3,
      pricePerHour: 0.1,
      allocatable: { cpu: 1 },
    }));
    expect((await plan(snapshot, { strategy, openable })).network?.slower).toMatchObject([{ after: 25_000 }]);
  });
});

test('a preference comes before calls', async () => {
  const taints = [{ key: 'busy', effect: 'PreferNoSchedule' as const }];
  const snapshot = { ...CHATTY, nodes: CHATTY.nodes.with(1, { ...CHATTY.nodes[1], taints }) };
  expect(targetsOf(await plan(snapshot))).toEqual(['a-far']);
});

test('an earlier plan is kept, unless it is much worse for calls', async () => {
  const snapshot = regions(12, 1);
  const [blind, near] = [await plan({ ...snapshot, calls: [] }), await plan(snapshot)];
  expect(movesOf(await plan(snapshot, { from: near }))).toEqual(movesOf(near));
  const mended = await plan(snapshot, { from: blind });
  expect(Number(mended.communication?.after)).toBeLessThan(2 * Number(near.communication?.after));
});

test.each<[number, Options]>([
  [1, {}],
  [2, { budgets: { nodesPerSlot: 3 } }],
  [3, { reserve: { rollouts: true, nodeLoss: true } }],
])('over three regions, calls cost no money, move or spread (seed %i, %j)', async (seed, options) => {
  const drawn = regions(12, seed);
  // Keeping replicas in their region also shortens calls, and may cost spread. One label leaves only the calls' effect.
  const labelled = drawn.nodes.map((node) => ({
    ...node,
    labels: { ...node.labels, 'topology.kubernetes.io/region': 'one' },
  }));
  const snapshot = { ...drawn, nodes: labelled };
  const blind = await plan(
    { ...snapshot, calls: snapshot.calls?.map(({ from, to }) => ({ from, to })) },
    options,
  );
  const near = await plan(snapshot, options);
  expect([near.bill, near.objective, near.status]).toEqual([blind.bill, blind.objective, blind.status]);
  expect(near.network?.meanRoundTripMicroseconds?.after).toBeLessThan(
    Number(blind.network?.meanRoundTripMicroseconds?.after) / 2,
  );
  const atHome = await plan(drawn, options);
  expect([atHome.bill, atHome.objective]).toEqual([near.bill, near.objective]);
  expect(Number(atHome.communication?.after)).toBeLessThanOrEqual(Number(near.communication?.after));
  for (const workload of snapshot.workloads) {
    const nodesIn = ({ placement }: Plan) =>
      placement.find((each) => each.workload === workloadKey(workload))?.nodes ?? {};
    for (const domainOf of [String, (node: string) => String(Number(node.slice(1)) % 9)]) {
      const [start, without, now] = [workload.replicas, nodesIn(blind), nodesIn(near)].map(
        (nodes) => new Set(Object.keys(nodes).map(domainOf)).size,
      );
      expect(now).toBeGreaterThanOrEqual(Math.min(start, without));
    }
  }
});

test('with keepLatency, no call comes to cross regions', async () => {
  const { network, cost, binding } = await plan(regions(18, 2), { keepLatency: true, workLimit: 60_000 });
  expect(network?.crossRegionPercent).toEqual({ before: 0, after: 0 });
  expect(Number(cost.savedPercent)).toBeGreaterThan(25);
  expect(binding).toContain('keepLatency');
});
