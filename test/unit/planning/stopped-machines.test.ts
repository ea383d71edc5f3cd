import { expect, test } from 'vitest';
import { check, report, type Snapshot, toSnapshot } from '../../../client/library.ts';
import { removableNow } from '../../../src/later-checks/removals.ts';
import { withStatedPrices } from '../../../src/prices/keep-stated.ts';
import { apps, aws, azure, google, hetzner } from '../kubernetes/clouds.ts';
import { list } from '../kubernetes/objects.ts';
import { reported } from './advised.ts';

type Json = Record<string, unknown>;

const QUICK = { workLimit: 50_000, reserve: 'none', steps: [] } as const;
const SHUT_DOWN = {
  spec: { taints: [{ key: 'node.cloudprovider.kubernetes.io/shutdown', effect: 'NoSchedule' }] },
};
const GROUP = { 'eks.amazonaws.com/nodegroup': 'main' };

function silent(nodes: Json[], ...more: string[]): Json[] {
  const conditions = [
    { type: 'Ready', status: 'Unknown' },
    ...more.map((type) => ({ type, status: 'True' })),
  ];
  return nodes.map((node) => ({ ...node, status: { ...(node['status'] as Json), conditions } }));
}
const snapshotOf = (objects: unknown, settings = {}) =>
  toSnapshot(objects, { estimatePrices: true, ...settings }).snapshot;
const nodeOf = ({ nodes }: Snapshot, name = 'off') => nodes.find((node) => node.name === name);

test.each([
  ['AWS', aws, silent(aws('off', SHUT_DOWN))],
  ['Azure', azure, silent(azure('off', SHUT_DOWN))],
  ['Google Cloud', google, silent(google('off'), 'Suspended')],
])('a stopped machine at %s costs nothing, stays, and has not failed', async (_, cloud, stopped) => {
  const running = [...cloud('a b'), ...apps('a b', '3')];
  const alone = await reported(list(running), QUICK);
  const found = await reported(list(running, stopped), QUICK);
  expect([found.monthlySaving, found.nodesToRemove, found.plan.bill.whole]).toEqual([
    '0',
    [],
    alone.plan.bill.whole,
  ]);
  expect(found.risks.map(({ code }) => code)).toEqual(alone.risks.map(({ code }) => code));
});

test.each([
  ['at another provider', silent(hetzner('off', SHUT_DOWN))],
  ['that is Ready again', aws('off', SHUT_DOWN)],
  ['that is only unreachable', silent(aws('off'))],
  [
    'in a reservation',
    silent(aws('off', { ...SHUT_DOWN, labels: { 'karpenter.sh/capacity-type': 'reserved' } })),
  ],
])('a machine %s keeps its price', (_, nodes) => {
  expect(Number(nodeOf(snapshotOf(list(aws('a'), apps('a'), nodes)))?.pricePerHour)).toBeGreaterThan(0);
});

test('a price by name holds, also in the saved snapshot, and a price by type does not', async () => {
  const objects = list(aws('a'), apps('a'), silent(aws('off', SHUT_DOWN)));
  const prices = [{ instanceType: 'm5.xlarge', pricePerHour: '0.5' }];
  const billOf = async (input: unknown, settings = {}) =>
    (await report(input, QUICK, settings)).plan.bill.whole.before;
  const named = snapshotOf(objects, { nodePrices: { off: '0.01' } });
  expect(await billOf(objects, { prices })).toBe('0.5');
  expect(await billOf(snapshotOf(objects), { prices })).toBe('0.5');
  expect(await billOf(objects, { prices, nodePrices: { off: '0.01' } })).toBe('0.51');
  expect(await billOf(named, { prices })).toBe('0.51');
});

test('a later snapshot takes no price from before its machine stopped or started', () => {
  const of = (nodes: Json[], settings = {}) => snapshotOf(list(aws('a'), apps('a'), nodes), settings);
  const stopped = silent(aws('off', SHUT_DOWN));
  const stated = { prices: [{ instanceType: 'm5.xlarge', pricePerHour: '0.5' }] };
  const disks = { nodePrices: { off: '0.01' } };
  expect(
    [
      withStatedPrices(of(stopped), of(aws('off'), stated)),
      withStatedPrices(of(aws('off')), of(stopped, disks)),
      withStatedPrices(of(stopped), of(stopped, disks)),
    ].map((snapshot) => nodeOf(snapshot)?.pricePerHour),
  ).toEqual(['0', '0.192', '0.01']);
});

test.each([
  ['empty', []],
  ['with a pod', apps('off', '100m')],
])("a stopped machine that is %s does not fill its group's minimum", async (_, pods) => {
  const objects = list(
    aws('a b c', { labels: GROUP }),
    apps('a b', '100m'),
    silent(aws('off', { ...SHUT_DOWN, labels: GROUP })),
    pods,
  );
  const pools = [{ name: 'main', selector: GROUP, minimum: 3 }];
  expect((await reported(objects, { ...QUICK, pools })).nodesToRemove).toEqual([]);
  expect(
    (await reported(objects, { ...QUICK, pools: [{ ...pools[0], minimum: 2 }] })).nodesToRemove,
  ).toHaveLength(1);
});

test('pods that are still bound to a stopped machine keep their room', async () => {
  const objects = list(aws('a b'), apps('a', '3'), silent(aws('off', SHUT_DOWN)), apps('off', '3'));
  const { nodesToRemove, risks } = await reported(objects, QUICK);
  expect([nodesToRemove, risks.some(({ code }) => code === 'node-not-ready')]).toEqual([[], true]);
});

test('a stopped machine at Azure is said to be free only once deallocated', async () => {
  const { nodes } = await reported(list(azure('a'), apps('a'), silent(azure('off', SHUT_DOWN))), QUICK);
  expect(nodes.find(({ name }) => name === 'off')?.reason).toMatch(/free only once deallocated/);
});

test('a drain removes the empty stopped machine that it names, and no other', async () => {
  const snapshot = snapshotOf(list(aws('a'), apps('a'), silent(aws('off other', SHUT_DOWN))));
  const options = { ...QUICK, drain: { nodes: ['off'] } };
  const { nodesToRemove, monthlySaving, plan, nodes } = await report(snapshot, options);
  expect([nodesToRemove, monthlySaving, removableNow(plan, snapshot)]).toEqual([['off'], '0', ['off']]);
  expect(nodes.find(({ name }) => name === 'other')?.reason).toBe('its machine is stopped');
  expect(check(snapshot, plan, options).violations).toEqual([]);
});

const LOCAL_VOLUME = {
  apiVersion: 'v1',
  kind: 'PersistentVolume',
  metadata: { name: 'data' },
  spec: {
    local: { path: '/data' },
    claimRef: { namespace: 'shop', name: 'data' },
    nodeAffinity: {
      required: {
        nodeSelectorTerms: [
          { matchExpressions: [{ key: 'kubernetes.io/hostname', operator: 'In', values: ['off'] }] },
        ],
      },
    },
  },
  status: { phase: 'Bound' },
};

test.each([
  ['control-plane', { labels: { 'node-role.kubernetes.io/control-plane': '' } }, []],
  ['annotation', { annotations: { 'restow.dev/removable': 'false' } }, []],
  ['local-data', { labels: { 'kubernetes.io/hostname': 'off' } }, [LOCAL_VOLUME]],
])('the reason %s keeps a stopped machine from a drain, at no cost', async (reason, marks, others) => {
  const stopped = silent(aws('off', SHUT_DOWN)).map((node) => ({
    ...node,
    metadata: { ...(node['metadata'] as Json), ...marks },
  }));
  const snapshot = snapshotOf(list(aws('a'), apps('a'), stopped, others));
  expect(nodeOf(snapshot)).toMatchObject({ removableReason: reason, stopped: true, pricePerHour: '0' });
  expect((await report(snapshot, { ...QUICK, drain: { nodes: ['off'] } })).nodesToRemove).toEqual([]);
});
