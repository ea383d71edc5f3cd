import { describe, expect, test } from 'vitest';
import { repricedSaving } from '../../../src/approval/saving.ts';
import { answerCheck } from '../../../src/model/check/answer.ts';
import { formatMoney } from '../../../src/model/decimal.ts';
import { nodesToRemove } from '../../../src/model/plan/removable.ts';
import type { Plan } from '../../../src/model/plan.ts';
import { readCheck } from '../../../src/model/read-request.ts';
import { harness, NO_RESERVE } from '../client/commands/harness.ts';
import {
  anchors,
  app,
  call,
  daemonSet,
  dumpOf,
  HINTS,
  machines,
  monthly,
  service,
} from './routed-clusters.ts';

const { file, restow, plan, report } = harness([...NO_RESERVE, '--steps', 'none']);
const network = (...calls: object[]): string[] => ['--network', file({ calls })];
const FIXED = { annotations: { 'restow.dev/movable': 'false' } };
const SIX = 'a1 a2 b1 b2 c1 c2';
const NINE = `${SIX} a3 b3 c3`;
const zoneChanges = ({ slots }: Plan): string[] =>
  slots.flatMap(({ moves }) =>
    moves.filter(({ from, to }) => from[0] !== to[0]).map(({ workload, to }) => `${workload} ${to[0]}`),
  );
const figuresOf = (found: Plan) => ({
  removed: nodesToRemove(found).join(' '),
  traffic: [monthly(found.bill.traffic?.before), monthly(found.bill.traffic?.after)],
  saved: monthly(found.bill.whole.saved),
});
const isValid = async (claim: object, ...input: string[]): Promise<boolean> =>
  (await restow('check', file(claim), ...input)).code === 0;

describe("a DaemonSet's calls", () => {
  const WIDE = 'a1 a2 a3 a4 a5 a6 b1 b2 b3';
  const LOGS = network(call('shipper', 'logs', '9M'));
  const shipped = (collector: string, fixed: string): string =>
    file(
      dumpOf(
        machines(WIDE),
        daemonSet('shipper', WIDE),
        anchors(fixed),
        app('logs', collector),
        app('web', 'a2 a3 a4 a5 a6'),
      ),
    );

  test('are billed from the nodes that remain, and draw no pod to those that go', async () => {
    const dump = shipped('b1', 'a1 b1 b2 b3');
    const found = await plan(dump, ...LOGS, '--saving-curve');
    expect(figuresOf(found)).toEqual({ removed: 'a2 a3 a4 a5 a6', traffic: [631, 237], saved: 1095 });
    expect(zoneChanges(found)).not.toContain('shop/logs a');
    expect((await report(dump, ...LOGS)).gathering).toBeUndefined();
    expect([found.estimatedTraffic, found.savingCurve?.at(-1)?.bill]).toEqual([
      found.bill.traffic,
      found.bill.after,
    ]);
    expect(await isValid(found, dump, ...LOGS)).toBe(true);
    const { snapshot } = JSON.parse((await restow('snapshot', dump, ...LOGS, '-o', 'json')).out);
    expect(monthly(formatMoney(repricedSaving(found, snapshot, snapshot)))).toBe(1095);
  });

  test('draw a pod to the nodes that remain', async () => {
    const found = await plan(shipped('a1', 'a1 b1 b2 b3'), ...LOGS);
    expect([zoneChanges(found).includes('shop/logs b'), figuresOf(found).traffic]).toEqual([
      true,
      [315, 237],
    ]);
  });

  test('do not invalidate a stored plan of 0.17, which billed them from all nodes', async () => {
    const { out } = await restow('snapshot', shipped('b1', 'a1 b1 b2 b3'), ...LOGS, '-o', 'json');
    const { snapshot } = JSON.parse(out);
    const found = await plan(file(snapshot));
    const misstated = { ...found, bill: { ...found.bill, traffic: { before: '0.864', after: '0.864' } } };
    const holds = (claim: Plan): boolean => {
      const read = readCheck({ snapshot, options: { reserve: 'none' }, plan: claim });
      if ('errors' in read) throw new Error(read.errors[0].message);
      return answerCheck(read.snapshot, read.options, read.plan).valid;
    };
    expect([found, misstated, { ...misstated, solverVersion: '0.17.0+4ac94ce4b559' }].map(holds)).toEqual([
      true,
      false,
      true,
    ]);
  });

  const STORE = network(call('ingress', 'store', '40M'));
  const stored = (...others: ReturnType<typeof app>[]): string =>
    file(
      dumpOf(
        machines(NINE),
        anchors('a1 b1 b2 b3 c1 c2 c3'),
        daemonSet('ingress', NINE),
        app('store', 'a1', {}, FIXED),
        ...others,
      ),
    );

  test.each([
    ['in use', [app('web', 'a2 a3')]],
    ['empty', []],
  ])('keep nodes that are %s, if they cost less than their removal adds', async (_, others) => {
    const { plan: found, nodes } = await report(stored(...others), ...STORE);
    expect([figuresOf(found), found.slots]).toEqual([{ removed: '', traffic: [2803, 2803], saved: 0 }, []]);
    expect(nodes.find(({ name }) => name === 'a2')?.reason).toContain('the calls of DaemonSets');
    expect(await isValid(found, stored(...others), ...STORE)).toBe(true);
  });

  test("keep no drained node, and a drain starts from the start's bill", async () => {
    const found = await plan(stored(app('web', 'a2 a3')), ...STORE, '--drain', 'a2');
    expect(figuresOf(found)).toEqual({ removed: 'a2', traffic: [2803, 3154], saved: -210 });
  });

  test("count from today's bill under growth beside a drain too", async () => {
    const dump = shipped('b1', 'a1 b1 b2 b3');
    const found = await plan(dump, ...LOGS, '--drain', 'a2', '--growth', '2', '--work-limit', '30000');
    expect(monthly(found.bill.whole.before)).toBe(monthly((await plan(dump, ...LOGS)).bill.whole.before));
  });

  test('come from new nodes too, unless their taints keep the DaemonSet off', async () => {
    const taints = [{ key: 'gpu', effect: 'NoSchedule' }];
    const node = (name: string, location: string) => ({
      name,
      location,
      pricePerHour: 1,
      allocatable: { cpu: 4 },
    });
    const snapshot = {
      nodes: [node('a1', 'us-east-1a'), node('a2', 'us-east-1a'), { ...node('g1', 'us-east-1a'), taints }],
      workloads: [
        { name: 'logs', requests: { cpu: 4 }, replicas: { a1: 1 }, movable: false },
        { name: 'web', requests: { cpu: 3 }, replicas: { a2: 1 }, tolerations: [{ operator: 'Exists' }] },
        { name: 'train', requests: { cpu: 4 }, replicas: { g1: 1 }, movable: false },
      ],
      externals: [{ name: 'shipper', nodes: ['a1', 'a2'] }],
      calls: [{ from: 'shipper', to: 'logs', stress: '1M' }],
    };
    const trafficWith = async (pool: object): Promise<number[]> => {
      const options = {
        openable: [{ ...node('new', 'us-east-1b'), ...pool, count: 1 }],
        drain: { nodes: ['a2'] },
      };
      return figuresOf(await plan(file({ snapshot, options }))).traffic;
    };
    expect([await trafficWith({}), await trafficWith({ taints })]).toEqual([
      [0, 53],
      [0, 0],
    ]);
  });
});

describe('the empty nodes that topology hints need', () => {
  const CALLS = network(call('web', 'api', '10M'));
  const hinted = (names: string, ...others: ReturnType<typeof app>[]): string =>
    file(
      dumpOf(
        machines(names),
        app('web', 'a1 b1 c1', {}, FIXED),
        app('api', 'a1 b1 c1', {}, FIXED),
        service('api', {}, HINTS),
        ...others,
      ),
    );

  test('go if a move frees a node in the other zone too', async () => {
    expect(figuresOf(await plan(hinted(SIX, app('job', 'a2')), ...CALLS))).toEqual({
      removed: 'a2 b2 c2',
      traffic: [0, 0],
      saved: 420,
    });
  });

  test('stay if that node does, and the plan says why', async () => {
    const dump = hinted(SIX, anchors('a2'));
    const { plan: found, nodes } = await report(dump, ...CALLS);
    expect([nodesToRemove(found), found.options.keep?.nodes]).toEqual([[], ['b2', 'c2']]);
    expect(nodes.find(({ name }) => name === 'b2')?.reason).toContain('topology-hints');
    expect(await isValid(found, dump, ...CALLS)).toBe(true);
    expect(nodesToRemove(await plan(dump, ...CALLS, '--prices', file({ trafficPrices: [] })))).toEqual([
      'b2',
      'c2',
    ]);
  });

  test('stay in a drain, unless it names them', async () => {
    const dump = hinted(NINE, anchors('a2 a3 c2'), app('job', 'c3'));
    expect(figuresOf(await plan(dump, ...CALLS, '--drain', 'c3'))).toEqual({
      removed: 'c3',
      traffic: [0, 0],
      saved: 140,
    });
    expect(nodesToRemove(await plan(dump, ...CALLS, '--drain', 'b2,b3'))).toEqual(
      expect.arrayContaining(['b2', 'b3']),
    );
  });

  test('are named by explain', async () => {
    const { out } = await restow(
      'explain',
      hinted(SIX, anchors('a2 b2'), app('job', 'c2')),
      ...CALLS,
      '--json',
    );
    const { nodes } = JSON.parse(out);
    expect(nodes.find(({ node }: { node: string }) => node === 'c2').reasons).toMatchObject([
      { rule: 'topology-hints', subject: 'shop/api' },
    ]);
  });
});
