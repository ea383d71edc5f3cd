import { expect, test } from 'vitest';
import { scorePlaces } from '../../../../src/model/score-places.ts';
import { regions } from '../../../generate/regions.ts';
import { planOf } from '../../solver/planned.ts';

const plain = regions(120, 2);
const trafficPrices = plain.latency?.pairs.map(({ from, to, microseconds }) => ({
  from,
  to,
  pricePerGB: microseconds > 1000 ? 0.2 : 0.01,
}));

test.each([
  ['latency limits', { snapshot: plain, options: { keepLatency: true } }],
  ['traffic prices', { snapshot: { ...plain, trafficPrices }, options: {} }],
])('beyond the cap, every move gets the start of its full list, with %s', async (_, request) => {
  const plan = await planOf(plain, { ...request.options, strategy: 'heuristic', maxMoves: 220 });
  const { replicas, shortlists = [], unscored } = scorePlaces(request, plan);
  expect([replicas.length + shortlists.length, unscored]).toEqual([plan.objective.moves, shortlists.length]);
  expect(shortlists.filter(({ nodes }) => nodes.length === 5).length).toBeGreaterThan(10);
  const sample = shortlists.filter((_, i) => i % 3 === 0);
  const full = scorePlaces(
    request,
    plan,
    sample.map(({ workload }) => workload),
  ).replicas;
  for (const { replica, nodes } of sample) {
    const staying = (full.find((each) => each.replica === replica)?.nodes ?? []).filter(
      ({ removed }) => !removed,
    );
    expect(nodes).toEqual(staying.slice(0, 5));
    const added = nodes.slice(1).map(({ extraBytesInFlight = 0 }) => extraBytesInFlight);
    if (request.snapshot === plain) expect(added).toEqual(added.toSorted((a, b) => a - b));
  }
});
