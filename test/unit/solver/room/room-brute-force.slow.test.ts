import { expect, test } from 'vitest';
import { loadHighs } from '../../../../server/highs.ts';
import { prepareCheck } from '../../../../src/model/check/index.ts';
import { minBigint, money } from '../../../../src/model/decimal.ts';
import { type Options, resolveOptions } from '../../../../src/model/options.ts';
import type { Plan } from '../../../../src/model/plan.ts';
import { type Snapshot, workloadKey } from '../../../../src/model/snapshot.ts';
import { createEngine } from '../../../../src/solver/core/highs.ts';
import { random } from '../../../generate/random.ts';
import { roomRequest } from '../../../generate/room.ts';
import { reachable } from '../brute-force.ts';
import { planOf } from '../planned.ts';

const engine = createEngine(loadHighs);
const SEEDS = process.env['RESTOW_LONG'] ? 300 : 16;
type Places = NonNullable<Plan['room']>['places'];

/** Smaller is better: minus the pods of priority 1, minus all pods, moves. A gang has its highest priority. */
function rankOf({ workloads }: Snapshot, places: Places, moves: number): number {
  const urgent = places.filter(({ workload }) => {
    const own = workloads.find((each) => workloadKey(each) === workload);
    return workloads.some((each) => each.priority && (each === own || (own?.gang && each.gang === own.gang)));
  });
  return -1000 * urgent.length - 100 * places.length + moves;
}

function within({ maxMoves = 9, maxSlots = 9 }: Options) {
  return ({ moves, slots }: { moves: number; slots: number }) => moves <= maxMoves && slots <= maxSlots;
}

/** The best rank among all plans and places that the checker accepts. */
function bestRank(snapshot: Snapshot, options: Options): number {
  const check = prepareCheck(snapshot, resolveOptions(snapshot, options));
  const waiting = snapshot.workloads.filter(({ pending }) => pending);
  const pods = waiting.flatMap((each) => Array(each.pending).fill(workloadKey(each)));
  const names = snapshot.nodes.map(({ name }) => name);
  const violationsOf = (slots: Plan['slots'] | object[], places: Places) => {
    const unplaced = waiting.map((each) => ({
      ...{ workload: workloadKey(each), reason: 'no-room' as const, proved: false, message: '' },
      pods: (each.pending ?? 0) - places.filter(({ workload }) => workload === workloadKey(each)).length,
    }));
    const { violations } = check({ slots: slots as Plan['slots'], room: { places, unplaced, nodes: [] } });
    return violations.filter(({ rule }) => rule !== 'claims');
  };
  let best = 0;
  const { makeRoom: _, maxMoves: __, maxSlots: ___, ...rules } = options;
  const plans = reachable(snapshot, 'slots', rules).filter(within(options));
  for (const { path = [], moves } of plans.sort((a, b) => a.moves - b.moves)) {
    // Every list of places in every order, unless its beginning does not fit.
    const extend = (places: Places, left: readonly string[]): void => {
      const hope = [...places, ...left.map((workload) => ({ workload, node: '' }))];
      if (rankOf(snapshot, hope, moves) >= best) return;
      const violations = places.length > 0 ? violationsOf(path, places) : [];
      if (violations.some(({ message }) => message.includes('does not fit'))) return;
      if (violations.length === 0) best = Math.min(best, rankOf(snapshot, places, moves));
      for (const workload of new Set(left))
        for (const node of names)
          extend([...places, { workload, node }], left.toSpliced(left.indexOf(workload), 1));
    };
    extend([], pods);
  }
  return best;
}

test('makeRoom finds the best places with the fewest moves, and never claims a false proof', {
  timeout: 1_800_000,
}, async () => {
  const seen = { moved: 0, proved: 0, missed: [] as number[] };
  for (let seed = 0; seed < SEEDS; seed++) {
    const { snapshot, options } = roomRequest(seed);
    const plan = await planOf(snapshot, { ...options, makeRoom: true });
    const rank = rankOf(snapshot, plan.room?.places ?? [], plan.objective.moves);
    const best = bestRank(snapshot, { ...options, makeRoom: true });
    if (plan.status === 'optimal') expect(rank, `seed ${seed}`).toBe(best);
    if (rank > best) seen.missed.push(seed);
    seen.moved += Number(plan.objective.moves > 0);
    seen.proved += Number(plan.status === 'optimal');
  }
  expect(seen.missed).toEqual([]);
  expect(seen.moved).toBeGreaterThan(SEEDS / 5);
  expect(seen.proved).toBeGreaterThan(SEEDS * 0.7);
});

test('with spot nodes, makeRoom never claims a false proof', { timeout: 1_800_000 }, async () => {
  for (let seed = 0; seed < SEEDS; seed += 2) {
    const { snapshot: plain, options } = roomRequest(seed);
    const draw = random(seed);
    const snapshot: Snapshot = {
      nodes: plain.nodes.map((node) => (draw.chance(0.5) ? { ...node, capacityType: 'spot' } : node)),
      workloads: plain.workloads.map((workload) => ({
        ...workload,
        ...(workload.name === 'w0' && { pending: 1 }),
        ...draw.pick([{}, { spot: {} }, { spot: { maxShare: 1 } }, { spot: { maxShare: '50%' } }]),
      })),
    };
    const plan = await planOf(snapshot, { ...options, makeRoom: true });
    const rank = rankOf(snapshot, plan.room?.places ?? [], plan.objective.moves);
    if (plan.status === 'optimal')
      expect(rank, `seed ${seed}`).toBe(bestRank(snapshot, { ...options, makeRoom: true }));
  }
});

test('with devices, the price is the lowest of any plan', {
  timeout: 1_800_000,
}, async () => {
  for (let seed = 1; seed < SEEDS; seed += 2) {
    const { snapshot, options } = roomRequest(seed);
    const { maxMoves: _, maxSlots: __, ...rules } = options;
    const prices = reachable(snapshot, 'slots', rules)
      .filter(within(options))
      .map(({ price }) => price);
    const least = prices.reduce((a, b) => minBigint(a, b));
    const plan = await planOf(
      snapshot,
      {
        ...options,
        savingCurve: true,
        objective: { kind: 'lexicographic' },
      },
      engine,
    );
    const [{ value, bound }] = plan.objective.levels;
    expect(money(bound), `seed ${seed}`).toBeLessThanOrEqual(least);
    expect(money(value), `seed ${seed}`).toBe(least);
  }
});
