import { expect, test } from 'vitest';
import { loadHighs } from '../../../server/highs.ts';
import { createEngine } from '../../../src/solver/core/highs.ts';
import { random } from '../../generate/random.ts';
import { planOf } from './planned.ts';

const HOSTS = 40;

/** Pairs of a caller and a callee with six replicas each, dealt onto nearly full hosts. One move joins two replicas. */
function scattered() {
  const nodes = Array.from({ length: HOSTS }, (_, n) => ({
    name: `n${n}`,
    pricePerHour: 1,
    allocatable: { cpu: 20 },
  }));
  const places = random(1).shuffled(
    Array.from({ length: 18 * HOSTS }, (_, i) => ({ node: `n${i % HOSTS}` })),
  );
  const workloads = Array.from({ length: 3 * HOSTS }, (_, w) => ({
    name: `s${w}`,
    requests: { cpu: 1 },
    replicas: places.splice(0, 6),
  }));
  const calls = workloads.flatMap(({ name }, w) =>
    w % 2 ? { from: `s${w - 1}`, to: name, stress: '1M', reach: 'nearest' as const } : [],
  );
  const trafficPrices = nodes.flatMap((a) =>
    nodes.flatMap((b) => (a === b ? [] : { from: a.name, to: b.name, pricePerGB: 1 })),
  );
  return { nodes, workloads, calls, trafficPrices };
}

test('where each host is a location, nearly every allowed move joins a caller and a callee', async () => {
  const { bill, objective } = await planOf(
    scattered(),
    { maxMoves: 200, workLimit: 600_000 },
    createEngine(loadHighs),
  );
  // A caller without a callee on its host pays 1.2 an hour.
  const joined = (Number(bill?.traffic?.before) - Number(bill?.traffic?.after)) / 1.2;
  expect(objective.moves).toBeLessThanOrEqual(200);
  expect(joined).toBeGreaterThan(195);
});
