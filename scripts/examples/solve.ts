import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { loadHighs } from '../../server/highs.ts';
import { comparePlans } from '../../src/comparisons/compare-plans.ts';
import { answerCheck } from '../../src/model/check/answer.ts';
import type { Plan, PlanClaim } from '../../src/model/plan.ts';
import { scorePlaces } from '../../src/model/score-places.ts';
import { explain } from '../../src/reasons/explain.ts';
import type { Explanation } from '../../src/reasons/explanation.ts';
import { createEngine } from '../../src/solver/core/highs.ts';
import { solve } from '../../src/solver/solve.ts';
import { SOLVER_VERSION } from '../../src/solver/version.ts';
import { formatJson } from './format.ts';
import { EXAMPLES_FOLDER, type ExampleName, readExample } from './read.ts';

const engine = createEngine(loadHighs);

/** The text of the committed plan, or of an empty file before there is one. */
export function committedPlan(name: ExampleName): string {
  const path = join(EXAMPLES_FOLDER, name, 'plan.json');
  return existsSync(path) ? readFileSync(path, 'utf8') : '';
}

/**
 * Solves an example. If only the solver version would change, the plan keeps the committed one.
 * @throws Error when the checker rejects the plan
 */
export async function planExample(name: ExampleName): Promise<Plan> {
  const committed = committedPlan(name);
  const stated: unknown = committed === '' ? undefined : JSON.parse(committed).solverVersion;
  if (typeof stated === 'string' && stated !== SOLVER_VERSION) {
    const plan = await planWith(name, stated);
    if (formatJson(plan) === committed) return plan;
  }
  return planWith(name, SOLVER_VERSION);
}

async function planWith(name: ExampleName, solverVersion: string): Promise<Plan> {
  const { snapshot, options } = readExample(name);
  const { plan, rejected } = await solve(snapshot, options, engine, solverVersion);
  if (rejected.length > 0) throw new Error(`${name}: ${rejected.map(({ message }) => message).join('; ')}`);
  return plan;
}

/** A plan as a caller would write it, without any figure. */
function claimOf({ slots }: Plan): PlanClaim {
  return { slots: slots.map(({ moves }) => ({ moves })) };
}

/** The response of POST /v1/checks for the moves of an example's plan. */
export function checkExample(name: ExampleName, plan: Plan) {
  const { snapshot, options } = readExample(name);
  return answerCheck(snapshot, options, claimOf(plan));
}

/** The response of POST /v1/comparisons for no moves, and for those of an example's plan. */
export function comparisonExample(name: ExampleName, plan: Plan): ReturnType<typeof comparePlans> {
  const { snapshot, options } = readExample(name);
  return comparePlans(snapshot, options, { slots: [] }, claimOf(plan));
}

/** The response of POST /v1/scores for the moves of an example's plan. */
export function scoresExample(name: ExampleName, plan: Plan) {
  return scorePlaces(readExample(name), plan);
}

/** The response of POST /v1/explanations, without the plan. */
export async function reasonsExample(name: ExampleName): Promise<Omit<Explanation, 'plan'>> {
  const { explanation } = await explain(readExample(name), {}, engine, SOLVER_VERSION);
  const { plan: _, ...reasons } = explanation;
  return reasons;
}
