/**
 * Helps the default strategy under topology hints. Its search ignores them, and `cutToHints` then gives up emptied
 * nodes. If that happens, the search starts again with a minimum of nodes for each zone, so that zones shrink evenly.
 */
import { DEFAULT_WORK_LIMIT } from '../../model/options.ts';
import type { Floor } from '../../model/problem/forms.ts';
import type { Problem, Schedule } from '../../model/problem.ts';
import type { Strategy } from '../core/strategy.ts';
import { better } from '../costs/levels.ts';
import { endStateOf } from '../objective/end-state.ts';
import { rankOf } from '../objective/objective.ts';
import { type Findings, inSequence, type Searches, type Turn, turn } from '../objective/sequence.ts';
import {
  cutToHints,
  evenMinimums,
  type HintedProblem,
  isHinted,
  keepsHints,
} from '../objective/topology-hints.ts';
import { billedEnd, trafficNodes } from '../objective/traffic-nodes.ts';
import { isWithinGap } from '../objective/within-gap.ts';
import { pipeline } from './pipeline.ts';

const MOST_RESTARTS = 3;

export const withZoneMinimums: Strategy = inSequence(pipeline, searches, billedEnd);

function* searches(problem: Problem, workLimit: number, isClosing: boolean): Searches {
  if (!isHinted(problem)) throw new Error('Zone minimums need topology hints');
  if (isClosing) {
    // What an earlier search has learned may hold only under its minimums.
    const start: Turn['start'] = ({ best, bounds }) =>
      pipeline.close?.(problem, pipeline.start(problem), best, bounds);
    yield* turn({ ...searchWith(problem), start }, () => ({}));
    return;
  }
  const needsNodes = (schedule: Schedule): boolean => trafficNodes(problem, schedule).length > 0;
  let minimums: number[] | undefined;
  let bestMinimums: number[] | undefined;
  for (let restarts = 0; restarts === 0 || minimums; restarts++) {
    const search = { ...searchWith(problem, minimums, restarts === 0), workLimit: DEFAULT_WORK_LIMIT };
    const { isOver, isBest, next } = yield* turn(search, ({ found, run, wins }) => {
      // A plan with too many types only suggests those of the next search (`run/type-limit.ts`).
      if (found.mix || run.proved || (isWithinGap(problem, run.best, run) && !needsNodes(run.best)))
        return { isOver: true };
      const mayGain = restarts < MOST_RESTARTS && mayBeat(problem, found.best, run.best);
      return { isBest: wins, next: mayGain ? evenMinimums(problem, found.best, minimums) : undefined };
    });
    if (isOver) return;
    if (isBest) bestMinimums = minimums;
    minimums = next;
  }
  // The last search uses up a work limit that the user has set.
  if (workLimit !== DEFAULT_WORK_LIMIT) yield* turn(searchWith(problem, bestMinimums), () => ({}));
}

/** @param minimums nodes by zone. Undefined for a free search. */
function searchWith(problem: HintedProblem, minimums?: readonly number[], isFirst = false): Turn {
  const isKept = (schedule: Schedule): boolean =>
    keepsHints(problem, schedule) && trafficNodes(problem, schedule).length === 0;
  return {
    problem: (kept) => (minimums ? withMinimums(problem, minimums, kept) : problem),
    admit(found, kept) {
      const isWhole = isFirst
        ? !found.done || found.mix || isKept(found.best)
        : !minimums && found.proved && isKept(found.best);
      if (isWhole) return found;
      const mayWin = isFirst || mayBeat(problem, found.best, kept.best);
      const best = mayWin ? cutToHints(problem, found.best) : kept.best;
      return minimums
        ? { best, binding: kept.binding }
        : { best, bounds: kept.bounds.with(0, found.bounds[0]) };
    },
  };
}

/** Whether a schedule, before any node stays for traffic, is better than a finished one. */
function mayBeat(problem: Problem, found: Schedule, best: Schedule): boolean {
  return better(
    problem,
    rankOf(problem, endStateOf(problem, found)),
    rankOf(problem, billedEnd(problem, best)),
  );
}

function withMinimums(problem: HintedProblem, minimums: readonly number[], of: Findings): Problem {
  const { zoneOfNode } = problem.routing;
  const floors = minimums.map((least, zone): Floor => {
    const nodes = [...zoneOfNode.keys()].filter((node) => zoneOfNode[node] === zone);
    return { rule: 'replica-load', nodes, least };
  });
  return {
    ...problem,
    floors: [...problem.floors, ...floors.filter(({ least }) => least > 0)],
    gap: problem.gap && { of, ...problem.gap },
    restricted: undefined,
  };
}
