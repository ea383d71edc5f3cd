import type { Pod } from 'kubernetes-types/core/v1';
import { describe, expect, test } from 'vitest';
import { riskLines } from '../../../client/agent/risks.ts';
import { checkPlan } from '../../../src/model/check/index.ts';
import { type Options, resolveOptions } from '../../../src/model/options.ts';
import { withDefaults } from '../../../src/model/request/defaults.ts';
import type { Settings } from '../../../src/planning/prepare.ts';
import { budget, controller, deployment, list, node, pod, statefulSet } from '../kubernetes/objects.ts';
import { advised } from './advised.ts';

const OLD = ['a', 'b', 'c'];
const consent = budget('db', { selector: { matchLabels: { app: 'db' } }, minAvailable: 2 });
const nodePrices = { a: 9, b: 9, c: 9, x: 1, y: 1, z: 1 };

function labelled(objects: Record<string, unknown>[], key: string, values: readonly string[]) {
  for (const [i, { metadata = {} }] of (objects as Pod[]).filter(({ kind }) => kind === 'Pod').entries())
    metadata.labels = { ...metadata.labels, [key]: values[i] };
  return objects;
}

/** @param names the cluster's nodes, of which x, y and z are cheap */
async function planned(
  names: string,
  objects: Record<string, unknown>[],
  options: Options = {},
  settings: Settings = {},
) {
  const dump = list(
    [...names].map((name) => node(name)),
    objects,
    consent,
  );
  const answer = await advised(
    dump,
    { reserve: 'none', restarts: 'evictable', ...options },
    { nodePrices, ...settings },
  );
  const { slots, warnings } = answer.plan;
  return {
    ...answer,
    moved: slots
      .flatMap(({ moves }) => moves.map(({ replica }) => replica))
      .sort()
      .join(),
    risks: warnings.map(({ code }) => code).filter((code) => code !== 'conversion'),
  };
}

describe('a majority', () => {
  test('is not gathered, unless the rule is lifted, and then the plan says so', async () => {
    expect((await planned('abc', statefulSet('db', OLD))).moved).toBe('');
    const packed = await planned('abc', statefulSet('db', OLD), { keepSpread: false });
    expect([packed.removed.length, packed.risks]).toEqual([2, ['failover', 'gathered-majority']]);
  });

  test('binds no saved plan that does not state it', async () => {
    const { snapshot, plan } = await planned('abc', statefulSet('db', OLD), { keepMajority: false });
    const { keepMajority: _, ...saved } = plan.options;
    const options = resolveOptions(snapshot, withDefaults(snapshot, saved));
    expect([plan.objective.moves, checkPlan(snapshot, options, { slots: plan.slots }).violations]).toEqual([
      1,
      [],
    ]);
  });

  test('counts a pinned member of another owner under the same budget', async () => {
    const arbiter = (app: string) =>
      statefulSet('arbiter', ['x'], { labels: { app }, annotations: { 'restow.dev/movable': 'false' } });
    const removed = async (app: string) =>
      (await planned('abcx', [...statefulSet('db', OLD), ...arbiter(app)], { workLimit: 20_000 })).removed;
    expect(await removed('db')).toHaveLength(0);
    expect(await removed('other')).toHaveLength(1);
  });

  test('does not bind a Deployment without state', async () => {
    const objects = deployment('db', OLD, { deployment: { spec: { strategy: { type: 'Recreate' } } } });
    expect(await planned('abc', objects)).toMatchObject({ removed: [expect.any(String)], risks: [] });
  });
});

describe('a labelled primary', () => {
  const redis = labelled(statefulSet('db', OLD), 'redisfailovers-role', ['master', 'slave', 'slave']);
  const vault = labelled(
    statefulSet('db', OLD, { spec: { volumes: [{ name: 'home', emptyDir: {} }] } }),
    'vault-active',
    ['true', 'false', 'false'],
  );
  const metadata = controller('ray.io/v1', 'RayCluster', 'db');
  const ray = labelled(
    OLD.map((on, i) => pod(`db-${i}`, on, { labels: { app: 'db' }, metadata })),
    'ray.io/node-type',
    ['head', 'worker', 'worker'],
  );
  type Row = [string, Record<string, unknown>[], Options, Settings];

  test.each<Row>([
    ['under replicated', redis, { restarts: 'replicated' }, {}],
    ['under evictable', redis, {}, {}],
    ['when its emptyDir is unpinned', vault, {}, { unpin: ['empty-dir'] }],
    ['as the head of a Ray cluster', ray, {}, {}],
  ])('stays %s, while its replicas move', async (_, ...request) => {
    const { moved, risks, immovable } = await planned('abcxyz', ...request);
    expect([moved, risks]).toEqual(['db-1,db-2', []]);
    expect(immovable.filter(({ reason }) => reason === 'primary')).toMatchObject([{ replicas: ['db-0'] }]);
  });

  test.each<Row>([
    ['when unpinned', redis, {}, { unpin: ['primary'] }],
    ['of an operator when unpinned', ray, {}, { unpin: ['primary'] }],
    ['under allowRecreate', redis, { allowRecreate: true }, {}],
    [
      'if all members have its label',
      labelled(statefulSet('db', OLD), 'component', Array(3).fill('master')),
      {},
      {},
    ],
  ])('moves %s, with a warning', async (_, ...request) => {
    const { moved, risks, plan, snapshot } = await planned('abcxyz', ...request);
    expect([moved, risks]).toEqual(['db-0,db-1,db-2', ['failover']]);
    expect(riskLines(plan, snapshot)).toContain('Risk: A failover may happen in shop/db.');
  });
});

test.each([
  ['true', ''],
  ['false', 'db-0,db-1,db-2'],
])('beside a member with vault-sealed=%s, a plan moves "%s"', async (value, expected) => {
  const objects = labelled(statefulSet('db', OLD), 'vault-sealed', [value, 'false', 'false']);
  expect((await planned('abcxyz', objects)).moved).toBe(expected);
});
