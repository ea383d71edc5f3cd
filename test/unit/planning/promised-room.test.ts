import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, describe, expect, test } from 'vitest';
import { ApiError } from '../../../client/cluster/api-error.ts';
import type { Kube } from '../../../client/cluster/kube.ts';
import { approve } from '../../../client/execute/journal/approval.ts';
import { listServices } from '../../../client/execute/objects/services.ts';
import { check, plan } from '../../../client/library.ts';
import { carriedBy } from '../../../src/later-checks/under-rules.ts';
import { resilienceOf } from '../../../src/model/advice/resilience.ts';
import { readPlan } from '../../../src/model/read-plan.ts';
import type { Snapshot } from '../../../src/model/snapshot.ts';
import { balancerNeed } from '../../../src/planning/unprotected.ts';
import { planCommand } from '../client/plan-command.ts';
import { list, node } from '../kubernetes/objects.ts';
import { NO_OFFERS, prepared } from './advised.ts';
import {
  app,
  heldIn,
  latency,
  limit,
  nodes,
  north,
  PROMISED_ROOM,
  preferring,
  regions,
  uses,
  writer,
  ZONE,
} from './promised-room.ts';

const folder = mkdtempSync(join(tmpdir(), 'room-'));
afterAll(() => rmSync(folder, { recursive: true }));
const file = (name: string, value: unknown) => {
  writeFileSync(join(folder, name), JSON.stringify(value));
  return join(folder, name);
};

test.each(Object.entries(PROMISED_ROOM))(
  '%s',
  async (_, { objects, network, prices, manifests, holdLocations, reserve, isWhole, verify }) => {
    const { stdout, stderr } = await planCommand(
      [
        ...[file('dump.json', objects), '--work-limit', '20000', '-o', 'report'],
        ...(network ? ['--network', file('network.json', network)] : []),
        ...(prices ? ['--prices', file('prices.json', prices)] : []),
        ...(manifests ? ['--add', file('new.json', manifests)] : []),
        ...(reserve ? ['--reserve', reserve] : []),
        ...(holdLocations ? ['--hold-locations'] : []),
        ...(isWhole || manifests ? [] : ['--steps', 'none']),
      ],
      (path) => readFileSync(path, 'utf8'),
    );
    expect(stdout, stderr).not.toBe('');
    verify(JSON.parse(stdout));
  },
);

const snapshotOf = (...objects: Parameters<typeof list>) => prepared(list(...objects), NO_OFFERS).snapshot;

test("a lost node's pod does not keep its own replacement out of its zone", async () => {
  const terms = [{ topologyKey: ZONE, labelSelector: { matchLabels: { app: 'web' } } }];
  const affinity = { podAntiAffinity: { requiredDuringSchedulingIgnoredDuringExecution: terms } };
  const snapshot = snapshotOf(nodes('w1 w2'), app('web', 'w1', '1', { affinity }), app('api', 'w2'));
  const { before } = resilienceOf(snapshot, await plan(snapshot, { maxMoves: 0 }));
  expect(before.nodeLoss.failing).toEqual([]);
});

describe('holds', () => {
  const HOLD = { holdLocations: true, maxMoves: 0, workLimit: 5000, reserve: { zoneLoss: false } };
  const linked = (...objects: Parameters<typeof list>) => ({
    ...snapshotOf(...objects),
    latency,
    calls: [limit('web', 'api')],
  });
  const holdsOf = async (snapshot: Snapshot) =>
    (await plan(snapshot, HOLD)).holds?.workloads.map(
      ({ workload, locations, strength }) => `${workload} ${locations} ${strength}`,
    );

  test('a tight limit narrows only the workloads that it ties', async () => {
    const snapshot = linked(regions(), nodes('wb2'), app('a', 'wb1', '100m'), app('b', 'wb1', '100m'));
    snapshot.calls.push(limit('a', 'b', 300), limit('web', 'a'));
    expect(await holdsOf(snapshot)).toEqual([
      'shop/a wb required',
      'shop/b wb required',
      'shop/web wa,wb,wc required',
    ]);
  });

  test('no hold is required where pods with a preferred hold can take its room', async () => {
    const apps = [app('web', 'wa1', '2500m'), app('api', 'wa2'), app('cache', 'wa2', '1', preferring('wa'))];
    expect(await holdsOf(linked(north, nodes('wa1 wa2'), ...apps))).toContain('shop/api wa preferred');
  });

  test('a narrow hold in a template is widened, but kept while its limits are unknown', async () => {
    const snapshot = linked(regions(heldIn('wa')));
    expect(await holdsOf(snapshot)).toEqual(['shop/web wa,wb,wc required']);
    expect(await holdsOf({ ...snapshot, calls: [] })).toEqual(['shop/web wa required']);
  });

  test.each([{}, preferring('wa')])('a region of one node gets no required hold: %#', async (spec) => {
    const snapshot = linked(north, nodes('wa1'), app('web', 'wa1', '1', spec), app('api', 'wa1', '1', spec));
    expect(await holdsOf(snapshot)).toEqual(['shop/api wa preferred', 'shop/web wa preferred']);
  });

  test("nor does a region that lacks a lost pod's measured memory", async () => {
    const full = ['web', 'api'].flatMap((name, i) => [...app(name, `wa${i + 1}`), uses(`${name}-0`, '5Gi')]);
    expect(await holdsOf(linked(north, nodes('wa1 wa2'), full))).toEqual([
      'shop/api wa preferred',
      'shop/web wa preferred',
    ]);
  });

  test('nor a workload that a rollout can move to a node that its region cannot lose', async () => {
    const large = node('wa2', { cpu: '16' }, { labels: { [ZONE]: 'wa' } });
    const snapshot = linked(north, nodes('wa1'), large, app('web', 'wa1'), app('api', 'wa2 wa2 wa2 wa2'));
    expect(await holdsOf(snapshot)).toEqual(['shop/api wa preferred', 'shop/web wa preferred']);
  });

  test.each([
    ['wa1 wb1', ['shop/jobs na preferred']],
    ['wa1 wa2 wb1 wb2', []],
  ])('a workload without calls is kept out of the room for a lost node on %s', async (names, others) => {
    const snapshot = linked(
      nodes(`${names} na1`),
      app('web', 'wa1 '.repeat(4), '450m'),
      app('api', 'wb1 '.repeat(4), '450m'),
      app('jobs', 'na1 '.repeat(8), '450m'),
      app('logs', names, '10m', { nodeSelector: { region: 'w' } }),
    );
    expect(await holdsOf(snapshot)).toEqual([
      'shop/api wa,wb required',
      ...others,
      'shop/web wa,wb required',
    ]);
  });

  test('a region whose holds end preferred keeps no room of its own for a lost node', async () => {
    const large = node('wa9', { cpu: '16' }, { labels: { [ZONE]: 'wa', 'restow.dev/price-per-hour': '1' } });
    const far = node('na1', { cpu: '32' }, { labels: { [ZONE]: 'na', 'restow.dev/price-per-hour': '1' } });
    const snapshot = linked(
      [large, far],
      nodes('wa1 wa2'),
      app('reports', 'na1', '1', { nodeSelector: { [ZONE]: 'na' } }),
      app('web', 'wa1 wa1 wa2'),
      app('api', 'wa9 '.repeat(15)),
    );
    const { cost, holds } = await plan(snapshot, { ...HOLD, maxMoves: 1 });
    expect(cost.saved).toBe('1');
    expect(holds?.workloads.map(({ strength }) => strength)).toEqual(['preferred', 'preferred']);
  });

  test('the checker and the report judge the holds that a plan states', async () => {
    const snapshot = linked(regions());
    const found = await plan(snapshot, HOLD);
    const stating = (locations: string[], solverVersion = '0.7.0') => ({
      ...found,
      solverVersion,
      holds: {
        workloads: (found.holds?.workloads ?? []).map((each) => ({ ...each, locations })),
        unprotected: [],
      },
    });
    const faults = async (...stated: Parameters<typeof stating>) =>
      (await check(snapshot, stating(...stated))).violations.map(({ subject }) => subject);
    expect(await faults(['wa', 'wb', 'wc'])).toEqual([]);
    expect(await faults(['wa'])).toEqual(['node-loss wa1']);
    expect(await faults(['wa'], '0.6.0')).toEqual([]);
    expect(await faults(['wa', 'na'])).toEqual(['/holds/unprotected']);
    expect(await faults(['wb'])).toEqual(['/holds/workloads/0/locations']);
    expect(resilienceOf(snapshot, stating(['wa'])).after.nodeLoss.failing).toEqual(['wa1']);
  });
});

test('the checker refuses a plan whose reserve lacks measured memory', async () => {
  const cluster = (memory: string): Snapshot => ({
    nodes: ['a', 'b', 'c'].map((name) => ({ name, pricePerHour: 1, allocatable: { cpu: 4, memory: '9Gi' } })),
    workloads: [{ name: 'web', requests: { cpu: 1 }, peak: { memory }, replicas: { a: 1, b: 1, c: 1 } }],
  });
  const { slots, options, cost } = await plan(cluster('3Gi'), {
    reserve: { nodeLoss: true },
    workLimit: 5000,
  });
  expect(cost.saved).toBe('1');
  const moves = slots.map((slot) => ({ moves: slot.moves }));
  expect((await check(cluster('3073Mi'), { slots: moves, options })).violations).toMatchObject([
    { rule: 'reserve' },
    { rule: 'reserve' },
  ]);
});

test.each([
  ['wb', 2, []],
  ['na', 1, ['one-location']],
])('a new service beside the zone %s takes %i zones', async (other, count, causes) => {
  const { room, warnings } = await plan(
    {
      nodes: ['wa', 'wa', other, other].map((zone, i) => ({
        name: zone + i,
        location: zone,
        labels: { [ZONE]: zone },
        pricePerHour: 1,
        allocatable: { cpu: 4 },
      })),
      workloads: ['web', 'api'].map((name) => ({
        name,
        requests: { cpu: '100m' },
        replicas: {},
        pending: 3,
      })),
      calls: [{ from: 'web', to: 'api', stress: 1000 }],
      latency,
    },
    { makeRoom: true, workLimit: 5000 },
  );
  expect(new Set(room?.places.map(({ workload, node }) => workload + node.slice(0, 2))).size).toBe(2 * count);
  expect(warnings.map(({ cause }) => cause).filter((cause) => cause === 'one-location')).toEqual(causes);
});

describe('a writer of a shared volume', () => {
  test.each([
    ['w1 w1', {}, undefined],
    ['w1', { 'restow.dev/movable': 'true' }, undefined],
    ['w1', { 'cluster-autoscaler.kubernetes.io/safe-to-evict': 'true' }, 'recreate'],
  ])('on %s with %j has the mode %s', (hosts, annotations, mode) => {
    expect(snapshotOf(nodes('w1'), writer(hosts, false, annotations)).workloads[0].mode).toBe(mode);
  });

  test('restarts, and a saved plan loses the rule that was meant for earlier clients', async () => {
    const snapshot = snapshotOf(north, nodes('w1'), writer('w1'));
    const found = await plan(snapshot, {
      allowRecreate: true,
      reserve: { zoneLoss: false },
      workLimit: 5000,
    });
    const [{ moves }] = found.slots;
    expect(moves).toMatchObject([{ workload: 'shop/db', mode: 'recreate' }]);
    expect(found.rules?.compliance).toBeUndefined();
    const compliance = [{ workloads: ['shop/db'], locations: ['restow.dev/needs-version-0.7'] }];
    const saved = readPlan({ ...found, rules: { compliance } });
    expect([approve(saved, snapshot).compliance, carriedBy(saved).rules?.compliance]).toEqual([
      undefined,
      undefined,
    ]);
  });
});

test.each([
  [true, 'elbv2.k8s.aws/v1beta1', 'readinessGate'],
  [true, 'eks.amazonaws.com/v1', 'readinessGate'],
  [false, 'elbv2.k8s.aws/v1beta1', undefined],
])('a run that may list TargetGroupBindings (%s) of %s needs %s', async (mayList, api, need) => {
  const metadata = { name: 'web', namespace: 'shop' };
  const get = async (path: string) => {
    if (path.endsWith('/services')) return { items: [{ metadata, spec: { selector: { app: 'web' } } }] };
    if (!path.includes(api)) throw new ApiError(404, 'NotFound', 'not found');
    if (path.endsWith(api)) return { resources: [{ name: 'targetgroupbindings' }] };
    if (!mayList) throw new ApiError(403, 'Forbidden', 'forbidden');
    return { items: [{ metadata, spec: { targetType: 'ip', serviceRef: { name: 'web' } } }] };
  };
  const [service] = await listServices({ get } as unknown as Kube);
  expect(balancerNeed(service, {})).toBe(need);
});
