/** `makeRoom` beside a drain, an evacuation or a repair. The forced goal is searched first, and the pods get the room that it leaves. */

import { forcesMoves, rentsReserve } from '../../model/options/goals.ts';
import { withoutRelaxable } from '../../model/options/relaxable.ts';
import { DEFAULT_WORK_LIMIT, type ResolvedOptions } from '../../model/options.ts';
import type { Problem, Schedule } from '../../model/problem.ts';
import type { Snapshot } from '../../model/snapshot.ts';
import { once } from '../../model/values/memoized.ts';
import { requestProblem } from '../auto/request-problem.ts';
import { decode, encode } from '../core/codec.ts';
import { namedMoves, scheduleIn } from '../core/named-moves.ts';
import { EMPTY_SCHEDULE } from '../core/schedule.ts';
import { NO_STATE, type Relaxed, type StepResult, type Strategy } from '../core/strategy.ts';
import { trivialBounds } from '../costs/levels.ts';
import { completed } from '../make-room/complete.ts';
import { makeRoom } from '../make-room/make-room.ts';
import {
  inSequence,
  type Searcher,
  type Searches,
  type Turn,
  turn,
  type Verdict,
} from '../objective/sequence.ts';
import { withRelaxation } from '../relaxation/candidates.ts';
import { relaxedProblem } from '../relaxation/relaxed-request.ts';
import type { RoomProblem } from '../room/layout.ts';
import { type SearchState, startState } from '../room/search-state.ts';
import { outcomeOf, wholeRuns } from '../run/run-strategy.ts';
import { strategyFor } from '../strategies.ts';
import { Fleet, withNodesRented } from './fleet.ts';

/** The most work units of the forced goal's search, and of the choice of nodes. The rest of the default limit is for the pods. */
const MOST_WORK = Math.ceil(DEFAULT_WORK_LIMIT / 3);

/** @param snapshot in canonical form @param problem that of `makeRoom`, whose new nodes the forced goal may use */
export function roomAfterForcedGoal(
  snapshot: Snapshot,
  resolved: ResolvedOptions,
  problem: RoomProblem,
): Strategy {
  return inSequence(makeRoom, () => stages(snapshot, resolved, problem));
}

/** The forced goal, the places, the choice of nodes (`fleet.ts`), and the places on those. */
function* stages(snapshot: Snapshot, resolved: ResolvedOptions, problem: RoomProblem): Searches {
  const choosesNodes = resolved.openable !== undefined && rentsReserve(resolved);
  const unproved = { bounds: trivialBounds(problem), proved: false, binding: [] };
  const { ordered, relaxed } = forcesMoves(resolved)
    ? yield* forcedGoalStage(snapshot, resolved, problem, unproved)
    : { ordered: EMPTY_SCHEDULE };
  const withRoom = (room: Uint8Array): Verdict => ({ ...unproved, best: ordered, relaxed, room });
  const start = (): Uint8Array => encode(startState(ordered));
  const { room } = yield* turn(
    { start, ...(choosesNodes && { workLimit: DEFAULT_WORK_LIMIT }), judge: ({ state }) => withRoom(state) },
    ({ found }) => ({ room: found.state }),
  );
  if (!choosesNodes) return;
  const fleet = once(() => new Fleet(snapshot, resolved, problem, room));
  const { chosen = [], copied } = yield* turn(
    { ...autoOn(once(() => fleet().repair())), judge: () => withRoom(room) },
    ({ found }) => fleet().resultOf(found.best),
  );
  const bestRoom = ({ state }: StepResult): Uint8Array =>
    fleet().best(
      [decode<SearchState>(state).best?.changes, copied].filter((each) => each !== undefined),
      chosen,
    );
  yield* turn(
    {
      problem: () => withNodesRented(problem, chosen),
      start,
      workLimit: DEFAULT_WORK_LIMIT,
      judge: (found) => withRoom(found.done ? bestRoom(found) : room),
    },
    () => ({}),
  );
}

function* forcedGoalStage(
  snapshot: Snapshot,
  { makeRoom: _, reserve: __, holdLocations: ___, ...rest }: ResolvedOptions,
  whole: RoomProblem,
  unproved: Omit<Verdict, 'best'>,
): Searches<{ ordered: Schedule; relaxed?: Relaxed | undefined }> {
  const marked = { ...rest, ...(whole.openable && { openable: whole.openable }) };
  const options = withoutRelaxable(marked);
  const problem = once(() =>
    withRelaxation(requestProblem(snapshot, options), snapshot, marked, requestProblem),
  );
  const judge = (run: StepResult): Verdict => {
    const { schedule } = completed(relaxedProblem(problem(), run.relaxed), options, outcomeOf(makeRoom, run));
    const best = scheduleIn(whole, namedMoves(problem(), schedule)) ?? EMPTY_SCHEDULE;
    return { ...unproved, best, relaxed: run.relaxed };
  };
  return yield* turn(
    {
      ...autoOn(problem),
      judge,
      describe: ({ found, run }) =>
        found.done || found.work >= MOST_WORK ? { room: encode(startState(run.best)) } : {},
    },
    ({ run }) => ({ ordered: run.best, relaxed: run.relaxed }),
  );
}

/** A search of the default strategy. */
function autoOn(problem: () => Problem): Turn {
  const searcher: Searcher = {
    start: () => NO_STATE,
    step: (searched, ...args) => wholeRuns(strategyFor('auto', searched)).step(searched, ...args),
  };
  return { searcher, problem, workLimit: DEFAULT_WORK_LIMIT, pause: () => MOST_WORK };
}
