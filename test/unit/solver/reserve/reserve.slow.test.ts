import { expect, test } from 'vitest';
import { loadHighs } from '../../../../server/highs.ts';
import { resilienceOf } from '../../../../src/model/advice/resilience.ts';
import { checkPlan } from '../../../../src/model/check/index.ts';
import { levelsWithinMargin } from '../../../../src/model/options/objective.ts';
import { DEFAULT_WORK_LIMIT, type Options, resolveOptions } from '../../../../src/model/options.ts';
import { nodesToRemove } from '../../../../src/model/plan/removable.ts';
import { withShortOutages } from '../../../../src/model/request/short-outages.ts';
import type { Snapshot } from '../../../../src/model/snapshot.ts';
import { toProblem } from '../../../../src/model/to-problem.ts';
import { EXCHANGES } from '../../../../src/solver/auto/tuning.ts';
import { createEngine } from '../../../../src/solver/core/highs.ts';
import { fleetMargin, lackIn } from '../../../../src/solver/reserve/outage-margin.ts';
import { solve } from '../../../../src/solver/solve.ts';
import { catalogOf, drawFleet, fleetSnapshot, machineTypes } from '../../../generate/fleet.ts';
import { largerSnapshot } from '../../../generate/larger-snapshot.ts';
import { drawnReserve, mixedOptions, mixedSnapshot } from '../../../generate/mixed-request.ts';
import { withPodRules } from '../../../generate/pod-rules.ts';
import { instance, objectives, valuesOf } from '../brute-force-compare.ts';
import { reservedOptimum } from '../brute-force-reserve.ts';
import { strandingShare } from '../kube-scheduler.ts';

const engine = createEngine(loadHighs);
const reserve = { rollouts: true, nodeLoss: true };
const ZONE = 'topology.kubernetes.io/zone';

async function planOf(snapshot: Snapshot, options: Options) {
  const { plan, rejected } = await solve(snapshot, { workLimit: 150_000, ...options }, engine, 'test');
  expect(rejected).toEqual([]);
  return plan;
}

/** Nodes of four cores, with so many one-core replicas each. */
function cluster(counts: number[], workload: Partial<Snapshot['workloads'][number]> = {}): Snapshot {
  const replicas = Object.fromEntries(counts.map((count, i) => [`n${i}`, count]));
  return {
    nodes: counts.map((_, i) => ({
      name: `n${i}`,
      pricePerHour: 1,
      allocatable: { cpu: 4 },
      labels: { [ZONE]: `z${i % 2}` },
    })),
    workloads: [{ name: 'web', labels: { app: 'web' }, requests: { cpu: 1 }, replicas, ...workload }],
  };
}

function broken(snapshot: Snapshot, options: Options, moves: [replica: number, from: number, to: number][]) {
  const slots = moves.map(([replica, from, to]) => ({
    moves: [
      {
        workload: 'default/web',
        replica: `web-${replica}`,
        from: `n${from}`,
        to: `n${to}`,
        mode: 'surge' as const,
      },
    ],
  }));
  const { violations } = checkPlan(snapshot, resolveOptions(snapshot, options), {
    slots,
    reserve: { nodes: [] },
  });
  return violations.filter(({ rule }) => rule === 'reserve').map(({ subject }) => subject);
}

test('the checker rejects a plan that leaves no room to surge or to lose a node', () => {
  const snapshot = cluster([3, 3, 1, 1]);
  expect(broken(snapshot, { reserve }, [[7, 3, 1]])).toEqual([]);
  expect(
    broken(snapshot, { reserve }, [
      [7, 3, 1],
      [6, 2, 0],
    ]),
  ).toEqual(['node-loss n0', 'node-loss n1', 'rollout default/web']);
  expect(
    broken(snapshot, { reserve: { nodeLoss: true, nodes: ['n1'] } }, [
      [7, 3, 1],
      [6, 2, 0],
    ]),
  ).toEqual(['node-loss n1']);
});

test('a lost node still counts as a topology domain', () => {
  const topologySpreadConstraints = [
    {
      maxSkew: 1,
      topologyKey: ZONE,
      whenUnsatisfiable: 'DoNotSchedule' as const,
      labelSelector: { matchLabels: { app: 'web' } },
    },
  ];
  expect(broken(cluster([1, 1, 1, 1], { topologySpreadConstraints }), { reserve }, [[3, 3, 1]])).toEqual([
    'node-loss n1',
  ]);
  expect(broken(cluster([1, 1, 1, 1]), { reserve }, [[3, 3, 1]])).toEqual([]);
});

test('a loss that fails before the plan is not required', () => {
  expect(broken(cluster([4, 3, 3]), { reserve }, [[9, 2, 1]])).toEqual([]);
});

test.each(['auto', 'heuristic', 'search', 'exact'] as const)('%s keeps one node more', async (strategy) => {
  const snapshot = cluster([2, 2, 2, 2]);
  const [packed, safe] = [
    await planOf(snapshot, { strategy }),
    await planOf(snapshot, { strategy, reserve }),
  ];
  expect([packed.cost.after, safe.cost.after]).toEqual(['2', '3']);
  expect(resilienceOf(snapshot, packed).after).toMatchObject({
    rollouts: { total: 1, failing: ['default/web'] },
    nodeLoss: { total: 2, failing: [expect.any(String), expect.any(String)] },
  });
  expect(resilienceOf(snapshot, safe).after).toMatchObject({
    rollouts: { failing: [] },
    nodeLoss: { failing: [] },
  });
});

test('scale-up keeps room for the growth that the autoscaler allows', async () => {
  const costWith = async (maxReplicas: number) =>
    (await planOf(cluster([2, 2, 2, 2], { maxReplicas }), { reserve: { scaleUp: 100 } })).cost.after;
  expect([await costWith(8), await costWith(12), await costWith(20)]).toEqual(['2', '3', '4']);
});

test('an empty node that the reserve needs is billed and not removed', async () => {
  const plan = await planOf(cluster([4, 4, 0, 0]), { reserve });
  expect(plan.reserve).toEqual({ nodes: [{ node: 'n2', pricePerHour: '1' }] });
  expect(plan.cost).toMatchObject({ before: '3', after: '3' });
  expect(nodesToRemove(plan)).toEqual(['n3']);
});

test('a node that the plan empties can stay as the spare', async () => {
  const node = (name: string, pricePerHour: number, gib: number) => ({
    name,
    pricePerHour,
    allocatable: { memory: `${gib}Gi` },
  });
  const workload = (name: string, gib: number, replicas: Record<string, number>) => ({
    name,
    requests: { memory: `${gib}Gi` },
    replicas,
  });
  const snapshot = {
    nodes: [
      node('a', 0.085, 4),
      node('b', 0.17, 8),
      node('c', 0.126, 16),
      node('d', 0.384, 32),
      node('e', 0.096, 8),
    ],
    workloads: [
      workload('w', 1, { a: 1, e: 1 }),
      workload('x', 3, { b: 1 }),
      workload('v', 6, { c: 1 }),
      workload('z', 1, { b: 1 }),
    ],
  };
  const plan = await planOf(snapshot, { reserve: { nodeLoss: true }, workLimit: 20_000_000 });
  expect(plan).toMatchObject({ status: 'optimal', cost: { after: '0.307' } });
  const drained = await planOf(cluster([2, 2, 2, 2], { requests: { cpu: 1 } }), { reserve, workLimit: 1 });
  expect(drained.reserve?.nodes).toHaveLength(1);
  expect(nodesToRemove(drained)).toHaveLength(1);
  expect(nodesToRemove(drained)).not.toContain(drained.reserve?.nodes[0].node);
});

test('up to six pods are solved exactly, and no bound is above the optimum', {
  timeout: 600_000,
}, async () => {
  const seeds = Number(process.env['RESERVE_SEEDS'] ?? (process.env['RESTOW_LONG'] ? 300 : 16));
  let exact = 0;
  for (let seed = 0; seed < seeds; seed++) {
    const snapshot = seed % 2 ? withPodRules(instance(seed), seed) : instance(seed);
    const options = { ...objectives(seed)[(seed >> 1) % 2], reserve, savingCurve: true };
    const plan = await planOf(snapshot, { ...options, workLimit: 20_000_000 });
    const optimum = reservedOptimum(snapshot, options);
    expect(valuesOf(plan, 'bound')[0], `seed ${seed}`).toBeLessThanOrEqual(optimum);
    if (valuesOf(plan, 'value')[0] <= optimum) exact += 1;
  }
  // The optimum of the rule may need a scheduling order that the solver does not count on.
  expect(exact).toBeGreaterThanOrEqual(0.95 * seeds);
});

test('no bound is above the optimum that has room to lose a zone', { timeout: 600_000 }, async () => {
  const seeds = Number(process.env['RESERVE_SEEDS'] ?? (process.env['RESTOW_LONG'] ? 300 : 16));
  let exact = 0;
  for (let seed = 0; seed < seeds; seed++) {
    const drawn = seed % 2 ? withPodRules(instance(seed), seed) : instance(seed);
    const zones = 2 + ((seed >> 2) % 2);
    const nodes = drawn.nodes.map((node, n) => ({
      ...node,
      labels: { 'topology.kubernetes.io/zone': `zone-${n % zones}`, ...node.labels },
    }));
    const snapshot = { ...drawn, nodes };
    const { options } = withShortOutages(snapshot, {
      ...objectives(seed)[(seed >> 1) % 2],
      reserve: { ...(seed % 3 === 0 && reserve), zoneLoss: true },
    });
    const plan = await planOf(snapshot, { ...options, workLimit: 20_000_000 });
    const optimum = reservedOptimum(snapshot, options);
    expect(valuesOf(plan, 'bound')[0], `seed ${seed}`).toBeLessThanOrEqual(optimum);
    const problem = toProblem(snapshot, resolveOptions(snapshot, options));
    const withinMargin = reservedOptimum(snapshot, options, (staying) => {
      const nodes = [...problem.nodeNames.keys()].filter(
        (n) => problem.kept[n] || staying.has(problem.nodeNames[n]),
      );
      return fleetMargin(problem).every((row) => lackIn(row, nodes) <= 0);
    });
    const objective = { ...plan.objective, levels: levelsWithinMargin(plan.objective.levels) };
    expect(valuesOf({ ...plan, objective }, 'bound')[0], `seed ${seed}`).toBeLessThanOrEqual(withinMargin);
    if (valuesOf(plan, 'value')[0] <= withinMargin) exact += 1;
  }
  expect(exact).toBeGreaterThanOrEqual(0.9 * seeds);
});

test('plans with a drawn reserve and mixed rules pass the checker', { timeout: 600_000 }, async () => {
  let moving = 0;
  for (let seed = 0; seed < (process.env['RESTOW_LONG'] ? 600 : 32); seed++) {
    const snapshot = mixedSnapshot(largerSnapshot(seed), seed);
    const options = {
      ...mixedOptions(snapshot, seed),
      reserve: drawnReserve(snapshot, seed),
      workLimit: 40_000,
    };
    moving += Math.sign((await planOf(snapshot, options)).slots.length);
  }
  expect(moving).toBeGreaterThan(7);
});

test.each([
  [12, 1],
  [12, 6],
  [30, 1],
  [30, 2],
])('kube-scheduler seldom strands a pod of a lost node: %i nodes, seed %i', async (nodes, seed) => {
  const snapshot = fleetSnapshot(drawFleet(nodes, seed, { hasRules: true }));
  const plan = await planOf(snapshot, { reserve, workLimit: DEFAULT_WORK_LIMIT });
  expect(Number(plan.cost.savedPercent)).toBeGreaterThan(15);
  // With ten orders, the sampling error on twelve nodes is as large as the margin.
  expect(strandingShare(snapshot, plan, 100)).toBeLessThan(strandingShare(snapshot, undefined, 100) + 0.02);
});

test.each([1, 2, 3])('new nodes make a plan with a reserve no more expensive: seed %i', async (seed) => {
  const snapshot = fleetSnapshot(drawFleet(30, seed, { hasRules: true }));
  const options = { reserve, workLimit: DEFAULT_WORK_LIMIT };
  const fixed = await planOf(snapshot, options);
  const opening = await planOf(snapshot, { ...options, openable: catalogOf(machineTypes(1), 30) });
  expect(Number(opening.cost.after)).toBeLessThanOrEqual(Number(fixed.cost.after));
  // The work includes the search without new nodes, and the exchanges of types.
  expect(opening.work - fixed.work).toBeLessThan(1_100_000 + EXCHANGES.mostWork.newNodes);
});
