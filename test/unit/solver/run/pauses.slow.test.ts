import { expect, test } from 'vitest';
import { loadHighs } from '../../../../server/highs.ts';
import { GOALS, type Goal, goalOf } from '../../../../src/model/options/goals.ts';
import { type Options, STRATEGY_CHOICES } from '../../../../src/model/options.ts';
import type { PlanRequest } from '../../../../src/model/read-request.ts';
import { explain } from '../../../../src/reasons/explain.ts';
import { createEngine } from '../../../../src/solver/core/highs.ts';
import { STEP } from '../../../../src/solver/run/run-strategy.ts';
import { solve } from '../../../../src/solver/solve.ts';
import { afterOutage, everyTenthNode } from '../../../generate/grown.ts';
import { splitTeams, withPending } from '../../../generate/scaled.ts';

const engine = createEngine(loadHighs);
const teams = splitTeams(30, 2, 3);
const asking = (options: Options, snapshot = teams): PlanRequest => ({ snapshot, options });

const OF_GOAL: Record<Goal, PlanRequest> = {
  save: asking({}),
  network: asking({ strategy: 'hybrid', maxMoves: 200 }),
  drain: asking({ drain: { nodes: everyTenthNode(teams) } }),
  evacuate: asking({ evacuate: { nodes: everyTenthNode(teams) } }),
  repair: asking({ repair: true }),
  rebalance: asking({ rebalance: true }, afterOutage(200, 2)),
  makeRoom: asking({ makeRoom: true }, withPending(teams, 200)),
  target: asking(
    { strategy: 'target', target: [{ workload: 'one', nodes: { 'node-1': 1 } }] },
    {
      ...teams,
      workloads: [...teams.workloads, { name: 'one', requests: { cpu: '1m' }, replicas: { 'node-0': 1 } }],
    },
  ),
};
const REQUESTS = [
  ...(Object.keys(GOALS) as Goal[]).map((goal) => OF_GOAL[goal]),
  ...STRATEGY_CHOICES.filter((name) => name !== 'auto' && name !== 'target').map((strategy) =>
    asking({ strategy }),
  ),
].map((request) => ({
  ...request,
  goal: goalOf(request.options),
  strategy: request.options.strategy ?? 'auto',
}));

/** A step, and the iteration that ends it. */
const MOST_WORK = 2 * STEP;
const PAUSES = 2;

test.each(REQUESTS)(
  '$strategy pauses in time for the goal $goal, with a checked plan',
  async ({ snapshot, options }) => {
    const marks = [0];
    const { plan, rejected } = await solve(snapshot, options, engine, 'test', ({ work }) =>
      marks.push(work) > PAUSES ? 'stop' : undefined,
    );
    const stretches = [...marks.slice(1), plan.work].map((work, i) => work - marks[i]);
    expect(Math.max(...stretches)).toBeLessThan(MOST_WORK);
    expect(plan.work).toBeGreaterThan(0);
    expect(rejected).toEqual([]);
  },
);

test('an explanation that runs out of time stops searching, and says so', async () => {
  const request = asking({ strategy: 'heuristic' }, splitTeams(10, 2));
  let asked = 0;
  const { explanation } = await explain(request, {}, engine, 'test', undefined, () => ++asked > 5);
  const kept = explanation.nodes.filter(({ state }) => state === 'kept');
  expect(explanation.work).toBeLessThan(STEP / 4);
  expect(kept.every(({ proved, limitReached }) => proved || limitReached)).toBe(true);
  expect(kept.some(({ limitReached }) => limitReached)).toBe(true);
});
