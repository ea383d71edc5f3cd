/**
 * The phase `swap`: an iterated local search under the reserve. It changes the fleet, removes overload, and then mends
 * the failing scenarios by swaps, where `pack` would answer them with more room.
 */
import type { Problem } from '../../../model/problem.ts';
import { spareNodes } from '../../end-state.ts';
import { evaluate, levelsOf } from '../../levels.ts';
import { scoreOf } from '../../objective.ts';
import { hasReserve, type ReservedProblem } from '../../reserve/scenarios.ts';
import { Rng } from '../../rng.ts';
import { Meter, type Task } from '../../task.ts';
import type { Context, StageEnd } from '../context.ts';
import { pick } from '../packing/index-set.ts';
import { changeNodes, openKept } from '../packing/open-close.ts';
import { orderMoves } from '../packing/order.ts';
import { Packing } from '../packing/packing.ts';
import { sum } from '../selection/node-classes.ts';
import { guidingAlpha, offer, type State } from '../state.ts';
import { LOSSES, SWAPS } from '../tuning.ts';
import { Fleets, type NodeSet } from './fleets.ts';
import { Mending, PROMISING_MOVE_COST } from './mending.ts';
import { Swaps } from './swaps.ts';

/** Temperatures, as shares of the mean price of a node. */
const HEAT = { far: 0.01, near: 0.05, acceptance: 0.05 };
/**
 * In mean nodes: what a fleet must promise to save in order to be tried for certain. One that promises nothing is tried
 * with the least chance. A promise counts this share of the evictions as needless.
 */
const PROMISE = { certain: 0.2, leastChance: 0.1, evictions: 0.3 };

/** The most work units of the phase at the default limit. */
export function swapWork(problem: Problem): number {
  if (!hasReserve(problem)) return 0;
  const replicas = problem.movableReplicas;
  const nodes = new Set(problem.groupNode.filter((node) => !problem.isSide?.[node])).size;
  const fading = Math.min(1, (SWAPS.fadesTo - nodes) / (SWAPS.fadesTo - SWAPS.fadesFrom));
  return (
    Math.max(0, fading) * Math.min(SWAPS.most, SWAPS.perChoice * replicas * Math.max(replicas, problem.nodes))
  );
}

export function* swapStage(context: Context, state: State): Task<StageEnd> {
  const { problem } = context;
  if (!hasReserve(problem)) return { isLast: true };
  yield 200 + problem.groups + problem.nodes;
  const search = new SwapSearch(context, problem, state);
  const meter = new Meter();
  do yield* meter.run(search.iterate());
  while (meter.spent < swapWork(problem) / SWAPS.stages);
  search.save();
  return { isLast: false };
}

class SwapSearch {
  readonly #state: State;
  readonly #packing: Packing;
  readonly #fleets: Fleets;
  readonly #swaps: Swaps;
  readonly #mending: Mending;
  readonly #failures: Map<number, number>;
  #losses: number;
  /** The value of the packing of the best plan. */
  #best: number;
  /** The bound, as the value of a packing. */
  readonly #least: number;

  constructor({ replicas, model }: Context, problem: ReservedProblem, state: State) {
    const slots = Math.min(problem.maxSlots, Math.max(4, evaluate(problem, state.best).slots + 2));
    const options = { alpha: guidingAlpha(problem), evictions: 'chained', slots, heat: 1 } as const;
    const packing = new Packing(problem, replicas, new Rng(state.random), options, state.best);
    for (const node of spareNodes(problem, state.best) ?? []) packing.setOpen(node, true);
    openKept(packing);
    packing.commit();
    this.#state = state;
    this.#packing = packing;
    this.#best = packing.value;
    this.#least = packing.value - levelsOf(problem, scoreOf(problem, state.best))[0] + state.bounds[0];
    this.#fleets = new Fleets(packing, model);
    this.#swaps = new Swaps(packing);
    this.#mending = new Mending(problem, packing, this.#swaps);
    this.#failures = new Map(state.swaps?.failures);
    this.#losses = state.swaps?.losses ?? (state.best.length > 0 ? LOSSES.most : LOSSES.first);
    if (!state.swaps && state.best.length > 0)
      while (
        this.#losses > LOSSES.leastFirst &&
        !this.#fleets.covers(packing.open.members, this.#losses + LOSSES.slack)
      )
        this.#losses -= LOSSES.step;
  }

  save(): void {
    this.#state.swaps = { losses: this.#losses, failures: [...this.#failures] };
    this.#state.random = this.#packing.random.state;
  }

  /** Tries one fleet. The packing stays as it was unless the result is accepted. */
  *iterate(): Task<void> {
    const [packing, fleets] = [this.#packing, this.#fleets];
    const { random, problem, options, replicas } = packing;
    const present = [...packing.open.members];
    const priceOf = (nodes: NodeSet): number => sum(nodes.map((node) => problem.price[node]));
    const main = present.filter((node) => !problem.isSide?.[node]);
    const usual = main.length > 0 ? main : present;
    const nodePrice = priceOf(usual) / usual.length;
    const isFar = random.below(6) === 0;
    const fleet = this.#propose(present, isFar, nodePrice);
    yield 20 + fleets.takeWork();
    const allowance = HEAT.acceptance * nodePrice * random.exponential();
    const limit = packing.value + allowance;
    const change = fleets.costOf(fleet) - fleets.costOf(present);
    if (change > -SWAPS.leastChange * nodePrice) this.#losses = Math.max(1, this.#losses - LOSSES.onSuccess);
    const evicted = replicas.home.filter(
      (home, i) => packing.node[i] !== home && packing.open.has(home),
    ).length;
    const failed = this.#failures.get(priceOf(fleet)) ?? 0;
    if (change > allowance + options.alpha * evicted || random.below(3 + failed) >= 3) return;
    // The rows know too little where the bound rules a fleet out, even with a third of the replicas moved as well.
    if (packing.value + change + options.alpha * (replicas.count / 3 - evicted) < this.#least)
      return this.#widen();
    const promise =
      (this.#best - packing.value - change + PROMISE.evictions * options.alpha * evicted) / nodePrice;
    if (random.below(1000) / 1000 > PROMISE.leastChance + promise / PROMISE.certain) return;
    const isPacked = yield* this.#pack(present, fleet, isFar);
    if (!isPacked || packing.value <= limit + 2 * options.alpha) {
      const patience = (200 + replicas.count) * (2 + Math.min(8, failed));
      this.#mending.reset(promise < PROMISE.certain ? undefined : PROMISING_MOVE_COST);
      if (isPacked && (yield* this.#mending.mend(patience))) {
        if (yield* this.#accepts(limit, patience)) packing.commit();
      } else {
        this.#failures.set(priceOf(fleet), failed + 1);
        this.#widen();
      }
    }
    packing.rollBack(0);
    yield this.#mending.takeWork();
  }

  #widen(): void {
    this.#losses = Math.min(LOSSES.most, this.#losses + LOSSES.onFailure);
  }

  #propose(present: NodeSet, isFar: boolean, nodePrice: number): NodeSet {
    const fleets = this.#fleets;
    const { random } = this.#packing;
    const share = random.below(1000) / 1000;
    const losses = Math.max(
      1,
      isFar && random.below(2)
        ? 1 + LOSSES.farRange * share
        : this.#losses + LOSSES.nearRange * (share - 0.5),
    );
    if (isFar)
      return fleets.walk(
        fleets.build(losses) ?? present,
        losses,
        Infinity,
        HEAT.far * nodePrice,
        40 * present.length,
      );
    return random.below(8) > 0
      ? fleets.walk(present, losses, 1 + random.below(2), HEAT.near * nodePrice, 200)
      : present;
  }

  /** Moves the replicas onto the fleet, with the free room gathered on the emptiest node of some locations. */
  *#pack(present: NodeSet, fleet: NodeSet, isFar: boolean): Task<boolean> {
    const packing = this.#packing;
    const { random, problem, replicas } = packing;
    const closed = present.filter((node) => !fleet.includes(node));
    const opened = fleet.filter((node) => !packing.open.has(node));
    // A node that comes back into use gets its own replicas back.
    const isReturning = (node: number): boolean =>
      opened.includes(node) && replicas.residents[node].length > 0;
    const emptiest = fleet
      .filter((node) => !problem.isSide?.[node])
      .map((node) => ({
        node,
        room: packing.roomOn(node) - (isReturning(node) ? replicas.residents[node].length : 0),
      }))
      .sort((a, b) => b.room - a.room || a.node - b.node);
    const pull = new Float64Array(problem.nodes);
    const strength = pick(random, SWAPS.pulls);
    const byLocation = Map.groupBy(emptiest, ({ node }) => problem.location[node]);
    for (const [{ node }] of byLocation.values().take(pick(random, [1, 3, 3, 3]))) pull[node] = strength;
    if ((yield* changeNodes(packing, opened, closed)).length > 0) return false;
    const isGentle = !isFar && fleet !== present && random.below(4) === 0;
    return yield* this.#swaps.pack(
      SWAPS.steps[isFar ? 'far' : 'near'] * replicas.count,
      pull,
      isGentle ? 0 : 20,
    );
  }

  /** Whether the search goes on from the packing. A new best one must have slots and be safe, and is then offered. */
  *#accepts(limit: number, patience: number): Task<boolean> {
    const packing = this.#packing;
    yield* this.#mending.restore(packing.replicas.home);
    if (packing.value >= this.#best) return packing.value <= limit;
    if (!(yield* this.#mending.harden(this.#state.best, this.#best, patience))) return false;
    const { schedule, stuck } = yield* orderMoves(packing);
    if (stuck.length > 0) return false;
    yield* offer(packing.problem, this.#state, schedule);
    if (this.#state.best === schedule) this.#best = packing.value;
    return true;
  }
}
