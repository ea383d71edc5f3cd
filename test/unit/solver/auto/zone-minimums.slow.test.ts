import { expect, test } from 'vitest';
import { loadHighs } from '../../../../server/highs.ts';
import type { Options } from '../../../../src/model/options.ts';
import type { Snapshot } from '../../../../src/model/snapshot.ts';
import { createEngine } from '../../../../src/solver/core/highs.ts';
import { solveStep } from '../../../../src/solver/solve-step.ts';
import { planOf } from '../planned.ts';

const engine = createEngine(loadHighs);
const names = ['a', 'b', 'c'].flatMap((zone) => [1, 2, 3, 4].map((n) => `${zone}${n}`));
const onEach = (count: (zone: number) => number) =>
  Object.fromEntries(names.map((name, n) => [name, count(n >> 2)]));
/** Six nodes hold all pods. Those of the first zone take the fewest moves to empty. */
const snapshot: Snapshot = {
  nodes: names.map((name) => ({ name, location: name[0], pricePerHour: 1, allocatable: { cpu: 5 } })),
  workloads: [
    { name: 'web', routing: 'zone-hints', requests: { cpu: '100m' }, replicas: onEach(() => 1) },
    { name: 'work', requests: { cpu: 1 }, replicas: onEach((zone) => zone + 1) },
  ],
};

test.each<Options>([{}, { workLimit: 1_500_000 }, { gap: '10%' }])(
  'under topology hints, zones shrink evenly and lose no saving: %j',
  async (options) => {
    const { slots, status } = await planOf(snapshot, { ...options, keepLoad: true }, engine);
    const zones = slots.flatMap(({ emptied }) => emptied).map((name) => name[0]);
    expect(zones.sort().join('')).toBe('aabbcc');
    // The bound is still that of uneven zones, which take fewer moves.
    expect(status).toBe('feasible');
  },
);

test('a job gets the same plan from stored steps', async () => {
  const request = { snapshot, options: { keepLoad: true } };
  let step = await solveStep(request, engine, 'test');
  while (!step.isOver) step = await solveStep(request, engine, 'test', step.state.slice(), 43_210);
  expect(step.solution?.plan).toEqual(await planOf(snapshot, request.options, engine));
});
