import { hasLatencyLimits, type Problem } from '../../model/problem.ts';
import { hasFinalRules, hasFixedFleet } from '../objective/objective.ts';
import {
  BUDGET,
  type Budget,
  FEW_REPLICAS,
  GAIN_FACTOR,
  LEAST_GAIN,
  LEAST_WORTH,
  OVERTIME,
  PROOF,
} from './tuning.ts';

/**
 * The one rule for spending work at the default limit. Closing 1% of the objective is worth `unitsPerGap / 100` work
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
  /** Stages of the current phase since its last gain. */
  idle: number;
}

/** One search for locations costs as much as the whole budget under final rules, so such problems get the plain one. */
export function budgetFor(problem: Problem): Budget {
  if (!hasFinalRules(problem) || hasLatencyLimits(problem) || problem.communication) return BUDGET.plain;
  return hasFixedFleet(problem) ? BUDGET.fixedFleet : BUDGET.newNodes;
}

/** The size of a proof. Few replicas alone do not make it small, because a catalogue gives each hundreds of places. */
export function placementsOf({ movableReplicas, nodes }: Problem): number {
  return movableReplicas * nodes;
}

export function isTiny(problem: Problem): boolean {
  return placementsOf(problem) <= PROOF.tiny;
}

/** A tiny problem ends with its proof, and the search for locations needs its attempts however few the replicas are. */
function leastBudget(problem: Problem): number {
  const { least } = budgetFor(problem);
  if (isTiny(problem) || hasLatencyLimits(problem) || problem.communication) return least;
  const base = FEW_REPLICAS.base[problem.isNew ? 'newNodes' : 'fixedFleet'];
  return Math.min(least, base + FEW_REPLICAS.perCube * problem.movableReplicas ** 3);
}

export function hasShortBudget(problem: Problem): boolean {
  return leastBudget(problem) < budgetFor(problem).least;
}

/** The work units that closing a relative gap is worth. */
export function worthOf(problem: Problem, gap: number): number {
  const { enoughGap, unitsPerGap } = budgetFor(problem);
  return Math.max((gap - enoughGap) * unitsPerGap, LEAST_WORTH);
}

/**
 * @param share of the budget that the phase may use; infinite for a phase that always runs to its end
 * @param pools those that are bounded and packed by themselves
 */
export function isWorthMore(
  problem: Problem,
  { total, last, spent, unpaid, idle }: Effort,
  share: number,
  gap: number,
  pools: number,
): boolean {
  if (share === Number.POSITIVE_INFINITY) return true;
  const { base, perReplica, perPool, most, enoughGap, patience } = budgetFor(problem);
  const usual = Math.min(
    most,
    Math.max(leastBudget(problem), base + perReplica * problem.movableReplicas + perPool * pools),
  );
  const budget = gap > OVERTIME.gap ? OVERTIME.factor * usual : usual;
  const worth = share * worthOf(problem, gap);
  // Under final rules, one attempt on a large problem can cost more than the whole gap is worth.
  const risked = unpaid + (enoughGap > 0 ? last / 2 : 0);
  return total + last / 2 < budget && spent < share * budget && risked < worth && idle < patience;
}

/** The effort after a stage. @param gain by how much it lowered the relative gap */
export function afterStage(
  problem: Problem,
  { total, spent, unpaid, idle }: Effort,
  work: number,
  gain: number,
): Effort {
  const earned = Math.floor(GAIN_FACTOR * budgetFor(problem).unitsPerGap * Math.max(0, gain));
  return {
    total: total + work,
    last: work,
    spent: spent + work,
    unpaid: Math.max(0, unpaid + work - earned),
    idle: gain > LEAST_GAIN ? 0 : idle + 1,
  };
}
