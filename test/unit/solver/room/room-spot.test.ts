import { expect, test } from 'vitest';
import { check, plan } from '../../../../client/library.ts';
import type { Plan } from '../../../../src/model/plan.ts';
import { scorePlaces } from '../../../../src/model/score-places.ts';
import type { Snapshot, Workload } from '../../../../src/model/snapshot.ts';

const options = { makeRoom: true };

/** @param onDemand the free CPUs of each of the two on-demand nodes */
function cluster(fraud: Partial<Workload>, onDemand = 3): Snapshot {
  const nodes = ['a', 'b'].flatMap((zone) => [
    { name: `${zone}1`, location: zone, pricePerHour: 0.214, allocatable: { cpu: onDemand + 1 } },
    {
      name: `${zone}-spot`,
      location: zone,
      pricePerHour: 0.08,
      capacityType: 'spot' as const,
      allocatable: { cpu: 4 },
    },
  ]);
  return {
    nodes,
    workloads: [
      { name: 'orders', requests: { cpu: 1 }, replicas: { a1: 1, b1: 1 } },
      { name: 'thumbs', requests: { cpu: 1 }, replicas: { 'a-spot': 1, 'b-spot': 1 }, spot: {} },
      { name: 'fraud', requests: { cpu: 1 }, replicas: {}, pending: 2, ...fraud },
    ],
  };
}

const onSpot = ({ room }: Plan) => room?.places.filter(({ node }) => node.endsWith('spot')).length;

test.each([{ spot: { maxShare: '0%' } }, {}])(
  'a new workload with %j gets no place on spot nodes',
  async (fraud) => {
    const snapshot = cluster(fraud);
    const found = await plan(snapshot, options);
    expect(found.room?.places.map(({ node }) => node).sort()).toEqual(['a1', 'b1']);
    const { replicas } = scorePlaces({ snapshot, options }, found);
    expect(replicas.map(({ excluded }) => excluded.map(({ node }) => node))).toEqual([
      ['a-spot', 'b-spot'],
      ['a-spot', 'b-spot'],
    ]);
    const places = ['a-spot', 'b1'].map((node) => ({ workload: 'default/fraud', node }));
    const { violations } = check(snapshot, { slots: [], room: { places, nodes: [], unplaced: [] } }, options);
    expect(violations).toMatchObject([{ rule: 'room', subject: 'default/fraud', excess: '1' }]);
  },
);

test('a pod that only spot nodes have room for stays unplaced, with that reason', async () => {
  const { room, goalMet } = await plan(cluster({}, 0), options);
  expect(goalMet).toBe(false);
  expect(room?.unplaced).toMatchObject([
    { pods: 2, message: expect.stringMatching(/may not run on spot nodes$/) },
  ]);
});

test('a share counts the running and the pending replicas', async () => {
  const fraud = { replicas: { 'a-spot': 1 }, pending: 3, spot: { maxShare: '50%' }, movable: false };
  const full = await plan(cluster(fraud, 0), options);
  expect([onSpot(full), full.room?.unplaced[0].pods]).toEqual([1, 2]);
  const roomy = await plan(cluster(fraud, 1), options);
  expect([onSpot(roomy), roomy.goalMet]).toEqual([1, true]);
});

test('the replicas of a failed spot node take nothing of the share', async () => {
  const snapshot = cluster({ replicas: { 'a-spot': 1, lost: 1 }, pending: 0, spot: { maxShare: 2 } }, 0);
  snapshot.nodes.push({ ...snapshot.nodes[1], name: 'lost', ready: false });
  const found = await plan(snapshot, options);
  expect([onSpot(found), found.goalMet]).toEqual([1, true]);
  const [{ nodes }] = scorePlaces({ snapshot, options }, found).replicas;
  expect(nodes.map(({ node }) => node).sort()).toEqual(['a-spot', 'b-spot']);
});

test('a workload without the field may get more places on spot nodes if it runs there, also by its scores', async () => {
  const snapshot = cluster({ replicas: { 'a-spot': 1 } }, 0);
  const found = await plan(snapshot, options);
  expect(onSpot(found)).toBe(2);
  const rules = scorePlaces({ snapshot, options }, found).replicas.flatMap(({ excluded }) =>
    excluded.flatMap((each) => each.rules),
  );
  expect(new Set(rules)).toEqual(new Set(['node-capacity']));
});

test('a converted cluster and a plan for a saving count on spot nodes, as the scheduler does', async () => {
  const snapshot = cluster({ spot: { maxShare: '0%' } }, 0);
  expect(onSpot(await plan({ ...snapshot, defaults: {} }, options))).toBe(2);
  expect(onSpot(await plan(snapshot))).toBe(2);
});
