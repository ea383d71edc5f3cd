import { expect, test } from 'vitest';
import { check, plan } from '../../../../client/library.ts';
import { byLevels } from '../../../../src/solver/core/order.ts';
import { drainsOf, drawGoal, LOSSES, lossMeter } from './drawn-goals.ts';

const [FIRST, COUNT] = [Number(process.env['SEED'] ?? 1), Number(process.env['COUNT'] ?? 10)];

test(
  'brute force finds no plan that meets more, or gives up less or in a better order',
  async () => {
    const misses: string[] = [];
    const lost = LOSSES.map(() => 0);
    for (let seed = FIRST; seed < FIRST + COUNT; seed++) {
      const drawn = drawGoal(seed);
      const made = await plan(drawn.snapshot, drawn.options);
      expect(check(drawn.snapshot, made, drawn.options).violations).toEqual([]);
      const lossOf = lossMeter(drawn);
      const slots = made.slots.map(({ moves }) => ({ moves }));
      const own = lossOf({ slots, ...(made.reserve && { reserve: { ...made.reserve, nodes: [] } }) });
      if (!own || (made.unmet?.length && own.some(Boolean))) misses.push(`${seed} loses ${own} in vain`);
      for (const [at, count] of own?.entries() ?? []) lost[at] += Math.min(1, count);
      if (!own || !(made.unmet?.length || own.some(Boolean))) continue;
      const better = drainsOf(drawn, Boolean(made.unmet?.length) || own[0] > 0)
        .map(lossOf)
        .find((other) => other && (made.unmet?.length || byLevels(other, own) < 0));
      if (better) misses.push(`${seed}: ${made.unmet?.length ? 'unmet' : own} instead of ${better}`);
    }
    if (process.env['COUNT']) console.log(`${LOSSES} gave way in ${lost} of ${COUNT} plans`);
    expect(misses).toEqual([]);
    expect(lost.filter(Boolean).length).toBeGreaterThan(2);
  },
  20_000 * COUNT,
);
