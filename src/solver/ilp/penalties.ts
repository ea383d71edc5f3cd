/** Penalties that join the node price in the objective, for goals that a plan may miss. */

import { finalUse } from './capacity.ts';
import type { Draft } from './draft.ts';
import { missedLimitsPrice } from './missed-limits.ts';
import { addTaken } from './moves.ts';
import { countStaying } from './preferences.ts';
import { Sum } from './sum.ts';

/**
 * The penalty `Problem.stayPrice`, which is paid if no replica of a workload moves: 1 − Σ moves ≤ stays.
 * @returns the penalty, in money units
 */
export function stayPrice({ problem, program, moves }: Draft): Sum {
  const penalty = new Sum();
  if (!problem.stayPrice) return penalty;
  const { workload, price } = problem.stayPrice;
  const routes = moves.routes.filter(({ group }) => problem.groupWorkload[group] === workload);
  if (routes.length === 0) return penalty.addConstant(price);
  const stays = program.column(1);
  const noMove = addTaken(new Sum().addConstant(1), routes, 1, moves.slots, -1);
  program.indicate(noMove, 1, stays);
  return penalty.add(stays, price);
}

/**
 * The penalty of the option `repair`: a surcharge per misplaced replica that stays, and per resource of a node that
 * stays overcommitted. The use of such a resource never exceeds that at the start, which gives the big-M. Missed
 * latency limits add their own.
 * @returns the penalty, in money units
 */
export function repair(draft: Draft): Sum {
  const { problem, program } = draft;
  const violations = new Sum();
  if (!problem.repair) return missedLimitsPrice(draft);
  const { misplaced, overfull } = problem.repair;
  for (const [group, rule] of misplaced.entries()) if (rule) violations.addSum(countStaying(draft, group), 1);
  for (const [cell, limit] of overfull) {
    const [node, resource] = [Math.floor(cell / problem.resources), cell % problem.resources];
    const excess = finalUse(draft, node, resource).addConstant(-limit);
    if (excess.terms.size === 0) violations.addConstant(1);
    else {
      const column = program.column(1);
      program.indicate(excess, problem.use[cell] - limit, column);
      violations.add(column, 1);
    }
  }
  return missedLimitsPrice(draft).addSum(violations, problem.surcharge);
}
