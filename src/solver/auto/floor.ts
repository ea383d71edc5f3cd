/**
 * The phase `floor`. Allowing more must never cost more, so this solves each lesser request exactly as it would be
 * solved alone, unless a bound shows that its plan cannot win.
 */
import { DEFAULT_WORK_LIMIT } from '../../model/options.ts';
import type { LesserRequest, Problem, Schedule } from '../../model/problem.ts';
import { levelsOf } from '../levels.ts';
import { scoreOf } from '../objective.ts';
import { isOver, nextStep } from '../run-strategy.ts';
import { rowsOf, toSchedule } from '../schedule.ts';
import { isFeasible } from '../state/feasibility.ts';
import type { Strategy } from '../strategy.ts';
import type { Task } from '../task.ts';
import type { Context, StageEnd } from './context.ts';
import { selectAmongCases } from './selection/branch-and-bound.ts';
import { offer, type State } from './state.ts';
import { selectionWork } from './target.ts';
import { FINAL_RULES } from './tuning.ts';

/** The result of a request. Its moves name a group by its workload and its position there, which any request shares. */
interface Solved {
  readonly work: number;
  readonly moves: readonly (readonly [
    workload: number,
    group: number,
    target: string,
    slot: number,
    count: number,
  ])[];
}

/** Work units of a stage. They are charged in advance, so a run that is near its limit prepares no other problem. */
const SLICE = 100_000;
/** Enough for the steps of a report, whose lesser requests are mostly the steps before them. */
const MOST_REMEMBERED = 10;
/** By the digest of the request. A known result is charged like a new one, so it changes no byte of a plan. */
const remembered = new WeakMap<Strategy, Map<string, Solved>>();

/** Spares later requests a search at the default work limit, which was neither interrupted nor hit by a failure. */
export function remember(
  strategy: Strategy,
  digest: string,
  problem: Problem,
  best: Schedule,
  work: number,
): void {
  const known = [...(remembered.get(strategy) ?? []), [digest, solvedBy(problem, best, work)] as const];
  remembered.set(strategy, new Map(known.slice(-MOST_REMEMBERED)));
}

function solvedBy({ groupWorkload, groupStart, nodeNames }: Problem, best: Schedule, work: number): Solved {
  const moves = Array.from(rowsOf(best), ([group, target, slot, count]) => {
    const workload = groupWorkload[group];
    return [workload, group - groupStart[workload], nodeNames[target], slot, count] as const;
  });
  return { work, moves };
}

/** Pays for one slice of a lesser request's search, and offers its plan after the last. */
export async function* floorStage(context: Context, state: State): AsyncGenerator<number, StageEnd, void> {
  const { problem, strategy, engine } = context;
  const { lesser = [] } = problem;
  let { index, paid, run } = state.floor ?? { index: 0, paid: 0 };
  const [request, until] = [lesser[index], paid + SLICE];
  const end = { isLast: index + 1 === lesser.length };
  state.floor = { index: index + 1, paid: 0 };
  if (paid === 0 && !(yield* mayWin(context, state, request))) return end;
  yield SLICE;
  const digest = await request.digest();
  let solved = remembered.get(strategy)?.get(digest);
  while (!solved && !(run && (isOver(run, DEFAULT_WORK_LIMIT) || run.work >= until)))
    run = await nextStep(request.problem(), strategy, DEFAULT_WORK_LIMIT, engine, run, SLICE);
  if (!solved && run && isOver(run, DEFAULT_WORK_LIMIT)) {
    solved = solvedBy(request.problem(), run.best, run.work);
    if (run.engineFailed === undefined) remember(strategy, digest, request.problem(), run.best, run.work);
    else state.engineFailed ??= run.engineFailed;
  }
  if (!solved || solved.work > until) {
    state.floor = { index, paid: until, run };
    return { isLast: false };
  }
  const nodes = new Map(problem.nodeNames.map((name, node) => [name, node]));
  const rows = solved.moves.map(([workload, group, target, slot, count]) => {
    return [problem.groupStart[workload] + group, nodes.get(target) ?? -1, slot, count] as const;
  });
  // Of a large catalogue, the other problem may list nodes that this one does not.
  const schedule = toSchedule(rows.every(([, target]) => target >= 0) ? rows : []);
  if (isFeasible(problem, schedule)) yield* offer(problem, state, schedule);
  return end;
}

/** Asks this problem's master, which costs less than preparing the other problem. */
function* mayWin(
  { problem, model }: Context,
  state: State,
  { closed, staying }: LesserRequest,
): Task<boolean> {
  const { columns, columnOf } = model.fleet;
  const [value] = levelsOf(problem, scoreOf(problem, state.best));
  const nodes = new Float64Array(columns.length);
  const needed = staying.map((node) => columnOf[node]).filter((column) => column >= 0);
  for (const column of needed) nodes[column] = 1;
  const cut = { nodes, moves: 0, slots: 0, least: needed.length, isCapacity: false };
  const cuts = needed.length > 0 ? [...state.cuts, cut] : [...state.cuts];
  const work = FINAL_RULES.boundWork * selectionWork(problem);
  const { bound } = yield* selectAmongCases(model, { alpha: problem.alpha, closed }, cuts, value, work);
  return bound < value;
}
