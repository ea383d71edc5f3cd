/** Holds the phase `placement` against checked plans. In the pipeline, a prover would settle tiny requests first. */

import { prepareCheck } from '../../../src/model/check/index.ts';
import { money } from '../../../src/model/decimal.ts';
import { withOpenable } from '../../../src/model/options/openable.ts';
import type { PlanClaim } from '../../../src/model/plan.ts';
import { replicasOf } from '../../../src/model/replicas/replicas.ts';
import { Context, type Pipeline } from '../../../src/solver/auto/context.ts';
import { PHASES } from '../../../src/solver/auto/phases.ts';
import { pipelineOf } from '../../../src/solver/auto/pipeline.ts';
import { checked } from '../../../src/solver/checked.ts';
import type { Engine } from '../../../src/solver/core/highs.ts';
import { EMPTY_SCHEDULE } from '../../../src/solver/core/schedule.ts';
import { evaluate } from '../../../src/solver/costs/levels.ts';
import { provenValue } from '../../../src/solver/ilp/attempt.ts';
import { limitsOf } from '../../../src/solver/ilp/work.ts';
import { levelClaims } from '../../../src/solver/objective/level-claims.ts';
import { prepare } from '../../../src/solver/prepare.ts';
import { runStrategy } from '../../../src/solver/run/run-strategy.ts';
import { draft } from '../../../src/solver/solve.ts';
import type { Request } from '../../generate/all-features.ts';
import { locatedRequest } from '../../generate/located.ts';
import { talkingAcrossClouds } from '../../generate/places.ts';
import { reachable } from './brute-force.ts';
import { type Comparison, NOTHING_COMPARED } from './brute-force-compare.ts';
import { faultsOf } from './cold-start.ts';

/** Instances for the phase `placement` have these numbers. */
export const FIRST_PLACEMENT = 200_000;
/** From this number on, workloads must keep two clouds, and their traffic has a price. */
export const FIRST_ACROSS_CLOUDS = 250_000;
/** Brute force takes seconds on more, and `bench -- agree` covers larger requests. */
const MOST_PLACEMENTS = 300;

/** Makes every call of HiGHS, whatever the gap and the size, and runs no other phase. */
const placementAlone = pipelineOf(
  PHASES.filter(({ name }) => name === 'placement').map((phase) =>
    phase.startsStep ? { ...phase, share: () => Infinity } : phase,
  ),
) as Pipeline;

type Slots = PlanClaim['slots'];

export async function comparePlacement(i: number, engine: Engine): Promise<Comparison> {
  const request = i >= FIRST_ACROSS_CLOUDS ? talkingAcrossClouds(i) : locatedRequest(i, 'tiny');
  const { nodes, workloads } = withOpenable(request.snapshot, request.options.openable);
  if (nodes.length ** workloads.flatMap((one) => replicasOf(one)).length > MOST_PLACEMENTS)
    return NOTHING_COMPARED;
  const { minimumSaving: _, ...rules } = request.options;
  const { faults, ...counts } = await judgePlacement(request, engine, async () =>
    reachable(request.snapshot, rules.latencyIn ?? 'slots', rules).map(({ path = [] }) => path),
  );
  return { ...counts, faults: faults.map((fault) => `instance ${i}: ${fault}`) };
}

/**
 * No bound of the program may exceed a valid plan that moves something, and the phase's own plan must be valid.
 * Counts a question only where the phase runs, and as proved where a bound equals the best plan.
 */
export async function judgePlacement(
  { snapshot, options }: Request,
  engine: Engine,
  validPlans: () => Promise<Slots[]>,
): Promise<Comparison> {
  const prepared = await prepare(snapshot, options, 'test');
  const { problem, resolved } = prepared;
  const model = new Context(problem, engine, false, placementAlone).placementModel;
  if (!model) return NOTHING_COMPARED;
  const run = await runStrategy(problem, placementAlone, resolved.workLimit, engine);
  const { plan, rejected } = checked(snapshot, resolved, placementAlone, draft(prepared, run));
  const faults = faultsOf({ plan, rejected });

  const check = prepareCheck(snapshot, resolved);
  const [best] = [plan.slots, ...(await validPlans())]
    .filter((slots) => slots.length > 0)
    .map((slots) => ({ slots, value: money(check({ slots }).recomputed.objective.levels[0].value) }))
    .sort((a, b) => Number(a.value - b.value));
  if (!best) return { ...NOTHING_COMPARED, questions: 1, faults };

  // A claim is capped at its plan's value, so this score is far above any bound.
  const ceiling = { ...evaluate(problem, EMPTY_SCHEDULE), communication: 2 ** 50 };
  const stated = (units: number) => money(levelClaims(problem, ceiling, [units])[0].bound);
  const bounds = { phase: stated(run.bounds[0]) };
  for (const integers of ['nodes', 'locations', 'replicas'] as const) {
    const mip = model.mipWith(integers);
    const result = await engine.solve(mip, limitsOf(mip, 0));
    if (result.status !== 'optimal' && result.status !== 'limit')
      faults.push(`${integers}: ${result.status}`);
    Object.assign(bounds, { [integers]: stated(provenValue({ ...model, mip }, result)) });
  }
  for (const [name, bound] of Object.entries(bounds))
    if (bound > best.value) faults.push(`${name}: the bound ${bound} exceeds a plan of ${best.value}`);
  return {
    ...NOTHING_COMPARED,
    questions: 1,
    moving: 1,
    severalSlots: Number(best.slots.length > 1),
    proved: Number(Object.values(bounds).includes(best.value)),
    faults,
  };
}
