import { describe, expect, test } from 'vitest';
import { greedyValue } from '../../../../bench/fleets/greedy.ts';
import { clusterSnapshot } from '../../../../bench/lib/cluster-snapshot.ts';
import { withRules } from '../../../../bench/search/with-rules.ts';
import { loadHighs } from '../../../../server/highs.ts';
import { checkPlan } from '../../../../src/model/check/index.ts';
import { type Options, resolveOptions } from '../../../../src/model/options.ts';
import type { Plan } from '../../../../src/model/plan.ts';
import { readPlanRequest } from '../../../../src/model/read-request.ts';
import type { Snapshot } from '../../../../src/model/snapshot.ts';
import { createEngine } from '../../../../src/solver/core/highs.ts';
import { type SolveProgress, solve } from '../../../../src/solver/solve.ts';
import { type SolvedStep, solveStep } from '../../../../src/solver/solve-step.ts';
import { catalogOf, drawFleet, fleetSnapshot, machineTypes } from '../../../generate/fleet.ts';

const SEEDS = process.env['RESTOW_LONG'] ? 10 : 1;
const engine = createEngine(loadHighs);
const valueOf = (plan: Plan) => Number(plan.objective.levels[0].value);
const ruled = (nodes: number, seed: number) => fleetSnapshot(drawFleet(nodes, seed, { hasRules: true }));

async function planOf(snapshot: Snapshot, options: Options) {
  const { plan, rejected } = await solve(snapshot, options, engine, 'test');
  expect(rejected).toEqual([]);
  return plan;
}

test.each(['plain', 'rules', 'catalog'])(
  '%s: no worse than the greedy, search or heuristic',
  async (kind) => {
    for (let seed = 0; seed < SEEDS; seed++) {
      const fleet = drawFleet(15, seed, { hasRules: kind !== 'plain' });
      const snapshot = fleetSnapshot(fleet);
      const types = kind === 'catalog' ? machineTypes(1) : [];
      const options = { openable: catalogOf(types, 15), ...(SEEDS === 1 && { workLimit: 500_000 }) };
      const plan = await planOf(snapshot, options);
      expect(valueOf(plan)).toBeLessThanOrEqual(greedyValue(fleet, options, types) + 1e-9);
      for (const strategy of ['search', 'heuristic'] as const)
        expect(valueOf(plan)).toBeLessThanOrEqual(valueOf(await planOf(snapshot, { ...options, strategy })));
      expect(Number(plan.objective.levels[0].gap)).toBeLessThan(0.05);
    }
  },
);

describe('the work limit', () => {
  const snapshot = ruled(30, 2);

  test.each([1, 700, 20_000, 150_000])('%i is overrun by a tenth at most', async (workLimit) => {
    const plan = await planOf(snapshot, { workLimit });
    expect(plan.stoppedBy).toBe('work-limit');
    expect(plan.work).toBeLessThanOrEqual(1.1 * workLimit);
  });

  test('that a stopped plan states reproduces it byte for byte', async () => {
    const seen: SolveProgress[] = [];
    const { plan } = await solve(snapshot, {}, engine, 'test', (progress) =>
      seen.push(progress) === 2 ? 'stop' : undefined,
    );
    expect(seen[1]).toEqual({
      work: plan.options.workLimit,
      cost: plan.cost.after,
      bill: plan.cost.after,
      value: plan.objective.levels[0].value,
      gap: plan.objective.levels[0].gap,
    });
    expect(JSON.stringify(await planOf(snapshot, { workLimit: plan.options.workLimit }))).toBe(
      JSON.stringify(plan),
    );
  });

  test('is reached in a few steps by a job that runs single iterations after a crash', async () => {
    let step: SolvedStep | undefined;
    for (let n = 0; n < 3; n++)
      step = await solveStep({ snapshot, options: { workLimit: 200_000 } }, engine, 'test', step?.state, 1);
    expect(step?.isOver).toBe(true);
  });

  test('may be spent in steps that end within stages, each from stored bytes', async () => {
    const options = { workLimit: 200_000 };
    let step: SolvedStep | undefined;
    while (!step?.isOver)
      step = await solveStep({ snapshot, options }, engine, 'test', step?.state.slice(), 23_456);
    expect(step.solution?.plan).toEqual(await planOf(snapshot, options));
  });
});

test.each<Options>([
  { maxSlots: 1 },
  { maxMoves: 40 },
  { budgets: { nodesPerSlot: '10%' } },
  { objective: { kind: 'lexicographic' } },
  { headroom: { cpu: '15%' } },
  { drain: { nodes: ['node-0', 'node-1'] } },
])('with %j it is no worse than search', async (chosen) => {
  const options = { ...chosen, workLimit: 400_000 };
  const value = ({ objective }: Plan) => Number(objective.price) + Number(objective.disruption ?? 0);
  const plan = await planOf(ruled(20, 3), options);
  expect(plan.unmet ?? []).toEqual([]);
  expect(value(plan)).toBeLessThanOrEqual(
    value(await planOf(ruled(20, 3), { ...options, strategy: 'search' })),
  );
});

describe('a catalogue', () => {
  test('never makes the default plan worse', async () => {
    for (let seed = 0; seed < SEEDS; seed++) {
      const openable = catalogOf(machineTypes(2).slice(-5), 2);
      expect(valueOf(await planOf(ruled(6, seed), { openable }))).toBeLessThanOrEqual(
        valueOf(await planOf(ruled(6, seed), {})),
      );
    }
  });

  test('of 900,000 nodes replaces expensive nodes by many cheap ones', async () => {
    const snapshot = ruled(40, 4);
    for (const node of snapshot.nodes) node.pricePerHour = (3 * Number(node.pricePerHour)).toFixed(4);
    const options = { openable: catalogOf(machineTypes(20), 1000), workLimit: 1_000_000 };
    expect(readPlanRequest({ snapshot, options })).not.toHaveProperty('errors');
    expect(readPlanRequest({ snapshot, options: { ...options, strategy: 'ilp' } })).toMatchObject({
      errors: [{ code: 'too-many' }],
    });
    const plan = await planOf(snapshot, options);
    expect(plan.opened?.length).toBeGreaterThan(3);
    expect(Number(plan.objective.levels[0].gap)).toBeLessThan(0.03);

    const node = plan.opened?.[0].node ?? '';
    const rulesBrokenAs = (number: number) => {
      const renamed = node.replace(/\d+$/, String(number));
      const slots = plan.slots.map(({ moves }) => ({
        moves: moves.map((move) => (move.to === node ? { ...move, to: renamed } : move)),
      }));
      return checkPlan(snapshot, resolveOptions(snapshot, options), { slots }).violations.map(
        ({ rule }) => rule,
      );
    };
    expect(rulesBrokenAs(1000)).toEqual([]);
    expect(rulesBrokenAs(1001)).toContain('moved');
  });
});

test('a cluster with latency limits and spread keeps capacity in every location', async () => {
  const snapshot = withRules(clusterSnapshot({ nodes: 60, replicas: 1500, seed: 1 }), 1);
  const options = { workLimit: 800_000 };
  expect(valueOf(await planOf(snapshot, options))).toBeLessThan(
    valueOf(await planOf(snapshot, { ...options, strategy: 'search' })),
  );
});

test('new nodes that replace a large cluster are opened in every zone', async () => {
  const snapshot = fleetSnapshot(drawFleet(60, 5));
  for (const node of snapshot.nodes) node.pricePerHour = (2 * Number(node.pricePerHour)).toFixed(4);
  const plan = await planOf(snapshot, { openable: catalogOf(machineTypes(1), 20), workLimit: 700_000 });
  expect(new Set(plan.opened?.map(({ node }) => node.match(/east-\d/)?.[0])).size).toBe(3);
  expect(Number(plan.objective.levels[0].gap)).toBeLessThan(0.02);
});
