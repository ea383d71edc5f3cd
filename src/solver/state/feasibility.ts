import { mayArrive, type Problem, type Schedule } from '../../model/problem.ts';
import { rowsOf, type ScheduleRow } from '../core/schedule.ts';
import { type ScheduleState, scheduleStateOf } from './schedule-state.ts';

/** Whether a schedule keeps every rule in every slot, except the reserve. It uses the same counters as the searches. */
export function isFeasible(problem: Problem, schedule: Schedule): boolean {
  const rows = [...rowsOf(schedule)];
  const slots = new Set(rows.map(([, , slot]) => slot));
  if (slots.size > problem.maxSlots || [...slots].some((slot) => slot < 1 || slot > slots.size)) return false;
  return mayMove(problem, rows) && holds(scheduleStateOf(problem, rows, slots.size), rows);
}

/** The same test on the counters of a schedule under construction. */
export function isFeasibleState(state: ScheduleState): boolean {
  const rows = [...state.rows.all()];
  return mayMove(state.problem, rows) && holds(state, rows);
}

function mayMove(problem: Problem, rows: readonly ScheduleRow[]): boolean {
  return rows.every(
    ([group, target]) =>
      problem.groupMovable[group] && problem.groupNode[group] !== target && mayArrive(problem, group, target),
  );
}

function holds(state: ScheduleState, rows: readonly ScheduleRow[]): boolean {
  const { problem } = state;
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
