import { expect, test } from 'vitest';
import { groupSearch } from '../../../../bench/regret/group-search.ts';
import { loadHighs } from '../../../../server/highs.ts';
import { startFrom } from '../../../../src/model/options/from.ts';
import { memoized } from '../../../../src/model/values/memoized.ts';
import { complete } from '../../../../src/model/values/steps.ts';
import { Context } from '../../../../src/solver/auto/context.ts';
import { Annealing } from '../../../../src/solver/auto/packing/anneal.ts';
import { removeOverload } from '../../../../src/solver/auto/packing/node-search.ts';
import { Packing } from '../../../../src/solver/auto/packing/packing.ts';
import { replicasOf } from '../../../../src/solver/auto/packing/replicas.ts';
import { pipeline } from '../../../../src/solver/auto/pipeline.ts';
import { trafficBoundStage, trafficRegions } from '../../../../src/solver/auto/program-bounds.ts';
import { initialState } from '../../../../src/solver/auto/state.ts';
import { createEngine } from '../../../../src/solver/core/highs.ts';
import { unsolved } from '../../../../src/solver/core/mip-result.ts';
import { Rng } from '../../../../src/solver/core/rng.ts';
import { EMPTY_SCHEDULE } from '../../../../src/solver/core/schedule.ts';
import { prepare } from '../../../../src/solver/prepare.ts';
import { selectionModel } from '../../../../src/solver/selection/master.ts';
import { blendsOf } from '../../../../src/solver/selection/measures.ts';
import { solveStep } from '../../../../src/solver/solve-step.ts';
import { cloudApplications } from '../../../generate/cloud-applications.ts';
import { compareTrafficBound } from '../brute-force-traffic.ts';
import { medianValue } from '../median-value.ts';
import { planOf } from '../planned.ts';

const engine = createEngine(loadHighs);
const defaultPlan = memoized((seed) => planOf(cloudApplications(seed).snapshot, {}, engine));
const levelOf = ({ objective }) => objective.levels[0];
/** The real engine, except for linear programs. */
const withLinearResult = (result) => ({
  ...engine,
  solve: async (mip, limits) => (mip.integer.includes(1) ? engine.solve(mip, limits) : result),
});

/** Two replicas overload `full`. `far` has room and is open, but a call across costs far more than renting `near`. */
async function overloadedPacking(further) {
  const node = (name, location, pricePerHour) => ({ name, location, pricePerHour, allocatable: { cpu: 4 } });
  const workload = (name, cpu, on, movable = true) => ({
    name,
    requests: { cpu },
    replicas: [{ node: on }],
    movable,
  });
  const snapshot = {
    nodes: [node('closing', 'east', 9), node('far', 'west', 1), node('full', 'east', 1), ...further],
    workloads: [
      workload('api', 2, 'closing'),
      // With only one movable replica, a plan has one slot, and its traffic no limit.
      workload('other', 1, 'far'),
      workload('store', 3, 'full', false),
    ],
    calls: [{ from: 'api', to: 'store', stress: '100M' }],
    trafficPrices: [{ from: 'east', to: 'west', pricePerGB: 0.1 }],
  };
  const { problem } = await prepare(snapshot, {}, 'test');
  const options = { alpha: problem.alpha, evictions: 'direct', slots: 2, heat: 1 } as const;
  const packing = new Packing(problem, replicasOf(problem), new Rng(1), options, EMPTY_SCHEDULE);
  packing.setOpen(problem.nodeNames.indexOf('closing'), false);
  expect(packing.tryMove(0, problem.nodeNames.indexOf('full'))).toBe(true);
  return { packing, hostOfApi: () => problem.nodeNames[packing.node[0]] };
}

test('a relief leaves overload that only costly traffic would remove', async () => {
  const { packing, hostOfApi } = await overloadedPacking([]);
  expect(complete(new Annealing(packing).relieve(10_000))).toBe(false);
  expect(hostOfApi()).toBe('full');
});

test('the node that is opened for overload is the cheapest with its traffic', async () => {
  const { packing, hostOfApi } = await overloadedPacking([
    { name: 'cheap', location: 'west', pricePerHour: 1, allocatable: { cpu: 4 } },
    { name: 'near', location: 'east', pricePerHour: 2, allocatable: { cpu: 4 } },
  ]);
  expect(complete(removeOverload(packing, new Annealing(packing), Infinity))).toBe(true);
  expect(hostOfApi()).toBe('near');
});

test('a blend sees that two node shapes cannot lend each other their spare resources', async () => {
  const snapshot = {
    nodes: [
      { name: 'compute', pricePerHour: 1, allocatable: { cpu: 8, memory: '8Gi' } },
      { name: 'memory', pricePerHour: 1, allocatable: { cpu: 2, memory: '32Gi' } },
      { name: 'old', pricePerHour: 9, allocatable: { cpu: 10, memory: '40Gi' } },
    ],
    workloads: [
      { name: 'api', requests: { cpu: 1, memory: '4Gi' }, replicas: new Array(10).fill({ node: 'old' }) },
    ],
  };
  const { problem } = await prepare(snapshot, {}, 'test');
  const model = selectionModel(problem);
  expect(blendsOf(model, [[0], [1]])).toEqual([]);
  const [blend] = blendsOf(model, [[0, 1]]);
  // The pooled resources would hold ten such replicas.
  expect(blend(problem.capacity, 0) + blend(problem.capacity, problem.resources)).toBeLessThanOrEqual(4);
});

test('a bound with too many prices to look up takes nothing from the budget', async () => {
  const hosts = Array.from({ length: 120 }, (_, n) => `host-${n}`);
  const snapshot = {
    nodes: hosts.map((name) => ({ name, location: name, pricePerHour: 1, allocatable: { cpu: 4 } })),
    workloads: hosts.map((node) => ({ name: `on-${node}`, requests: { cpu: 1 }, replicas: [{ node }] })),
    calls: hosts.flatMap((from, n) =>
      hosts.slice(n + 1, n + 11).map((to) => ({ from: `on-${from}`, to: `on-${to}`, stress: '1M' })),
    ),
    trafficPrices: hosts.slice(1).map((to) => ({ from: hosts[0], to, pricePerGB: 0.1 })),
  };
  const { problem } = await prepare(snapshot, {}, 'test');
  const context = new Context(problem, engine, false, pipeline);
  expect(await Array.fromAsync(trafficBoundStage(context, initialState(problem)))).toEqual([]);
});

test('a cluster that leaves a Worker no memory for HiGHS gets no bound with traffic', async () => {
  const regionsOn = async (nodes: number) =>
    trafficRegions((await prepare(cloudApplications(7, nodes).snapshot, {}, 'test')).problem);
  expect(await regionsOn(80)).toContain(1);
  expect(await regionsOn(750)).toBeUndefined();
});

test.each([
  [103, 10.78],
  [107, 10.85],
])('seed %i ends close to the best known value of %d', async (seed, best) => {
  expect(Number(levelOf(await defaultPlan(seed)).value)).toBeLessThan(1.02 * best);
});

test('a plan of one slot gathers services although room is scarce', {
  timeout: 600_000,
}, async () => {
  // With a limit on the traffic that room may cost, the search ended above 10.
  const value = await medianValue(cloudApplications(902, 24).snapshot, 5, (snapshot) =>
    planOf(snapshot, { maxSlots: 1 }, engine),
  );
  expect(value).toBeLessThan(6.81);
});

test('the bound counts the traffic that cheap nodes in another cloud would cause', async () => {
  // Bounds on nodes and on calls add up to only 7.15, and a plan of 8.34 is known.
  const bound = Number(levelOf(await defaultPlan(102)).bound);
  expect(bound).toBeGreaterThan(8);
  expect(bound).toBeLessThan(8.34);
});

test('a plan with that bound is reused without a full search', async () => {
  const first = await defaultPlan(102);
  const next = await planOf(cloudApplications(102).snapshot, { from: startFrom(first) }, engine);
  expect(next.slots).toEqual(first.slots);
  expect(next.work).toBeLessThan(first.work / 5);
});

test('a job in short stored steps gives the same bytes', async () => {
  const request = cloudApplications(102);
  let step = await solveStep(request, engine, 'test');
  while (!step.isOver) step = await solveStep(request, engine, 'test', step.state.slice(), 400_000);
  expect(JSON.stringify(step.solution?.plan)).toBe(JSON.stringify(await defaultPlan(102)));
});

test.each([
  ['a crash', unsolved('failed', 'crashed'), true],
  ['a report of infeasibility', { ...unsolved('failed', ''), status: 'infeasible', bound: Infinity }, false],
  ['a bound above the plan', { ...unsolved('limit', ''), bound: 1e15 }, true],
])('%s of the linear program proves nothing', async (_, result, isReported) => {
  const plan = await planOf(
    cloudApplications(102).snapshot,
    { workLimit: 1_500_000 },
    withLinearResult(result),
  );
  expect(Number(levelOf(plan).bound)).toBeLessThan(7.2);
  expect(plan.warnings.some(({ code }) => code === 'engine-failed')).toBe(isReported);
});

test('no bound with traffic exceeds the best plan of brute force', async () => {
  const verdicts = [];
  for (let seed = 0; seed < 40; seed++) verdicts.push(await compareTrafficBound(seed, engine));
  expect(verdicts.flatMap((verdict) => verdict?.faults ?? [])).toEqual([]);
  expect(verdicts.filter((verdict) => verdict?.isRaised).length).toBeGreaterThan(5);
});

test('the rival finds a checked saving, and none below the bound', async () => {
  const request = cloudApplications(102);
  const value = groupSearch(request, { runs: 1, steps: 3000 });
  expect(value).toBeLessThan(groupSearch(request, { runs: 1, steps: 0 }));
  expect(value).toBeGreaterThan(Number(levelOf(await defaultPlan(102)).bound));
});
