/** The phase `exchange`, and the estimate that steers its packing. */
import { expect, test } from 'vitest';
import { FAMILIES } from '../../../../../bench/regret/families.ts';
import { check, plan } from '../../../../../client/library.ts';
import { loadHighs } from '../../../../../server/highs.ts';
import type { Options } from '../../../../../src/model/options.ts';
import { withDefaults } from '../../../../../src/model/request/defaults.ts';
import type { Snapshot } from '../../../../../src/model/snapshot.ts';
import { Packing } from '../../../../../src/solver/auto/packing/packing.ts';
import { replicasOf } from '../../../../../src/solver/auto/packing/replicas.ts';
import { LossEstimate } from '../../../../../src/solver/auto/swaps/loss-estimate.ts';
import { Swaps } from '../../../../../src/solver/auto/swaps/swaps.ts';
import { createEngine } from '../../../../../src/solver/core/highs.ts';
import { Rng } from '../../../../../src/solver/core/rng.ts';
import { EMPTY_SCHEDULE } from '../../../../../src/solver/core/schedule.ts';
import type { Strategy } from '../../../../../src/solver/core/strategy.ts';
import { prepare } from '../../../../../src/solver/prepare.ts';
import type { ReservedProblem } from '../../../../../src/solver/reserve/scenarios.ts';
import { Simulation } from '../../../../../src/solver/reserve/simulation.ts';
import { strandingShares } from '../../../../../src/solver/reserve/stranding.ts';
import { decodeRun, encodeRun } from '../../../../../src/solver/run/run-state.ts';
import { isOver, nextStep, type Run, runStrategy } from '../../../../../src/solver/run/run-strategy.ts';
import { drawFleet, fleetSnapshot } from '../../../../generate/fleet.ts';
import { nodeGroupsRequest } from '../../../../generate/node-groups.ts';
import { poolCluster } from '../../../../generate/pools.ts';

const engine = createEngine(loadHighs);
const RESERVED: Options = { reserve: { rollouts: true, nodeLoss: true } };

const reserved = (snapshot: Snapshot) => ({ snapshot, options: RESERVED });
const prepared = (snapshot: Snapshot, options: Options) =>
  prepare(snapshot, withDefaults(snapshot, options), 'test');

// Packing alone, and a single short try of each removal, gain 4 to 13 % less on these.
test.each([
  ['several pools', () => reserved(poolCluster(15042)), 2550],
  ['a small fleet with rules', () => reserved(fleetSnapshot(drawFleet(14, 15001, { hasRules: true }))), 1230],
  ['a catalogue', () => nodeGroupsRequest(15013), 2440],
  ['a catalogue with two types per group', () => nodeGroupsRequest(15007, 2), 1750],
])('%s: exchanges find the saving, with a reserve as safe as today', async (_, requestOf, gain) => {
  const { snapshot, options } = requestOf();
  const made = await plan(snapshot, options);
  const before = Number((made.bill?.whole ?? made.bill)?.before);
  expect(check(snapshot, made).violations).toEqual([]);
  expect(730 * (before - Number(made.objective.levels[0].value))).toBeGreaterThan(gain);
  const stranding = strandingShares((await prepared(snapshot, options)).problem, made);
  expect(stranding.after).toBeLessThan(stranding.before + 0.03);
});

// Exchanges that ignore these limits gain 20 to 75 % less.
test.each([
  [{ maxSlots: 1 }, 12, 710, 185],
  [{ maxSlots: 1 }, 12, 716, 275],
  [{ maxSlots: 2 }, 10, 708, 185],
  [{ maxMoves: 15 }, 12, 711, 220],
])('exchanges find the saving within %o, on %i nodes with seed %i', async (limit, nodes, seed, gain) => {
  const snapshot = fleetSnapshot(drawFleet(nodes, seed, { hasRules: true, cores: [2, 4, 8] }));
  const made = await plan(snapshot, { ...RESERVED, ...limit });
  const before = snapshot.nodes.reduce((total, { pricePerHour }) => total + Number(pricePerHour), 0);
  expect(check(snapshot, made).violations).toEqual([]);
  expect(730 * (before - Number(made.objective.levels[0].value))).toBeGreaterThan(gain);
});

// Exchanges within one independent part gain 9 to 18 % less.
test.each([
  [7413, 980],
  [7419, 2640],
  [7439, 2180],
  [19029, 1550],
])('under maxMoves, cluster %i gives up nodes of one pool for those of another', async (seed, gain) => {
  const { snapshot, options } = FAMILIES['limits'].requestOf(seed);
  const made = await plan(snapshot, options);
  const before = Number((made.bill?.whole ?? made.bill)?.before);
  expect(check(snapshot, made).violations).toEqual([]);
  expect(730 * (before - Number(made.objective.levels[0].value))).toBeGreaterThan(gain);
});

test('a job that is stored after every short step closes with the same exchanges', async () => {
  const { snapshot, options } = nodeGroupsRequest(15008, 2);
  const { problem, strategy } = await prepared(snapshot, options);
  const limit = 1_200_000;
  let hasClosed = false;
  const watched: Strategy = {
    ...strategy,
    close(...args) {
      hasClosed = true;
      return strategy.close?.(...args) as Uint8Array;
    },
  };
  let run: Run | undefined;
  while (!run || !isOver(run, limit)) {
    run = decodeRun(encodeRun(await nextStep(problem, watched, limit, engine, run, 70_000)));
  }
  const whole = await runStrategy(problem, strategy, limit, engine);
  expect(hasClosed).toBe(true);
  expect([run.best, run.work]).toEqual([whole.schedule, whole.work]);
});

async function packingOf(snapshot: Snapshot): Promise<{ problem: ReservedProblem; packing: Packing }> {
  const problem = (await prepared(snapshot, RESERVED)).problem as ReservedProblem;
  const options = { alpha: 1, evictions: 'chained', slots: 5, heat: 1 } as const;
  return { problem, packing: new Packing(problem, replicasOf(problem), new Rng(1), options, EMPTY_SCHEDULE) };
}

test('after swaps that are kept or undone, the estimate equals a new one', async () => {
  const { problem, packing } = await packingOf(fleetSnapshot(drawFleet(9, 4, { hasRules: true })));
  const nodes = [...packing.open.members];
  const estimate = new LossEstimate(problem, packing, nodes);
  const swaps = new Swaps(packing);
  const first = estimate.risk;
  for (let turn = 0; turn < 2000; turn++) {
    const replica = packing.random.below(packing.replicas.count);
    const source = packing.node[replica];
    const target = swaps.targetFor(replica, false);
    const other = turn % 3 > 0 ? swaps.replicaOn(target) : -1;
    if (!swaps.admits(replica, target, other)) continue;
    const change = estimate.judge(replica, source, target, other);
    if (change > 0 && swaps.apply(replica, target, other)) estimate.keep();
    else estimate.undo(replica, source, target, other);
  }
  const fresh = new LossEstimate(problem, packing, nodes);
  expect(estimate.risk).toBeGreaterThan(first + 1);
  expect(estimate.risk).toBeCloseTo(fresh.risk, 6);
  expect(estimate.leastCover).toBeCloseTo(fresh.leastCover, 6);
});

/** Four nodes of 8 CPUs, which run these numbers of pods of 1 CPU. */
function cluster(counts: readonly number[]): Snapshot {
  return {
    nodes: counts.map((_, n) => ({ name: `n${n}`, pricePerHour: 1, allocatable: { cpu: 8 } })),
    workloads: counts.map((count, n) => ({
      name: `w${n}`,
      requests: { cpu: 1 },
      replicas: { [`n${n}`]: count },
    })),
  };
}

test('the estimate prefers gathered room to scattered room', async () => {
  const covers: number[] = [];
  for (const counts of [
    [8, 8, 4, 4],
    [8, 6, 5, 5],
  ]) {
    const { problem, packing } = await packingOf(cluster(counts));
    covers.push(new LossEstimate(problem, packing, packing.open.members).leastCover);
  }
  expect(covers[0]).toBeGreaterThan(covers[1]);
});

test('the shortfall of a stranded pod falls as it comes closer to fitting', async () => {
  const shortfalls: number[] = [];
  for (const used of ['7', '6.5', '6']) {
    const { problem } = await packingOf({
      nodes: ['a', 'b'].map((name) => ({ name, pricePerHour: 1, allocatable: { cpu: 8 } })),
      workloads: [
        { name: 'lost', requests: { cpu: 2 }, replicas: { a: 1 } },
        { name: 'other', requests: { cpu: used }, replicas: { b: 1 } },
      ],
    });
    const simulation = new Simulation(problem, [], []);
    const loss = { lost: 0, pods: simulation.residents[0] };
    shortfalls.push(simulation.shortfall(loss, 'cautious') - simulation.pendingSize(loss, 'cautious'));
  }
  expect(shortfalls[0]).toBeGreaterThan(shortfalls[1]);
  expect(shortfalls[1]).toBeGreaterThan(0);
  expect(shortfalls[2]).toBe(0);
});
