/** Building and reading schedules, which are flat rows of [group, target, slot, replicas] (`Schedule`). */
import { SCHEDULE_ROW, type Schedule } from '../../model/problem.ts';

/** The schedule in which no replica moves. */
export const EMPTY_SCHEDULE: Schedule = new Int32Array(0);

/** Replicas of one group that go to one node in one slot. */
export type ScheduleRow = readonly [group: number, target: number, slot: number, count: number];

export function* rowsOf(schedule: Schedule): Generator<ScheduleRow> {
  for (let at = 0; at < schedule.length; at += SCHEDULE_ROW) {
    yield [schedule[at], schedule[at + 1], schedule[at + 2], schedule[at + 3]];
  }
}

/** The target of each row. */
export function targetsIn(schedule: Schedule): number[] {
  return Array.from(rowsOf(schedule), ([, target]) => target);
}

/**
 * The canonical form of these moves: equal rows are merged, empty rows and slots are removed, and the rest is sorted
 * by slot, group and target. Removing an empty slot is safe, because nothing changes in it.
 */
export function toSchedule(rows: Iterable<ScheduleRow>): Schedule {
  const moving = [...rows].filter(([, , , count]) => count > 0);
  moving.sort((a, b) => a[2] - b[2] || a[0] - b[0] || a[1] - b[1]);
  const flat: number[] = [];
  let slot = 0;
  let previous = -1;
  for (const [group, target, at, count] of moving) {
    if (at !== previous) slot++;
    previous = at;
    const last = flat.length - SCHEDULE_ROW;
    if (last >= 0 && flat[last] === group && flat[last + 1] === target && flat[last + 2] === slot) {
      flat[last + 3] += count;
    } else {
      flat.push(group, target, slot, count);
    }
  }
  return Int32Array.from(flat);
}
