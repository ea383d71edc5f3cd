import { fileURLToPath } from 'node:url';
import { createEngine, loadHighsNode } from '../src/solver/highs.ts';
import { compareBill, FIRST_BILL } from '../test/solver/brute-force-bill.ts';
import {
  add,
  type Comparison,
  compare,
  FIRST_LIMITED,
  limitedObjectives,
  NOTHING_COMPARED,
  objectives,
} from '../test/solver/brute-force-compare.ts';
import { compareNetwork, FIRST_NETWORK } from '../test/solver/brute-force-network.ts';
import { comparePreferring, FIRST_PREFERRING } from '../test/solver/brute-force-preferences.ts';
import { compareBroken, FIRST_BROKEN } from '../test/solver/brute-force-repair.ts';
import { compareMixed, FIRST_MIXED, FIRST_SPREAD } from '../test/solver/brute-force-rules.ts';
import { onThreads, range } from './on-threads.ts';

/**
 * Holds the strategies `ilp` and `exact` against brute force: `npm run test:brute [-- FIRST COUNT]`. Without arguments, `ilp`
 * on 2,000 tiny instances for both objectives and another 520 within limits, each in every mode of `latencyIn`, and both on
 * 5,000 with all rules mixed, and 700 each with topology spread, with preferences that weigh something, and broken at the start and to
 * be repaired, and 1,000 with limits of the network, most of them with communication that weighs something, and 1,500 with traffic prices and
 * commitments, one question each, on two threads.
 * These are the counts with RESTOW_LONG; otherwise a tenth of each runs. `-- 70000 2250` takes more with limits of the network.
 * The last line is `N passed, N failed`, counted in instances.
 */

const [first, count] = process.argv.slice(2).map(Number);
const share = process.env['RESTOW_LONG'] ? 1 : 10;
const sample = (from: number, all: number): number[] => range(from, from + all / share);
const instances =
  first === undefined
    ? [
        ...sample(0, 2000),
        ...sample(FIRST_LIMITED, 520),
        ...sample(FIRST_MIXED, 5000),
        ...sample(FIRST_SPREAD, 700),
        ...sample(FIRST_PREFERRING, 700),
        ...sample(FIRST_BROKEN, 700),
        ...sample(FIRST_NETWORK, 1000),
        ...sample(FIRST_BILL, 1500),
      ]
    : range(first, first + (count ?? 1));

const engine = createEngine(loadHighsNode);
let total = NOTHING_COMPARED;

await onThreads(
  fileURLToPath(import.meta.url),
  instances,
  (i): Promise<Comparison> => {
    if (i >= FIRST_BILL) return compareBill(i, engine);
    if (i >= FIRST_NETWORK) return compareNetwork(i, engine);
    if (i >= FIRST_BROKEN) return compareBroken(i, engine);
    if (i >= FIRST_PREFERRING) return comparePreferring(i, engine);
    if (i >= FIRST_MIXED) return compareMixed(i, engine);
    return compare(i, i < FIRST_LIMITED ? objectives(i) : limitedObjectives(i), engine);
  },
  ({ faults, ...counts }) => {
    total = add(total, { ...counts, faults: [] });
    for (const fault of faults) console.log(fault);
    return faults.length === 0;
  },
  () => {
    const { faults: _, ...counts } = total;
    return JSON.stringify(counts);
  },
);
