/** Applications that latency limits tie together, in regions that have zones. */

import { expect, test } from 'vitest';
import { loadHighs } from '../../../../server/highs.ts';
import { applyPlan } from '../../../../src/model/apply-plan.ts';
import { startFrom } from '../../../../src/model/options/from.ts';
import { type Options, resolveOptions } from '../../../../src/model/options.ts';
import type { Plan } from '../../../../src/model/plan.ts';
import { toProblem } from '../../../../src/model/to-problem.ts';
import { createEngine } from '../../../../src/solver/core/highs.ts';
import { reachOf } from '../../../../src/solver/selection/reachable.ts';
import { type MigrationShape, migration } from '../../../generate/migration.ts';
import { tiedPair } from '../../../generate/tied-pair.ts';
import { service } from '../../../generate/zoned-regions.ts';
import { planOf } from '../planned.ts';

const engine = createEngine(loadHighs);

function planFor(shape: MigrationShape, more: Options = {}) {
  const { snapshot, options } = migration({ nodes: 6, ...shape });
  return planOf(snapshot, { ...options, workLimit: 150_000, gap: 0.02, ...more }, engine);
}

/** Today's nodes are named n0, n1 and so on, and the others after their region. */
const regionsOf = ({ placement }: Plan) => [
  ...new Set(
    placement.flatMap(({ nodes }) =>
      Object.keys(nodes).map((name) => (name[0] === 'n' ? 'r0' : name.slice(0, 2))),
    ),
  ),
];

test.each([{}, { paths: true }, { spread: 0.5, pools: true }])(
  'an application that spans zones moves to the cheapest region: %o',
  async (shape) => {
    expect(regionsOf(await planFor(shape))).toEqual(['r2']);
  },
);

test('budgets hold an application in its region, and the bound knows that', async () => {
  const plan = await planFor({ budgets: 1 });
  expect(regionsOf(plan)).toEqual(['r0']);
  expect(Number(plan.objective.levels[0].gap)).toBeLessThan(0.15);
});

test('a budget that just allows one slot holds nothing', async () => {
  const disruptionBudgets = [{ name: 'web', workloads: ['web'], maxUnavailable: 2 }];
  const pair = tiedPair();
  const other = { name: 'other', requests: { cpu: 1 }, replicas: { r0a: 1 } };
  const snapshot = { ...pair, workloads: [...pair.workloads, other], disruptionBudgets };
  const options = { budgets: { replicasPerSlot: 3 } };
  const found = reachOf(toProblem(snapshot, resolveOptions(snapshot, options)));
  expect([...(found?.reach ?? [])]).toEqual([0b1111, 0b1111, 0b1111, 0b1111]);
  expect((await planOf(snapshot, options, engine)).cost.after).toBe('1');
});

test('where limits hold only in the end, it crosses in several slots, which a later plan keeps', async () => {
  const plan = await planFor({ budgets: 1 }, { latencyIn: 'end' });
  expect(regionsOf(plan)).toEqual(['r2']);
  expect(plan.slots.length).toBeGreaterThan(1);
  const later = await planFor({ budgets: 1 }, { latencyIn: 'end', from: startFrom(plan), workLimit: 1 });
  expect(later.cost.after).toBe(plan.cost.after);
});

test('a hold narrows a zone spread, so a node that stays behind does not take its room', async () => {
  const {
    workloads: [web, store],
    ...rest
  } = tiedPair();
  const { labels, topologySpreadConstraints } = service('web', { cpu: 1, memory: 1 }, [], {
    apart: false,
    spread: true,
  });
  const archive = { name: 'archive', requests: { cpu: 3 }, replicas: { r0b: 1 }, movable: false };
  const snapshot = {
    ...rest,
    workloads: [
      { ...web, labels, topologySpreadConstraints, replicas: { r1a: 1, r1b: 1 } },
      { ...store, replicas: { r1a: 1 } },
      archive,
    ],
  };
  const { holds } = await planOf(snapshot, { holdLocations: true, maxMoves: 0 }, engine);
  expect(holds?.workloads).toContainEqual(
    expect.objectContaining({ workload: 'default/web', strength: 'required' }),
  );
  expect(holds?.unprotected).toEqual([]);
});

const PACED: Options = { latencyIn: 'end', budgets: { nodesPerSlot: 1 } };

test.each<[MigrationShape, Options]>([
  [{}, { rebalance: true }],
  [{ paths: true }, { rebalance: true }],
  [{ budgets: 1 }, { rebalance: true, ...PACED }],
  [{ paths: true }, { repair: true }],
  [{ budgets: 1 }, { repair: true, ...PACED }],
])('an application that is split over regions is joined: %o, %o', async (shape, options) => {
  const { snapshot } = migration({ nodes: 6, full: 0.4, ...shape });
  const moves = snapshot.workloads.flatMap(({ name, replicas }) =>
    (replicas as { name: string; node: string }[])
      .filter(({ node }) => node < 'n3')
      .map((pod) => ({
        workload: `default/${name}`,
        replica: pod.name,
        from: pod.node,
        to: `r2-${pod.node[1]}`,
        mode: 'surge' as const,
      })),
  );
  const plan = await planOf(
    applyPlan(snapshot, { slots: [{ moves }] }),
    { ...options, workLimit: 20_000 },
    engine,
  );
  expect(plan.inherited.length).toBeGreaterThan(3);
  expect(plan.network?.missed).toEqual([]);
  expect(plan.options.keepSpread).toBe(true);
});
