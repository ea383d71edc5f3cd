import { mayArrive, type Problem, type Schedule } from '../../model/problem.ts';
import { rowsOf } from '../schedule.ts';
import { scheduleStateOf } from './schedule-state.ts';

/** Whether a schedule keeps every rule in every slot, except the reserve. It uses the same counters as the searches. */
export function isFeasible(problem: Problem, schedule: Schedule): boolean {
  const rows = [...rowsOf(schedule)];
  const slots = new Set(rows.map(([, , slot]) => slot));
  if (slots.size > problem.maxSlots || [...slots].some((slot) => slot < 1 || slot > slots.size)) return false;
  const mayMove = rows.every(
    ([group, target]) =>
      problem.groupMovable[group] && problem.groupNode[group] !== target && mayArrive(problem, group, target),
  );
  if (!mayMove) return false;
  const state = scheduleStateOf(problem, rows, slots.size);
  return (
    state.moves <= problem.maxMoves &&
    rows.every(
      ([group, target, slot]) =>
        state.left[group] >= 0 &&
        state.keepsCapacity(problem.groupWorkload[group], target, slot) &&
        state.keepsDomains(group, target, slot),
    ) &&
    [...new Set(rows.map(([group]) => problem.groupWorkload[group]))].every((w) => state.latency.holds(w))
  );
}
