import type { Schedule } from '../../../model/problem.ts';
import { rowsOf } from '../../core/schedule.ts';
import type { Task } from '../../core/task.ts';
import { spareNodes } from '../../objective/end-state.ts';
import { failureOf, type Stranding, startOf, strandingOf } from '../../reserve/acceptance.ts';
import { fleetMargin, lackIn } from '../../reserve/outage-margin.ts';
import type { Order } from '../../reserve/pod-order.ts';
import { isOutage, lossAt, podsOf, type ReservedProblem, type Scenario } from '../../reserve/scenarios.ts';
import { Simulation } from '../../reserve/simulation.ts';
import { pick } from '../packing/index-set.ts';
import type { Packing } from '../packing/packing.ts';
import type { Swaps } from './swaps.ts';

/** A scenario in an order that has failed. Every swap is judged by these. */
interface Watched {
  readonly scenario: Scenario;
  readonly order: Order;
  /** Grows while it keeps failing. */
  weight: number;
  /** The workload of a pod that it left Pending. */
  stranded: number;
  /** Its `Simulation.shortfall` in the packing, and in its last run, which may have judged a swap. */
  shortfall: number;
  lastShortfall: number;
}

/** A swap is not simulated, does not help the scenario that it was drawn for, or is judged by all of them. */
type SwapResult = 'skipped' | 'vain' | 'refused' | 'made';
/** What each takes from the patience, roughly by its work. */
const STRAIN: Readonly<Record<SwapResult, number>> = { skipped: 0.02, vain: 0.3, refused: 1, made: 1 };

/** Failing scenarios that are added at a time. */
const WATCHED_AT_ONCE = 4;
/** In the units of `shortfall`: the usual cost of a move, and the temperature. */
const MOVE_COST = 0.4;
const TEMPERATURE = 0.07;
/** Beside the saving of a node, moves hardly matter. */
export const PROMISING_MOVE_COST = 0.1;
/** Simulated swaps after which the scenarios that still fail gain weight, and how much. */
const REWEIGH = { every: 40, by: 0.5 };
/** A swap that makes room starts on one of this many nodes: the emptiest that the stranded pod may use. */
const ROOMY_NODES = 4;
/** Random orders for each node loss, and the share of them that may strand a pod beyond today's. */
const FRESH = { orders: 48, share: 0.01 };
/** Times that a plan which fails in fresh orders is repaired further. */
const MOST_RETESTS = 2;

/** Whether a packing's nodes lack the margin for an outage, which no move changes. */
export function lacksMargin(packing: Packing): boolean {
  const staying = stayingNodes(packing);
  return fleetMargin(packing.problem).some((row) => lackIn(row, staying) > 0);
}

function stayingNodes({ problem: { kept }, open }: Packing): number[] {
  return [...kept.keys()].filter((node) => kept[node] || open.has(node));
}

/** Repairs the reserve of a packing without adding room: shifts and swaps replicas, judged by the scenarios that fail. */
export class ReserveRepair {
  readonly #problem: ReservedProblem;
  readonly #packing: Packing;
  readonly #swaps: Swaps;
  readonly #simulation: Simulation;
  /** Where the simulation has each replica. */
  readonly #node: Int32Array;
  /** The loss of each node, until its replicas change. */
  readonly #losses: (Scenario | undefined)[];
  #watched: Watched[] = [];
  #moveCost = MOVE_COST;
  #today: Stranding | undefined;

  constructor(problem: ReservedProblem, packing: Packing, swaps: Swaps) {
    this.#problem = problem;
    this.#packing = packing;
    this.#swaps = swaps;
    this.#simulation = new Simulation(problem, [], []);
    this.#node = packing.replicas.home.slice();
    this.#losses = problem.nodeNames.map(() => undefined);
  }

  /** Takes over the nodes and the placement of the packing. */
  reset(moveCost = MOVE_COST): void {
    this.#moveCost = moveCost;
    for (const replica of this.#packing.node.keys()) this.#follow(replica);
    this.#simulation.setNodes(stayingNodes(this.#packing));
    this.#watched = [];
  }

  /** @param patience swaps to try, to which each repaired batch of scenarios adds. @returns whether all scenarios succeed */
  *run(patience: number): Task<boolean> {
    const { random } = this.#packing;
    if (lacksMargin(this.#packing)) return false;
    let left = patience;
    while (this.#pending(0) > 0 || this.#watchFailures(WATCHED_AT_ONCE)) {
      this.#pending(Infinity);
      let failing = this.#adoptLastRuns();
      // A failure without a shortfall uses up no patience, and would be found again for ever.
      if (failing.length === 0) return false;
      while (failing.length > 0) {
        const result = this.#trySwap(pick(random, failing), failing);
        this.#packing.evaluations += 3;
        left -= STRAIN[result];
        if (left < 0) return false;
        if (result === 'made') failing = this.#adoptLastRuns();
        if (result === 'skipped' || random.below(REWEIGH.every) > 0) continue;
        for (const one of failing) one.weight += REWEIGH.by;
        yield this.takeWork();
      }
      left += patience / 2;
      yield this.takeWork();
    }
    return true;
  }

  /** Returns the replicas to their places wherever the reserve allows it. */
  *restore(places: Int32Array): Task<void> {
    const packing = this.#packing;
    const swaps = this.#swaps;
    for (const [replica, home] of places.entries()) {
      if (packing.node[replica] === home || !packing.open.has(home)) continue;
      const mark = packing.mark();
      const fits = (other: number): boolean =>
        swaps.admits(replica, home, other) && swaps.overloadAfter(replica, home, other) === 0;
      // A replica that has come to that node moves anyway, so it may as well take the other place.
      const other = [-1, ...packing.visitors[home]].find(fits);
      packing.evaluations += 2 * packing.visitors[home].length;
      if (other === undefined || !swaps.apply(replica, home, other)) continue;
      this.#follow(replica);
      this.#follow(other);
      if (this.#pending(0) > 0 || this.#watchFailures(1)) this.#undo(mark, replica, other);
      yield this.takeWork();
    }
  }

  /**
   * Repairs the packing in fresh orders while its value stays below the limit.
   * @param best the plan to beat
   * @returns whether it ends robust, or at least tolerable
   */
  *harden(best: Schedule, limit: number, patience: number): Task<boolean> {
    const packing = this.#packing;
    let tolerable: number | undefined;
    for (let retests = 0; packing.value < limit; retests++) {
      const verdict = this.#testFresh(best);
      if (verdict === 'robust') return true;
      if (verdict === 'tolerable') tolerable = packing.mark();
      if (retests === MOST_RETESTS || !(yield* this.run(patience))) break;
      yield* this.restore(packing.replicas.home);
    }
    if (tolerable !== undefined) packing.rollBack(tolerable);
    return tolerable !== undefined;
  }

  /**
   * A search learns fixed orders by heart, so this tests fresh ones. Some that fail are watched from then on. A robust
   * plan adds hardly any stranded pods to those of today, and a tolerable one no more than the plan to beat.
   */
  #testFresh(best: Schedule): 'robust' | 'tolerable' | 'frail' {
    const problem = this.#problem;
    this.#today ??= strandingOf(startOf(problem), this.#freshSeeds());
    const addedIn = (other: Simulation): Stranding => strandingOf(other, this.#freshSeeds(), this.#today);
    this.#simulation.sortNodes();
    const { share, examples } = addedIn(this.#simulation);
    if (share <= FRESH.share) return 'robust';
    for (const [scenario, order] of examples) this.#watch(scenario, order);
    const toBeat = addedIn(new Simulation(problem, [...rowsOf(best)], spareNodes(problem, best) ?? []));
    return share <= toBeat.share ? 'tolerable' : 'frail';
  }

  takeWork(): number {
    return this.#simulation.takeWork() / 2 + this.#packing.takeWork();
  }

  #freshSeeds(): number[] {
    return Array.from({ length: FRESH.orders }, () => this.#packing.random.below(2 ** 30));
  }

  /** Most swaps help no scenario. So one run of a failing scenario decides whether the others are run at all. */
  #trySwap(focus: Watched, failing: readonly Watched[]): SwapResult {
    const packing = this.#packing;
    const swaps = this.#swaps;
    const { random, replicas } = packing;
    const replica = this.#drawReplica(focus);
    if (replica < 0) return 'skipped';
    const bits = random.below(8);
    const target = swaps.targetFor(replica, (bits & 1) > 0);
    const other = bits & 6 ? swaps.replicaOn(target) : -1;
    if (!swaps.admits(replica, target, other) || swaps.overloadAfter(replica, target, other) > 0)
      return 'skipped';
    const cost = this.#moveCost * swaps.addedMoves(replica, target, other);
    const isIdle = other >= 0 && cost >= 0 && replicas.workload[replica] === replicas.workload[other];
    const mark = packing.mark();
    if (isIdle || (cost > 0 && random.below(2) > 0) || !swaps.apply(replica, target, other)) return 'skipped';
    this.#follow(replica);
    this.#follow(other);
    this.#simulation.sortNodes();
    const shortfall = this.#run(focus);
    const helps = shortfall < focus.shortfall || (shortfall === focus.shortfall && cost < 0);
    const now = failing.reduce((total, one) => total + one.weight * one.shortfall, 0);
    const limit = now - cost + TEMPERATURE * random.exponential();
    if (helps && this.#pending(limit) <= limit) return 'made';
    this.#undo(mark, replica, other);
    return helps ? 'refused' : 'vain';
  }

  /** A replica of the lost node, of a node whose room the stranded pod could use, or seldom any. −1 for none. */
  #drawReplica({ scenario: { lost }, stranded }: Watched): number {
    const { random, replicas, node } = this.#packing;
    const { allowed } = podsOf(this.#problem).templates[stranded];
    const bits = random.below(16);
    if ((bits & 1) === 0 && lost >= 0 && !isOutage(this.#problem, lost))
      return this.#culprit(lost, bits & 2 ? stranded : -1);
    if (bits & 14) {
      let rank = random.below(ROOMY_NODES);
      const roomy = this.#simulation.nodes.find((one) => allowed[one] === 1 && rank-- === 0);
      if (roomy !== undefined) return this.#swaps.replicaOn(roomy);
    }
    const replica = random.below(replicas.count);
    return allowed[node[replica]] ? replica : -1;
  }

  /** A replica of the workload on the node, or else any. */
  #culprit(node: number, workload: number): number {
    const { replicas } = this.#packing;
    if (workload >= 0)
      for (let i = replicas.firstOf(workload); i < replicas.firstOf(workload + 1); i++)
        if (this.#node[i] === node) return i;
    return this.#swaps.replicaOn(node);
  }

  #undo(mark: number, replica: number, other: number): void {
    this.#packing.rollBack(mark);
    this.#follow(replica);
    this.#follow(other);
  }

  #follow(replica: number): void {
    if (replica < 0) return;
    const [source, target] = [this.#node[replica], this.#packing.node[replica]];
    if (source === target) return;
    this.#simulation.move(this.#packing.replicas.group[replica], source, target);
    this.#node[replica] = target;
    this.#losses[source] = this.#losses[target] = undefined;
    for (const [at, { inside }] of this.#problem.reserve.outages.entries())
      if (inside[source] !== inside[target]) this.#losses[this.#problem.nodes + at] = undefined;
  }

  #lossOf(node: number): Scenario {
    this.#losses[node] ??= lossAt(
      this.#problem,
      node,
      this.#simulation.residents,
      this.#simulation.replaced.get(node),
    );
    return this.#losses[node];
  }

  #run(one: Watched): number {
    const { scenario, order } = one;
    const simulation = this.#simulation;
    one.lastShortfall = simulation.shortfall(
      scenario.lost < 0 ? scenario : this.#lossOf(scenario.lost),
      order,
    );
    if (one.lastShortfall > 0) one.stranded = simulation.pending[0].workload;
    return one.lastShortfall;
  }

  /** The weighted shortfalls. It stops once they exceed the limit, and moves that scenario towards the front. */
  #pending(limit: number): number {
    const watched = this.#watched;
    this.#simulation.sortNodes();
    let total = 0;
    for (let at = 0; at < watched.length; at++) {
      const one = watched[at];
      total += one.weight * this.#run(one);
      if (total <= limit) continue;
      watched[at] = watched[at >> 1];
      watched[at >> 1] = one;
      break;
    }
    return total;
  }

  /** Call when every watched scenario has run on the packing as it is. @returns those that fail */
  #adoptLastRuns(): Watched[] {
    for (const one of this.#watched) one.shortfall = one.lastShortfall;
    return this.#watched.filter(({ shortfall }) => shortfall > 0);
  }

  #watch(scenario: Scenario, order: Order): void {
    this.#watched.unshift({ scenario, order, weight: 1, stranded: -1, shortfall: 0, lastShortfall: 0 });
  }

  /** Runs all scenarios until enough have failed. @returns whether any has */
  #watchFailures(most: number): boolean {
    const { nodes } = this.#simulation;
    const { growth } = podsOf(this.#problem);
    const first = nodes.indexOf(pick(this.#packing.random, nodes));
    const losses = nodes
      .map((_, i) => nodes[(first + i) % nodes.length])
      .filter((node) => this.#problem.reserve.losable[node]);
    let found = 0;
    const watch = (scenario: Scenario): boolean => {
      const failure = scenario.pods.length > 0 && failureOf(this.#simulation, scenario);
      if (!failure) return false;
      this.#watch(scenario, failure.order);
      return ++found === most;
    };
    losses.unshift(...this.#problem.reserve.outages.map((_, at) => this.#problem.nodes + at));
    losses.some((node) => watch(this.#lossOf(node)));
    if (found === 0) [growth, ...this.#simulation.rollouts()].some(watch);
    return found > 0;
  }
}
