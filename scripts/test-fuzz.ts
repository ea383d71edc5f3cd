import { fileURLToPath } from 'node:url';
import { loadHighs } from '../server/highs.ts';
import { money } from '../src/model/decimal.ts';
import type { ReadyOptions } from '../src/model/options/ready.ts';
import type { Plan } from '../src/model/plan.ts';
import { createEngine } from '../src/solver/core/highs.ts';
import { solve } from '../src/solver/solve.ts';
import { allFeatures, type Request } from '../test/generate/all-features.ts';
import { largerSnapshot } from '../test/generate/larger-snapshot.ts';
import { mixedOptions, mixedSnapshot } from '../test/generate/mixed-request.ts';
import { routedRequest } from '../test/generate/routing.ts';
import { tinySnapshot } from '../test/generate/tiny-snapshot.ts';
import { solveCold } from '../test/unit/solver/cold-start.ts';
import { onThreads, range } from './on-threads.ts';

/**
 * `npm run test:fuzz [-- FIRST COUNT]`: runs all strategies on generated snapshots with all rules mixed. The
 * checker must accept every plan. The default is 300 seeds from 0, or 10,000 with RESTOW_LONG. Odd seeds give
 * tiny snapshots, even ones larger. `ilp` solves every fifth tiny one from a cold start, and `exact` all tiny ones and every
 * fourth larger one. Two seeds in seven add pending pods, the reserve, commitments, cards and group limits, and one
 * in eleven has local routing.
 */

/** Enough to prove most tiny instances optimal. The test needs plans, not proofs. */
const WORK_LIMIT = 200_000;
const STRATEGIES = ['auto', 'heuristic', 'search', 'exact', 'ilp'] as const;
const ILP_EVERY = 10;
const EXACT_EVERY = 8;
const ALL_FEATURES_EVERY = 7;
/** The minimum percentage of plans that must move a replica. */
const LEAST_MOVING = 50;
const ROUTED_EVERY = 11;
/** Most draws let nothing move, so a seed draws again until a short search finds a move. */
const DRAWS = { most: 30, workLimit: 5_000 };
/** These seeds keep their first draw, which also tests requests where no move is allowed, or none is easy to find. */
const UNSCREENED_EVERY = 13;

interface Result {
  seed: number;
  /** The checker's reasons for rejecting a plan, by strategy. */
  rejected: string[];
  plans: number;
  moving: number;
  saving: number;
  severalSlots: number;
}

const [first = 0, count = process.env['RESTOW_LONG'] ? 10_000 : 300] = process.argv.slice(2).map(Number);
const engine = createEngine(loadHighs);
const total = { plans: 0, moving: 0, saving: 0, severalSlots: 0 };

/** The seed chooses the kinds of rules, so a further attempt has the same kinds on another cluster. */
function drawn(seed: number, attempt: number): Request {
  const [isTiny, inner] = [seed % 2 === 1, seed + 1_000_003 * attempt];
  if (seed % ROUTED_EVERY === 0)
    return isTiny ? routedRequest(inner, 4, [2, 2]) : routedRequest(inner, 8, [3, 4, 3]);
  if (seed % ALL_FEATURES_EVERY < 2) return allFeatures(inner, isTiny ? 'tiny' : 'larger');
  const snapshot = mixedSnapshot(isTiny ? tinySnapshot(inner) : largerSnapshot(inner), seed);
  return { snapshot, options: mixedOptions(snapshot, seed) };
}

async function requestOf(seed: number): Promise<Request> {
  for (let attempt = 0; attempt < DRAWS.most && seed % UNSCREENED_EVERY > 0; attempt++) {
    const { snapshot, options } = drawn(seed, attempt);
    const brief = {
      ...options,
      strategy: options.makeRoom ? 'auto' : 'search',
      workLimit: DRAWS.workLimit,
    } as const;
    const { plan, rejected } = await solve(snapshot, brief as ReadyOptions, engine, 'fuzz');
    if (plan.slots.length > 0 || rejected.length > 0) return { snapshot, options };
  }
  return drawn(seed, 0);
}

/** Whether a plan whose only goal is the bill raises it. Traffic charges are left out, since the objective rounds them. */
function raisesBill({ options, bill }: Plan): boolean {
  const { makeRoom, drain, repair, preferencePrice, communicationPrice } = options;
  const hasOtherGoal = makeRoom || drain || repair || preferencePrice || communicationPrice;
  return !hasOtherGoal && !bill?.traffic && Number(bill?.whole?.saved) < 0;
}

async function fuzz(seed: number): Promise<Result> {
  const result: Result = { seed, rejected: [], plans: 0, moving: 0, saving: 0, severalSlots: 0 };
  const { snapshot, options } = await requestOf(seed);
  for (const strategy of STRATEGIES.slice(0, options.makeRoom ? 1 : undefined)) {
    if (strategy === 'ilp' && seed % ILP_EVERY !== 1) continue;
    if (strategy === 'exact' && seed % 2 === 0 && seed % EXACT_EVERY > 0) continue;
    const chosen = { ...options, strategy, workLimit: WORK_LIMIT };
    const { plan, rejected } = await solveCold(snapshot, chosen, engine, 'fuzz');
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
