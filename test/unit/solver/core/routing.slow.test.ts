import { describe, expect, test } from 'vitest';
import { loadHighs } from '../../../../server/highs.ts';
import { checkPlan } from '../../../../src/model/check/index.ts';
import { resolveOptions, STRATEGY_CHOICES } from '../../../../src/model/options.ts';
import { toProblem } from '../../../../src/model/to-problem.ts';
import { createEngine } from '../../../../src/solver/core/highs.ts';
import { type ScheduleRow, toSchedule } from '../../../../src/solver/core/schedule.ts';
import { hintChangesAfter } from '../../../../src/solver/costs/hint-changes.ts';
import { isFeasible } from '../../../../src/solver/state/feasibility.ts';
import { random } from '../../../generate/random.ts';
import { routedRequest } from '../../../generate/routing.ts';
import { violationsOf } from '../checked-schedule.ts';
import { planOf } from '../planned.ts';

const engine = createEngine(loadHighs);
const seeds = (count: number) =>
  Array.from({ length: process.env['RESTOW_LONG'] ? 10 * count : count }, (_, seed) => seed);

test('the solver and the checker agree on random moves under local routing', () => {
  const refusedBy = new Set<string>();
  let valid = 0;
  for (const seed of seeds(150)) {
    const {
      snapshot,
      options: { reserve: _, savingCurve: __, objective: ___, ...options },
    } = routedRequest(seed, 6, [4, 6, 3]);
    // Under `copies`, the solver is stricter than the rule for `nearest`.
    if (options.latencyIn === 'copies' && snapshot.calls?.some(({ reach }) => reach === 'nearest')) continue;
    const problem = toProblem(snapshot, resolveOptions(snapshot, options));
    const draw = random(seed);
    for (let trial = 0; trial < 8; trial++) {
      const rows = draw
        .shuffled([...problem.groupNode.keys()])
        .slice(0, draw.int(1, 3))
        .map(
          (group): ScheduleRow => [
            group,
            (problem.groupNode[group] + draw.pick([3, 3, 1, 2])) % 6,
            draw.int(1, 2),
            1,
          ],
        );
      const violations = violationsOf(snapshot, options, problem, toSchedule(rows));
      const changesHints = hintChangesAfter(problem, toSchedule(rows), []).some(
        ({ turnsOff, handed }) => turnsOff || handed > 0,
      );
      expect(
        isFeasible(problem, toSchedule(rows)) && !changesHints,
        `seed ${seed}: ${violations[0]?.message}`,
      ).toBe(violations.length === 0);
      if (violations.length === 0) valid++;
      if (violations.length === 1) refusedBy.add(violations[0].rule);
    }
  }
  expect(valid).toBeGreaterThan(150);
  expect([...refusedBy]).toEqual(expect.arrayContaining(['replica-load', 'latency', 'uplink-bandwidth']));
});

describe.each(STRATEGY_CHOICES.filter((name) => !['recreate', 'rolling-update', 'target'].includes(name)))(
  '%s',
  (strategy) => {
    test('gives valid plans with exact figures', async () => {
      let moving = 0;
      for (const seed of seeds(strategy === 'auto' ? 24 : 6)) {
        const { snapshot, options } = ['ilp', 'exact'].includes(strategy)
          ? routedRequest(seed, 4, [2, 3])
          : routedRequest(seed, 9, [6, 6, 3, 1]);
        const plan = await planOf(snapshot, { ...options, strategy, workLimit: 100_000 }, engine);
        moving += Math.sign(plan.slots.length);
      }
      expect(moving).toBeGreaterThan(1);
    });
  },
);

test('no valid plan of one slot beats a bound', async () => {
  let optimal = 0;
  for (const seed of seeds(16)) {
    const { snapshot, options } = routedRequest(seed, 4, [2, 2]);
    const resolved = resolveOptions(snapshot, options);
    const replicas = snapshot.workloads.flatMap(({ name, replicas: list }) =>
      (list as { node: string }[])
        .map(({ node }) => node)
        .sort()
        .map((from, i) => ({
          workload: `default/${name}`,
          replica: `${name}-${i}`,
          from,
          mode: 'surge' as const,
        })),
    );
    let least = Infinity;
    for (let code = 0; code < 4 ** 4; code++) {
      const moves = replicas
        .map((each, i) => ({ ...each, to: `n${(code >> (2 * i)) & 3}` }))
        .filter(({ from, to }) => from !== to);
      const result = checkPlan(snapshot, resolved, { slots: moves.length > 0 ? [{ moves }] : [] });
      if (result.violations.length === 0)
        least = Math.min(least, Number(result.recomputed.objective.levels[0].value));
    }
    const [{ bound, value }] = (await planOf(snapshot, options, engine)).objective.levels;
    expect(Number(bound), `seed ${seed}`).toBeLessThanOrEqual(least);
    optimal += Number(Number(value) <= least);
  }
  expect(optimal / seeds(16).length).toBeGreaterThan(0.7);
});
