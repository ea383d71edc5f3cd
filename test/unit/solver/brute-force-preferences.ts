import { LATENCY_MODES, type Options } from '../../../src/model/options.ts';
import type { Snapshot } from '../../../src/model/snapshot.ts';
import type { Engine } from '../../../src/solver/core/highs.ts';
import { withNodeRules } from '../../generate/node-rules.ts';
import { withPodRules } from '../../generate/pod-rules.ts';
import { PREFERENCE_PRICES, withPreferences } from '../../generate/preferences.ts';
import { tinySnapshot } from '../../generate/tiny-snapshot.ts';
import { reachable } from './brute-force.ts';
import {
  answerFaults,
  bestReached,
  type Comparison,
  levels,
  NOTHING_COMPARED,
  objectives,
} from './brute-force-compare.ts';
import { tightSnapshot } from './brute-force-tight.ts';

/** Instances whose preferences weigh something have these numbers. */
export const FIRST_PREFERRING = 40_000;

function preferringInstance(i: number): Snapshot {
  let snapshot = i % 3 === 2 ? tightSnapshot(i) : tinySnapshot(i);
  if (i % 5 === 0) snapshot = withNodeRules(snapshot, i);
  if (i % 4 === 0) snapshot = withPodRules(snapshot, i);
  return withPreferences(snapshot, i);
}

/** Compares instance i: exact strategies must find the optimum, and the others no better plan and no higher bound. */
export async function comparePreferring(i: number, engine: Engine): Promise<Comparison> {
  const snapshot = preferringInstance(i);
  const options: Options = {
    ...objectives(i)[i % 2],
    latencyIn: LATENCY_MODES[i % 3],
    keepSpread: i % 4 > 1,
    preferencePrice: PREFERENCE_PRICES[i % PREFERENCE_PRICES.length],
    ...(i % 11 === 5 && { maxMoves: 1 }),
    workLimit: 250_000_000,
  };
  const reached = reachable(snapshot, LATENCY_MODES[i % 3], options);
  const best = bestReached(snapshot, options, reached);
  const indifferent = reached.map((one) => ({ ...one, preferences: 0n }));
  const cheapest = indifferent.indexOf(bestReached(snapshot, options, indifferent));
  const result: Comparison = {
    ...NOTHING_COMPARED,
    questions: 1,
    moving: best.moves > 0 ? 1 : 0,
    severalSlots: best.slots > 1 ? 1 : 0,
    preferring: best === reached[cheapest] ? 0 : 1,
    faults: [],
  };
  const expected = levels(snapshot, options, best);
  const strategies = { proving: ['ilp'], others: ['exact', 'search', 'heuristic'] } as const;
  result.faults = await answerFaults(i, { snapshot, options, best: expected }, strategies, engine);
  return result;
}
