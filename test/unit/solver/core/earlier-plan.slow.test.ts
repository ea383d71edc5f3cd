import { expect, test } from 'vitest';
import { loadHighs } from '../../../../server/highs.ts';
import { leavesEarlier, startFrom } from '../../../../src/model/options/from.ts';
import type { Options } from '../../../../src/model/options.ts';
import type { Plan } from '../../../../src/model/plan.ts';
import { readPlanRequest } from '../../../../src/model/read-request.ts';
import type { Snapshot } from '../../../../src/model/snapshot.ts';
import { createEngine } from '../../../../src/solver/core/highs.ts';
import { sum } from '../../../../src/solver/core/sum.ts';
import { solve } from '../../../../src/solver/solve.ts';
import { allFeatures } from '../../../generate/all-features.ts';
import { churn, drawFleet, fleetSnapshot } from '../../../generate/fleet.ts';
import { random } from '../../../generate/random.ts';

const engine = createEngine(loadHighs);
const reserve = { rollouts: true, nodeLoss: true };

async function planOf(snapshot: Snapshot, options: Options): Promise<Plan> {
  const { plan, rejected } = await solve(snapshot, options, engine, 'test');
  expect(rejected).toEqual([]);
  return plan;
}

const routesOf = ({ slots }: Plan): Set<string> =>
  new Set(slots.flatMap(({ moves }) => moves.map(({ replica, to }) => `${replica} ${to}`)));
const valueOf = ({ objective }: Plan): number => Number(objective.levels[0].value);

const snapshot = fleetSnapshot(drawFleet(14, 1, { hasRules: true }));
const earlier = await planOf(snapshot, { reserve });
const from = startFrom(earlier);

test('an unchanged cluster keeps its plan, for a fraction of the work', async () => {
  const plan = await planOf(snapshot, { reserve, from });
  expect(plan.slots).toEqual(earlier.slots);
  expect([plan, earlier].map(leavesEarlier)).toEqual([false, false]);
  expect(plan.work).toBeLessThan(earlier.work / 5);
  expect(await planOf(snapshot, { reserve, from: { ...from, moves: from.moves.toReversed() } })).toEqual(
    plan,
  );
});

test('the gap is compared as the plan states it, whatever fixed costs the bill has', async () => {
  const fixed = { name: 'fixed', pricePerHour: 500, allocatable: { cpu: 1 }, schedulable: false };
  const larger = { ...snapshot, nodes: [...snapshot.nodes, fixed] };
  const options = { reserve, keep: { nodes: ['fixed'] } };
  const before = await planOf(larger, options);
  const plan = await planOf(larger, { ...options, from: startFrom(before) });
  expect(plan.slots).toEqual(before.slots);
  expect(plan.work).toBeLessThan(before.work / 5);
});

/** @returns the share of the plan's moves that stay when a new pod starts on a node that it empties */
async function keptBesideNewPod(cluster: Snapshot, before: Plan): Promise<number> {
  const start = startFrom(before);
  const [node] = start.emptied ?? [];
  const added = { name: 'added', requests: { cpu: '100m' }, replicas: { [node]: 1 } };
  const plan = await planOf(
    { ...cluster, workloads: [...cluster.workloads, added] },
    { reserve, from: start },
  );
  expect(plan.slots.flatMap(({ emptied }) => emptied)).toContain(node);
  return routesOf(plan).intersection(routesOf(before)).size / routesOf(before).size;
}

test('a new pod on a node that the plan empties moves too, and most other moves stay', async () => {
  expect(await keptBesideNewPod(snapshot, earlier)).toBeGreaterThan(0.5);
});

// In a plan without slack, one more pod can take many swaps to mend the reserve.
test('beside such a pod, the median cluster keeps nine moves in ten', async () => {
  const shares: number[] = [];
  for (let seed = 1; seed <= 7; seed++) {
    const cluster = fleetSnapshot(drawFleet(14, seed, { hasRules: true }));
    shares.push(await keptBesideNewPod(cluster, await planOf(cluster, { reserve })));
  }
  expect(shares.toSorted((a, b) => a - b)[3]).toBeGreaterThan(0.9);
});

test('a tight cluster whose pods come and go keeps most moves, for half of the work', async () => {
  const [fleet, draws] = [drawFleet(100, 101, { hasRules: true }), random(101)];
  const cold = await planOf(fleetSnapshot(fleet), { reserve });
  const plans = [cold];
  for (let turn = 0; turn < 12; turn++) {
    churn(fleet, draws);
    plans.push(await planOf(fleetSnapshot(fleet), { reserve, from: startFrom(plans[turn]) }));
  }
  expect(plans.filter(leavesEarlier).length).toBeLessThanOrEqual(2);
  expect(sum(plans.slice(1).map(({ work }) => work))).toBeLessThan((12 * cold.work) / 2);
  expect(sum(plans.map(({ cost }) => Number(cost.after))) / 13).toBeLessThan(1.01 * Number(cold.cost.after));
});

test('a cluster that has shrunk gives up a node, and keeps most moves', async () => {
  const fleet = drawFleet(60, 3, { hasRules: true });
  const before = await planOf(fleetSnapshot(fleet), { reserve });
  const services = fleet.services.filter(({ isPinned }, i) => isPinned || i % 40 > 0);
  const trimmed = await planOf(fleetSnapshot({ ...fleet, services }), {
    reserve,
    from: { ...startFrom(before), age: 2 },
  });
  expect(Number(trimmed.cost.after)).toBeLessThan(Number(before.cost.after));
  expect(startFrom(trimmed).age).toBe(3);
});

test("a work limit, such as the agent's, does not force a full search", async () => {
  const plan = await planOf(snapshot, { reserve, from, workLimit: 5_000_000 });
  expect(plan.slots).toEqual(earlier.slots);
  expect(plan.work).toBeLessThan(earlier.work / 5);
});

test('a drain keeps the earlier moves, and also empties a node that they fill', async () => {
  const { optionsHash: _, ...trusted } = from;
  const drained = (nodes: string[]) => planOf(snapshot, { reserve, from: trusted, drain: { nodes } });
  expect((await drained(from.emptied?.slice(0, 1) ?? [])).slots).toEqual(earlier.slots);
  const { to } = from.moves[0];
  const plan = await drained([to]);
  expect(plan.slots.flatMap(({ emptied }) => emptied)).toContain(to);
  expect(startFrom(plan).gapPpm).toBeGreaterThan(0);
});

test('the moves that a repair adds keep a soft spread', async () => {
  const host = 'kubernetes.io/hostname';
  const labels = { app: 'new' };
  const apart = { maxSkew: 1, topologyKey: host, labelSelector: { matchLabels: labels } };
  const nodes = ['a', 'b', 'c'].map((name) => ({
    name,
    pricePerHour: 1,
    allocatable: { cpu: 8 },
    labels: { [host]: name },
  }));
  const workloads: Snapshot['workloads'] = [
    { name: 'fixed', requests: { cpu: 1 }, replicas: { b: 2, c: 1 }, movable: false },
    { name: 'old', requests: { cpu: 1 }, replicas: { a: 2 } },
    {
      name: 'new',
      labels,
      requests: { cpu: 1 },
      replicas: { a: 2 },
      topologySpreadConstraints: [{ ...apart, whenUnsatisfiable: 'ScheduleAnyway' }],
    },
  ];
  const move = { workload: 'old', from: 'a', to: 'b', slot: 1 };
  const { placement } = await planOf({ nodes, workloads }, { from: { moves: [move, move], emptied: ['a'] } });
  expect(placement.slice(1).map((each) => each.nodes)).toEqual([{ b: 1, c: 1 }, { b: 2 }]);
});

test.each<Options>([{ maxMoves: 25 }, { maxSlots: 1 }])(
  'the gap of a plan with %j does not spare the next plan its search',
  async (other) => {
    const poor = await planOf(snapshot, { reserve, ...other });
    const plan = await planOf(snapshot, { reserve, from: startFrom(poor) });
    expect(valueOf(poor)).toBeGreaterThan(1.01 * valueOf(earlier));
    expect([plan.options.from?.gapPpm, plan.cost.after]).toEqual([0, earlier.cost.after]);
  },
);

test("the last snapshot's wide gap does not excuse a node too many, unless only a repair is asked for", async () => {
  const poor = await planOf(snapshot, { reserve, maxMoves: 25 });
  const { optionsHash: _, ...excused } = startFrom(poor);
  const job = {
    name: 'job',
    requests: { cpu: '10m' },
    movable: false,
    replicas: { [poor.slots.flatMap(({ emptied }) => emptied)[0]]: 1 },
  };
  const pinned = { ...snapshot, workloads: [...snapshot.workloads, job] };
  const after = async (next: Snapshot, gapPpm: number) =>
    Number((await planOf(next, { reserve, from: { ...excused, gapPpm } })).cost.after);
  expect(await after(pinned, 500_000)).toBeLessThan(
    1.03 * Number((await planOf(pinned, { reserve })).cost.after),
  );
  expect(await after(snapshot, 500_000)).toBeLessThan(0.9 * Number(poor.cost.after));
  expect(await after(snapshot, 890_000)).toBe(Number(poor.cost.after));
});

test('a clearly better plan replaces a poor one', async () => {
  const poor = await planOf(snapshot, { maxMoves: 25, workLimit: 5000 });
  const plan = await planOf(snapshot, { from: startFrom(poor), workLimit: 20_000 });
  expect(poor.objective.moves).toBeGreaterThan(0);
  expect(valueOf(plan)).toBeLessThan(0.97 * valueOf(poor));
});

test('a plan that no longer fits leaves the search as it is without one', async () => {
  const options = { reserve, workLimit: 30_000 };
  const gone = { ...from, moves: from.moves.map((move) => ({ ...move, to: 'gone' })) };
  expect((await planOf(snapshot, { ...options, from: gone })).placement).toEqual(
    (await planOf(snapshot, options)).placement,
  );
});

test('the plan of another cluster with the same names gives the cold plan', async () => {
  const other = fleetSnapshot(drawFleet(14, 2, { hasRules: true }));
  const options = { reserve, workLimit: 30_000 };
  const plan = await planOf(other, { ...options, from });
  expect(plan.slots).toEqual((await planOf(other, options)).slots);
  expect(leavesEarlier(plan)).toBe(true);
});

test('every twentieth plan gets a full search', () => {
  const after = (age: number) => startFrom({ ...earlier, options: { from: { ...from, age } } }).age;
  expect([1, 19, 20].map(after)).toEqual([2, 20, 1]);
});

test('a plan that has left the earlier one counts as a full search', () => {
  const moves = from.moves.map((move) => ({ ...move, to: 'gone' }));
  expect(
    startFrom({ ...earlier, options: { ...earlier.options, from: { ...from, moves, age: 7 } } }),
  ).toEqual(from);
});

test('a request may bring the whole plan, whose faults are reported in their place', () => {
  expect(readPlanRequest({ snapshot, options: { from: earlier } })).toMatchObject({ options: { from } });
  expect(readPlanRequest({ snapshot, options: { from: { slots: [{}] } } })).toMatchObject({
    errors: [{ pointer: expect.stringContaining('/options/from/slots/0') }],
  });
});

test('a plan for other options is repaired within every rule', async () => {
  let started = 0;
  for (let seed = 0; seed < 25; seed++) {
    const request = allFeatures(seed, seed % 3 ? 'tiny' : 'larger');
    const loose = await planOf(request.snapshot, { keepSpread: false, allowRecreate: true, workLimit: 3000 });
    const plan = await planOf(request.snapshot, {
      ...request.options,
      from: startFrom(loose),
      workLimit: 3000,
    });
    if (plan.options.from) started += 1;
  }
  expect(started).toBeGreaterThan(5);
});
