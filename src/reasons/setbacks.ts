/** What counts against an alternative to the plan, although no level of the objective shows it. */
import type { Schedule } from '../model/problem.ts';
import { counted } from '../model/values/counted.ts';
import { evaluate } from '../solver/costs/levels.ts';
import { penaltiesIn, unmetIn } from '../solver/costs/money.ts';
import { endStateOf } from '../solver/objective/end-state.ts';
import { isPreferred } from '../solver/objective/objective.ts';
import type { Demand } from './demand.ts';
import type { Best } from './what-if-solver.ts';

/** The latency limits that only the plan repairs, or else the pending pods that only the plan starts. */
export function lostGoals(
  { problem, schedule, score }: Best,
  plan: Schedule,
): { count: number; cause: string } | undefined {
  const { price } = evaluate(problem, plan);
  if (unmetIn(problem, score.price) !== unmetIn(problem, price)) return undefined;
  const penalty = penaltiesIn(problem, score.price) - penaltiesIn(problem, price);
  if (problem.limitRepair && penalty > 0) {
    const count = Math.round(penalty / problem.limitRepair.price);
    return { count, cause: `${counted(count, 'latency limits')} would be missed` };
  }
  const count = endStateOf(problem, plan).places.length - endStateOf(problem, schedule).places.length;
  if (count <= 0 || isPreferred(problem, schedule, plan)) return undefined;
  return { count, cause: `${counted(count, 'pending pods')} would have no place` };
}

/** A clause on the empty node that stays for a pending pod, if it is a demanded one or stays in its place. */
export function heldNodeText(
  { problem, schedule }: Best,
  plan: Schedule,
  demand: Demand,
): string | undefined {
  if (demand.kind !== 'empty') return undefined;
  const { held, places } = endStateOf(problem, schedule);
  const node =
    held.find((each) => demand.nodes.includes(problem.nodeNames[each])) ??
    held.find((each) => !endStateOf(problem, plan).held.includes(each));
  const place = places.find((each) => each.node === node);
  return place && `${problem.nodeNames[place.node]} would stay for a pending pod of ${place.pod.name}`;
}
