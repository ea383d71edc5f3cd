import { describe, expect, test } from 'vitest';
import { loadHighs } from '../../../server/highs.ts';
import { money } from '../../../src/model/decimal.ts';
import { LATENCY_MODES, type Options } from '../../../src/model/options.ts';
import type { Violation } from '../../../src/model/violation.ts';
import { createEngine } from '../../../src/solver/core/highs.ts';
import { solve } from '../../../src/solver/solve.ts';
import { largerSnapshot } from '../../generate/larger-snapshot.ts';
import { tinySnapshot } from '../../generate/tiny-snapshot.ts';
import { solveCold } from './cold-start.ts';
import { noEngine } from './planned.ts';

const isLong = process.env['RESTOW_LONG'] === '1';
const HOUR = 3_600_000;

/** Random instances of 6–12 nodes and 10–40 replicas, and what came of them. */
interface Outcomes {
  /** Plans that the exit check turned down; the answer to these was to stay. */
  rejected: { seed: number; violations: Violation[] }[];
  /** Seeds of plans that cost more than staying. */
  costlier: number[];
  /** Seeds of plans that save money, and of those in several slots. */
  saving: number[];
  inSeveralSlots: number[];
  /** Cost after, by seed. */
  cost: Map<number, bigint>;
}

async function outcomes(seeds: readonly number[], options: Options, keepsCalls = true): Promise<Outcomes> {
  const engine = createEngine(loadHighs);
  const found: Outcomes = { rejected: [], costlier: [], saving: [], inSeveralSlots: [], cost: new Map() };
  for (const seed of seeds) {
    const snapshot = largerSnapshot(seed);
    const { plan, rejected } = await solveCold(
      keepsCalls ? snapshot : { ...snapshot, calls: [] },
      {
        latencyIn: LATENCY_MODES[seed % LATENCY_MODES.length],
        objective: seed % 4 === 0 ? { kind: 'lexicographic' } : { kind: 'weighted' },
        ...options,
      },
      engine,
      'fuzz',
    );
    const [before, after] = [money(plan.cost.before), money(plan.cost.after)];
    if (rejected.length > 0) found.rejected.push({ seed, violations: rejected });
    if (after > before) found.costlier.push(seed);
    if (after < before) found.saving.push(seed);
    if (after < before && plan.slots.length > 1) found.inSeveralSlots.push(seed);
    found.cost.set(seed, after);
  }
  return found;
}

const seedsBy = (step: number, count: number) => Array.from({ length: count }, (_, i) => i * step);

describe('no plan is rejected by the exit check, and none costs more than staying', () => {
  test(
    'heuristic: half save money; many would be cheaper without latency limits',
    async () => {
      const seeds = seedsBy(1, isLong ? 20_000 : 300);
      const limited = await outcomes(seeds, { strategy: 'heuristic' });
      const lifted = await outcomes(seeds, { strategy: 'heuristic' }, false);
      expect([...limited.rejected, ...lifted.rejected]).toEqual([]);
      expect([...limited.costlier, ...lifted.costlier]).toEqual([]);
      expect(limited.saving.length).toBeGreaterThan(0.5 * seeds.length);
      const cheaper = seeds.filter((seed) => (lifted.cost.get(seed) ?? 0n) < (limited.cost.get(seed) ?? 0n));
      expect(cheaper.length).toBeGreaterThan(0.15 * seeds.length);
    },
    HOUR,
  );

  test('heuristic: on tiny deployments with every feature of the model and limits of all kinds', async () => {
    let moving = 0;
    const count = isLong ? 20_000 : 2_000;
    for (let seed = 0; seed < count; seed++) {
      const { plan, rejected } = await solve(
        tinySnapshot(seed),
        {
          strategy: 'heuristic',
          latencyIn: LATENCY_MODES[seed % LATENCY_MODES.length],
          objective: seed % 2 === 0 ? { kind: 'lexicographic' } : { kind: 'weighted' },
          keepSpread: seed % 3 === 0,
          ...(seed % 5 === 0 && { maxSlots: 1 }),
          ...(seed % 7 === 0 && { maxMoves: 1 }),
        },
        noEngine,
        'fuzz',
      );
      expect([seed, rejected]).toEqual([seed, []]);
      expect(money(plan.cost.after)).toBeLessThanOrEqual(money(plan.cost.before));
      if (plan.slots.length > 0) moving++;
    }
    expect(moving).toBeGreaterThan(0.05 * count);
  });

  test.each([
    { strategy: 'search', larger: isLong ? 20_000 : 100, tiny: isLong ? 4_000 : 100 },
    { strategy: 'exact', larger: isLong ? 400 : 10, tiny: isLong ? 4_000 : 100 },
  ] as const)(
    '$strategy: most save money, and many need several slots; tiny ones with every feature, too',
    async ({ strategy, larger, tiny }) => {
      const found = await outcomes(seedsBy(1, larger), { strategy, workLimit: 100_000 });
      expect(found.rejected).toEqual([]);
      expect(found.costlier).toEqual([]);
      expect(found.saving.length).toBeGreaterThan(0.5 * larger);
      expect(found.inSeveralSlots.length).toBeGreaterThan(0.15 * larger);
      for (let seed = 0; seed < tiny; seed++) {
        const options = { strategy, latencyIn: LATENCY_MODES[seed % LATENCY_MODES.length] };
        const { rejected } = await solve(tinySnapshot(seed), options, noEngine, 'fuzz');
        expect([seed, rejected]).toEqual([seed, []]);
      }
    },
    HOUR,
  );

  // Algorithm 1 seldom takes several slots (3 in 100): it never makes room on purpose. The others do.
  test(
    'ilp, cut off early: half save money; many of them take several slots',
    async () => {
      const seeds = isLong ? seedsBy(50, 400) : seedsBy(97, 12);
      const cut = await outcomes(seeds, { strategy: 'ilp', workLimit: 200_000 });
      expect(cut.rejected).toEqual([]);
      expect(cut.costlier).toEqual([]);
      expect(cut.saving.length).toBeGreaterThan(0.5 * seeds.length);
      expect(cut.inSeveralSlots.length).toBeGreaterThan(0.15 * seeds.length);
    },
    HOUR,
  );
});
