import { LATENCY_MODES, type Options } from '../../../src/model/options.ts';
import type { Snapshot } from '../../../src/model/snapshot.ts';
import type { Engine } from '../../../src/solver/core/highs.ts';
import { withBandwidth } from '../../generate/bandwidth.ts';
import { withPaths } from '../../generate/paths.ts';
import { withPreferences } from '../../generate/preferences.ts';
import { tinySnapshot } from '../../generate/tiny-snapshot.ts';
import { COMMUNICATION_PRICES, withTraffic } from '../../generate/traffic.ts';
import { type Reached, reachable } from './brute-force.ts';
import {
  answerFaults,
  bestReached,
  type Comparison,
  levels,
  NOTHING_COMPARED,
  objectives,
} from './brute-force-compare.ts';
import { tightSnapshot } from './brute-force-tight.ts';

/** Instances with traffic, limits along paths and bandwidths have these numbers. */
export const FIRST_NETWORK = 70_000;

const hasBandwidth = (i: number) => i % 2 === 1;

/** Where there are bandwidths there is a hundred times as much traffic. */
function priceOf(i: number): number {
  const price = Number(COMMUNICATION_PRICES[(i >> 1) % COMMUNICATION_PRICES.length]);
  return hasBandwidth(i) ? price / 100 : price;
}

/** Only every fifth instance has limits on single calls, because they would hide most path limits. */
function networkInstance(i: number): Snapshot {
  const { calls, ...snapshot } = i % 3 === 0 ? tinySnapshot(i) : tightSnapshot(i);
  const called = i % 5 === 0 && calls ? { ...snapshot, calls } : snapshot;
  const limited = withPaths(called, i);
  const busy = withTraffic(i % 8 === 3 ? withPreferences(limited, i) : limited, i);
  return hasBandwidth(i) ? withBandwidth(busy, i) : busy;
}

/** Compares instance i: `ilp` must find the optimum, and no other strategy may be refuted. */
export async function compareNetwork(i: number, engine: Engine): Promise<Comparison> {
  const snapshot = networkInstance(i);
  const latencyIn = LATENCY_MODES[i % 3];
  const options: Options = {
    ...objectives(i)[i % 2],
    latencyIn,
    keepSpread: i % 4 === 0,
    ...(i % 9 > 0 && { communicationPrice: priceOf(i) }),
    ...(i % 8 === 3 && { preferencePrice: '0.05' }),
    ...(i % 7 === 3 && { bandwidthHeadroom: 25 }),
    ...(i % 11 === 5 && { maxMoves: 1 }),
    workLimit: 250_000_000,
  };
  const reached = reachable(snapshot, latencyIn, options);
  const best = bestReached(snapshot, options, reached);
  const silent = reached.map(({ communication: _, ...one }): Reached => one);
  const cheapest = silent.indexOf(bestReached(snapshot, options, silent));
  const expected = levels(snapshot, options, best);
  const { paths: _, bandwidth: __, ...free } = snapshot;
  const unlimited = levels(free, options, bestReached(free, options, reachable(free, latencyIn, options)));
  const result: Comparison = {
    ...NOTHING_COMPARED,
    questions: 1,
    moving: best.moves > 0 ? 1 : 0,
    severalSlots: best.slots > 1 ? 1 : 0,
    talking: best === reached[cheapest] ? 0 : 1,
    networked: String(unlimited) === String(expected) ? 0 : 1,
    faults: [],
  };
  const strategies = { proving: ['auto', 'ilp'], others: ['exact', 'search', 'heuristic'] } as const;
  result.faults = await answerFaults(i, { snapshot, options, best: expected }, strategies, engine);
  return result;
}
