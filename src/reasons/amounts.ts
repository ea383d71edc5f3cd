import type { PlanRequest } from '../model/read-question.ts';
import type { Demand } from './demand.ts';
import type { Amount, Obstacle } from './lift-rule.ts';
import { lift, liftRule } from './lift-rules.ts';
import type { WhatIfSolver } from './what-if-solver.ts';

/** By how much an obstacle must be relaxed. */
export interface Found extends Amount {
  /** Whether the amount is proved to be the minimum. */
  readonly least: boolean;
  /** For a capacity: the nodes that need the amount. */
  readonly nodes?: string[];
}

/**
 * Finds the minimum amount of each obstacle in turn. Earlier obstacles are relaxed by their amounts and later ones
 * fully, so all amounts together suffice.
 * @returns undefined for an obstacle that has no amount, or for which none was found
 */
export async function findAmounts(
  solver: WhatIfSolver,
  question: PlanRequest,
  demand: Demand,
  obstacles: readonly Obstacle[],
): Promise<(Found | undefined)[]> {
  const amounts: (Found | undefined)[] = [];
  /** The request with the amounts found so far. Obstacles without one are collected in `whole`. */
  let partly = question;
  const whole: Obstacle[] = [];
  for (const [at, obstacle] of obstacles.entries()) {
    const rest = [...whole, ...obstacles.slice(at + 1)];
    const found = await leastAmount(solver, question, demand, obstacle, (amount) => {
      const by = liftRule(obstacle.rule).degrees?.liftBy(partly, obstacle.subject, amount) ?? partly;
      return lift(by, rest);
    });
    amounts.push(found?.amount);
    if (found) partly = liftRule(obstacle.rule).degrees?.liftBy(partly, obstacle.subject, found.by) ?? partly;
    else whole.push(obstacle);
  }
  return amounts;
}

/** Bisects the candidate amounts. What a found plan really needs narrows the interval faster. */
async function leastAmount(
  solver: WhatIfSolver,
  question: PlanRequest,
  demand: Demand,
  { rule, subject }: Obstacle,
  liftedBy: (amount: bigint) => PlanRequest,
): Promise<{ amount: Found; by: bigint } | undefined> {
  const { degrees } = liftRule(rule);
  if (!degrees) return undefined;
  const at = (degree: number) => degrees.at(question, subject, degree);
  let low = 0;
  let high = degrees.most(question, subject);
  let nodes: string[] | undefined;
  let enough: bigint | undefined;
  let least = true;
  /** Tests one candidate, and records the amount that its plan needs. */
  const isEnough = async (degree: number): Promise<boolean | undefined> => {
    const answer = await solver.can(liftedBy(at(degree)), demand);
    if (answer.verdict !== 'yes') return answer.verdict === 'no' ? false : undefined;
    const need = degrees.needed?.(question, subject, answer);
    nodes = need?.nodes;
    enough = at(degree);
    if (need?.amount !== undefined && need.amount < enough) enough = need.amount;
    return true;
  };
  if (high < 1 || !(await isEnough(high))) return undefined;
  const firstEnough = (from: number, to: number, amount: bigint) => {
    while (from < to) {
      const middle = Math.floor((from + to) / 2);
      if (at(middle) >= amount) to = middle;
      else from = middle + 1;
    }
    return to;
  };
  high = firstEnough(1, high, enough ?? at(high));
  while (high - low > 1) {
    const middle = Math.floor((low + high) / 2);
    const answer = await isEnough(middle);
    if (answer === undefined) {
      least = false;
      break;
    }
    if (answer) high = firstEnough(low + 1, middle, enough ?? at(middle));
    else low = middle;
  }
  const by = at(high);
  return { amount: { ...degrees.amount(subject, by), least, ...(nodes && { nodes }) }, by };
}
