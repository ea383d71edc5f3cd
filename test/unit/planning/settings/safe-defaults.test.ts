/** What a plan under default settings must not give up: money, regions, zones, room, and a pool's last node. */
import { describe, expect, test } from 'vitest';
import { check, type Plan, plan, report, type Snapshot, toSnapshot } from '../../../../client/library.ts';
import egress from '../../../../examples/bill/egress.json' with { type: 'json' };
import { stillHolds } from '../../../../src/later-checks/later-check.ts';
import { canonicalSnapshot } from '../../../../src/model/canonical.ts';
import { nodesToRemove } from '../../../../src/model/plan/removable.ts';
import { withTrafficPrices } from '../../../../src/model/request/traffic-prices.ts';
import { random } from '../../../generate/random.ts';
import { anchors, apps, aws, google, hetzner, REGION } from '../../kubernetes/clouds.ts';
import { nodePool, POOL, requesting, ZONE } from '../../kubernetes/machines.ts';
import { deployment, list } from '../../kubernetes/objects.ts';
import { NO_OFFERS, prepared, reported } from '../advised.ts';

type Node = Snapshot['nodes'][number];

const QUICK = { workLimit: 20_000 };
const UNRESERVED = { ...QUICK, reserve: 'none' } as const;
const node = (
  name: string,
  location: string | undefined,
  pricePerHour = 1,
  more: Partial<Node> = {},
): Node => ({
  name,
  ...(location && { location }),
  pricePerHour,
  allocatable: { cpu: 4 },
  ...more,
});
const causesOf = ({ warnings }: Plan): string[] => warnings.map(({ code, cause = code }) => cause);
const movesOf = ({ slots }: Plan) => slots.flatMap(({ moves }) => moves);
const service = (type: string) => ({
  apiVersion: 'v1',
  kind: 'Service',
  metadata: { name: 'front', namespace: 'shop' },
  spec: { type, ports: [{ port: 80 }] },
});

describe('traffic without a stated price', () => {
  const { trafficPrices: _, ...bare } = egress as Snapshot;
  const located = (one: string, other: string): Snapshot => ({
    ...bare,
    nodes: bare.nodes.map((each) => ({ ...each, location: each.name === 'gcp-1' ? other : one })),
  });
  const priceOf = (one: Partial<Node>, other: Partial<Node>, more: Partial<Snapshot> = {}) => {
    const snapshot = {
      nodes: [node('a', undefined, 1, one), node('b', undefined, 1, other)],
      workloads: ['a', 'b'].map((name) => ({ name, requests: {}, replicas: { a: 1 } })),
      calls: [{ from: 'a', to: 'b', stress: '1M' }],
      ...more,
    };
    const priced = withTrafficPrices(snapshot);
    expect(withTrafficPrices(priced)).toEqual(priced);
    return priced.trafficPrices?.find(({ from }) => from === (one.location ?? 'a'))?.pricePerGB ?? '0';
  };
  const apart = (from: string, to: string, microseconds: number) => ({
    latency: { pairs: [{ from, to, microseconds }] },
  });

  test.each([
    ['two clouds', bare],
    ['two zones', located('us-east-1a', 'us-east-1b')],
    ['two cities', located('dublin', 'frankfurt')],
    ['euros', { ...bare, currency: 'EUR' }],
    ['prices by region', { ...located('us-east-1a', 'us-east4-b'), trafficPrices: egress.trafficPrices }],
  ])('keeps a busy caller beside its database: %s', async (_, snapshot) => {
    const result = await plan(snapshot, QUICK);
    expect(movesOf(result).map(({ workload, to }) => `${workload} ${to}`)).toEqual(['default/reports aws-1']);
    expect(check(snapshot, result).valid).toBe(true);
  });

  test('is free with an empty list, which the normal form keeps', async () => {
    const free = { ...bare, trafficPrices: [] };
    const result = await plan(canonicalSnapshot(free), QUICK);
    expect([result.bill.whole.saved, result.bill.traffic]).toEqual(['0.2', undefined]);
    expect(causesOf(result)).not.toContain('unknown-traffic-cost');
  });

  test.each([
    ['aws-virginia', 'gcp-iowa', '0.09'],
    ['europe-west1-b', 'us-east4', '0.08'],
    ['westeurope', 'northeurope', '0.02'],
    ['gcp-virginia', 'gcp-iowa', '0.02'],
    ['fra-a', 'fra-b', '0'],
    ['rack-1', 'rack-2', '0'],
    ['location-1', 'location-2', '0'],
  ])('from %s to %s costs %s', (one, other, price) =>
    expect(priceOf({ location: one }, { location: other })).toBe(price),
  );

  test('is judged by labels and latency before names', () => {
    const labelled = (location: string, region: string) => ({ location, labels: { [REGION]: region } });
    expect(priceOf(labelled('hall', 'one'), labelled('cellar', 'one'))).toBe('0');
    expect(priceOf(labelled('rack-1', 'one'), labelled('rack-2', 'two'))).toBe('0.02');
    expect(priceOf({ location: 'hall' }, { location: 'cellar' }, apart('hall', 'cellar', 300))).toBe('0');
    expect(priceOf({ location: 'dc-1' }, { location: 'dc-2' }, apart('dc-1', 'dc-2', 80_000))).toBe('0.02');
    expect(priceOf({}, {}, apart('a', 'b', 80_000))).toBe('0.02');
  });

  test("is in the request's currency", () => {
    expect(priceOf({ location: 'tokyo' }, { location: 'osaka' }, { currency: 'JPY' })).toBe('3');
  });

  test.each(['ARS', 'XTS'])(
    "follows the nodes' prices in %s, which has no exchange rate",
    async (currency) => {
      const result = await plan({ ...bare, currency }, QUICK);
      expect(movesOf(result).map(({ workload, to }) => `${workload} ${to}`)).toEqual([
        'default/reports aws-1',
      ]);
    },
  );

  test('is estimated for at most 100 locations, so that a plan stays small', async () => {
    const sites = (count: number, lone = 0): Snapshot => ({
      nodes: [
        ...Array.from({ length: count }, (_, i) => node(`n${i}`, `town${i}`)),
        ...Array.from({ length: lone }, (_, i) =>
          node(`lone${i}`, undefined, 1, { labels: { [REGION]: 'far' } }),
        ),
      ],
      workloads: ['n0', 'n1'].map((name) => ({ name, requests: { cpu: 1 }, replicas: { n0: 1 } })),
      calls: [{ from: 'n0', to: 'n1', stress: '1M' }],
    });
    const prices = (snapshot: Snapshot) => withTrafficPrices(snapshot).trafficPrices?.length;
    expect([sites(100), sites(101), sites(2, 98), sites(2, 99)].map(prices)).toEqual([
      9900,
      undefined,
      9900,
      2,
    ]);
    const many = sites(400);
    const workloads = [
      { name: 'n0', requests: { cpu: 1 }, replicas: { dear: 1 } },
      { name: 'n1', requests: { cpu: 4 }, replicas: { n0: 1 }, movable: false },
    ];
    const nodes = [...many.nodes, node('dear', 'town0', 5)];
    const result = await plan({ ...many, nodes, workloads }, { workLimit: 20_000 });
    expect(JSON.stringify(result).length).toBeLessThan(200_000);
    expect(causesOf(result)).toContain('unknown-traffic-cost');
  });

  test('is charged for new nodes too', async () => {
    const pool = { name: 'far', location: 'gcp-iowa', pricePerHour: 0.01, allocatable: { cpu: 4 }, count: 1 };
    const snapshot = {
      nodes: [node('a', 'aws-ohio'), node('b', 'aws-ohio', 0.2)],
      workloads: [
        { name: 'db', requests: { cpu: 4 }, replicas: { a: 1 }, movable: false },
        { name: 'api', requests: { cpu: 1 }, replicas: { b: 1 } },
      ],
      calls: [{ from: 'api', to: 'db', stress: '5M' }],
    };
    const result = await plan(snapshot, { ...QUICK, openable: [pool] });
    expect([result.slots, check(snapshot, result).violations]).toEqual([[], []]);
  });

  test('is a stated part of the saving', async () => {
    const snapshot = {
      nodes: [node('a', 'eu-west-1a'), node('b', 'eu-central-1a')],
      workloads: ['a', 'b'].map((name) => ({ name, requests: { cpu: 1 }, replicas: { [name]: 1 } })),
      calls: [{ from: 'a', to: 'b', stress: '1M' }],
      trafficPrices: [{ from: 'eu-west-1a', to: 'eu-central-1a', pricePerGB: 0.1 }],
    };
    const { bill, estimatedTraffic, warnings } = await plan(snapshot, QUICK);
    expect([bill.traffic?.before, estimatedTraffic]).toEqual(['0.432', { before: '0.072', after: '0' }]);
    expect(warnings.find(({ code }) => code === 'estimated-prices')?.message).toContain(
      '52.6 USD a month of the saving',
    );
  });

  test('is called a saving only where the plan saves', async () => {
    const snapshot = {
      nodes: [node('a', 'eu-west-1a'), node('b', 'eu-west-1b')],
      workloads: ['a', 'b'].map((name) => ({
        name,
        requests: { cpu: 1 },
        replicas: { [name]: 1 },
        movable: false,
      })),
      calls: [{ from: 'a', to: 'b', stress: '1M' }],
    };
    const said = async (settings: object) =>
      (await report(snapshot, { ...QUICK, steps: [] }, settings)).risks
        ?.map(({ message }) => message)
        .join('\n');
    expect(await said({})).toContain('the plan changes no charge at those rates');
    expect(await said({ growth: 2 })).toContain('210 USD a month of the bill after the plan rests on them');
  });

  test('leaves the figures of a plan without estimates valid, and names what they lack', async () => {
    const { snapshotDigest: _, ...earlier } = await plan({ ...bare, trafficPrices: [] }, QUICK);
    expect(check(bare, earlier)).toMatchObject({
      valid: true,
      warnings: [expect.stringContaining('adds in traffic')],
    });
  });
});

describe('a cluster in two regions', () => {
  const nodePrices = { a1: 2, a2: 2, g1: 1, g2: 1 };
  const settings = { nodePrices, estimatePrices: true };
  const dump = list(aws('a1 a2'), google('g1 g2'), apps('a1 a2 g1 g2', '500m'));
  const snapshotOf = (objects: unknown) => prepared(objects, { ...settings, ...NO_OFFERS }).snapshot;
  const crossings = (result: Plan) => movesOf(result).filter(({ from, to }) => from[0] !== to[0]);

  test('keeps each workload in its region, and offers the rest as the first step', async () => {
    const { plan: result, steps, monthlySaving } = await report(dump, UNRESERVED, settings);
    expect([crossings(result), monthlySaving]).toEqual([[], '2190']);
    expect(steps[1]).toMatchObject({
      id: 'cross-regions',
      status: 'saves',
      monthlySaving: '3650',
      flags: ['--cross-regions'],
      risk: expect.stringContaining('databases'),
    });
  });

  test('is open with crossRegions, and that plan holds on the next dump', async () => {
    const { snapshot } = toSnapshot(dump, settings);
    for (const input of [dump, snapshot]) {
      const { plan: result } = await report(
        input,
        { ...UNRESERVED, steps: [] },
        { ...settings, crossRegions: true },
      );
      expect(result.bill.whole.saved).toBe('5');
      expect(stillHolds(snapshot, result)).toMatchObject({ valid: true });
    }
  });

  test('buys no node in the other region', async () => {
    const full = list(aws('a1'), google('g1'), apps('a1', '3'), anchors('g1', '3'));
    const prices = { nodePrices: { a1: 1, g1: 0.134 }, estimatePrices: true, catalog: true };
    const { plan: result } = await report(full, { ...UNRESERVED, steps: [] }, prices);
    expect(result.options.openable?.some(({ location }) => location === 'us-central1-b')).toBe(true);
    expect(movesOf(result).filter(({ to }) => to.includes('us-central1'))).toEqual([]);
  });

  test('counts the room of all regions for the reserve', async () => {
    const result = await plan(snapshotOf(dump), QUICK);
    expect([result.options.reserve?.nodeLoss, result.bill.whole.saved]).toEqual([true, '3']);
  });

  test('crosses for a drain only where it must', async () => {
    const { snapshot } = toSnapshot(dump, settings);
    expect(crossings(await plan(snapshot, { evacuate: { nodes: ['a1'] } }))).toEqual([]);
    const whole = await plan(snapshot, { evacuate: { nodes: ['a1', 'a2'] } });
    expect([crossings(whole).length, whole.unmet ?? []]).toEqual([2, []]);
    expect(causesOf(whole)).toContain('crosses-border');
  });

  test('pins no pod for a spread that the scheduler counts across regions', async () => {
    const spread = { maxSkew: 2, topologyKey: ZONE, whenUnsatisfiable: 'DoNotSchedule' };
    const spec = { nodeSelector: { 'kubernetes.io/os': 'linux' }, topologySpreadConstraints: [spread] };
    const objects = list(
      aws('a1 a2'),
      google('g1'),
      anchors('a2 g1'),
      deployment('web', ['a1'], requesting({ cpu: '1' }, spec)),
    );
    const result = await plan(snapshotOf(objects), UNRESERVED);
    expect(movesOf(result)).toMatchObject([{ from: 'a1', to: 'a2' }]);
  });

  test('has no border outside the large clouds', async () => {
    const objects = list(hetzner('a1'), hetzner('g1', { region: 'nbg1' }), apps('a1 g1'));
    expect(nodesToRemove(await plan(snapshotOf(objects), UNRESERVED))).toEqual(['a1']);
  });

  test.each([
    ['LoadBalancer', 1],
    ['ClusterIP', 0],
  ])('with a Service of the type %s keeps %i worker in the dear region', async (type, workers) => {
    const objects = list(aws('a1 a2'), google('g1 g2'), deployment('web', ['a1', 'a2', 'g1']), service(type));
    const result = await plan(snapshotOf(objects), { ...UNRESERVED, keepSpread: false });
    expect(2 - nodesToRemove(result).filter((name) => name.startsWith('a')).length).toBe(workers);
  });
});

describe('a stated location', () => {
  const snapshot = {
    nodes: [node('a1', 'aws'), node('a2', 'aws'), node('b', 'gcp', 2), node('c', 'azure', 3)],
    workloads: [{ name: 'gateway', requests: { cpu: 1 }, replicas: { a1: 1, b: 1, c: 1 } }],
  };

  test('is a zone, so a workload in three clouds stays in two', async () => {
    expect(Object.keys((await plan(snapshot, QUICK)).placement[0].nodes).map(([cloud]) => cloud)).toEqual([
      'a',
      'b',
    ]);
  });

  test('gives way to a zone label', async () => {
    const nodes = snapshot.nodes.map((each) => ({ ...each, labels: { [ZONE]: 'one' } }));
    const result = await plan({ ...snapshot, nodes }, { ...QUICK, spreadLevel: 'zone' });
    expect(Object.keys(result.placement[0].nodes)).toEqual(['a1', 'a2']);
  });

  test("makes the check of another version's plan name the rule", async () => {
    const moves = ['b', 'c'].map((from, i) => ({
      workload: 'default/gateway',
      replica: `gateway-${i + 1}`,
      from,
      to: 'a2',
      mode: 'surge' as const,
    }));
    const { valid, warnings } = check(snapshot, { slots: [{ moves }], solverVersion: '0.14.0+0' });
    expect([valid, warnings]).toEqual([false, [expect.stringMatching(/keep-spread\. Plan again/)]]);
  });
});

describe('waiting replicas', () => {
  const one = (name: string, host: string) => ({ name, requests: { cpu: 2 }, replicas: { [host]: 1 } });
  const running = [one('web', 'a'), one('api', 'b')];
  const nodes = [node('a', undefined), node('b', undefined)];

  test.each([
    [
      'in a queue',
      { nodes, workloads: [...running, { name: 'queued', requests: { cpu: 2 }, replicas: {}, pending: 2 }] },
    ],
    [
      'of a failed node',
      {
        nodes: [...nodes, node('c', undefined, 1, { ready: false })],
        workloads: [...running, one('db', 'c')],
      },
    ],
  ])('%s keep their room, unless keepRoom is off', async (_, snapshot) => {
    const result = await plan(snapshot, QUICK);
    expect([nodesToRemove(result), result.room?.unplaced]).toEqual([[], []]);
    expect(stillHolds(snapshot, result)).toMatchObject({ valid: true });
    const packed = await plan(snapshot, { ...QUICK, keepRoom: false });
    expect(nodesToRemove(packed)).toHaveLength(1);
    expect(check(snapshot, packed).valid).toBe(true);
  });

  /** Pairs of workloads share a cloud, and must stay together. */
  function pairsInClouds(seed: number): Snapshot {
    const draw = random(seed);
    const clouds = ['aws', 'gcp', 'azure'];
    const free = Array.from({ length: 9 }, () => draw.pick([4, 8]));
    const hosts = free.map((cpu, i) =>
      node(`n${i}`, clouds[i % 3], draw.int(30, 50) / 100, { allocatable: { cpu } }),
    );
    const workloads = Array.from({ length: 8 }, (_, w) => {
      const [cpu, replicas] = [draw.int(1, 2), {} as Record<string, number>];
      for (const i of [0, 1].map(() => ((w >> 1) % 3) + 3 * draw.int(0, 2))) {
        if (free[i] < cpu) continue;
        free[i] -= cpu;
        replicas[`n${i}`] = (replicas[`n${i}`] ?? 0) + 1;
      }
      return { name: `w${w}`, requests: { cpu }, replicas, pending: draw.pick([0, 0, 0, 1, 2]) };
    });
    const calls = [0, 2, 4, 6].map((w) => ({ from: `w${w}`, to: `w${w + 1}`, maxLatencyMicroseconds: 1000 }));
    const pairs = clouds.map((from, i) => ({ from, to: clouds[(i + 1) % 3], microseconds: 9000 }));
    return { nodes: hosts, workloads, calls, latency: { pairs } };
  }

  test.each(['auto', 'heuristic'] as const)(
    'that fit today still fit under latency limits, with %s',
    async (strategy) => {
      let saved = 0;
      for (let seed = 1; seed <= 8; seed++) {
        const snapshot = pairsInClouds(seed);
        const today = await plan(snapshot, { keepRoom: true, maxMoves: 0 });
        const result = await plan(snapshot, { keepRoom: true, strategy, workLimit: 20_000 });
        const after = Map.groupBy(result.room?.places ?? [], ({ workload }) => workload);
        expect(
          today.room?.places.filter(({ workload }) => !after.get(workload)?.pop()) ?? [],
          `seed ${seed}`,
        ).toEqual([]);
        saved += Number(result.bill.saved);
      }
      expect(saved).toBeGreaterThan(0);
    },
  );

  test('take the cheaper of two idle nodes', async () => {
    const snapshot = {
      nodes: [node('a-dear', 'x', 0.9), node('b-cheap', 'x', 0.1)],
      workloads: [{ name: 'web', requests: { cpu: 1 }, replicas: {}, pending: 1 }],
    };
    expect((await plan(snapshot, { makeRoom: true })).room?.places).toMatchObject([{ node: 'b-cheap' }]);
  });
});

describe('an idle pool with a taint', () => {
  const spec = { taints: [{ key: 'dedicated', value: 'ci', effect: 'NoSchedule' }] };
  const reportOn = (pool: Record<string, unknown>[], ...others: Record<string, unknown>[]) =>
    reported(list(aws('a'), apps('a'), pool, others), UNRESERVED);

  test('keeps one node, and is a blocker', async () => {
    const { nodesToRemove: removed, blockers } = await reportOn(aws('ci-1 ci-2', { spec }));
    expect([removed, blockers]).toMatchObject([['ci-2'], [{ cause: 'tainted-pool', nodes: ['ci-1'] }]]);
  });

  test.each([
    'aws-node-termination-handler/scheduled-maintenance',
    'cloud.google.com/impending-node-termination',
    'node.cloudprovider.kubernetes.io/shutdown',
  ])('is not a node that is about to end, with %s', async (key) => {
    const ending = aws('old', { spec: { taints: [{ key, effect: 'NoSchedule' }] } });
    expect((await reportOn(ending)).nodesToRemove).toEqual(['old']);
  });

  test('goes if it is autoscaled or released', async () => {
    const [released] = aws('ci-1', { spec });
    Object.assign(released['metadata'] as object, { annotations: { 'restow.dev/removable': 'true' } });
    for (const result of [
      await reportOn(aws('ci-1', { spec, labels: { [POOL]: 'main' } }), nodePool()),
      await reportOn([released]),
    ])
      expect(result.nodesToRemove).toEqual(['ci-1']);
  });
});

describe('what a plan states', () => {
  const snapshot = {
    nodes: [node('a', undefined), node('b', undefined, 2)],
    workloads: ['a', 'b'].map((name) => ({ name, requests: { cpu: 1 }, replicas: { [name]: 1 } })),
  };

  test("includes that a node's loss becomes fatal", async () => {
    expect(causesOf(await plan(snapshot, QUICK))).toContain('fatal-node-loss');
    expect(causesOf(await plan(snapshot, { ...QUICK, reserve: { nodeLoss: true } }))).not.toContain(
      'fatal-node-loss',
    );
  });

  test('parts the saving of moves from that of empty nodes', async () => {
    const { headline } = await report(
      { ...snapshot, nodes: [...snapshot.nodes, node('c', undefined, 10)] },
      { steps: [] },
    );
    expect(headline).toContain('The moves save 1,460, and removing nodes that are empty already saves 7,300');
  });

  test('promises no downtime only if the moved pods have a readiness probe', async () => {
    const containers = [
      { name: 'main', ports: [{ containerPort: 80 }], resources: { requests: { cpu: '1' } } },
    ];
    const served = ['a', 'b'].flatMap((host) => deployment(host, [host], { spec: { containers } }));
    const headlineOf = async (workloads: Record<string, unknown>[]) =>
      (await reported(list(aws('a b'), workloads), UNRESERVED)).headline;
    expect(await headlineOf(served)).toMatch(/1 move, new pods start first$/);
    expect(await headlineOf(apps('a b'))).toMatch(/1 move, no downtime$/);
  });
});
