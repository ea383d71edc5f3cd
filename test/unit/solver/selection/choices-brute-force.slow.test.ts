import { expect, test } from 'vitest';
import { loadHighs } from '../../../../server/highs.ts';
import { money } from '../../../../src/model/decimal.ts';
import { withOpenable } from '../../../../src/model/options/openable.ts';
import { LATENCY_MODES, type Options, resolveOptions } from '../../../../src/model/options.ts';
import type { Plan } from '../../../../src/model/plan.ts';
import type { Snapshot } from '../../../../src/model/snapshot.ts';
import { createEngine } from '../../../../src/solver/core/highs.ts';
import { drawnChoices, drawnTypes, withGroupLimit, withSpot } from '../../../generate/choices.ts';
import { random } from '../../../generate/random.ts';
import { tinySnapshot } from '../../../generate/tiny-snapshot.ts';
import { type Reached, reachable } from '../brute-force.ts';
import { valuesOf, withYieldedSpread } from '../brute-force-compare.ts';
import { tightSnapshot } from '../brute-force-tight.ts';
import { solveCold } from '../cold-start.ts';

const isLong = process.env['RESTOW_LONG'] === '1';
const STRATEGIES = ['exact', 'ilp', 'search', 'heuristic'] as const;

/** Levels as plans state them: counts as they are, money in 10⁻¹². */
function levelsOf(snapshot: Snapshot, options: Options, { used, moves, slots }: Reached): bigint[] {
  const { objective, keep, drain } = resolveOptions(snapshot, options);
  const kept = new Set(keep?.nodes);
  const price = withOpenable(snapshot, options.openable)
    .nodes.filter(({ name }) => used.has(name) || kept.has(name))
    .reduce((sum, { pricePerHour = 0 }) => sum + money(pricePerHour), 0n);
  const left = drain ? [BigInt(drain.nodes.filter((node) => used.has(node)).length)] : [];
  return objective.kind === 'weighted'
    ? [...left, price + money(objective.alpha) * BigInt(moves + slots)]
    : [...left, price, BigInt(moves), BigInt(slots)];
}

function isBelow(a: readonly bigint[], b: readonly bigint[]): boolean {
  const differing = a.findIndex((value, level) => value !== b[level]);
  return differing >= 0 && a[differing] < b[differing];
}

/** The claims of a plan that brute force refutes. */
function refuted(plan: Plan, best: readonly bigint[], all: readonly (readonly bigint[])[]): string[] {
  const value = valuesOf(plan, 'value');
  const bound = valuesOf(plan, 'bound');
  const faults: string[] = [];
  if (isBelow(value, best)) faults.push(`${value} is below the best, ${best}`);
  if (plan.status === 'optimal' && isBelow(best, value)) faults.push(`${value} is not the best, ${best}`);
  // A bound is about the plans that are no worse in the levels before.
  for (const one of all) {
    for (const [level, least] of bound.entries()) {
      if (one.slice(0, level).some((amount, l) => amount > value[l])) break;
      if (level > 0 && one.slice(0, level).some((amount, l) => amount < value[l])) break;
      if (one[level] < least) faults.push(`the bound ${bound} of ${value} is above ${one}`);
    }
  }
  return faults;
}

test('with operator options, no tiny plan is refuted by brute force or rejected, and small ones are proved', {
  timeout: 3_600_000,
}, async () => {
  const engine = createEngine(loadHighs);
  const count = isLong ? 3_000 : 60;
  const tally = { questions: 0, moving: 0, binding: 0, unmet: 0, proved: 0 };
  const faults: string[] = [];
  for (let i = 0; i < count; i++) {
    const plain = i % 2 === 0 ? tinySnapshot(i + 500) : tightSnapshot(i + 500);
    const snapshot = i % 3 === 0 ? withSpot(plain, i) : plain;
    // Plans with `repair` are compared in `brute-force-repair.ts`.
    const { minimumSaving: _, repair: __, ...choices } = drawnChoices(snapshot, i);
    const latencyIn = LATENCY_MODES[i % LATENCY_MODES.length];
    const alpha = [0, '0.5', 1][i % 3];
    const objective = i % 4 === 0 ? { kind: 'lexicographic' as const } : { kind: 'weighted' as const, alpha };
    const options: Options = { ...choices, latencyIn, objective, savingCurve: i % 2 === 1 };
    const all = reachable(snapshot, latencyIn, options).map((one) => levelsOf(snapshot, options, one));
    const best = all.reduce((a, b) => (isBelow(b, a) ? b : a));
    const free = reachable(snapshot, latencyIn).map((one) => levelsOf(snapshot, options, one));
    tally.questions++;
    if (best !== all[0]) tally.moving++;
    if (free.some((one) => isBelow(one, best))) tally.binding++;
    if (choices.drain && best[0] > 0n) tally.unmet++;
    for (const strategy of STRATEGIES) {
      const { plan, rejected } = await solveCold(snapshot, { ...options, strategy }, engine, 'test');
      if (strategy === 'exact' && plan.status === 'optimal') tally.proved++;
      const yielding = withYieldedSpread(snapshot, options, plan);
      const allowed = yielding
        ? reachable(snapshot, latencyIn, yielding).map((one) => levelsOf(snapshot, options, one))
        : all;
      const least = allowed.reduce((a, b) => (isBelow(b, a) ? b : a));
      for (const fault of [...rejected.map(({ message }) => message), ...refuted(plan, least, allowed)])
        faults.push(`${i} ${strategy} ${JSON.stringify(options)}: ${fault}`);
    }
  }
  expect(faults).toEqual([]);
  expect(tally.moving).toBeGreaterThan(0.25 * count);
  expect(tally.binding).toBeGreaterThan(0.12 * count);
  expect(tally.unmet).toBeGreaterThan(0.05 * count);
  expect(tally.proved).toBeGreaterThan(0.8 * count);
});

test.each(['types', 'capacity'])(
  'with a limit on the %s of new nodes, no strategy claims more than brute force allows',
  {
    timeout: 3_600_000,
  },
  async (limit) => {
    const engine = createEngine(loadHighs);
    const count = isLong ? 600 : 30;
    const tally = { binding: 0, best: 0 };
    const faults: string[] = [];
    for (let i = 0; i < count; i++) {
      // New types are cheap and too small for all replicas, so a mix often pays.
      const draw = random(i);
      const unlimited: Snapshot = {
        nodes: ['a', 'b'].map((name) => ({
          name,
          pricePerHour: draw.int(5, 20),
          allocatable: { cpu: 8, memory: 8 },
        })),
        workloads: ['a', 'a', 'b'].map((node, w) => ({
          name: `w${w}`,
          requests: { cpu: draw.int(1, 3), memory: draw.int(1, 3) },
          replicas: { [node]: 1 },
        })),
      };
      const objective =
        i % 4 === 0 ? { kind: 'lexicographic' as const } : { kind: 'weighted' as const, alpha: '0.1' };
      const { openable, typesPerGroup } = drawnTypes(i);
      const options: Options = { openable, objective, ...(limit === 'types' && { typesPerGroup }) };
      const snapshot = limit === 'types' ? unlimited : withGroupLimit(unlimited, options, i);
      const [all, free] = [
        reachable(snapshot, 'slots', options),
        reachable(unlimited, 'slots', { openable, objective }),
      ].map((found) => found.map((one) => levelsOf(snapshot, options, one)));
      const best = all.reduce((a, b) => (isBelow(b, a) ? b : a));
      if (free.some((one) => isBelow(one, best))) tally.binding++;
      for (const strategy of ['auto', ...STRATEGIES] as const) {
        const { plan, rejected } = await solveCold(snapshot, { ...options, strategy }, engine, 'test');
        if (strategy === 'auto' && valuesOf(plan, 'value')[0] === best[0]) tally.best++;
        for (const fault of [...rejected.map(({ message }) => message), ...refuted(plan, best, all)])
          faults.push(`${i} ${strategy}: ${fault}`);
      }
    }
    expect(faults).toEqual([]);
    expect(tally.binding).toBeGreaterThan(0.2 * count);
    expect(tally.best).toBeGreaterThan(0.9 * count);
  },
);
