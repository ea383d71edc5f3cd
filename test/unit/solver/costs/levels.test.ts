import { describe, expect, test } from 'vitest';
import { type Options, resolveOptions } from '../../../../src/model/options.ts';
import type { Problem } from '../../../../src/model/problem.ts';
import type { Snapshot } from '../../../../src/model/snapshot.ts';
import { toProblem } from '../../../../src/model/to-problem.ts';
import { EMPTY_SCHEDULE, rowsOf, toSchedule } from '../../../../src/solver/core/schedule.ts';
import {
  better,
  evaluate,
  isProved,
  levelsOf,
  priceBound,
  trivialBounds,
} from '../../../../src/solver/costs/levels.ts';

/** n1(4,$10){A3} n2(4,$1){B2} n3(4,$1){D2, pinned}; groups in this order. */
const hand: Snapshot = {
  nodes: [
    { name: 'n1', pricePerHour: 10, allocatable: { cpu: 4 } },
    { name: 'n2', pricePerHour: 1, allocatable: { cpu: 4 } },
    { name: 'n3', pricePerHour: 1, allocatable: { cpu: 4 } },
  ],
  workloads: [
    { name: 'A', requests: { cpu: 3 }, replicas: { n1: 1 } },
    { name: 'B', requests: { cpu: 2 }, replicas: { n2: 1 } },
    { name: 'D', requests: { cpu: 2 }, replicas: { n3: 1 }, movable: false },
  ],
};
const problemOf = (snapshot: Snapshot, options: Options = {}): Problem =>
  toProblem(snapshot, resolveOptions(snapshot, options));
const weighted = problemOf(hand, { objective: { kind: 'weighted', alpha: 1 } });
const lexicographic = problemOf(hand, { objective: { kind: 'lexicographic' } });

const twoSlots = toSchedule([
  [1, 2, 1, 1],
  [0, 1, 2, 1],
]);

describe('the score of a schedule', () => {
  test('staying costs the nodes in use, and nothing else', () => {
    expect(evaluate(weighted, EMPTY_SCHEDULE)).toEqual({
      price: 12,
      preferences: 0,
      communication: 0,
      moves: 0,
      slots: 0,
    });
  });

  test('a node is billed if it hosts a replica in the end', () => {
    expect(evaluate(weighted, twoSlots)).toEqual({
      price: 2,
      preferences: 0,
      communication: 0,
      moves: 2,
      slots: 2,
    });
  });

  test('weighted has one level, price + α (moves + slots); lexicographic has three', () => {
    expect(levelsOf(weighted, evaluate(weighted, twoSlots))).toEqual([6]);
    expect(levelsOf(lexicographic, evaluate(lexicographic, twoSlots))).toEqual([2, 2, 2]);
  });
});

describe('comparing scores', () => {
  test('lexicographic: price before moves before slots', () => {
    const best = { price: 1, preferences: 0, communication: 0, moves: 5, slots: 5 };
    expect(
      better(lexicographic, best, { price: 2, preferences: 0, communication: 0, moves: 0, slots: 0 }),
    ).toBe(true);
    expect(better(lexicographic, { ...best, moves: 4 }, best)).toBe(true);
    expect(better(lexicographic, { ...best, slots: 6 }, best)).toBe(false);
  });

  test('weighted: ties are broken by moves, then slots', () => {
    const base = { price: 10, preferences: 0, communication: 0, moves: 2, slots: 2 };
    expect(better(weighted, { price: 10, preferences: 0, communication: 0, moves: 1, slots: 3 }, base)).toBe(
      true,
    );
    expect(better(weighted, { price: 11, preferences: 0, communication: 0, moves: 2, slots: 1 }, base)).toBe(
      true,
    );
    expect(better(weighted, { price: 9, preferences: 0, communication: 0, moves: 3, slots: 2 }, base)).toBe(
      false,
    );
  });

  test('no schedule is better than itself', () => {
    const score = evaluate(weighted, twoSlots);
    expect(better(weighted, score, { ...score })).toBe(false);
  });

  test('proved means that every bound has reached its value', () => {
    expect(isProved([2, 2, 2], [2, 2, 2])).toBe(true);
    expect(isProved([2, 2, 2], [2, 2, 1])).toBe(false);
  });
});

describe('bounds without search', () => {
  test('the bound pays for pinned nodes, and for capacity for the remaining use', () => {
    // n3 stays: 1. Of 7 cpu it takes 4, and 3 of the 4 on n2 cost ¾, which is 1 in whole money.
    expect(trivialBounds(weighted)).toEqual([2]);
    expect(trivialBounds(lexicographic)).toEqual([2, 0, 0]);
  });

  test('rounding in the order of nodes cannot raise the bound, with prices and capacities near 2^52', () => {
    const snapshot: Snapshot = {
      nodes: [
        { name: 'a', pricePerHour: '4503.599627370495', allocatable: { memory: '4503599627370496' } },
        { name: 'b', pricePerHour: '4503.599627370494', allocatable: { memory: '4503599627370495' } },
      ],
      workloads: [{ name: 'w', requests: { memory: '2251799813685247' }, replicas: { b: 1 } }],
    };
    const problem = problemOf(snapshot, { objective: { kind: 'lexicographic' } });
    const cheapest = 4503599627370494n * 10n ** 9n;
    expect(BigInt(priceBound(problem)) * problem.moneyUnit).toBeLessThanOrEqual(cheapest);
    expect(priceBound(problem)).toBeGreaterThan(0);
  });
});

describe('schedules', () => {
  test('are sorted by slot, group and target', () => {
    const rows = [...rowsOf(twoSlots)];
    expect(rows).toEqual([
      [1, 2, 1, 1],
      [0, 1, 2, 1],
    ]);
    expect(toSchedule([...rows].reverse())).toEqual(twoSlots);
  });

  test('merge equal rows, and drop empty rows and slots', () => {
    const schedule = toSchedule([
      [0, 1, 7, 2],
      [0, 1, 7, 1],
      [0, 2, 3, 0],
      [1, 2, 5, 1],
    ]);
    expect([...rowsOf(schedule)]).toEqual([
      [1, 2, 1, 1],
      [0, 1, 2, 3],
    ]);
  });
});
