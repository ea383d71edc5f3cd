import { LATENCY_MODES, type Options } from '../../../src/model/options.ts';
import type { Snapshot } from '../../../src/model/snapshot.ts';
import type { Engine } from '../../../src/solver/core/highs.ts';
import { withBreaches } from '../../generate/breaches.ts';
import { drawnChoices } from '../../generate/choices.ts';
import { drawnRestarts, withKindRules } from '../../generate/kind-rules.ts';
import { withPaths } from '../../generate/paths.ts';
import { withPodRules } from '../../generate/pod-rules.ts';
import { withPreferences } from '../../generate/preferences.ts';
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

/** Instances that are broken at the start and to be repaired have these numbers. */
export const FIRST_BROKEN = 60_000;

function brokenInstance(i: number): Snapshot {
  const plain = withBreaches(i % 3 === 2 ? tightSnapshot(i) : tinySnapshot(i), i);
  const kinds = i % 5 === 0 ? withKindRules(plain, i) : plain;
  const pods = i % 4 === 0 ? withPodRules(kinds, i) : i % 2 === 1 ? withPaths(kinds, i) : kinds;
  return i % 6 === 1 ? withPreferences(pods, i) : pods;
}

/** Compares instance i: `ilp` must prove the optimum, and no other strategy may be refuted. */
export async function compareBroken(i: number, engine: Engine): Promise<Comparison> {
  const snapshot = brokenInstance(i);
  const { budgets, pools, headroom } = drawnChoices(snapshot, i);
  const options: Options = {
    ...objectives(i)[i % 2],
    repair: true,
    latencyIn: LATENCY_MODES[i % 3],
    ...(i % 2 === 0 && drawnRestarts(i)),
    keepSpread: i % 4 > 1,
    ...(i % 7 === 3 && { drain: { nodes: [snapshot.nodes[0].name] } }),
    ...(i % 11 === 5 && { maxMoves: 1 }),
    ...(i % 6 === 1 && { preferencePrice: '0.3' }),
    ...(i % 3 === 1 && { budgets, pools, headroom }),
    workLimit: 250_000_000,
  };
  const reached = reachable(snapshot, LATENCY_MODES[i % 3], options);
  const best = bestReached(snapshot, options, reached);
  const expected = levels(snapshot, options, best);
  const result: Comparison = {
    ...NOTHING_COMPARED,
    questions: 1,
    moving: best.moves > 0 ? 1 : 0,
    severalSlots: best.slots > 1 ? 1 : 0,
    inherited: (reached[0].unmet ?? 0n) > 0n ? 1 : 0,
    repaired: (reached[0].unmet ?? 0n) > (best.unmet ?? 0n) ? 1 : 0,
    faults: [],
  };
  const question = { snapshot, options, best: expected };
  const ofProvers = await answerFaults(
    i,
    question,
    { proving: ['ilp', 'auto'] },
    engine,
    (strategy, { network }) => {
      const missed = network?.missed.length ?? 0;
      if (BigInt(missed) !== best.missed)
        result.faults.push(`instance ${i}: ${strategy} misses ${missed} limits, not ${best.missed}`);
    },
  );
  // The other strategies leave missed limits as they are.
  const cheapest = levels(
    snapshot,
    options,
    bestReached(snapshot, { ...options, strategy: 'search' }, reached),
  );
  const others = { proving: [], others: ['exact', 'search', 'heuristic'] } as const;
  const ofOthers = await answerFaults(
    i,
    { ...question, best: cheapest },
    others,
    engine,
    (strategy, plan) => {
      if (strategy === 'search' && plan.objective.levels[0].value === String(best.unmet)) result.searched = 1;
    },
  );
  result.faults.push(...ofProvers, ...ofOthers);
  return result;
}
