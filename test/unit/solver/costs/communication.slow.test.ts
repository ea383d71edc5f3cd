import { describe, expect, test } from 'vitest';
import { loadHighs } from '../../../../server/highs.ts';
import { LATENCY_MODES, type Options, resolveOptions } from '../../../../src/model/options.ts';
import type { Snapshot, Workload } from '../../../../src/model/snapshot.ts';
import { toProblem } from '../../../../src/model/to-problem.ts';
import { createEngine } from '../../../../src/solver/core/highs.ts';
import type { StepResult } from '../../../../src/solver/core/strategy.ts';
import { search } from '../../../../src/solver/search/index.ts';
import { solve } from '../../../../src/solver/solve.ts';
import { largerSnapshot } from '../../../generate/larger-snapshot.ts';
import { COMMUNICATION_PRICES, withTraffic } from '../../../generate/traffic.ts';
import { noEngine } from '../planned.ts';

const engine = createEngine(loadHighs);

/** Two chains of three services, each on three nodes that have room for any three of them. */
const chains: Snapshot = {
  nodes: ['n1', 'n2', 'n3'].map((name) => ({ name, pricePerHour: 1, allocatable: { cpu: 4 } })),
  workloads: ['a1', 'b1', 'a2', 'b2', 'a3', 'b3'].map(
    (name): Workload => ({ name, requests: { cpu: 1 }, replicas: { [`n${name[1]}`]: 1 } }),
  ),
  calls: ['a', 'b'].flatMap((chain) => [
    { from: `${chain}1`, to: `${chain}2`, stress: 5000 },
    { from: `${chain}2`, to: `${chain}3`, stress: 1000 },
  ]),
  latency: {
    pairs: [
      { from: 'n1', to: 'n2', microseconds: 1000 },
      { from: 'n1', to: 'n3', microseconds: 1000 },
      { from: 'n2', to: 'n3', microseconds: 1000 },
    ],
  },
};

describe('workloads that call each other are co-located', () => {
  const options: Options = { communicationPrice: 1, objective: { kind: 'weighted', alpha: 0 } };

  test.each(['ilp', 'auto'] as const)('%s proves it', async (strategy) => {
    const { plan } = await solve(chains, { ...options, strategy }, engine, 'test');
    expect(plan).toMatchObject({
      status: 'optimal',
      strategy,
      communication: { before: '12', after: '0' },
      objective: { price: '2', communication: { before: '12', after: '0' } },
    });
  });

  test('search finds it, and exact returns it without a proof', async () => {
    for (const strategy of ['search', 'exact'] as const) {
      const { plan } = await solve(chains, { ...options, strategy }, engine, 'test');
      expect(plan.communication?.after).toBe('0');
    }
    const far = { ...chains, workloads: chains.workloads.map((one) => ({ ...one, requests: { cpu: 2 } })) };
    const { plan } = await solve(far, { ...options, strategy: 'exact' }, engine, 'test');
    expect(plan.status).toBe('feasible');
    expect(Number(plan.objective.levels[0].gap)).toBeGreaterThan(0);
  });

  test('lexicographic: only among the cheapest plans', async () => {
    const objective = { kind: 'lexicographic' } as const;
    const { plan } = await solve(chains, { ...options, objective, strategy: 'ilp' }, engine, 'test');
    expect(plan.objective.levels.map(({ name, value, bound }) => [name, value, bound])).toEqual([
      ['price', '2', '2'],
      ['communication', '0', '0'],
      ['moves', '4', '4'],
      ['slots', '1', '1'],
    ]);
  });
});

test('on random deployments, search keeps every rule, never loses to staying and ignores step boundaries', async () => {
  let closer = 0;
  for (let seed = 0; seed < 24; seed++) {
    const snapshot = withTraffic(largerSnapshot(seed), seed);
    const options: Options = {
      strategy: 'search',
      latencyIn: LATENCY_MODES[seed % 3],
      communicationPrice: COMMUNICATION_PRICES[seed % COMMUNICATION_PRICES.length],
      workLimit: 300_000,
    };
    const { plan, rejected } = await solve(snapshot, options, noEngine, 'test');
    expect(rejected).toEqual([]);
    const { objective, cost, communication } = plan;
    const staying = Number(cost.before) + Number(objective.communication?.before ?? 0);
    expect(Number(objective.levels[0].value)).toBeLessThanOrEqual(staying);
    if (Number(communication?.after) < Number(communication?.before)) closer += 1;
    if (seed % 6 !== 0) continue;
    const problem = toProblem(snapshot, resolveOptions(snapshot, options));
    const whole = await search.step(problem, search.start(problem), 200_000, noEngine);
    let step: StepResult | undefined;
    for (let work = 0; work < whole.work; work += step.work)
      step = await search.step(problem, step?.state.slice() ?? search.start(problem), 1, noEngine);
    expect(step?.best).toEqual(whole.best);
  }
  expect(closer).toBeGreaterThan(16);
});
