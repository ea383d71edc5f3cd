/** Why the bill, rather than a rule, keeps a replica or a node where it is. */

import { MILLIONTH } from '../model/bill/coverage.ts';
import { formatMoney, money } from '../model/decimal.ts';
import { resolveOptions } from '../model/options.ts';
import type { Charges } from '../model/plan/statement.ts';
import type { Plan } from '../model/plan.ts';
import type { Problem, Schedule } from '../model/problem.ts';
import type { Snapshot } from '../model/snapshot.ts';
import { toProblem } from '../model/to-problem.ts';
import { NodeBill } from '../solver/bill/node-bill.ts';
import { TrafficCosts } from '../solver/bill/traffic-costs.ts';
import type { Score } from '../solver/costs/levels.ts';
import { moneyUnits } from '../solver/costs/money.ts';
import { initialProgress } from '../solver/costs/progress.ts';
import { billOfEnd, endStateOf } from '../solver/objective/end-state.ts';

/** The exact bill after a schedule, with the empty nodes that stay. */
export function chargesOf({ problem, schedule }: { problem: Problem; schedule: Schedule }): Charges {
  return billOfEnd(problem, endStateOf(problem, schedule)).after;
}

/** The parts of a bill that can make a cheaper set of nodes cost more. */
export interface Drawbacks extends Pick<Charges, 'traffic' | 'unusedCommitment'> {
  /** α times the moves and slots. It is in the objective, but not on the bill. */
  readonly disruption?: bigint;
}

export function drawbacksOfSchedule(found: {
  problem: Problem;
  schedule: Schedule;
  score: Score;
}): Drawbacks {
  const { problem, score } = found;
  return {
    ...chargesOf(found),
    disruption: moneyUnits(problem, problem.alpha * (score.moves + score.slots)),
  };
}

/**
 * Says so where only the price of moves makes an alternative worse than the plan.
 * @param extra by how much its objective is higher
 */
export function movePriceText(
  alternative: Drawbacks,
  plan: Drawbacks,
  extra: bigint,
  currency: string,
): string | undefined {
  const counted = (alternative.disruption ?? 0n) - (plan.disruption ?? 0n);
  if (counted - extra < MILLIONTH) return undefined;
  return `would save ${perHour(counted - extra, currency)}, but its moves count as ${perHour(counted, currency)}, which is no charge on the bill (--alpha)`;
}

export function drawbacksOf({ bill, objective }: Plan): Drawbacks {
  return {
    disruption: money(objective.disruption ?? 0),
    traffic: money(bill.traffic?.after ?? 0),
    unusedCommitment: money(bill.unusedCommitment?.after ?? 0),
  };
}

/**
 * The parts of the bill in which an alternative is worse than the plan, as a clause. Undefined if there are
 * none.
 */
export function drawbackText(alternative: Drawbacks, plan: Drawbacks, currency: string): string | undefined {
  const more = (part: keyof Drawbacks): bigint => (alternative[part] ?? 0n) - (plan[part] ?? 0n);
  const clauses = [
    more('traffic') >= MILLIONTH && `traffic would cost ${perHour(more('traffic'), currency)} more`,
    more('unusedCommitment') >= MILLIONTH &&
      `a further ${perHour(more('unusedCommitment'), currency)} of commitments would go unused`,
  ];
  return clauses.filter(Boolean).join(', and ') || undefined;
}

function perHour(amount: bigint, currency: string): string {
  return `${formatMoney((amount / MILLIONTH) * MILLIONTH)} ${currency} per hour`;
}

/**
 * Marginal costs: how removing one node or moving one replica would change the bill of the final placement.
 */
export class BillMargins {
  readonly #problem: Problem;
  readonly #currency: string;
  readonly #hosted: Int32Array;
  readonly #nodes: NodeBill;
  readonly #traffic: TrafficCosts | undefined;
  readonly #nodeIndex: ReadonlyMap<string, number>;
  readonly #workloadIndex: ReadonlyMap<string, number>;

  /** @param after the snapshot once the plan is applied */
  constructor(after: Snapshot, { options: { keep }, cost }: Plan) {
    const options = resolveOptions(after, { objective: { kind: 'lexicographic' }, ...(keep && { keep }) });
    const problem = toProblem(after, options);
    this.#problem = problem;
    this.#currency = cost.currency;
    this.#hosted = initialProgress(problem).hosted;
    this.#nodes = new NodeBill(problem, this.#hosted);
    this.#traffic = problem.communication && new TrafficCosts(problem, problem.communication);
    this.#nodeIndex = new Map(problem.nodeNames.map((name, node) => [name, node]));
    this.#workloadIndex = new Map(problem.workloadNames.map((name, workload) => [name, workload]));
  }

  /** Whether the node has a price, and yet the bill would be the same without it. */
  isCovered(name: string): boolean {
    const node = this.#nodeIndex.get(name) as number;
    if (this.#hosted[node] === 0 || this.#problem.price[node] === 0) return false;
    const before = this.#nodes.total;
    this.#nodes.close(node);
    const after = this.#nodes.total;
    this.#nodes.open(node);
    return after >= before;
  }

  /**
   * A sentence, if moving one replica to any of the targets adds traffic charges of at least half the price of its node.
   * @param targets called only for a workload with traffic
   */
  trafficReason(key: string, name: string, targets: () => readonly string[]): string | undefined {
    const { location, communication, traffic, workloadNames, bill } = this.#problem;
    const [workload, node] = [this.#workloadIndex.get(key) as number, this.#nodeIndex.get(name) as number];
    const calls = (communication?.callsOf[workload] ?? []).map((call) => traffic[call]);
    const costs = this.#traffic;
    if (!costs || calls.length === 0) return undefined;
    const places = new Set(targets().map((target) => location[this.#nodeIndex.get(target) as number]));
    const least = Math.min(...[...places].map((place) => costs.difference(workload, location[node], place)));
    if (places.size === 0 || least <= 0 || least < bill[node] / 2) return undefined;
    const { from, to } = calls.reduce((a, b) => (b.stress > a.stress ? b : a));
    const partner = workloadNames[from === workload ? to : from];
    const amount = perHour(moneyUnits(this.#problem, least), this.#currency);
    return `${key} talks to ${partner}${calls.length > 1 ? ' and others' : ''}, and any other node with room for it adds at least ${amount} of traffic`;
  }
}
