import { expect, test } from 'vitest';
import { loadHighs } from '../../../server/highs.ts';
import { createEngine } from '../../../src/solver/core/highs.ts';
import {
  add,
  type Comparison,
  compare,
  FIRST_LIMITED,
  limitedObjectives,
  NOTHING_COMPARED,
  objectives,
} from './brute-force-compare.ts';
import { compareNetwork, FIRST_NETWORK } from './brute-force-network.ts';
import { comparePreferring, FIRST_PREFERRING } from './brute-force-preferences.ts';
import { compareBroken, FIRST_BROKEN } from './brute-force-repair.ts';
import { compareMixed, FIRST_MIXED, FIRST_SPREAD } from './brute-force-rules.ts';

/** A sample of what `npm run test:brute` compares in full. */

async function compareAll(first: number, count: number, questions: typeof objectives): Promise<Comparison> {
  const engine = createEngine(loadHighs);
  let total = NOTHING_COMPARED;
  for (let i = first; i < first + count; i++) total = add(total, await compare(i, questions(i), engine));
  return total;
}

test('the integer program proves the brute-force optimum', async () => {
  const { faults, questions, moving, severalSlots, latencyMatters, inherited } = await compareAll(
    0,
    115,
    objectives,
  );
  expect(faults).toEqual([]);
  expect(questions).toBe(690);
  expect(moving).toBeGreaterThan(180);
  expect(severalSlots).toBeGreaterThan(15);
  expect(latencyMatters).toBeGreaterThan(5);
  expect(inherited).toBeGreaterThan(10);
}, 300_000);

test('the integer program proves the optimum within maxSlots and maxMoves', async () => {
  const { faults, questions, limited } = await compareAll(FIRST_LIMITED, 16, limitedObjectives);
  expect(faults).toEqual([]);
  expect(questions).toBe(288);
  expect(limited).toBeGreaterThan(10);
}, 300_000);

test('exact and the integer program prove the optimum with all rules mixed', async () => {
  const engine = createEngine(loadHighs);
  let total = NOTHING_COMPARED;
  // In the last ones replicas of a workload run with several requests on one node.
  const sample = [...Array.from({ length: 60 }, (_, i) => FIRST_MIXED + i), 22_878, 24_672, 24_977];
  for (const i of sample) total = add(total, await compareMixed(i, engine));
  expect(total.faults).toEqual([]);
  expect(total.moving).toBeGreaterThan(10);
}, 300_000);

test('exact and the integer program prove the optimum when topology spread binds', async () => {
  const engine = createEngine(loadHighs);
  let total = NOTHING_COMPARED;
  for (let i = 0; i < 40; i++) total = add(total, await compareMixed(FIRST_SPREAD + i, engine));
  expect(total.faults).toEqual([]);
  expect(total.moving).toBeGreaterThan(8);
}, 300_000);

test('with preferences, the integer program proves the optimum and no other strategy is refuted', async () => {
  const engine = createEngine(loadHighs);
  let total = NOTHING_COMPARED;
  for (let i = FIRST_PREFERRING; i < FIRST_PREFERRING + 60; i++)
    total = add(total, await comparePreferring(i, engine));
  expect(total.faults).toEqual([]);
  expect(total.moving).toBeGreaterThan(15);
  expect(total.preferring).toBeGreaterThan(3);
}, 300_000);

test('with repair, the integer program proves the optimum and no other strategy is refuted', async () => {
  const engine = createEngine(loadHighs);
  let total = NOTHING_COMPARED;
  for (let i = FIRST_BROKEN; i < FIRST_BROKEN + 60; i++) total = add(total, await compareBroken(i, engine));
  expect(total.faults).toEqual([]);
  expect(total.repaired).toBeGreaterThan(15);
  expect(total.searched).toBeGreaterThan(45);
}, 300_000);

test('with path limits, the integer program proves the optimum and no other strategy is refuted', async () => {
  const engine = createEngine(loadHighs);
  let total = NOTHING_COMPARED;
  for (let i = FIRST_NETWORK; i < FIRST_NETWORK + 60; i++)
    total = add(total, await compareNetwork(i, engine));
  expect(total.faults).toEqual([]);
  expect(total.moving).toBeGreaterThan(15);
  expect(total.networked).toBeGreaterThan(2);
  expect(total.talking).toBeGreaterThan(4);
}, 300_000);
