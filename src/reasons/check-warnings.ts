/** A valid plan proves that the pods of a lost node fit in some order. kube-scheduler takes them in any. */

import { answerCheck, type CheckAnswer, outdatedPlanAdvice } from '../model/check/answer.ts';
import { inForce, targetNodes } from '../model/options/in-force.ts';
import { type Options, resolveOptions } from '../model/options.ts';
import type { PlanClaim } from '../model/plan.ts';
import { withTrafficPrices } from '../model/request/traffic-prices.ts';
import { DEFAULT_CURRENCY, type Snapshot } from '../model/snapshot.ts';
import { toProblem } from '../model/to-problem.ts';
import { strandingShares } from '../solver/reserve/stranding.ts';
import { SOLVER_VERSION } from '../solver/version.ts';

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
  const warnings = answer.valid
    ? [orderWarning(snapshot, options, plan), trafficWarning(snapshot, options, plan)].filter(
        (text) => text !== undefined,
      )
    : outdatedPlanAdvice(answer, plan, SOLVER_VERSION);
  return warnings.length > 0 ? { ...answer, warnings } : answer;
}

/** A plan's own figures may leave out the traffic that has no stated price. */
function trafficWarning(snapshot: Snapshot, options: Options, { slots }: PlanClaim): string | undefined {
  const priced = withTrafficPrices(snapshot, options);
  if ((priced.trafficPrices?.length ?? 0) <= (snapshot.trafficPrices?.length ?? 0)) return undefined;
  const riseAt = (prices: Snapshot): number => {
    const { traffic } = answerCheck(prices, options, { slots }).recomputed.bill;
    return traffic ? Number(traffic.after) - Number(traffic.before) : 0;
  };
  const added = riseAt(priced) - riseAt(snapshot);
  if (added <= 0) return undefined;
  return `The plan's bill leaves out about ${Number(added.toPrecision(2))} ${snapshot.currency ?? DEFAULT_CURRENCY} an hour that it adds in traffic, at estimated prices. Plan again.`;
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
