import { mayArrive, type Problem, type Schedule } from '../../model/problem.ts';
import { unlessTooLarge } from '../ilp/attempt.ts';
import { slotModel } from '../ilp/model.ts';
import { phasesOf } from '../ilp/phases.ts';
import { limitsOf, workOf } from '../ilp/work.ts';
import { evaluate } from '../levels.ts';
import { carryOut, initialProgress } from '../progress.ts';
import { Rng } from '../rng.ts';
import { rowsOf, type ScheduleRow, toSchedule } from '../schedule.ts';
import type { Context, StageEnd } from './context.ts';
import { offer, type State } from './state.ts';

const NODES_IN_USE = 3;
const MOST_NON_ZEROS = 12_000;
const CALLBACKS = 25;
const EXPECTED_WORK = 150_000;

/**
 * Large-neighbourhood search: HiGHS rearranges what ends on a few nodes, with one empty node to use, and may drop or
 * reorder the other moves. Unlike the annealing, it finds moves that are allowed only together.
 */
export async function* neighbourhoodStage(
  { problem, engine }: Context,
  state: State,
): AsyncGenerator<number, StageEnd, void> {
  yield EXPECTED_WORK;
  const random = new Rng(state.random);
  const routes = routesAmongNodes(problem, state.best, random);
  state.random = random.state;
  const slots = Math.min(problem.maxSlots, Math.max(2, evaluate(problem, state.best).slots));
  const question = { phase: phasesOf(problem)[0], kept: [], nonZeros: MOST_NON_ZEROS };
  const model = unlessTooLarge(() => slotModel(problem, question, slots, [state.best, routes]));
  const start = model?.point(state.best);
  if (!model || !start) return { isLast: true };
  const mip = { ...model.mip, start };
  // A fresh instance, so that the result cannot depend on what was solved before.
  engine.reset();
  const result = await engine.solve(mip, { ...limitsOf(mip, 0), callbacks: CALLBACKS });
  if (result.status === 'failed') state.engineFailed ??= result.message ?? result.status;
  const found = result.values && model.schedule(result.values);
  if (found && model.point(found)) offer(problem, state, found);
  return { isLast: result.status === 'failed', work: Math.max(0, workOf(mip, result) - EXPECTED_WORK) };
}

/** A row from every group that starts or ends on some random nodes to each of them. */
function routesAmongNodes(problem: Problem, best: Schedule, random: Rng): Schedule {
  const end = initialProgress(problem);
  carryOut(problem, end, rowsOf(best));
  const draw = (count: number, isInUse: boolean): number[] => {
    const nodes = [...end.hosted.keys()].filter(
      (node) => end.hosted[node] > 0 === isInUse && !problem.closed[node],
    );
    return Array.from({ length: count }, () => nodes.splice(random.below(nodes.length), 1)).flat();
  };
  const nodes = [...draw(NODES_IN_USE, true), ...draw(1, false)];
  const groups = new Set(
    [...problem.groupNode.keys()].filter((group) => nodes.includes(problem.groupNode[group])),
  );
  for (const [group, target] of rowsOf(best)) if (nodes.includes(target)) groups.add(group);
  return toSchedule(
    [...groups].flatMap((group) =>
      nodes.filter((node) => mayArrive(problem, group, node)).map((node): ScheduleRow => [group, node, 1, 1]),
    ),
  );
}
