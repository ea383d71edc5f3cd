import { LATENCY_MODES, type Options } from '../../../src/model/options.ts';
import type { Snapshot } from '../../../src/model/snapshot.ts';
import type { Engine } from '../../../src/solver/core/highs.ts';
import { drawnChoices } from '../../generate/choices.ts';
import { drawnRestarts, withKindRules } from '../../generate/kind-rules.ts';
import { withNodeRules } from '../../generate/node-rules.ts';
import { drawnLevels, placedSnapshot } from '../../generate/places.ts';
import { withPodRules } from '../../generate/pod-rules.ts';
import { withSpreadRules } from '../../generate/spread-rules.ts';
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

/** Instances with all rules mixed, on which `exact` and `ilp` are held against brute force, have these numbers. */
export const FIRST_MIXED = 20_000;

/** Those in which topology spread binds. */
export const FIRST_SPREAD = 30_000;

/** Those in which the spread over regions and clouds binds. */
export const FIRST_LEVELS = 35_000;

/** Rules about pods, kinds of workloads and nodes: each alone or with others, as all together leave little to move. */
function mixedInstance(i: number): Snapshot {
  if (i >= FIRST_LEVELS) return placedSnapshot(i);
  let snapshot = i % 3 === 2 ? tightSnapshot(i) : tinySnapshot(i);
  if (i >= FIRST_SPREAD) return withSpreadRules(i % 5 === 0 ? withKindRules(snapshot, i) : snapshot, i);
  if (i % 7 === 0) snapshot = withNodeRules(snapshot, i);
  if (i % 2 === 0) snapshot = withPodRules(snapshot, i);
  return i % 3 === 0 || i % 4 === 1 ? withKindRules(snapshot, i) : snapshot;
}

function mixedOptions(i: number, snapshot: Snapshot): Options {
  const { budgets } = drawnChoices(snapshot, i);
  return {
    ...objectives(i)[i % 2],
    latencyIn: LATENCY_MODES[i % 3],
    ...((i % 5 !== 0 || i % 2 === 0) && drawnRestarts(i)),
    keepSpread: i >= FIRST_SPREAD ? i % 4 === 0 : i % 4 > 0,
    ...(i >= FIRST_LEVELS && { keepSpread: true, ...drawnLevels(snapshot, i) }),
    ...(budgets && i % 3 === 1 && { budgets }),
    ...(i % 11 === 5 && { maxSlots: 2 }),
    workLimit: 250_000_000,
  };
}

/** Compares the exact strategies on instance i. */
export async function compareMixed(i: number, engine: Engine): Promise<Comparison> {
  const snapshot = mixedInstance(i);
  const options = mixedOptions(i, snapshot);
  const reached = reachable(snapshot, LATENCY_MODES[i % 3], options);
  const best = bestReached(snapshot, options, reached);
  const result: Comparison = {
    ...NOTHING_COMPARED,
    questions: 1,
    moving: best.moves > 0 ? 1 : 0,
    severalSlots: best.slots > 1 ? 1 : 0,
    faults: [],
  };
  const question = { snapshot, options, best: levels(snapshot, options, best) };
  result.faults = await answerFaults(i, question, { proving: ['exact', 'ilp', 'auto'] }, engine);
  return result;
}
