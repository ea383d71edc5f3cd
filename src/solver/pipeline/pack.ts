import type { Problem } from '../../model/problem.ts';
import { evaluate, type Score } from '../levels.ts';
import { Annealing } from '../packing/anneal.ts';
import { countsOf, improveNodes, keepHome, removeOverload } from '../packing/node-search.ts';
import { changeNodes } from '../packing/open-close.ts';
import { orderMoves } from '../packing/order.ts';
import { Packing, type PackingOptions } from '../packing/packing.ts';
import { carryOut, initialProgress, priceOf } from '../progress.ts';
import { scoreOf, spareNodes } from '../reserve/acceptance.ts';
import { Holdback } from '../reserve/holdback.ts';
import { hasReserve } from '../reserve/scenarios.ts';
import { Rng } from '../rng.ts';
import { EMPTY_SCHEDULE, rowsOf } from '../schedule.ts';
import { selectAmongCases } from '../selection/branch-and-bound.ts';
import { locationGuesses, zoneGuesses } from '../selection/guesses.ts';
import { activity, type Inequality } from '../selection/inequality.ts';
import type { Context, StageEnd } from './context.ts';
import { offer, type State } from './state.ts';
import type { Task } from './task.ts';

/** Groups up to which an attempt is so cheap that many different ones pay. */
const SMALL = 400;
const MOST_EFFORT = 1500;
/** Exchanges of one annealing run at most, plus a few per replica. This bounds what a resumed step has to repeat. */
const MOST_EXCHANGES = 1_200_000;
const SMALLEST_MARGIN = 0.0004;
const LARGEST_MARGIN = 0.3;
const MOST_FAILURES = 12;
/** Times that moves without a slot are taken out and the rest packed again. */
const ORDERING_ROUNDS = 6;
/** An improvement below this share does not count as progress. */
const PROGRESS = 0.0003;

/** One attempt: chooses nodes and packs into them, or improves the incumbent's nodes; then orders the moves. */
export function* packStage(context: Context, state: State): Task<StageEnd> {
  const { problem } = context;
  const { attempts } = state;
  const random = new Rng(state.random);
  const alpha = guidingAlpha(problem);
  const before = weigh(scoreOf(problem, state.best), alpha);
  const target = attempts.isWarm ? undefined : yield* chooseTarget(context, state, alpha);
  yield 200 + problem.groups + problem.nodes;
  const slots = target?.at(-1) ?? evaluate(problem, state.best).slots;
  const options = { alpha, ...freedomFor(problem, state, random, slots) };
  // Starting over varies a small problem's plans; a large one needs the annealing of earlier stages.
  const start =
    target && (problem.groups <= SMALL ? random.below(2) === 0 : attempts.idle % 4 === 3)
      ? EMPTY_SCHEDULE
      : state.best;
  const packing = new Packing(problem, context.replicas, random, options, start);
  const cutoff = packing.value + before - weigh(evaluate(problem, start), alpha);
  if (target) yield* moveTo(context, state, packing, target);
  else for (const node of spareNodes(problem, start) ?? []) packing.setOpen(node, true);
  const isPacked = yield* fill(context, state, packing, { isWarm: !target, cutoff, slotCost: alpha * slots });
  if (!isPacked && options.evictions === 'direct') attempts.isTight = true;
  const gain = before - weigh(scoreOf(problem, state.best), alpha);
  learn(
    state,
    target,
    isPacked,
    gain > PROGRESS * (problem.surcharge > 0 ? before % problem.surcharge : before),
  );
  state.random = random.state;
  return { isLast: false };
}

/**
 * Packs the open nodes, improves on them, and offers the plan if its value is below the cutoff.
 * @returns whether the nodes were enough
 */
function* fill(
  { problem, model }: Context,
  state: State,
  packing: Packing,
  { isWarm, cutoff, slotCost }: { isWarm: boolean; cutoff: number; slotCost: number },
): Task<boolean> {
  const annealing = new Annealing(packing);
  const exchanges = Math.min(
    MOST_EXCHANGES + 12 * problem.movableReplicas,
    state.attempts.effort * problem.movableReplicas,
  );
  const holdback = hasReserve(problem) ? new Holdback(problem, packing) : undefined;
  function* secure(): Task<boolean> {
    return !holdback || (yield* holdback.secure(annealing, cutoff + slotCost));
  }
  if (holdback) yield* holdback.estimate(isWarm);
  if (!isWarm || packing.random.below(2) === 0) yield* annealing.anneal(exchanges);
  const isRelieved = yield* annealing.relieve(exchanges / 2);
  const chosen = packing.open.members.length;
  const isValid = (yield* removeOverload(packing, annealing, cutoff)) && (yield* secure());
  const isPacked = isRelieved && packing.open.members.length === chosen;
  if (!isValid) return isPacked;
  const cuts = [...model.fixedCuts, ...state.cuts];
  yield* improveNodes(packing, annealing, model.fleet, cuts, exchanges / (isWarm ? 4 : 20), model.lossCases);
  yield* annealing.polish(exchanges / 4);
  if (packing.value <= cutoff + slotCost && (yield* secure()))
    yield* schedule(state, packing, annealing, secure);
  return isPacked;
}

/** Where moves cost nothing they still break ties: all of them together weigh less than a small share of one node. */
function guidingAlpha({ alpha, bill, nodes, movableReplicas }: Problem): number {
  return alpha || (bill.reduce((sum, price) => sum + price, 1) / nodes / movableReplicas) * 0.02;
}

function weigh({ price, preferences, communication, moves, slots }: Score, alpha: number): number {
  return price + preferences + communication + alpha * (moves + slots);
}

/**
 * How freely replicas may be evicted. In a large cluster the cautious way always leaves enough choice. In a small one a
 * slot more or less shows in the objective, and a whole node may hang on one tight packing, so attempts vary.
 */
function freedomFor(
  problem: Problem,
  { attempts }: State,
  random: Rng,
  slots: number,
): Omit<PackingOptions, 'alpha'> {
  const within = (more: number): number => Math.min(problem.maxSlots, Math.max(2, slots + more));
  if (problem.maxSlots === 1) return { evictions: 'none', slots: 1, heat: 1 };
  if (problem.groups > SMALL)
    return {
      evictions: (attempts.isTight ? attempts.idle % 3 < 2 : attempts.idle % 3 === 2) ? 'chained' : 'direct',
      slots: within(1),
      heat: 1,
    };
  const draw = attempts.isTight ? random.below(24) : attempts.idle === 0 ? 1 : random.below(8);
  if (draw === 0) return { evictions: 'none', slots: within(0), heat: 1 };
  if (draw < 3) return { evictions: 'direct', slots: within(random.below(2)), heat: draw };
  return { evictions: 'chained', slots: within(random.below(5)), heat: 1 + random.below(4) };
}

/** Work units for one choice of nodes. With few replicas on each node the choice says little, and gets little. */
export function selectionWork({ movableReplicas, groupNode }: Problem): number {
  return movableReplicas > 4 * new Set(groupNode).size ? 60_000 : Math.min(60_000, 100 * movableReplicas);
}

/** The cheapest choice of nodes that has the margin to spare and could beat the incumbent. */
function* chooseTarget({ problem, model }: Context, state: State, alpha: number): Task<number[] | undefined> {
  const { attempts } = state;
  const { hosted: atStart } = initialProgress(problem);
  const start = [...countsOf(model.fleet, (node) => atStart[node] > 0 || problem.price[node] === 0), 0, 0];
  const end = initialProgress(problem);
  carryOut(problem, end, rowsOf(state.best));
  for (const node of spareNodes(problem, state.best) ?? []) end.hosted[node] = 1;
  const cutoff = priceOf(problem, end.hosted) + alpha * (end.moves + evaluate(problem, state.best).slots);
  const least = model.fleet.columns.map((column) => column.least);
  for (const c of attempts.held) least[c] = 1;
  // What is tight at the start, such as a full pool of GPUs, evidently needs no more slack than it has.
  const margin = (cut: Inequality): number =>
    cut.isCapacity ? Math.max(0, Math.min(attempts.margin * cut.least, activity(cut, start) - cut.least)) : 0;
  const isLarge = problem.groups > SMALL;
  // A small cluster learns more from the nodes that replicas could not leave.
  const keepsLocations = isLarge && state.stages % 2 === 0;
  let guesses = [
    ...(keepsLocations ? locationGuesses(model.fleet, state.best) : []),
    ...((isLarge ? attempts.idle % 4 < 3 : state.stages % 3 < 2) ? zoneGuesses(model.fleet, isLarge) : []),
  ];
  for (;;) {
    const cuts = [...attempts.failures, ...guesses];
    const { point, isComplete } = yield* selectAmongCases(
      model,
      { alpha, restrictions: { least, margin, cuts } },
      state.cuts,
      cutoff,
      selectionWork(problem) * Math.min(4, 1 + attempts.idle),
    );
    if (point || !isComplete) return point;
    if (guesses.length > 0) guesses = [];
    else if (attempts.margin === 0) break;
    else attempts.margin = narrower(attempts.margin);
  }
  attempts.failures = [];
  attempts.held = [];
  return undefined;
}

function* moveTo({ model }: Context, { attempts }: State, packing: Packing, target: number[]): Task<void> {
  const { columns, columnOf } = model.fleet;
  const opened = columns
    .flatMap(({ nodes }, c) => nodes.slice(0, target[c]))
    .filter((node) => !packing.open.has(node));
  const closed = columns
    .flatMap(({ nodes }, c) => nodes.slice(target[c]))
    .filter((node) => packing.open.has(node));
  const held = yield* changeNodes(packing, opened, closed);
  attempts.held = [...attempts.held, ...held.map((node) => columnOf[node])];
}

function* schedule(
  state: State,
  packing: Packing,
  annealing: Annealing,
  secure: () => Task<boolean>,
): Task<void> {
  for (let round = 0; round < ORDERING_ROUNDS; round++) {
    const { schedule: ordered, stuck } = yield* orderMoves(packing);
    offer(packing.problem, state, ordered);
    if (stuck.length === 0) return;
    // The others usually wait for the room that a stuck eviction would make.
    const evictions = stuck.filter((replica) => packing.hosted[packing.replicas.home[replica]] > 0);
    const undone = evictions.length > 0 ? evictions : stuck;
    for (const replica of undone) packing.frozen[replica] = 1;
    yield* keepHome(packing, undone);
    yield* annealing.relieve(Math.min(MOST_EXCHANGES / 4, 2000 * undone.length));
    if (!(yield* removeOverload(packing, annealing, Number.POSITIVE_INFINITY)) || !(yield* secure())) return;
  }
}

function narrower(margin: number): number {
  return margin < SMALLEST_MARGIN ? 0 : margin * 0.4;
}

/** Success asks for less slack; failure for more, and for other nodes. The effort grows either way. */
function learn(
  { attempts }: State,
  target: number[] | undefined,
  isPacked: boolean,
  isProgress: boolean,
): void {
  attempts.idle = isProgress ? 0 : attempts.idle + 1;
  attempts.effort = Math.min(MOST_EFFORT, Math.ceil(attempts.effort * (attempts.effort < 150 ? 2 : 1.2)));
  attempts.isWarm = target ? attempts.idle % 3 === 1 : !attempts.isWarm && isProgress;
  if (!target) return;
  if (isPacked) attempts.margin = narrower(attempts.margin);
  else attempts.margin = Math.min(LARGEST_MARGIN, 1.7 * attempts.margin + 2 * SMALLEST_MARGIN);
  if (isProgress) return;
  const nodes = Float64Array.from(target.slice(0, -2), (count) => Number(count === 0));
  attempts.failures = [
    ...attempts.failures,
    { nodes, moves: 0, slots: 0, least: 1, isCapacity: false },
  ].slice(-MOST_FAILURES);
}
