import { describe, expect, test } from 'vitest';
import { loadHighs } from '../../../../server/highs.ts';
import type { Options } from '../../../../src/model/options.ts';
import type { Snapshot, Workload } from '../../../../src/model/snapshot.ts';
import { createEngine } from '../../../../src/solver/core/highs.ts';
import { solve } from '../../../../src/solver/solve.ts';

const engine = createEngine(loadHighs);

const TERM = { labelSelector: { matchLabels: { app: 'a' } }, topologyKey: 'kubernetes.io/hostname' };
const preferred = {
  preferredDuringSchedulingIgnoredDuringExecution: [{ weight: 100, podAffinityTerm: TERM }],
};
const required = { requiredDuringSchedulingIgnoredDuringExecution: [TERM] };

/** Two replicas on two nodes, each of which has room for both. */
const apart = (podAntiAffinity: NonNullable<Workload['affinity']>['podAntiAffinity']): Snapshot => ({
  nodes: ['n1', 'n2'].map((name) => ({ name, pricePerHour: 2, allocatable: { cpu: 4 } })),
  workloads: [
    {
      name: 'a',
      labels: { app: 'a' },
      requests: { cpu: 1 },
      replicas: { n1: 1, n2: 1 },
      affinity: { podAntiAffinity },
    },
  ],
});

async function planned(snapshot: Snapshot, options: Options) {
  const { plan, rejected } = await solve(snapshot, { keepSpread: false, ...options }, engine, 'test');
  expect(rejected).toEqual([]);
  const { cost, objective, status } = plan;
  return { after: cost.after, preferences: objective.preferences, status };
}

describe.each(['auto', 'ilp', 'exact', 'search'] as const)('%s', (strategy) => {
  test('preferred anti-affinity does not stop a saving, the required one does', async () => {
    expect(await planned(apart(preferred), { strategy })).toMatchObject({ after: '2' });
    expect(await planned(apart(required), { strategy })).toMatchObject({ after: '4' });
  });

  // Two replicas together are 200 weights: at 0.0099 they cost less than the node that is saved, with α = 0.
  test('preferred anti-affinity stops a saving if it is priced above the node', async () => {
    const objective = { kind: 'weighted' as const, alpha: 0 };
    const cheap = await planned(apart(preferred), { strategy, objective, preferencePrice: '0.0099' });
    expect(cheap).toMatchObject({ after: '2', preferences: { before: '0', after: '1.98' } });
    const dear = await planned(apart(preferred), { strategy, objective, preferencePrice: '0.0101' });
    expect(dear).toMatchObject({ after: '4', preferences: { before: '0', after: '0' } });
  });

  test('a replica moves to its preferred node if that is worth a move and a slot, even without a saving', async () => {
    const preference = { matchExpressions: [{ key: 'disk', operator: 'Exists' as const }] };
    const snapshot: Snapshot = {
      nodes: [
        { name: 'n1', pricePerHour: 1, allocatable: { cpu: 4 } },
        { name: 'n2', pricePerHour: 1, allocatable: { cpu: 4 }, labels: { disk: 'ssd' } },
      ],
      workloads: [
        { name: 'fixed', requests: {}, replicas: { n1: 1, n2: 1 }, movable: false },
        {
          name: 'a',
          requests: { cpu: 1 },
          replicas: { n1: 1 },
          affinity: {
            nodeAffinity: { preferredDuringSchedulingIgnoredDuringExecution: [{ weight: 10, preference }] },
          },
        },
      ],
    };
    const objective = { kind: 'weighted' as const, alpha: '0.1' };
    const least = await planned(snapshot, { strategy, objective, preferencePrice: '0.019' });
    expect(least.preferences).toEqual({ before: '0.19', after: '0.19' });
    const enough = await planned(snapshot, { strategy, objective, preferencePrice: '0.021' });
    expect(enough.preferences).toEqual({ before: '0.21', after: '0' });
  });
});

test('lexicographic: preferences come after the price and before the moves', async () => {
  const objective = { kind: 'lexicographic' as const };
  const options: Options = { objective, preferencePrice: 1 };
  const { plan } = await solve(apart(preferred), { ...options, keepSpread: false }, engine, 'test');
  expect(plan.objective.levels.map(({ name, value }) => `${name} ${value}`)).toEqual([
    'price 2',
    'preferences 200',
    'moves 1',
    'slots 1',
  ]);
  expect(plan.status).toBe('optimal');
});
