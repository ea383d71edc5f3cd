/** The option `from`: keeps the moves of an earlier plan that still hold, and repairs the rest. */

import { LIMITS } from '../../model/limits.ts';
import { CLEAR_GAIN_PPM, needsFullSearch } from '../../model/options/from.ts';
import { levelsWithinMargin, priceLevel } from '../../model/options/objective.ts';
import type { Bounds, Problem, Schedule } from '../../model/problem.ts';
import { hasLatencyLimits, withoutLatencyLimits } from '../../model/problem.ts';
import { type GroupMove, groupFinder, type IsFixed } from '../core/group-finder.ts';
import { rowsOf } from '../core/schedule.ts';
import { sum } from '../core/sum.ts';
import type { Task } from '../core/task.ts';
import { levelsOf, pinnedNodes } from '../costs/levels.ts';
import { billOf } from '../costs/money.ts';
import { endStateOf, spareNodes } from '../objective/end-state.ts';
import { claimsWithMargin } from '../objective/level-claims.ts';
import { rankOf, scoreOf } from '../objective/objective.ts';
import { isFeasible } from '../state/feasibility.ts';
import { ScheduleState } from '../state/schedule-state.ts';
import type { Context } from './context.ts';
import { schedule } from './pack.ts';
import { Annealing } from './packing/anneal.ts';
import { removeOverload } from './packing/node-search.ts';
import { changeNodes } from './packing/open-close.ts';
import type { Packing } from './packing/packing.ts';
import { replicasOf } from './packing/replicas.ts';
import { bestOf, offer, type State, withoutSurcharges } from './state.ts';
import { Adjustment } from './swaps/adjustment.ts';
import { smallnessOf } from './swaps/exchange-stage.ts';
import { Fleets } from './swaps/fleets.ts';
import { lacksMargin } from './swaps/reserve-repair.ts';
import { EXCHANGES, SHORT_SEARCH } from './tuning.ts';

/** An earlier plan no longer fits if a smaller share of its moves holds. */
const LEAST_HOLDING = 0.5;
/** A caller that accepts a gap this wide asks for the repair alone, as `apply` does during a run. */
const REPAIR_ONLY_PPM = 800_000;
/** In mean replicas. More of one resource does not make a node a worse fit. */
const MUCH_ROOM = 10;
/** Fewer moves alone are a poor reason to have another plan approved, so they count with this share of their price. */
const SAVED_MOVE_SHARE = 0.25;
/** Times that the reserve's room is gathered before it gets more, and the nodes that are then added one by one. */
const GATHERINGS = 2;
const MOST_ADDED = 4;
/**
 * Most attempts to trim a plan fail, so they are made at every second age, and before a full search. One may save
 * `beyond` more than the gap has grown.
 */
const TRIM = { every: 2, leastGrowth: 0.007, beyond: 0.003 };

/** Offers the repaired plan, if the earlier one still fits. */
export function* resume(problem: Problem, state: State): Task<void> {
  const { from, nodeNames } = problem;
  if (!from) return;
  const draft = replay(problem);
  yield 200 + problem.groups + problem.nodes + draft.asked + draft.changes;
  if (draft.moves < LEAST_HOLDING * from.moves.length) return;
  const replayed = draft.schedule();
  const adjustment = new Adjustment(problem, state, replayed, draft.last);
  const { packing } = adjustment;
  const [emptied, spare, pinned] = [new Set(from.emptied), new Set(from.spare), pinnedNodes(problem)];
  // A spare node serves the reserve best when it is empty, so the pods that have arrived there leave too.
  const refilled = packing.open.members.filter((n) => emptied.has(nodeNames[n]) || spare.has(nodeNames[n]));
  const stays = (node: number): boolean => pinned[node] === 1 || problem.kept[node] === 1;
  const closed = refilled.filter((node) => !stays(node));
  yield* changeNodes(packing, refilled.filter(stays), []);
  for (const node of closed) packing.setOpen(node, false);
  yield* fillGaps(
    packing,
    closed.flatMap((node) => packing.stayers[node]),
  );
  yield* changeNodes(packing, [], closed);
  yield* adjustment.relieve();
  for (const [node, name] of nodeNames.entries())
    if (spare.has(name) && problem.reserve?.spareable[node]) packing.setOpen(node, true);
  const annealing = new Annealing(packing, true);
  if (!(yield* removeOverload(packing, annealing, Number.POSITIVE_INFINITY))) return;
  // The earlier moves would empty nodes that must now stay. Only a run under way keeps them.
  if (lacksMargin(packing) && (from.gapPpm ?? 0) < REPAIR_ONLY_PPM) return;
  // A small node and a few swaps cost less than the spare nodes that the end state would add.
  function* secure(): Task<boolean> {
    const unused = [...problem.price.keys()]
      .filter((node) => problem.reserve?.spareable[node] && !packing.open.has(node))
      .sort((a, b) => problem.price[a] - problem.price[b] || a - b);
    if (yield* adjustment.secure(GATHERINGS)) return true;
    for (const node of unused.slice(0, MOST_ADDED)) {
      packing.setOpen(node, true);
      if (yield* adjustment.secure(1)) break;
    }
    return true;
  }
  yield* secure();
  if (adjustment.isUnchanged) yield* offer(problem, state, replayed);
  else yield* schedule(state, packing, annealing, secure);
}

/** The gap as a screen would show it, with commitments and kept nodes. The earlier plan's gap has that base too. */
export function statedGap(problem: Problem, found: Schedule, bounds: Bounds): number {
  const levels = levelsWithinMargin(claimsWithMargin(problem, scoreOf(problem, found), bounds));
  return Number(priceLevel(levels)?.gap);
}

/**
 * A gap that has not grown spares the full search. But the new snapshot may make a wide one easy to close.
 * @returns the work units of the short search for that case, or else 0
 */
export function shortSearchWork(problem: Problem, state: State): number {
  const { kept } = state;
  const { from, nodeNames } = problem;
  if (!kept || !from || (from.gapPpm ?? 0) >= REPAIR_ONLY_PPM) return 0;
  const gap = statedGap(problem, kept, state);
  if (gap <= SHORT_SEARCH.gap || needsFullSearch(from, gap)) return 0;
  // Once an emptied node must stay, another may be free to go. In a small cluster, only exchanges find that one.
  const emptied = new Set(from.emptied);
  const mustStay = pinnedNodes(problem).some(
    (isPinned, node) => (isPinned || problem.kept[node]) && emptied.has(nodeNames[node]),
  );
  return SHORT_SEARCH.work + (mustStay ? EXCHANGES.small.work * smallnessOf(problem) : 0);
}

/** Tries to win back what the gap of the repaired plan has grown by, through a change of a few nodes. */
export function* trim({ problem, model }: Context, state: State): Task<void> {
  const { kept, best } = state;
  const { from } = problem;
  if (!kept || !from?.gapPpm) return;
  const gap = statedGap(problem, kept, state);
  const growth = gap - from.gapPpm / 1e6;
  if (growth < TRIM.leastGrowth || ((from.age ?? 0) % TRIM.every > 0 && !needsFullSearch(from, gap))) return;
  const score = scoreOf(problem, kept);
  const value = levelsOf(problem, score)[0] - score.price + billOf(problem, score.price);
  const adjustment = new Adjustment(problem, state, kept, score.slots);
  const { packing } = adjustment;
  for (const node of spareNodes(problem, kept) ?? []) packing.setOpen(node, true);
  const [fleets, present] = [new Fleets(packing, model), [...packing.open.members]];
  const fleet = fleets.roomiestNear(present, (growth / 2) * value, (growth + TRIM.beyond) * value);
  yield 200 + problem.groups + problem.nodes + fleets.takeWork();
  if (!fleet) return;
  const closed = present.filter((node) => !fleet.includes(node));
  const opened = fleet.filter((node) => !packing.open.has(node));
  const secure = (): Task<boolean> => adjustment.secure(GATHERINGS);
  if ((yield* changeNodes(packing, opened, closed)).length > 0) return;
  if ((yield* adjustment.relieve()) && (yield* secure()))
    yield* schedule(state, packing, new Annealing(packing, true), secure);
  if (state.best !== best) state.kept = state.best;
}

/** Moves each replica to the node that it fills best, which leaves the reserve's room alone. */
function* fillGaps(packing: Packing, displaced: number[]): Task<void> {
  const { replicas, free, problem } = packing;
  const { weight, amounts, moved, size } = replicas;
  for (const replica of displaced.sort((a, b) => size[b] - size[a])) {
    const roomLeft = (node: number): number => {
      let room = 0;
      for (let k = 0; k < weight.length; k++) {
        const left = free[node * weight.length + k] - amounts[moved[replica] + k];
        if (left < 0) return -1;
        if (k < problem.requested && amounts[moved[replica] + k] > 0)
          room += Math.min(MUCH_ROOM, left * weight[k]);
      }
      return room;
    };
    const fitting = packing.targets
      .of(replicas.group[replica])
      .map((node) => ({ node, room: roomLeft(node) }));
    fitting
      .filter(({ room }) => room >= 0)
      .sort((a, b) => a.room - b.room)
      .some(({ node }) => packing.tryMove(replica, node));
    yield fitting.length / 10 + packing.takeWork();
  }
}

/** The earlier moves that every rule allows, each in its own slot. */
function replay(problem: Problem): ScheduleState {
  if (problem.latencyIn === 'end' && hasLatencyLimits(problem)) {
    const whole = replay(withoutLatencyLimits(problem));
    if (isFeasible(problem, whole.schedule())) return whole;
  }
  const draft = new ScheduleState(problem, Math.min(problem.maxSlots, LIMITS.slots));
  for (const moves of earlierSlots(problem)) {
    const slot = draft.last + 1;
    let waiting = slot <= draft.slots ? moves : [];
    // A move may let an earlier one in, and latency limits allow some only together.
    for (let before = Number.POSITIVE_INFINITY; waiting.length > 0 && waiting.length < before;) {
      before = waiting.length;
      waiting = waiting.filter(([group, target]) => {
        if (!draft.may(group, target, slot)) return true;
        draft.move(group, target, slot, 1);
        return false;
      });
    }
    const { ties } = replicasOf(problem);
    const tied = waiting.filter(([group]) => ties.of(problem.groupWorkload[group]).length > 0);
    const components = Map.groupBy(tied, ([group]) =>
      Math.min(...ties.componentOf(problem.groupWorkload[group])),
    );
    for (const together of components.values()) draft.moveTogether(together, slot);
    draft.settle();
  }
  return draft;
}

/** The earlier moves whose replica and target still exist, by slot. */
function earlierSlots(problem: Problem): GroupMove[][] {
  const find = groupFinder(problem);
  const slots = Map.groupBy(problem.from?.moves ?? [], ({ slot }) => slot).values();
  return Array.from(slots, (moves) => moves.map(find).filter((move) => move !== undefined));
}

/** The plan to return: the repaired earlier one, unless the best is clearly better. */
export function chosenPlan(problem: Problem, state: State): Schedule {
  const { kept, shortSearch } = state;
  const best = bestOf(problem, state);
  if (!kept) return best;
  const [found, repaired] = [best, kept].map((one) => rankOf(problem, endStateOf(problem, one)));
  const [value, before] = [found, repaired].map((score) => levelsOf(problem, score)[0]);
  const saved = problem.alpha * (repaired.moves + repaired.slots - found.moves - found.slots);
  const gain = before - value - (1 - SAVED_MOVE_SHARE) * Math.max(0, saved);
  const leastPpm = shortSearch ? SHORT_SEARCH.gainPpm : CLEAR_GAIN_PPM;
  return gain * 1e6 > withoutSurcharges(problem, before) * leastPpm ? best : kept;
}

/** A test for the moves of the earlier plan. Undefined unless the schedule has most of them. */
export function earlierMovesIn(problem: Problem, found: Schedule): IsFixed | undefined {
  if (!problem.from) return undefined;
  const earlier = new Set(earlierSlots(problem).flat().map(String));
  const isEarlier: IsFixed = (group, target) => earlier.has(`${group},${target}`);
  const kept = [...rowsOf(found)].map(([group, target, , count]) => (isEarlier(group, target) ? count : 0));
  return sum(kept) >= LEAST_HOLDING * problem.from.moves.length ? isEarlier : undefined;
}
