import { describe, expect, test } from 'vitest';
import { embedded } from '../../../../client/planner/embedded.ts';
import { applyPlan } from '../../../../src/model/apply-plan.ts';
import { checkPlan, prepareCheck } from '../../../../src/model/check/index.ts';
import { type Options, resolveOptions } from '../../../../src/model/options.ts';
import { nodesToRemove } from '../../../../src/model/plan/removable.ts';
import type { Move, Plan } from '../../../../src/model/plan.ts';
import { readPlanRequest } from '../../../../src/model/read-request.ts';
import { replicasOf } from '../../../../src/model/replicas/replicas.ts';
import { ZONE } from '../../../../src/model/scheduling/pod-selection.ts';
import { type Snapshot, type Workload, workloadKey } from '../../../../src/model/snapshot.ts';
import { allFeatures } from '../../../generate/all-features.ts';
import { random } from '../../../generate/random.ts';
import { afterOutage, appOn, unevenIn, zonedNodes } from '../../../generate/zone-outage.ts';
import { planCommand } from '../../client/plan-command.ts';

async function planOf(snapshot: Snapshot, options: Options = {}): Promise<Plan> {
  const plan = await embedded.plan({ snapshot, options: { rebalance: true, ...options } });
  expect(plan.warnings.filter(({ code }) => code === 'rejected-by-check')).toEqual([]);
  return plan;
}
const screen = async (snapshot: Snapshot, ...flags: string[]) =>
  (
    await planCommand(['s.json', '--steps', 'none', ...flags], () => JSON.stringify(snapshot))
  ).stdout.replaceAll(/\s+/g, ' ');
const cluster = (nodes: string, ...workloads: Workload[]): Snapshot => ({
  nodes: zonedNodes(nodes),
  workloads,
});
const pinned = (name: string, nodes: string): Workload => ({ ...appOn(name, nodes), movable: false });
const sized = (cpu: number, workload: Workload): Workload => ({ ...workload, requests: { cpu } });
const movesOf = ({ slots }: Plan) =>
  slots.flatMap(({ moves }) => moves.map(({ workload, to }) => `${workload.slice(8)} ${to}`));
const latency = { pairs: ['ab', 'ac', 'bc'].map(([from, to]) => ({ from, to, microseconds: 30_000 })) };
const call = (from: string, to: string) => ({ from, to, maxLatencyMicroseconds: 5000 });

const SKEW = {
  defaults: { reserve: { rollouts: true, nodeLoss: true } },
  ...cluster(
    'a1 a2 b1 c1',
    pinned('anchor', 'a1 a2 b1 c1'),
    appOn('web', 'a1 a1 a1 a2 a2 b1', 'DoNotSchedule'),
    appOn('dns', 'a1 a1'),
  ),
};
const SLOW = {
  ...cluster('a1 b1', appOn('api', 'a1'), appOn('cache', 'b1'), pinned('db', 'a1 b1')),
  latency,
  calls: [call('api', 'cache')],
};

describe('spreading', () => {
  test('mends a required spread and a shared node, and says so', async () => {
    const plan = await planOf(SKEW);
    expect([plan.status, plan.objective.moves]).toEqual(['optimal', 4]);
    expect(plan.placement.at(-1)?.nodes).toEqual({ a1: 1, a2: 1, b1: 2, c1: 2 });
    expect(await screen(SKEW, '--rebalance')).toMatch(
      /^Rebalance: 3 pods back within spread constraints, 4 pods out of crowded zones/,
    );
    expect(await screen(applyPlan(SKEW, plan), '--rebalance')).toMatch(
      /^Replicas are spread already.* not even out/,
    );
  });

  test('spends scarce moves on the gravest faults first', async () => {
    const workloads = [appOn('any', 'a1 a1 a1'), appOn('web', 'a1 a1 a1', 'DoNotSchedule')];
    const many = Array.from({ length: 8 }, (_, i) => appOn(`app${i}`, 'a1 b1 c1'));
    const plan = await planOf(cluster('a1 b1 c1', ...workloads, ...many), { maxMoves: 2 });
    expect(movesOf(plan).sort()).toEqual(['web b1', 'web c1']);
  });

  test('sends a pod that tolerates everything to no tainted node', async () => {
    const dying = zonedNodes('b1', { taints: [{ key: 'spot-interruption', effect: 'NoSchedule' }] });
    const workloads = [{ ...appOn('web', 'a1 a1'), tolerations: [{ operator: 'Exists' as const }] }];
    expect(movesOf(await planOf({ nodes: [...zonedNodes('a1 a2'), ...dying], workloads }))).toEqual([
      'web a2',
    ]);
  });

  // The limits are the moves that the strategy `search` makes for priced soft spreads.
  test.each([
    [1, 33],
    [2, 31],
    [3, 39],
  ])('uses a zone that is back, and then rests: seed %i', async (seed, most) => {
    const snapshot = afterOutage(seed);
    const plan = await planOf(snapshot);
    expect(unevenIn(plan.placement)).toEqual({ skewed: 0, doubled: 0 });
    expect(plan.objective.moves).toBeLessThanOrEqual(most);
    expect((await planOf(applyPlan(snapshot, plan))).slots).toEqual([]);
  });

  test('makes room on a full node', async () => {
    const singles = [...'wxyz'].map((name) => sized(1, appOn(name, 'b1')));
    const plan = await planOf(cluster('a1 b1', sized(1, appOn('api', 'a1 a1')), ...singles));
    expect(movesOf(plan)).toEqual(['w a1', 'api b1']);
  });

  test('keeps the reserve, and mends what it allows', async () => {
    const snapshot = cluster(
      'a1 b1 c1',
      sized(1.5, appOn('api', 'a1 a1')),
      sized(3, appOn('big', 'b1')),
      appOn('dns', 'a1 a1'),
    );
    expect(movesOf(await planOf(snapshot))).toContain('api c1');
    expect(movesOf(await planOf(snapshot, { reserve: { rollouts: true } }))).toEqual([
      expect.stringMatching(/^dns/),
    ]);
  });

  test('respects a stated skew and a preferred zone', async () => {
    const preference = { matchExpressions: [{ key: ZONE, operator: 'In' as const, values: ['a'] }] };
    const affinity = {
      nodeAffinity: { preferredDuringSchedulingIgnoredDuringExecution: [{ weight: 1, preference }] },
    };
    const snapshot = cluster('a1 a2 b1', appOn('lax', 'a1 a2', 'ScheduleAnyway', 2), {
      ...appOn('home', 'a1 a1'),
      affinity,
    });
    expect(movesOf(await planOf(snapshot))).toEqual(['home a2']);
  });

  test('names what it may not move, and claims no proof under a limit', async () => {
    const snapshot = cluster('a1 b1', { ...appOn('db', 'a1 a1'), mode: 'recreate' });
    expect(await screen(snapshot, '--rebalance')).toMatch(
      /^Cannot rebalance: no allowed move helps.*Still unevenly spread: default\/db/,
    );
    expect(await planOf(afterOutage(1), { maxMoves: 5 })).toMatchObject({
      status: 'feasible',
      binding: expect.arrayContaining(['maxMoves']),
    });
  });

  test('evens out zones despite the load rule, but cuts no caller off', async () => {
    const routed = (routing: Workload['routing'], callers: string): Snapshot => ({
      ...cluster('a1 a2 b1', pinned('front', callers), { ...appOn('api', 'a1 a2'), routing }),
      calls: [{ from: 'front', to: 'api' }],
    });
    expect(await screen(routed('same-zone', 'a1'), '--rebalance')).toMatch(
      /^Rebalance.*default\/api gets 2 times its even share/,
    );
    expect((await planOf(routed('same-zone', 'a1'), { keepLoad: true })).slots).toEqual([]);
    expect((await planOf(routed('node-local', 'a1 a2'))).slots).toEqual([]);
  });
});

describe('latency limits', () => {
  /** With these, a request is too large to be enumerated. */
  const others = [...'stuvwxyz'].map((name) => appOn(name, 'c1'));

  test('one move meets a missed limit', async () => {
    expect(await screen(SLOW, '--rebalance')).toMatch(
      /^Rebalance: 1 more latency limit met.*proved the best/,
    );
  });

  test.each([
    ['all replicas', [appOn('api', 'a1 a1'), pinned('db', 'b1')], [call('api', 'db')], ['api b1', 'api b1']],
    [
      'a partner too',
      [appOn('api', 'a1'), appOn('front', 'a1'), pinned('db', 'b1')],
      [call('api', 'db'), call('front', 'api')],
      ['api b1', 'front b1'],
    ],
    [
      'one callee to each caller',
      [pinned('api', 'a1 b1 c1'), appOn('db', 'a1 a1 a1')],
      [{ ...call('api', 'db'), reach: 'nearest' as const }],
      ['db b1', 'db c1'],
    ],
  ])('moves %s', async (_, workloads, calls, moves) => {
    const plan = await planOf({ ...cluster('a1 b1 c1', ...workloads, ...others), latency, calls });
    expect(movesOf(plan).sort()).toEqual(moves);
  });
});

test('a repair names the option for what it leaves', async () => {
  expect(await screen(SKEW, '--repair')).toMatch(
    /leaves default\/dns, default\/web unevenly spread.*--rebalance/,
  );
  expect(await screen(SLOW, '--repair')).toContain('0 of 1 limits met before, 1 after');
});

test('a limit that the spread blocks names the option that meets it', async () => {
  const snapshot = {
    ...SLOW,
    workloads: [appOn('api', 'a1 b1'), pinned('cache', 'b1'), pinned('db', 'a1 b1')],
  };
  expect(await screen(snapshot, '--rebalance')).toContain('--pack gives it up');
  const packed = await screen(snapshot, '--rebalance', '--pack');
  expect(packed).toContain('0 of 1 limits met before, 1 after');
  expect(packed).not.toContain('gives it up');
});

test('the checker holds a plan to its nodes and its counts', async () => {
  const snapshot = {
    nodes: [...zonedNodes('a1 a2 a3'), ...zonedNodes('b1', { billedWhenEmpty: false })],
    workloads: [appOn('api', 'a1 a1')],
  };
  const plan = await planOf(snapshot, {
    openable: [{ name: 'new', count: 1, pricePerHour: 0, allocatable: { cpu: 4 } }],
    minimumSaving: { plan: 1 },
  });
  expect([movesOf(plan), nodesToRemove(plan)]).toEqual([['api a2'], []]);
  const broken = (more: object) =>
    checkPlan(snapshot, resolveOptions(snapshot, plan.options), {
      slots: plan.slots,
      ...more,
    }).violations.map(({ rule }) => rule);
  expect(broken({ returnable: [{ node: 'a3', pricePerHour: '0.192' }] })).toEqual(['claims']);
  expect(broken({ slots: [{ moves: [{ ...plan.slots[0].moves[0], to: 'b1' }] }] })).toEqual(['excluded']);
  const faults = { ...plan.objective.faults, skewed: { before: 1, after: 0 } };
  expect(broken({ objective: { ...plan.objective, faults } })).toEqual(['claims']);
});

test.each<Options>([
  { repair: true },
  { makeRoom: true },
  { strategy: 'ilp' },
  { evacuate: { nodes: ['a1'] } },
])('refuses %j', async (rival) => {
  await expect(planOf(SKEW, rival)).rejects.toThrow('cannot be combined with "rebalance"');
});

const SAVING = { rebalance: false, workLimit: 20_000 };

test('a saving with keepZoneBalance keeps the zones even', async () => {
  const snapshot = cluster('a1 a2 b1 b2 c1 c2', appOn('web', 'a1 a2 b1 c1'), appOn('api', 'a2 b2 c2'));
  const free = await planOf(snapshot, SAVING);
  const kept = await planOf(snapshot, { ...SAVING, keepZoneBalance: true });
  expect([free, kept].map((plan) => [nodesToRemove(plan).length, unevenIn(plan.placement).skewed])).toEqual([
    [4, 2],
    [3, 0],
  ]);
  const { violations } = checkPlan(snapshot, resolveOptions(snapshot, kept.options), { slots: free.slots });
  expect(violations.map(({ subject }) => subject)).toEqual(['default/api zones', 'default/web zones']);
});

const SAMPLES = process.env['RESTOW_LONG'] ? 600 : 20;

test('plans pass the checker beside every other feature', async () => {
  for (let seed = 0; seed < SAMPLES; seed++) {
    const { snapshot, options } = allFeatures(seed, seed % 2 ? 'larger' : 'tiny');
    // A few drawn requests contradict themselves.
    if ('errors' in readPlanRequest({ snapshot, options })) continue;
    const { drain, evacuate, repair, makeRoom, ...others } = options;
    const plan = await planOf(snapshot, { ...others, workLimit: 15_000 });
    expect([nodesToRemove(plan), plan.opened], `seed ${seed}`).toEqual([[], undefined]);
  }
});

test('no plan of one slot beats a bound', async () => {
  for (let seed = 0; seed < SAMPLES; seed++) {
    const draw = random(seed);
    const names = ['a1', 'a2', 'b1', 'c1'];
    const workloads = draw.pick([[2, 2], [3, 1], [4]]).map((length, w) => ({
      ...sized(
        1,
        appOn(`w${w}`, 'a1', draw.pick(['DoNotSchedule', 'ScheduleAnyway', undefined]), draw.int(1, 2)),
      ),
      ...(draw.chance(0.3) && { labels: { app: 'w0' } }),
      replicas: Array.from({ length }, () => ({
        node: draw.pick(['a1', 'a1', 'a2', 'b1']),
        movable: draw.chance(0.8),
      })),
    }));
    const snapshot: Snapshot = {
      nodes: names.flatMap((name) =>
        zonedNodes(name, { allocatable: { cpu: draw.int(1, 4) }, unschedulable: draw.chance(0.15) }),
      ),
      workloads,
      ...(workloads.length > 1 && draw.chance(0.5) && { latency, calls: [call('w0', 'w1')] }),
    };
    // Under `copies` nothing is enumerated, so the bounds are those of a large cluster.
    const plan = await planOf(snapshot, { maxSlots: 1, latencyIn: seed % 2 ? 'copies' : 'slots' });
    const check = prepareCheck(snapshot, resolveOptions(snapshot, plan.options));
    let all: Move[][] = [[]];
    for (const workload of snapshot.workloads)
      for (const { name: replica, node: from } of replicasOf(workload))
        all = all.flatMap((moves) =>
          names.map((to): Move[] =>
            to === from
              ? moves
              : [...moves, { workload: workloadKey(workload), replica, from, to, mode: 'surge' }],
          ),
        );
    const beating = all.filter((moves) => {
      const result = check({ slots: moves.length > 0 ? [{ moves }] : [] });
      if (result.violations.length > 0) return false;
      const values = result.recomputed.objective.levels.map(({ value }) => Number(value));
      const level = plan.objective.levels.findIndex(({ value }, at) => Number(value) !== values[at]);
      return level >= 0 && values[level] < Number(plan.objective.levels[level].bound);
    });
    expect(beating, `seed ${seed}`).toEqual([]);
  }
});
