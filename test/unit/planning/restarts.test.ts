import { expect, test } from 'vitest';
import { nodesLeftToKarpenter } from '../../../client/doctor/node-movers.ts';
import { report } from '../../../client/library.ts';
import type { Options } from '../../../src/model/options.ts';
import type { Snapshot } from '../../../src/model/snapshot.ts';
import { list, node, statefulSet } from '../kubernetes/objects.ts';
import { broken, nodesOf, planOf, workloadOf } from '../model/check/shorthand.ts';
import { advised, prepared } from './advised.ts';

const REPLICATED = { restarts: 'replicated', reserve: 'none', keepSpread: false } as const;
const nodes = ['n1', 'n2'].map((name) => node(name, { cpu: '8' }));
const budget = (spec: object) => ({
  apiVersion: 'policy/v1',
  kind: 'PodDisruptionBudget',
  metadata: { name: 'db', namespace: 'shop' },
  spec: { selector: { matchLabels: { app: 'db' } }, ...spec },
});
const three = statefulSet('db', ['n1', 'n1', 'n2']);
const annotations = { 'cluster-autoscaler.kubernetes.io/safe-to-evict': 'true' };

test.each([
  ['a budget, however loose', [...three, budget({ maxUnavailable: 3 })], [1, 1]],
  ['safe-to-evict', statefulSet('db', ['n1', 'n1', 'n2'], { annotations }), [1, 1]],
  ['no consent', three, []],
  ['a budget that needs every replica', [...three, budget({ minAvailable: 3 })], []],
  ['a single replica', [...statefulSet('db', ['n1']), budget({ maxUnavailable: 1 })], []],
])('restarts per slot of a StatefulSet with %s', async (_, objects, expected) => {
  const { plan } = await advised(list(...nodes, objects), REPLICATED);
  expect(plan.slots.map(({ downtime }) => downtime)).toEqual(expected);
});

test('the report prices replicated restarts apart, and does not call them "no downtime"', async () => {
  const solo = statefulSet('solo', ['n3']);
  const objects = list(...nodes, node('n3'), three, budget({ maxUnavailable: 1 }), solo);
  const { snapshot } = prepared(objects, { nodePrices: { n1: 10, n2: 1, n3: 5 } });
  const options = { reserve: 'none', keepSpread: false } as const;
  const { steps } = await report(snapshot, options);
  const saving = steps.filter(({ status }) => status === 'saves');
  expect(saving.map(({ id, flags, monthlyCost }) => [id, flags.join(' '), monthlyCost])).toEqual([
    ['replicated-restarts', '--restarts replicated', '3650'],
    ['restarts', '--allow-recreate', '730'],
  ]);
  const { headline } = await report(snapshot, REPLICATED);
  expect(headline).toMatch(/3 restarts, one replica of a workload at a time$/);
});

test.each([
  [{ restarts: 'none' }, ''],
  [{}, ' 2 pods restart. A workload lacks one replica at a time, as in a node drain.'],
  [{ allowRecreate: true }, ' 2 pods are briefly down.'],
] as const)('the risk of consolidating with %j names its restarts', async (options, risk) => {
  const objects = list(...nodes, three, budget({ maxUnavailable: 1 }));
  const { snapshot } = prepared(objects, { nodePrices: { n1: 10, n2: 1 } });
  const { steps } = await report(snapshot, { ...REPLICATED, ...options });
  expect(steps[0].risk).toBe(`Fuller nodes leave less room for load above the requests.${risk}`);
});

const stateful = (name: string, count: number, restartGroup?: string) => ({
  ...workloadOf(name, {}, { n1: count }),
  mode: 'recreate' as const,
  ...(restartGroup && { restartGroup }),
});
const snapshot: Snapshot = {
  nodes: nodesOf({ n1: {}, n2: {} }),
  workloads: [
    stateful('a', 1, 'db'),
    stateful('b', 1, 'db'),
    stateful('c', 2),
    stateful('d', 2),
    stateful('e', 2),
  ],
  disruptionBudgets: [
    { name: 'c', workloads: ['c'], maxUnavailable: 2 },
    { name: 'e', workloads: ['e'], maxUnavailable: 2, healthy: 1, expected: 2 },
  ],
};

test.each([
  ['one replica of each group', ['a-0', 'c-0'], []],
  ['two workloads of one group', ['a-0', 'b-0'], ['1: default/b b-0 by 1']],
  ['two replicas under a loose budget', ['c-0', 'c-1'], ['1: default/c c-1 by 1']],
  ['a workload without a budget', ['d-0'], ['1: default/d d-0 by 1']],
  ['a workload whose other replica is unhealthy', ['e-0'], ['1: default/e e-0 by 1']],
])('the checker judges a slot that restarts %s', (_, replicas, expected) => {
  const plan = planOf(replicas.map((replica) => `${replica} n1>n2 recreate`));
  expect(broken('surge', snapshot, plan, { restarts: 'replicated' })).toEqual(expected);
});

test('the report and the doctor price the nodes that only Karpenter can drain', async () => {
  const labels = { 'karpenter.sh/nodepool': 'default' };
  const pooled = ['n1', 'n2', 'n3', 'n4'].map((name) => node(name, { cpu: '4' }, { labels }));
  const guarded = statefulSet('guarded', ['n4'], { annotations: { 'karpenter.sh/do-not-disrupt': 'true' } });
  const objects = list(pooled, three, budget({ maxUnavailable: 1 }), statefulSet('solo', ['n3']), guarded);
  const cluster = prepared(objects);
  const warningsWith = async (options: Options) =>
    (await report(cluster.snapshot, options)).warnings.flatMap(({ code, message }) =>
      code === 'left-to-karpenter' ? message : [],
    );
  expect(await warningsWith({})).toEqual([expect.stringMatching(/3 nodes .* shop\/db, shop\/solo\./)]);
  const solo =
    /1 node that Restow cannot empty, because of shop\/solo. These nodes cost 730 USD a month, 548 of it.* consolidationPolicy: Balanced/;
  expect(await warningsWith(REPLICATED)).toEqual([expect.stringMatching(solo)]);
  expect(nodesLeftToKarpenter(cluster)[0].reason).toMatch(solo);
  expect(await warningsWith({ allowRecreate: true })).toEqual([]);
});
