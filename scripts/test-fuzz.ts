import { fileURLToPath } from 'node:url';
import { money } from '../src/model/decimal.ts';
import type { Plan } from '../src/model/plan.ts';
import { createEngine, loadHighsNode } from '../src/solver/highs.ts';
import { solve } from '../src/solver/solve.ts';
import { allFeatures, type Request } from '../test/generate/all-features.ts';
import { largerSnapshot } from '../test/generate/larger-snapshot.ts';
import { mixedOptions, mixedSnapshot } from '../test/generate/mixed-question.ts';
import { tinySnapshot } from '../test/generate/tiny-snapshot.ts';
import { onThreads, range } from './on-threads.ts';

/**
 * `npm run test:fuzz [-- FIRST COUNT]`: runs all strategies on generated snapshots with all rules mixed. The
 * checker must accept every plan. The default is 800 seeds from 0, or 10,000 with RESTOW_LONG. Odd seeds give
 * tiny snapshots, even ones larger. `ilp` solves every fifth tiny one, and `exact` all tiny ones and every
 * fourth larger one. Every seventh seed adds pending pods, the reserve, commitments and cards.
 */

/** Enough to prove most tiny instances optimal. The test needs plans, not proofs. */
const WORK_LIMIT = 200_000;
const STRATEGIES = ['auto', 'heuristic', 'search', 'exact', 'ilp'] as const;
const ILP_EVERY = 10;
const EXACT_EVERY = 8;
const ALL_FEATURES_EVERY = 7;
/** The minimum percentage of plans that must move a replica. */
const LEAST_MOVING = 10;

interface Result {
  seed: number;
  /** The checker's reasons for rejecting a plan, by strategy. */
  rejected: string[];
  plans: number;
  moving: number;
  saving: number;
  severalSlots: number;
}

const [first = 0, count = process.env['RESTOW_LONG'] ? 10_000 : 800] = process.argv.slice(2).map(Number);
const engine = createEngine(loadHighsNode);
const total = { plans: 0, moving: 0, saving: 0, severalSlots: 0 };

function requestOf(seed: number): Request {
  if (seed % ALL_FEATURES_EVERY === 0) return allFeatures(seed, seed % 2 ? 'tiny' : 'larger');
  const snapshot = mixedSnapshot(seed % 2 ? tinySnapshot(seed) : largerSnapshot(seed), seed);
  return { snapshot, options: mixedOptions(snapshot, seed) };
}

/** Whether a plan whose only goal is the bill raises it. Traffic charges are left out, since the objective rounds them. */
function raisesBill({ options, bill }: Plan): boolean {
  const { makeRoom, drain, repair, preferencePrice, communicationPrice } = options;
  const hasOtherGoal = makeRoom || drain || repair || preferencePrice || communicationPrice;
  return !hasOtherGoal && !bill?.traffic && Number(bill?.whole?.saved) < 0;
}

async function fuzz(seed: number): Promise<Result> {
  const result: Result = { seed, rejected: [], plans: 0, moving: 0, saving: 0, severalSlots: 0 };
  const { snapshot, options } = requestOf(seed);
  for (const strategy of STRATEGIES.slice(0, options.makeRoom ? 1 : undefined)) {
    if (strategy === 'ilp' && seed % ILP_EVERY !== 1) continue;
    if (strategy === 'exact' && seed % 2 === 0 && seed % EXACT_EVERY > 0) continue;
    const question = { ...options, strategy, workLimit: WORK_LIMIT };
    const { plan, rejected } = await solve(snapshot, question, engine, 'fuzz');
    if (rejected.length > 0) result.rejected.push(`${strategy}: ${rejected[0].message}`);
    if (raisesBill(plan)) result.rejected.push(`${strategy}: raises the bill`);
    result.plans += 1;
    if (plan.slots.length > 0) result.moving += 1;
    if (plan.slots.length > 1) result.severalSlots += 1;
    if (money(plan.cost.after) < money(plan.cost.before)) result.saving += 1;
  }
  return result;
}

await onThreads(
  fileURLToPath(import.meta.url),
  range(first, first + count),
  fuzz,
  ({ seed, rejected, ...counts }) => {
    for (const key of Object.keys(total) as (keyof typeof total)[]) total[key] += counts[key];
    for (const fault of rejected) console.log(`seed ${seed}, ${fault}`);
    return rejected.length === 0;
  },
  () => {
    const percent = Math.floor((100 * total.moving) / total.plans);
    if (percent < LEAST_MOVING) {
      process.exitCode = 1;
      console.log(`only ${percent} % of the plans move something`);
    }
    return JSON.stringify(total);
  },
);
