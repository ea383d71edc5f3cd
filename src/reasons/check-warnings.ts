/** A valid plan proves that the pods of a lost node fit in some order. kube-scheduler takes them in any. */

import { answerCheck, type CheckAnswer } from '../model/check/answer.ts';
import { inForce, targetNodes } from '../model/options/in-force.ts';
import { type Options, resolveOptions } from '../model/options.ts';
import type { PlanClaim } from '../model/plan.ts';
import type { Snapshot } from '../model/snapshot.ts';
import { toProblem } from '../model/to-problem.ts';
import { strandingShares } from '../solver/reserve/stranding.ts';

/** On more nodes, the free room is spread so widely that the order seldom matters. */
const MOST_NODES = 150;
/** The share of node losses, beyond today's, from which a plan gets the warning. */
const RISKY_SHARE = 0.15;

/** The checker's answer, with a warning if the plan keeps its reserve only in a favourable order. */
export function checkWithWarnings(
  snapshot: Snapshot,
  options: Options,
  plan: PlanClaim,
  digest?: string,
): CheckAnswer {
  const answer = answerCheck(snapshot, options, plan, digest);
  const warning = answer.valid && orderWarning(snapshot, options, plan);
  return warning ? { ...answer, warnings: [warning] } : answer;
}

function orderWarning(snapshot: Snapshot, given: Options, plan: PlanClaim): string | undefined {
  if (!given.reserve || given.reserve === 'none' || !given.reserve.nodeLoss) return undefined;
  if (plan.slots.length === 0 || snapshot.nodes.length > MOST_NODES) return undefined;
  const { openable, ...options } = resolveOptions(snapshot, given);
  const problem = toProblem(inForce(snapshot, { openable }, targetNodes(plan)), options);
  const { before, after } = strandingShares(problem, plan);
  if (after - before < RISKY_SHARE) return undefined;
  return `The plan survives the loss of a node only if pods are scheduled in a favourable order. In random orders, ${Math.round(100 * after)}% of node losses leave a pod Pending, against ${Math.round(100 * before)}% today.`;
}
