import { hasLatencyLimits, type Problem } from '../../model/problem.ts';
import { hasFinalRules, hasFixedFleet } from '../objective.ts';
import { BUDGET, GAIN_FACTOR, OVERTIME, SMALL, SMALLEST_GAP, UNITS_PER_GAP } from './tuning.ts';

/**
 * The one rule for spending work at the default limit. Closing 1% of the objective is worth `UNITS_PER_GAP / 100` work
 * units. A phase may risk its share of what the open gap is worth, and earns work back by the gap that it closes. So it
 * ends soon where little is left to gain or nothing is gained, and goes on while it pays.
 */
export interface Effort {
  /** Work units of the whole run. */
  total: number;
  /** Work units of the last stage, as an estimate of the next. */
  last: number;
  /** Work units of the current phase, and those of them that its gains have not paid for. */
  spent: number;
  unpaid: number;
}

export function finalRulesBudget(problem: Problem): typeof BUDGET.newNodes {
  return hasFixedFleet(problem) ? BUDGET.fixedFleet : BUDGET.newNodes;
}

function budgetOf(problem: Problem, gap: number, pools: number): number {
  // One search for locations costs as much as the smaller budget.
  const isPlain = !hasFinalRules(problem) || hasLatencyLimits(problem) || problem.communication !== undefined;
  const { least, base, perReplica, perPool, most } = isPlain ? BUDGET.plain : finalRulesBudget(problem);
  const budget = Math.min(
    most,
    Math.max(least, base + perReplica * problem.movableReplicas + perPool * pools),
  );
  const isLargeChoice = !hasFixedFleet(problem) && problem.groups > SMALL;
  const overtime = isPlain ? OVERTIME.plain : isLargeChoice ? OVERTIME.newNodes : undefined;
  return overtime && gap > overtime.gap ? Math.min(overtime.factor * budget, OVERTIME.most) : budget;
}

/**
 * @param share of the budget that the phase may use; infinite for a phase that always runs to its end
 * @param pools those that are bounded and packed by themselves
 */
export function isWorthMore(
  problem: Problem,
  { total, last, spent, unpaid }: Effort,
  share: number,
  gap: number,
  pools: number,
): boolean {
  if (share === Number.POSITIVE_INFINITY) return true;
  const budget = budgetOf(problem, gap, pools);
  return (
    total + last / 2 < budget &&
    spent < share * budget &&
    unpaid < share * Math.max(gap, SMALLEST_GAP) * UNITS_PER_GAP
  );
}

/** The effort after a stage. @param gain by how much it lowered the relative gap */
export function afterStage({ total, spent, unpaid }: Effort, work: number, gain: number): Effort {
  const earned = Math.floor(GAIN_FACTOR * UNITS_PER_GAP * Math.max(0, gain));
  return {
    total: total + work,
    last: work,
    spent: spent + work,
    unpaid: Math.max(0, unpaid + work - earned),
  };
}
