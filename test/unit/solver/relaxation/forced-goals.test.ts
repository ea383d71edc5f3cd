/** A safeguard gives way only if a drain or an evacuation cannot be met with it. */
import { describe, expect, test } from 'vitest';
import { check, plan, report } from '../../../../client/library.ts';
import { valid } from '../../../../client/planner/embedded.ts';
import { loadHighs } from '../../../../server/highs.ts';
import { stillHolds } from '../../../../src/later-checks/later-check.ts';
import { nodesToRemove } from '../../../../src/model/plan/removable.ts';
import { readPlanRequest } from '../../../../src/model/read-request.ts';
import type { Snapshot } from '../../../../src/model/snapshot.ts';
import { obstaclesOf } from '../../../../src/planning/drain/obstacles.ts';
import { createEngine } from '../../../../src/solver/core/highs.ts';
import { solveStep } from '../../../../src/solver/solve-step.ts';
import { SOLVER_VERSION } from '../../../../src/solver/version.ts';
import { app, database, FAR, movesOf, nodes, snapshotOf, warned } from './clusters.ts';

const a1 = { nodes: ['a1'] };
const node = (name: string, fields = {}) => ({
  name,
  location: `eu-west-1${name[0]}`,
  pricePerHour: 0.2,
  allocatable: { cpu: 4 },
  ...fields,
});

describe('a border', () => {
  test.each(['drain', 'evacuate'])('outlasts the spread: %s', async (goal) => {
    const made = await plan(snapshotOf(nodes('a1 b1'), app('api', 'a1 b1', 0.5), FAR), { [goal]: a1 });
    expect([movesOf(made), warned(made, 'crosses-border')]).toEqual([['api-0 b1'], []]);
    expect(warned(made, 'spread-gave-way')).toHaveLength(1);
  });

  test('of workload identity outlasts the spread', async () => {
    const identity = nodes('a1 b1', 'eu-west-1', { 'iam.gke.io/gke-metadata-server-enabled': 'true' });
    const snapshot = snapshotOf(identity, nodes('c1'), app('api', 'a1 b1', 0.5), app('edge', 'c1', 0.5));
    expect(movesOf(await plan(snapshot, { evacuate: a1 }))).toEqual(['api-0 b1']);
  });

  test('stays closed where one further move makes room', async () => {
    const apps = [app('api', 'a1', 2.5), app('web', 'a2', 2), app('mail', 'a3', 1.8)];
    const made = await plan(snapshotOf(nodes('a1 a2 a3'), ...apps, FAR), { evacuate: a1 });
    expect([made.unmet, movesOf(made).filter((move) => move.endsWith('us1'))]).toEqual([[], []]);
  });

  const full = snapshotOf(
    nodes('a1 a2 a3'),
    app('api', 'a1', 2.5),
    app('mail', 'a1 a2', 0.25),
    app('web', 'a2 a3', 3),
    FAR,
  );

  test.each([
    ['drain', undefined],
    ['evacuate', undefined],
    ['evacuate', 1],
  ])('opens only for the pod that needs it: %s, work limit %s', async (goal, workLimit) => {
    const options = { [goal]: a1, ...(workLimit && { workLimit }) };
    const made = await plan(full, options);
    expect([made.unmet, movesOf(made).filter((move) => move.endsWith('us1'))]).toEqual([[], ['api-0 us1']]);
    expect(warned(made, 'crosses-border')).toEqual(['shop/api']);
    if (workLimit) expect(made.status).toBe('feasible');
    expect(check(full, made, options).violations).toEqual([]);
    expect(check(full, made).violations).toEqual([]);
    expect(stillHolds(full, made)).toMatchObject({ valid: true });
  });

  test('lets no other replica follow for a saving', async () => {
    const far = [...nodes('us1 us2', 'us-east-1'), ...app('edge', 'us1 us2', 0.5)];
    const snapshot = snapshotOf(nodes('a1 a2'), app('api', 'a1 a2', 2.5), far);
    const made = await plan(snapshot, { drain: a1, reserve: 'none', keepSpread: false });
    expect(movesOf(made).filter((move) => move.startsWith('api'))).toEqual([
      expect.stringMatching(/^api-0 us/),
    ]);
  });

  test('opens for the drain beside pending pods', async () => {
    const made = await plan(full, { evacuate: a1, makeRoom: true });
    expect([made.unmet, warned(made, 'crosses-border')]).toEqual([[], ['shop/api']]);
  });

  test('gets the same plan from stored steps, and from a request that is read twice', async () => {
    const request = valid(readPlanRequest({ snapshot: full, options: { drain: a1 } }));
    expect(readPlanRequest(JSON.parse(JSON.stringify(request)))).toEqual(request);
    const engine = createEngine(loadHighs);
    let step = await solveStep(request, engine, SOLVER_VERSION);
    while (!step.isOver) step = await solveStep(request, engine, SOLVER_VERSION, step.state.slice());
    expect(step.solution?.plan.slots).toEqual((await plan(full, { drain: a1 })).slots);
  });
});

describe('a majority', () => {
  const members = [nodes('a1 a2 b1 b2 c1'), database('db', 'a1 b1 c1', 2), app('mail', 'b2', 1)];
  const options = { drain: a1, allowRecreate: true };

  test('stays apart if another pod can make room', async () => {
    const made = await plan(snapshotOf(...members, app('web', 'a2', 2.5)), { ...options, workLimit: 20_000 });
    expect([made.unmet, made.options.keepMajority, warned(made, 'gathered-majority')]).toEqual([
      [],
      true,
      [],
    ]);
  });

  const blocked = snapshotOf(nodes('a1 b1 b2 c1'), ...members.slice(1));

  test('gathers if it must, and no other node is then removed', async () => {
    const made = await plan(blocked, options);
    expect([made.unmet, made.options.keepMajority, nodesToRemove(made)]).toEqual([[], false, ['a1']]);
    expect(warned(made, 'gathered-majority')).toHaveLength(1);
    expect(check(blocked, made, options).violations).toEqual([]);
    expect(check(blocked, { slots: made.slots.map(({ moves }) => ({ moves })) }, options).valid).toBe(true);
  });

  test('that is stated never gives way, also not in a check', async () => {
    const stated = { ...options, keepMajority: true };
    expect((await plan(blocked, stated)).unmet).toHaveLength(1);
    expect(check(blocked, await plan(blocked, options), stated).valid).toBe(false);
  });
});

test('a drain keeps the default reserve where further moves make room for it', async () => {
  const apps = [
    app('api', 'a1', 2),
    app('web', 'a2 a3 a4 a5', 0.5),
    app('mail', 'a2 a3 a4 a5', 0.5),
    app('jobs', 'a2 a3 a4 a5', 1.25),
  ];
  const snapshot = snapshotOf(nodes('a1 a2 a3 a4 a5'), ...apps);
  const made = await plan(snapshot, { drain: a1, workLimit: 40_000 });
  expect([made.unmet, made.options.reserve]).toMatchObject([[], { rollouts: true, nodeLoss: true }]);
});

test.each(['auto', 'exact'])("a probe's plan that costs nothing passes the checker: %s", async (strategy) => {
  const snapshot = {
    defaults: { reserve: { rollouts: true, nodeLoss: true } },
    nodes: ['a1', 'a2'].map((name) => ({ name, allocatable: { cpu: 4 } })),
    workloads: [
      { name: 'web', requests: { cpu: 1 }, replicas: { a1: 1 } },
      { name: 'api', requests: { cpu: 1 }, replicas: { a2: 1 } },
    ],
  };
  const made = await plan(snapshot, { drain: a1, strategy, workLimit: 1 });
  expect([made.unmet, nodesToRemove(made)]).toEqual([[], ['a1']]);
});

test('a drain that fails gives up no zone to save traffic', async () => {
  const snapshot = {
    nodes: ['a1', 'a2', 'b1'].map((name) => node(name)),
    workloads: [
      { name: 'db', requests: { cpu: 2.2 }, replicas: { a1: 1, a2: 1 }, movable: false },
      { name: 'batch', requests: { cpu: 1 }, replicas: { b1: 3 } },
      { name: 'web', requests: { cpu: 0.1 }, replicas: { a1: 1, b1: 1 } },
    ],
    calls: [{ from: 'web', to: 'db', stress: '2M' }],
  };
  const made = await plan(snapshot, { drain: { nodes: ['b1'] } });
  expect([made.unmet?.length, made.options.spreadExceptions]).toEqual([1, undefined]);
});

describe('an empty node without a price', () => {
  const unpriced = (name: string) => ({ name, allocatable: { cpu: 4 } });
  const web = { name: 'web', requests: { cpu: 1 }, replicas: { old: 2 } };
  const snapshot: Snapshot = { nodes: ['old', 'spare'].map(unpriced), workloads: [web] };
  const old = { nodes: ['old'] };

  test.each([
    { drain: old },
    { evacuate: old },
    { strategy: 'target' as const, target: [{ workload: 'web', nodes: { spare: 2 } }] },
  ])('takes the pods of %j', async (options) => {
    const made = await plan(snapshot, options);
    expect(movesOf(made)).toEqual(['web-0 spare', 'web-1 spare']);
    expect(check(snapshot, made, options).violations).toEqual([]);
    expect(stillHolds(snapshot, made)).toMatchObject({ valid: true });
  });

  test.each(['drain', 'evacuate'])('stays empty if other nodes have room: %s', async (goal) => {
    const used = { name: 'api', requests: { cpu: 1 }, replicas: { used: 1 } };
    const roomy = { nodes: ['old', 'spare', 'used'].map(unpriced), workloads: [web, used] };
    expect(movesOf(await plan(roomy, { [goal]: old }))).toEqual(['web-0 used', 'web-1 used']);
  });

  test('carries no saving', async () => {
    const api = { name: 'api', requests: { cpu: 3.5 }, replicas: { a2: 1 } };
    const priced = {
      nodes: [node('a1'), node('a2'), { ...unpriced('spare'), allocatable: { cpu: 8 } }],
      workloads: [{ ...web, replicas: { a1: 2 } }, api],
    };
    expect(nodesToRemove(await plan(priced, { drain: a1 }))).toEqual(['a1']);
    expect(movesOf(await plan(priced))).toEqual([]);
  });
});

describe('a failed drain', () => {
  const snapshot: Snapshot = {
    nodes: [node('a1'), node('b1')],
    workloads: [
      { name: 'web', requests: { cpu: 1 }, replicas: { a1: 2, b1: 2 } },
      { name: 'mongodb', mode: 'recreate', requests: { cpu: 1 }, replicas: { a1: 1 } },
    ],
  };
  const causesWith = async (cpu: number, count: number) => {
    const openable = ['a', 'b'].map((zone) => node(`${zone}-new`, { allocatable: { cpu }, count }));
    const request = { snapshot, options: { drain: { nodes: ['a1', 'b1'] }, openable } } as never;
    return obstaclesOf({ request, plan: await plan(request) }).map(({ cause }) => cause);
  };

  test('claims missing room only if the pools lack it', async () => {
    expect(await causesWith(4, 2)).toEqual(['recreate']);
    expect(await causesWith(2, 1)).toEqual(['recreate', 'room']);
  });

  test('names the pods that stay', async () => {
    const { warnings } = await plan(snapshot, { drain: a1 });
    expect(warnings.find(({ subject }) => subject === 'unmet')?.message).toContain('default/mongodb-0');
  });
});

test('an evacuation that a hard spread forbids is proved at once', async () => {
  const names = ['a', 'b', 'c'].flatMap((zone) => Array.from({ length: 12 }, (_, n) => `${zone}${n}`));
  const zone = 'topology.kubernetes.io/zone';
  const snapshot = {
    nodes: names.map((name) => node(name, { labels: { [zone]: name[0] } })),
    workloads: Array.from({ length: 24 }, (_, w) => ({
      name: `w${w}`,
      labels: { app: `w${w}` },
      requests: { cpu: 0.25 + (w % 5) / 10 },
      replicas: Object.fromEntries(['a', 'b', 'c'].map((each) => [`${each}${w % 12}`, 1])),
      topologySpreadConstraints: [
        {
          maxSkew: 1,
          topologyKey: zone,
          whenUnsatisfiable: 'DoNotSchedule',
          labelSelector: { matchLabels: { app: `w${w}` } },
        },
      ],
    })),
  } as Snapshot;
  const answer = await report(snapshot, { evacuate: { selector: { [zone]: 'a' } }, steps: ['none'] });
  expect(answer.plan).toMatchObject({ status: 'optimal', slots: [] });
  expect(answer.plan?.work).toBeLessThan(20_000);
});
