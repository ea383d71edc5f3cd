import type { Problem, Schedule } from '../../model/problem.ts';
import { evaluate, type Score } from '../levels.ts';
import { rowsOf, type ScheduleRow, toSchedule } from '../schedule.ts';
import { type ScheduleState, scheduleStateOf } from '../state/schedule-state.ts';

/** Plans with a rising number of moves and a falling cost. The first has no moves. */
export interface SavingCurve {
  /** Moves in the order in which the plans take them up. */
  readonly rows: readonly ScheduleRow[];
  readonly points: readonly CurvePoint[];
}

export interface CurvePoint {
  readonly score: Score;
  /** The plan is the first so many rows. */
  readonly length: number;
}

/**
 * The saving curve of a plan: the cost that its parts reach with fewer moves.
 *
 * Moves are taken in bundles: all that leave a node, and the earlier ones that free capacity for them. Bundles are added
 * by saving per move, and one that breaks a rule waits for the others. Every point is a valid plan, but not the optimum
 * for its number of moves. The whole plan is always the last point.
 *
 * @param slots the most slots of any point
 */
export function savingCurve(problem: Problem, plan: Schedule, slots: number): SavingCurve {
  const draft = scheduleStateOf(problem, [], Math.max(1, Math.min(slots, evaluate(problem, plan).slots)));
  const curve = { rows: [] as ScheduleRow[], points: [{ score: draft.score(), length: 0 }] };
  const within = [...rowsOf(plan)].filter(([, , slot]) => slot <= slots);
  const done = new Set<ScheduleRow>();
  let waiting = bundlesOf(problem, within);
  for (let before = -1; waiting.length !== before; ) {
    before = waiting.length;
    waiting = waiting.filter((bundle) => !takeUp(draft, curve, bundle, done));
  }
  const whole = evaluate(problem, plan);
  if (waiting.length > 0 && whole.slots <= slots && billed(whole) < billed(lastOf(curve).score)) {
    const rest = within.filter((row) => !done.has(row));
    curve.rows.push(...rest);
    curve.points.push({ score: whole, length: curve.rows.length });
  }
  return curve;
}

/** The cheapest plan of the curve with at most so many moves. */
export function planWithin({ rows, points }: SavingCurve, moves: number): Schedule {
  const point = points.findLast(({ score }) => score.moves <= moves);
  return toSchedule(rows.slice(0, point?.length ?? 0));
}

/** The rows that leave one node, with their prerequisites. */
interface Bundle {
  readonly rows: readonly ScheduleRow[];
  /** Rows that make room on their targets in earlier slots. */
  readonly before: readonly ScheduleRow[];
}

function takeUp(
  draft: ScheduleState,
  curve: { rows: ScheduleRow[]; points: CurvePoint[] },
  { rows, before }: Bundle,
  done: Set<ScheduleRow>,
): boolean {
  for (const needed of [rows, [...before, ...rows]]) {
    const left = needed.filter((row) => !done.has(row));
    if (!moveAll(draft, left)) continue;
    for (const row of left) done.add(row);
    curve.rows.push(...left);
    const score = draft.score();
    if (billed(score) < billed(lastOf(curve).score)) curve.points.push({ score, length: curve.rows.length });
    return true;
  }
  return false;
}

function billed({ price, traffic = 0 }: Score): number {
  return price + traffic;
}

function lastOf({ points }: { points: readonly CurvePoint[] }): CurvePoint {
  return points[points.length - 1];
}

function moveAll(draft: ScheduleState, rows: readonly ScheduleRow[]): boolean {
  const mark = draft.mark();
  for (const [group, target, slot, count] of rows) {
    for (let i = 0; i < count; i++) {
      if (!draft.may(group, target, slot)) {
        draft.rollBack(mark);
        return false;
      }
      draft.move(group, target, slot, 1);
    }
  }
  return true;
}

/** One bundle per source node, the highest saving per move first. */
function bundlesOf(problem: Problem, plan: readonly ScheduleRow[]): Bundle[] {
  const leaving = new Map<number, ScheduleRow[]>();
  for (const row of plan) {
    const source = problem.groupNode[row[0]];
    const rows = leaving.get(source);
    if (rows) rows.push(row);
    else leaving.set(source, [row]);
  }
  const { hosted } = scheduleStateOf(problem, plan, Math.max(1, ...plan.map(([, , slot]) => slot)));
  const rate = (source: number, rows: readonly ScheduleRow[]) =>
    (hosted[source] === 0 ? problem.price[source] : 0) / rows.reduce((sum, [, , , count]) => sum + count, 0);
  return [...leaving]
    .map(([source, rows]) => ({ source, rows, rate: rate(source, rows), before: roomMakers(leaving, rows) }))
    .sort((a, b) => b.rate - a.rate || a.source - b.source);
}

function roomMakers(
  leaving: ReadonlyMap<number, ScheduleRow[]>,
  rows: readonly ScheduleRow[],
): ScheduleRow[] {
  const makers = new Set<ScheduleRow>();
  for (const [, target, slot] of rows)
    for (const maker of leaving.get(target) ?? []) if (maker[2] < slot) makers.add(maker);
  return [...makers].sort((a, b) => a[2] - b[2]);
}
