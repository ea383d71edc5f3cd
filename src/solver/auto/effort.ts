import type { Problem } from '../../model/problem.ts';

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

const UNITS_PER_GAP = 2e8;
/** Gains earn more than the open gap is worth, because a phase that has just gained is likely to gain again. */
const GAIN_FACTOR = 3;
/** A smaller gap counts as this one, since later levels of the objective may still be open. */
const SMALLEST_GAP = 0.001;
/** The budget of a run: about six CPU seconds, and more for very many replicas. */
const BUDGET = { least: 3_500_000, perReplica: 120, most: 10_000_000 };
/** While the gap is above this, the budget is larger by a factor. */
const OVERTIME = { gap: 0.05, factor: 1.4 };

function budgetOf({ movableReplicas }: Problem, gap: number): number {
  const budget = Math.min(BUDGET.most, Math.max(BUDGET.least, BUDGET.perReplica * movableReplicas));
  return gap > OVERTIME.gap ? OVERTIME.factor * budget : budget;
}

/** @param share of the budget that the phase may use; infinite for a phase that always runs to its end */
export function isWorthMore(
  problem: Problem,
  { total, last, spent, unpaid }: Effort,
  share: number,
  gap: number,
): boolean {
  if (share === Number.POSITIVE_INFINITY) return true;
  const budget = budgetOf(problem, gap);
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
