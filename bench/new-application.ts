/** `npm run bench -- new-application FIRST_SEED COUNT`: `makeRoom` with calls. */
import type { Snapshot } from '../src/model/snapshot.ts';
import { sum } from '../src/solver/core/sum.ts';
import { measure, printRow } from './fleets/measure.ts';

const REGIONS = ['frankfurt', 'amsterdam', 'iowa'];
const PRICES = [0.23, 0.21, 0.13];
const MILLISECONDS = [
  [0, 8, 110],
  [8, 0, 102],
  [110, 102, 0],
];
const PAIRS = REGIONS.flatMap((from, g) =>
  REGIONS.flatMap((to, h) => (g === h ? [] : { from, to, microseconds: 1000 * MILLISECONDS[g][h] })),
);
const NODES = REGIONS.flatMap((location, g) =>
  [1, 2, 3, 4].map((i) => ({
    name: `${location}-${i}`,
    location,
    pricePerHour: PRICES[g],
    billedWhenEmpty: false,
    allocatable: { cpu: 4 },
  })),
);
const regionOf = (node: string): number => REGIONS.indexOf(node.split('-')[0]);

/** Service i + 1 calls an earlier one. Service 0 is a database that runs already. */
function drawApplication(seed: number, isPaid: boolean) {
  let state = seed * 7919;
  const below = (count: number): number => {
    state = (state * 48271) % 2147483647;
    return state % count;
  };
  const others = (isPaid ? NODES : []).map(({ name }) => ({
    name: `old-${name}`,
    node: name,
    cpu: 1.5 + below(4) / 2,
  }));
  const running = [{ name: 's0', node: NODES[below(12)].name, cpu: 1 }, ...others];
  const services = Array.from({ length: 5 }, () => ({
    cpu: [0.25, 0.5, 1][below(3)],
    pending: 2 + below(2),
  })).map((size, i) => ({
    ...{ ...size, name: `s${i + 1}`, callee: below(i + 1) },
    ...{ stress: [2e4, 1e5, 5e5, 2e6][below(4)], limit: below(4) === 0 ? 20_000 : undefined },
  }));
  return { running, services };
}
type Application = ReturnType<typeof drawApplication>;

function snapshotOf({ running, services }: Application, pricePerGB: number): Snapshot {
  return {
    nodes: NODES,
    workloads: [
      ...running.map(({ name, node, cpu }, i) => ({
        name,
        requests: { cpu },
        replicas: { [node]: 1 },
        movable: i > 0,
      })),
      ...services.map(({ name, cpu, pending }) => ({ name, requests: { cpu }, replicas: {}, pending })),
    ],
    calls: services.map(({ name, callee, stress, limit }) => ({
      from: name,
      to: `s${callee}`,
      stress,
      maxLatencyMicroseconds: limit,
    })),
    latency: { pairs: PAIRS },
    trafficPrices: pricePerGB > 0 ? PAIRS.map(({ from, to }) => ({ from, to, pricePerGB })) : [],
  };
}

const tripsOf = (callers: number[], callees: number[]): number[] =>
  callers.flatMap((g) => callees.map((h) => MILLISECONDS[g][h]));
const mean = (values: readonly number[]): number => sum(values) / values.length;

/** The least stress × round trip over all divisions of the replicas among the regions, with each region's CPU pooled. */
function floorOf({ running, services }: Application): number {
  const divisions = (count: number, first = 0): number[][] =>
    count === 0
      ? [[]]
      : [0, 1, 2].slice(first).flatMap((g) => divisions(count - 1, g).map((rest) => [g, ...rest]));
  let best = Infinity;
  const extend = (regions: number[][], free: number[], cost: number): void => {
    if (cost >= best || free.some((cpu) => cpu < 0)) return;
    const next = services[regions.length - 1];
    if (!next) best = cost;
    for (const own of next ? divisions(next.pending) : []) {
      const trips = tripsOf(own, regions[next.callee]);
      const left = free.map((cpu, g) => cpu - next.cpu * own.filter((h) => h === g).length);
      if (1000 * Math.max(...trips) <= (next.limit ?? Infinity))
        extend([...regions, own], left, cost + next.stress * mean(trips));
    }
  };
  extend(
    [[regionOf(running[0].node)]],
    REGIONS.map((_, g) => 16 - sum(running.map(({ node, cpu }) => (regionOf(node) === g ? cpu : 0)))),
    0,
  );
  return best;
}

async function outcomeOf(application: Application, pricePerGB: number) {
  const { running, services } = application;
  const { plan } = await measure(snapshotOf(application, pricePerGB), { makeRoom: true });
  const hosts = services.map(
    ({ name }) =>
      plan.room?.places.flatMap(({ workload, node }) => (workload === `default/${name}` ? node : [])) ?? [],
  );
  const regions = [[running[0].node], ...hosts].map((nodes) => nodes.map(regionOf));
  const weighed = (valueOf: (trip: number) => number): number =>
    sum(
      services.map(
        ({ callee, stress }, i) => stress * mean(tripsOf(regions[i + 1], regions[callee]).map(valueOf)),
      ),
    );
  const stress = sum(services.map((each) => each.stress));
  return {
    placed: Number(plan.room?.unplaced.length === 0),
    moves: plan.objective.moves,
    alone: hosts.filter((nodes) => new Set(nodes).size === 1).length,
    trip: weighed(Number) / stress,
    floor: floorOf(application) / stress,
    stated: 730 * Number(plan.bill?.after),
    real: 730 * (Number(plan.cost.after) + (2 * 3600 * weighed(Math.sign) * pricePerGB) / 1e9),
  };
}

const [first = 701, count = 20] = process.argv.slice(2).map(Number);
printRow(
  'Nodes',
  'USD per GB',
  'Placed',
  'Moves',
  'Services on one node',
  'Round trip, ms',
  'Floor, ms',
  'Stated bill',
  'True bill',
);
for (const nodes of ['paid', 'rented'])
  for (const price of [0, 0.02]) {
    const rows: Awaited<ReturnType<typeof outcomeOf>>[] = [];
    for (let seed = first; seed < first + count; seed++)
      rows.push(await outcomeOf(drawApplication(seed, nodes === 'paid'), price));
    const column = (key: keyof (typeof rows)[number]): number[] => rows.map((row) => row[key]);
    printRow(
      nodes,
      price,
      ...(['placed', 'moves', 'alone'] as const).map(column).map(sum),
      ...(['trip', 'floor', 'stated', 'real'] as const).map(column).map(mean),
    );
  }
