import type { Problem } from '../../model/problem.ts';
import { perObject } from '../../model/values/memoized.ts';
import type { Strategy } from '../core/strategy.ts';
import { exact, exactFrom, supports } from '../exact/exact.ts';
import { ilp, ilpFrom } from '../ilp/index.ts';
import type { Delegation } from './delegate.ts';
import { placementsOf } from './effort.ts';
import type { State } from './state.ts';

/** Placements (group × node) beyond which the integer program takes too long to prove anything. */
const ILP_PLACEMENTS = 10_000;
/** Columns for pairs of places (`ilp/communication.ts`) up to which HiGHS proves what communication costs at least. */
const ILP_PAIRS = 4000;

function pairsOfPlaces({ communication, traffic, replicas, locations }: Problem): number {
  if (!communication) return 0;
  const sizes = traffic.map(({ from, to }) => Math.min(replicas[from], replicas[to]));
  return sizes.reduce((sum, size) => sum + size * locations ** 2, 0);
}

/**
 * The strategy most likely to prove a plan optimal; undefined where the problem is too large for both.
 * The pipeline asks before every stage, and with many nodes the answer takes longer than a stage.
 */
export const proverFor = perObject(chooseProver);

function chooseProver(problem: Problem): Strategy | undefined {
  const isSmall = problem.groups * problem.nodes <= ILP_PLACEMENTS && pairsOfPlaces(problem) <= ILP_PAIRS;
  // Topology spread and budgets of a slot are in the program as they are; the patterns of `exact` only see parts of them.
  const isSpread = problem.domainRules.some(({ form }) => form === 'skew');
  const isBudgeted = problem.budgets.some(({ over }) => over === 'slot');
  if (isSmall && (isSpread || isBudgeted)) return ilp;
  if (supports(problem)) return exact;
  return isSmall ? ilp : undefined;
}

/** The prover, starting from the incumbent. */
export function proofOf(problem: Problem, { best, bounds }: State): Delegation {
  const strategy = proverFor(problem) ?? ilp;
  const cells = placementsOf(problem);
  return strategy === exact
    ? {
        strategy,
        isProver: true,
        start: () => exactFrom(problem, best, problem.reserve ? 0 : bounds[0]),
        firstIteration: Math.min(1_500_000, 3 * cells * problem.movableReplicas),
      }
    : {
        strategy,
        isProver: true,
        start: () => ilpFrom(problem, best),
        firstIteration: Math.min(2_000_000, 2000 * cells),
      };
}
