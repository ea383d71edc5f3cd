import { describe, expect, test } from 'vitest';
import { check, plan } from '../../../../client/library.ts';
import { reserveViolations } from '../../../../src/later-checks/rest-of-run.ts';
import { scopeOf } from '../../../../src/later-checks/run-scope.ts';
import { checkRule } from '../../../../src/model/check/index.ts';
import { resolveOptions } from '../../../../src/model/options.ts';
import { nodesToRemove } from '../../../../src/model/plan/removable.ts';
import { upgradeClaim } from '../../../../src/model/upgrade/plan.ts';
import { cluster, nodeIn, offers, withWorkload, ZONES } from '../../../generate/even-places.ts';
import { drawSettled, fleetAfter, rolled, snapshotOf, twinsOf } from '../../../generate/settled-fleet.ts';

const reserve = { rollouts: true, nodeLoss: true, zoneLoss: true };
const RELEASED = '0.19.0+c52b2f05bc7d';
const node = (name, cpu, pricePerHour = 1) => ({ name, pricePerHour, allocatable: { cpu } });
const app = (name, cpu, replicas) => ({ name, requests: { cpu }, replicas });
const failing = (snapshot, options, claim) =>
  checkRule('reserve', snapshot, resolveOptions(snapshot, options), upgradeClaim({ options, ...claim })).map(
    ({ subject }) => subject,
  );

describe('the loss of a node that strands one pod', () => {
  const options = { reserve: { nodeLoss: true } };
  /** Each small node takes seven pods of `web`. */
  const snapshot = {
    nodes: [node('large', 8, 2), node('s1', 4), node('s2', 4)],
    workloads: [
      app('web', '500m', { large: 15 }),
      app('api', '100m', { s1: 1 }),
      app('mail', '100m', { s2: 1 }),
    ],
  };
  const moves = [{ workload: 'default/mail', replica: 'mail-0', from: 's2', to: 's1', mode: 'surge' }];

  test('may not strand eight', async () => {
    const made = await plan(snapshot, options);
    expect([nodesToRemove(made), made.status, made.facts]).toEqual([[], 'optimal', undefined]);
    expect(failing(snapshot, options, { slots: [{ moves }] })).toEqual(['node-loss large']);
  });

  test('still may in a plan of 0.19', () => {
    expect(failing(snapshot, options, { slots: [{ moves }], solverVersion: RELEASED })).toEqual([]);
  });

  test('passes its allowance to the new node that replaces it, and to no other', async () => {
    const openable = [{ ...node('cheap', 8, 1.5), count: 2 }];
    const made = await plan(snapshot, {
      ...options,
      workLimit: 20_000,
      openable,
      keep: { nodes: ['s1', 's2'] },
    });
    expect([nodesToRemove(made), made.opened?.length]).toEqual([['large'], 1]);
    expect(made.facts).toEqual({ replacesShortRoom: true });
    const twice = { ...snapshot, nodes: [...snapshot.nodes, node('full', 8, 2)] };
    twice.workloads = [
      app('web', '500m', { large: 15, full: 1 }),
      app('db', '7500m', { full: 1 }),
      ...snapshot.workloads.slice(1),
    ];
    expect(
      (await check(twice, await plan(twice, { ...options, workLimit: 20_000, openable }))).violations,
    ).toEqual([]);
  });
});

test('a scale-up that strands two pods may not strand ten', async () => {
  const names = ['n0', 'n1', 'n2', 'n3', 'n4', 'n5'];
  const replicas = Object.fromEntries(names.map((name, at) => [name, at === 0 ? 5 : 4]));
  const snapshot = { nodes: names.map((name) => node(name, 4)), workloads: [app('web', '500m', replicas)] };
  const made = await plan(snapshot, { reserve: { scaleUp: 100 } });
  expect([nodesToRemove(made), made.status]).toEqual([[], 'optimal']);
});

describe('a fleet that lacks the capacity to lose a zone', () => {
  const fleet = drawSettled(21, { nodes: 9, load: 0.78 });

  test('replaces its nodes by equal, cheaper ones, and then rests', async () => {
    const made = await plan(snapshotOf(fleet), { reserve, openable: twinsOf(fleet, 0.7) });
    expect([made.bill.savedPercent, made.options.keep, made.facts?.replacesShortRoom]).toEqual([
      '30',
      undefined,
      true,
    ]);
    const settled = rolled(fleetAfter(fleet, made), 1);
    expect(nodesToRemove(await plan(snapshotOf(settled), { reserve }))).toEqual([]);
  });

  test('still shrinks a pool that the stranded pods cannot use', async () => {
    const taints = [{ key: 'ci', effect: 'NoSchedule' }];
    const pool = ['x', 'y', 'z'].map((name, at) => ({
      ...nodeIn(ZONES[at], name),
      taints,
      labels: { pool: 'ci' },
    }));
    const runner = {
      ...app('runner', '100m', { x: 1, y: 1, z: 1 }),
      nodeSelector: { pool: 'ci' },
      tolerations: [{ key: 'ci', operator: 'Exists' }],
    };
    const given = withWorkload(snapshotOf(fleet), runner);
    const made = await plan({ ...given, nodes: [...given.nodes, ...pool] }, { reserve });
    expect([nodesToRemove(made), made.facts]).toEqual([[expect.stringMatching(/^[xyz]$/)], undefined]);
  });
});

test('a few large pods that no node could take keep no node', async () => {
  const { nodes } = cluster(4, 0);
  const small = Object.fromEntries(nodes.flatMap(({ name }) => (name.endsWith('4') ? [] : [[name, 2]])));
  const workloads = [app('web', '400m', small), app('search', '3400m', { a4: 1, b4: 1, c4: 1 })];
  expect(nodesToRemove(await plan({ nodes, workloads }, { reserve }))).toHaveLength(4);
});

describe('a run that replaces nodes while the room is short', async () => {
  const snapshot = cluster(2, 3);
  const openable = offers(3).map((pool) => ({ ...pool, pricePerHour: '0.7' }));
  const made = await plan(snapshot, { reserve: { zoneLoss: true }, openable });
  const stoppedBy = (given, slots, more = []) => {
    const approval = scopeOf(given, snapshot);
    const cluster = {
      nodes: [...snapshot.nodes, ...approval.open],
      workloads: [...snapshot.workloads, ...more],
    };
    const context = {
      snapshot: cluster,
      added: approval.open.map(({ name }) => name),
      options: {},
      approval,
    };
    return reserveViolations(context, slots).map(({ subject }) => subject);
  };

  test('goes on beside a new pod on one of its new nodes', () => {
    expect(stoppedBy(made, made.slots, [app('new', '500m', { [made.opened[0].node]: 1 })])).toEqual([]);
  });

  test('may not leave out a new node', () => {
    const [{ node: omitted }, ...others] = made.opened;
    let turn = 0;
    const slots = made.slots.map(({ moves }) => ({
      moves: moves.map((move) => (move.to === omitted ? { ...move, to: others[turn++].node } : move)),
    }));
    expect(stoppedBy(made, slots)).toHaveLength(2);
  });

  test('keeps the rule of 0.19 for a plan of that release', () => {
    expect(
      stoppedBy({ ...made, solverVersion: RELEASED }, made.slots, [
        app('new', '500m', { [made.opened[0].node]: 1 }),
      ]),
    ).not.toEqual([]);
  });
});

describe('a run beside new pods', () => {
  const named = (count) => Array.from({ length: count }, (_, n) => `n${n}`);
  const eachWith = (names, pods) => Object.fromEntries(names.map((name) => [name, pods]));
  function stoppedBy(snapshot, made, newcomer) {
    const approval = scopeOf(made, snapshot);
    const cluster = {
      nodes: [...snapshot.nodes, ...approval.open],
      workloads: [...snapshot.workloads, newcomer],
    };
    const added = approval.open.map(({ name }) => name);
    return reserveViolations({ snapshot: cluster, added, options: {}, approval }, made.slots);
  }

  test('stops if its few large nodes would strand pods that the small ones would not', async () => {
    const snapshot = {
      nodes: named(8).map((name) => node(name, 4)),
      workloads: [app('web', '500m', eachWith(named(8), 3))],
    };
    const openable = [{ ...node('big', 16, 0.9), count: 2 }];
    const made = await plan(snapshot, { reserve: { nodeLoss: true }, openable });
    const newcomer = app(
      'new',
      '1',
      eachWith(
        made.opened.map((opened) => opened.node),
        5,
      ),
    );
    expect(stoppedBy(snapshot, made, newcomer)).not.toEqual([]);
  });

  test('stops if its moves would fill the only pool that a workload may use', async () => {
    const inPool = (name, cpu) => ({ ...node(name, cpu), labels: { pool: name[0] } });
    const snapshot = {
      nodes: [
        { ...inPool('a1', 6), taints: [{ key: 'db', effect: 'NoSchedule' }] },
        inPool('a2', 12),
        inPool('b1', 4),
        inPool('b2', 4),
      ],
      workloads: [
        { ...app('db', '1', { a1: 6 }), nodeSelector: { pool: 'a' }, tolerations: [{ operator: 'Exists' }] },
        { ...app('pin', '100m', { a2: 1 }), movable: false },
        app('web', '1', { b1: 3, b2: 2 }),
      ],
    };
    const options = { reserve: { nodeLoss: true, nodes: ['a1'] }, keep: { nodes: ['a1', 'a2'] } };
    expect(stoppedBy(snapshot, await plan(snapshot, options), app('new', '1', { a2: 5 }))).not.toEqual([]);
  });

  test('goes on if a scale-up lacks as much room with it as without', async () => {
    const snapshot = {
      nodes: named(6).map((name) => node(name, '4200m')),
      workloads: [app('web', '500m', eachWith(named(6), 7))],
    };
    const openable = [{ ...node('twin', '4200m', 0.7), count: 6 }];
    const made = await plan(snapshot, { workLimit: 20_000, reserve: { scaleUp: 100 }, openable });
    expect(stoppedBy(snapshot, made, app('new', '10m', { [made.opened[0].node]: 1 }))).toEqual([]);
  });
});

test('a drain goes first where a node loss is short without the drained node', async () => {
  const snapshot = {
    nodes: [node('large', 8), node('s1', 4), node('s2', 4), node('s3', 4)],
    workloads: [app('web', '500m', { large: 15, s1: 1, s2: 1, s3: 1 })],
  };
  const made = await plan(snapshot, { reserve: { nodeLoss: true }, drain: { nodes: ['s3'] } });
  expect([nodesToRemove(made), made.goalMet]).toEqual([['s3'], true]);
});
