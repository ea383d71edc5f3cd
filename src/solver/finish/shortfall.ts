/** Warns where a search ended far from its bound, so that its plan is not taken for all there is to save. */
import type { ResolvedOptions } from '../../model/options.ts';
import type { Warning } from '../../model/plan.ts';
import { mayArrive, type Problem, type Schedule, statesForcedGoal } from '../../model/problem.ts';
import { rowsOf } from '../core/schedule.ts';
import type { ProgramResult } from '../core/strategy.ts';
import { levelsOf } from '../costs/levels.ts';
import { applyRows, initialProgress } from '../costs/progress.ts';
import { supports } from '../exact/exact.ts';
import { hasFinalRules, scoreOf } from '../objective/objective.ts';
import type { Ended } from '../run/run-strategy.ts';

/** From this gap on, a plan without moves must not be read as "nothing to save". */
const LARGE_GAP = 0.05;

/** Why each strategy that minimizes the price can end without a proof while it has work left. */
const ENDINGS: Partial<Record<string, (problem: Problem) => string>> = {
  heuristic: () => 'it empties one node after another, and never revises a move',
  search: () => 'its local search found no further gain',
  ilp: ({ routing, unopened }) => {
    if (unopened) return 'its integer program also counts the domains of pools that a plan need not open';
    return routing
      ? 'its integer program leaves out local routing'
      : 'its integer program is too large to solve';
  },
  exact: (problem) =>
    supports(problem)
      ? 'it could not order the moves of a cheaper placement'
      : 'the request is too large for it, or has costs or rules that it does not model',
};

export function shortfallWarnings(
  problem: Problem,
  { makeRoom, keepRoom }: ResolvedOptions,
  outcome: Ended,
): Warning[] {
  const { strategy, schedule, bounds, marginBound = 0, proved, stoppedBy } = outcome;
  if (outcome.binding.includes('reserve')) return [reserveCutWarning(outcome)];
  const ending = ENDINGS[strategy];
  if (proved || problem.rebalance || !(ending || (strategy === 'auto' && schedule.length === 0))) return [];
  const [value] = levelsOf(problem, scoreOf(problem, schedule));
  const gap = (value - Math.max(bounds[0], marginBound)) / value;
  if (!ending)
    return gap >= LARGE_GAP && !statesForcedGoal(problem) && !makeRoom && !keepRoom
      ? [noPlanWarning(problem, gap)]
      : [];
  if (!(gap > 0) || stoppedBy === 'stopped' || outcome.engineFailed !== undefined) return [];
  const unused =
    strategy === 'heuristic' && stoppedBy !== 'work-limit' && cheaperEmptyNode(problem, schedule);
  if (unused) {
    const message = `The strategy heuristic moves no replica to an empty node, so it left the cheaper node ${unused} unused. The default strategy, auto, may find a better plan.`;
    return [{ code: 'stopped-short', subject: 'strategy', cause: 'unused-empty-node', message }];
  }
  const why =
    stoppedBy === 'work-limit'
      ? 'it reached the work limit'
      : hasFinalRules(problem) && outcome.program !== 'too-large'
        ? `${outcome.program ? 'its integer program' : 'it'} searches without the reserve, and then drops the moves that break it`
        : ending(problem);
  const message = `The strategy ${strategy} stopped without a proof: ${why}. The default strategy, auto, may find a better plan.`;
  return [{ code: 'stopped-short', subject: 'strategy', message }];
}

/** The cheapest node that was empty from the start, and could take a replica from a more expensive node that the plan keeps. */
function cheaperEmptyNode(problem: Problem, schedule: Schedule): string | undefined {
  const { price, groupNode, groupMovable, groupWorkload, demand, capacity, use, resources } = problem;
  const progress = initialProgress(problem);
  const empty = [...price.keys()].filter((node) => progress.hosted[node] === 0);
  applyRows(problem, progress, rowsOf(schedule));
  const pinned = new Set(groupNode.filter((_, group) => !groupMovable[group]));
  const staying = [...groupNode.keys()].filter(
    (group) => progress.left[group] > 0 && !pinned.has(groupNode[group]),
  );
  const kinds = [...Array(resources).keys()];
  const takes = (node: number, group: number): boolean =>
    price[node] < price[groupNode[group]] &&
    mayArrive(problem, group, node) &&
    kinds.every(
      (k) =>
        demand[groupWorkload[group] * resources + k] <=
        capacity[node * resources + k] - use[node * resources + k],
    );
  const found = empty
    .sort((a, b) => price[a] - price[b])
    .find((node) => staying.some((group) => takes(node, group)));
  return found === undefined ? undefined : problem.nodeNames[found];
}

const PROGRAM_RESULTS: Record<ProgramResult, string> = {
  improved: 'The integer program improved that start',
  proved: 'The integer program proved that start optimal',
  'not-needed': 'That start was proved optimal before the integer program ran',
  'too-large': 'The integer program was too large to solve, so the plan is that start',
  'no-gain': 'The integer program neither improved nor proved that start',
};

/** Credits the plan of `ilp` to the search that found it. */
export function programNotes({ program }: Ended): Warning[] {
  if (!program) return [];
  const message = `The strategy ilp starts from the heuristic or a short run of auto. ${PROGRAM_RESULTS[program]}.`;
  return [{ code: 'conversion', subject: 'strategy', cause: `ilp-${program}`, message }];
}

function reserveCutWarning({ strategy, schedule }: Ended): Warning {
  const kept = schedule.length > 0 ? 'keeps the moves that gain most within it' : 'has no moves';
  const message = `The placement that ${strategy} found would break the reserve, so this plan ${kept}. A smaller reserve or another node allows more.`;
  return { code: 'stopped-short', subject: 'reserve', cause: 'reserve-cut', message };
}

function noPlanWarning({ reserve }: Problem, gap: number): Warning {
  const caveat = reserve
    ? '. That includes plans whose reserve holds only in a favourable order of pods'
    : '';
  const message = `The search found no move that pays, but could not rule out a plan that is up to ${Math.round(100 * gap)}% cheaper${caveat}. A higher work limit searches longer`;
  return { code: 'no-plan-found', subject: 'workLimit', message };
}
