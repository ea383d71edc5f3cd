import type { Problem, Schedule } from '../../model/problem.ts';
import { better, evaluate, type Score } from '../levels.ts';
import { type ScheduleRow, toSchedule } from '../schedule.ts';
import { isFeasible } from '../state/feasibility.ts';
import { type Carried, isCarriedOut } from './carried-out.ts';
import type { Instance, Weights } from './instance-types.ts';
import type { Counter } from './knapsack.ts';
import { mayBeEnd } from './side-rules.ts';
import { fewestSlots } from './slots.ts';

// Released at this path.
export { isFeasible };

/** The best plan so far. */
export interface Incumbent {
  schedule: Schedule;
  score: Score;
  /** Its weighted value. */
  value: number;
}

export function toIncumbent(problem: Problem, weights: Weights, schedule: Schedule): Incumbent {
  const score = evaluate(problem, schedule);
  return {
    schedule,
    score,
    value:
      weights.price * (score.price + score.preferences + score.communication) +
      weights.move * score.moves +
      weights.slot * score.slots,
  };
}

/**
 * Takes a final placement when it can be carried out and is better than what there is.
 * @returns whether no other schedule of the same placement can be better
 */
export function offer(
  tree: { instance: Instance; best: Incumbent; latencyBinds: boolean },
  target: Int32Array,
  counter: Counter,
): boolean {
  const { instance } = tree;
  const { problem } = instance;
  const everywhere = instance.source.slice();
  everywhere.set(target);
  if (!instance.latency.holds(everywhere) || !mayBeEnd(instance, target)) return true;
  const { carried, exact } = fewestSlots(instance, target, counter);
  if (problem.latencyIn !== 'end' && !tree.latencyBinds) {
    const atEnd = fewestSlots(instance, target, counter, 'end').carried;
    tree.latencyBinds = atEnd !== undefined && (!carried || carried.slots > atEnd.slots);
  }
  if (!carried) return exact;
  if (!isCarriedOut(instance, target, carried)) return false;
  const found = toIncumbent(problem, instance.weights, toRows(instance, target, carried));
  if (better(problem, found.score, tree.best.score)) tree.best = found;
  return exact;
}

function toRows({ movers, source, group }: Instance, target: Int32Array, { slotOf }: Carried): Schedule {
  const rows: ScheduleRow[] = [];
  for (let i = 0; i < movers; i++)
    if (target[i] !== source[i]) rows.push([group[i], target[i], slotOf[i], 1]);
  return toSchedule(rows);
}
