/** Holds plans and bounds against a meter of its own, which bills each byte to its sender. */
import { expect, test } from 'vitest';
import { loadHighs } from '../../../../server/highs.ts';
import { memoized } from '../../../../src/model/values/memoized.ts';
import { createEngine } from '../../../../src/solver/core/highs.ts';
import { solve } from '../../../../src/solver/solve.ts';
import { lopsidedRequest } from '../../../generate/lopsided-calls.ts';

const engine = createEngine(loadHighs);
const SEEDS = Array.from({ length: process.env['RESTOW_LONG'] === '1' ? 300 : 10 }, (_, seed) => seed);
const ALPHA = 0.002;

/** The hourly invoice. @param pods each with its workload's name and its node */
function invoice({ nodes, externals = [], calls, latency, trafficPrices }, pods) {
  const price = (a, b) => trafficPrices.find(({ from, to }) => from === a && to === b)?.pricePerGB ?? 0;
  const delay = (a, b) =>
    latency.pairs.find(({ from, to }) => [from + to, to + from].includes(a + b))?.microseconds ?? 0;
  const sitesOf = (name) => [
    ...pods
      .filter((pod) => pod.name === name)
      .map((pod) => nodes.find((node) => node.name === pod.node).location),
    ...Object.entries(externals.find((each) => each.name === name)?.locations ?? {}).flatMap(
      ([site, count]) => Array(count).fill(site),
    ),
  ];
  const both = (a, b) => Math.round(1000 * (price(a, b) + price(b, a)));
  const nearest = (a, sites) =>
    sites.toSorted(
      (b, c) => delay(a, b) - delay(a, c) || both(a, b) - both(a, c) || price(a, b) - price(a, c),
    )[0];
  let sum = nodes
    .filter(({ name }) => pods.some(({ node }) => node === name))
    .reduce((all, node) => all + node.pricePerHour, 0);
  for (const { from, to, stress, replyShare = 0.5, reach } of calls)
    for (const a of sitesOf(from)) {
      const reached = reach ? [nearest(a, sitesOf(to))] : sitesOf(to);
      const gigabytes = (2 * stress * 3600) / 1e9 / sitesOf(from).length / reached.length;
      for (const b of reached) sum += gigabytes * ((1 - replyShare) * price(a, b) + replyShare * price(b, a));
    }
  return sum;
}

/** The least objective of any plan of one slot, in which a moving pod needs room on both of its nodes. */
function optimum(snapshot) {
  const today = snapshot.workloads.flatMap(({ replicas, ...workload }) =>
    replicas.map(({ node }) => ({ ...workload, node, home: node })),
  );
  const ends = today.reduce(
    (partial, pod) =>
      partial.flatMap((pods) =>
        snapshot.nodes
          .filter(({ name }) => pod.movable !== false || name === pod.home)
          .map(({ name }) => [...pods, { ...pod, node: name }]),
      ),
    [[]],
  );
  const fits = (pods) =>
    snapshot.nodes.every(
      ({ name, allocatable }) =>
        pods
          .filter(({ node, home }) => [node, home].includes(name))
          .reduce((cpu, { requests }) => cpu + requests.cpu, 0) <= allocatable.cpu,
    );
  const values = ends.filter(fits).map((pods) => {
    const moves = pods.filter(({ node, home }) => node !== home).length;
    return invoice(snapshot, pods) + (moves && (moves + 1) * ALPHA);
  });
  return Math.min(...values);
}

const optimumOf = memoized((seed: number) => optimum(lopsidedRequest(seed).snapshot));

test.each([{}, { strategy: 'ilp' }, { workLimit: 20_000 }])(
  'with %j, a plan has the bill of the meter, and no bound above brute force',
  { timeout: 3_600_000 },
  async (more) => {
    let moving = 0;
    for (const seed of SEEDS) {
      const { snapshot, options } = lopsidedRequest(seed);
      const { plan, rejected } = await solve(snapshot, { ...options, ...more }, engine, 'test');
      const pods = plan.placement.flatMap(({ workload, nodes }) =>
        Object.entries(nodes).flatMap(([node, count]) =>
          Array(count).fill({ name: workload.split('/')[1], node }),
        ),
      );
      const [{ value, bound }] = plan.objective.levels;
      const best = optimumOf(seed);
      expect(rejected, `seed ${seed}`).toEqual([]);
      expect(Number(plan.bill.after), `seed ${seed}`).toBeCloseTo(invoice(snapshot, pods), 7);
      expect(Number(bound), `seed ${seed}`).toBeLessThanOrEqual(best + 1e-8);
      if (plan.status === 'optimal') expect(Number(value), `seed ${seed}`).toBeCloseTo(best, 3);
      moving += plan.slots.length;
    }
    expect(moving).toBeGreaterThan(SEEDS.length / 2);
  },
);
