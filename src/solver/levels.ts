import { type Problem, released, type Schedule } from '../model/problem.ts';
import { leastBill, linearBill } from './bill/linear-bill.ts';
import { NodeBill } from './bill/node-bill.ts';
import { TrafficCosts } from './bill/traffic-costs.ts';
import { leastCommunication } from './least-communication.ts';
import { leastPreferences, preferencesAfter } from './preferences.ts';
import { leastUnrepairedPrice, unrepairedPrice } from './repair.ts';
import { EMPTY_SCHEDULE, rowsOf } from './schedule.ts';

/** The objective (2): what a schedule costs, which of two is better, and what no schedule can cost less than. */

/** What a schedule comes to. All are integers, exact below 2^53. */
export interface Score {
  /** Money units per hour: the `NodeBill` of the nodes that host a replica in the end, and what is left to be repaired. */
  price: number;
  /** Money units per hour that preferences cost which are not kept in the end; 0 where they weigh nothing. */
  preferences: number;
  /** Money units per hour that calls cost by where replicas end, for delay and traffic; 0 where they cost nothing. */
  communication: number;
  /** The part of `communication` that is billed; absent where none is. */
  traffic?: number;
  moves: number;
  slots: number;
}

/** @param spare empty nodes that are paid for as well */
export function evaluate(problem: Problem, schedule: Schedule, spare: readonly number[] = []): Score {
  const hosted = new Int32Array(problem.nodes);
  for (let group = 0; group < problem.groups; group++)
    hosted[problem.groupNode[group]] += problem.groupCount[group];
  const { stayPrice, communication } = problem;
  let stays = stayPrice !== undefined;
  let moves = 0;
  let slots = 0;
  for (const [group, target, slot, count] of rowsOf(schedule)) {
    if (problem.groupWorkload[group] === stayPrice?.workload) stays = false;
    hosted[problem.groupNode[group]] -= count;
    hosted[target] += count;
    moves += count;
    slots = Math.max(slots, slot);
  }
  for (const node of spare) hosted[node] += 1;
  const surcharges = (stayPrice && stays ? stayPrice.price : 0) + unrepairedPrice(problem, schedule);
  return {
    price: new NodeBill(problem, hosted).total + surcharges,
    preferences: preferencesAfter(problem, schedule),
    ...(communication ? new TrafficCosts(problem, communication, schedule).terms : { communication: 0 }),
    moves,
    slots,
  };
}

/**
 * The values that are minimised, the first one first: [price + preferences + communication + α (moves + slots)], or [price + traffic,
 * moves, slots] with preferences and delay after the first level where they weigh something.
 */
export function levelsOf(problem: Problem, score: Score): number[] {
  const { price, preferences, communication, traffic = 0, moves, slots } = score;
  if (problem.objective === 'weighted')
    return [price + preferences + communication + problem.alpha * (moves + slots)];
  return [
    price + traffic,
    ...(problem.preferences ? [preferences] : []),
    ...(problem.communication?.delay ? [communication - traffic] : []),
    moves,
    slots,
  ];
}

/** Whether `a` is strictly better: lower in the first level that differs, then fewer moves, then fewer slots. */
export function better(problem: Problem, a: Score, b: Score): boolean {
  const left = [...levelsOf(problem, a), a.moves, a.slots];
  const right = [...levelsOf(problem, b), b.moves, b.slots];
  const differing = left.findIndex((value, level) => value !== right[level]);
  return differing >= 0 && left[differing] < right[differing];
}

/** Whether no level can get lower: every bound has reached its value. */
export function isProved(levels: readonly number[], bounds: readonly number[]): boolean {
  return levels.every((value, level) => bounds[level] >= value);
}

/** Bounds, one per level, that need no search. */
export function trivialBounds(problem: Problem): number[] {
  return levelsOf(problem, leastScore(problem));
}

/**
 * Bounds per level from a relaxation that knows neither repair, preferences nor communication.
 * @param relaxed no plan that moves something has a lower price + α · (moves + slots)
 * @param best the best plan known
 */
export function relaxationBounds(problem: Problem, relaxed: number, best: Score): number[] {
  const least = leastScore(problem);
  const [trivial, ...later] = levelsOf(problem, least);
  const [moving] = levelsOf(problem, { ...least, price: relaxed + leastUnrepairedPrice(problem) });
  const [staying] = levelsOf(problem, evaluate(problem, EMPTY_SCHEDULE));
  // Staying may need spare nodes. The relaxation covers that plan too, but charges it a move and a slot.
  const withSpare = problem.reserve ? Math.max(staying, relaxed - 2 * problem.alpha) : staying;
  const first = Math.min(withSpare, Math.max(trivial, moving));
  if (problem.objective === 'weighted') return [first];
  if (problem.reserve && staying <= levelsOf(problem, best)[0]) return [first, ...later];
  // Once something beats staying, the optimum has a move and a slot.
  return [first, ...later.slice(0, -2), Math.min(best.moves, 1), Math.min(best.slots, 1)];
}

/** No plan has less of anything. */
export function leastScore(problem: Problem): Score {
  return {
    price: priceBound(problem),
    preferences: leastPreferences(problem),
    ...leastOfCalls(problem),
    moves: 0,
    slots: 0,
  };
}

function leastOfCalls(problem: Problem): Pick<Score, 'communication' | 'traffic'> {
  const { billed, delay } = problem.communication ?? {};
  if (!billed || problem.objective === 'weighted') return { communication: leastCommunication(problem) };
  const traffic = leastCommunication({ ...problem, communication: billed });
  return { communication: traffic + leastCommunication({ ...problem, communication: delay }), traffic };
}

/** Whether it costs something where replicas end, beside the nodes that they keep in use. */
export function weighsPlaces({ preferences, communication }: Problem): boolean {
  return preferences !== undefined || communication !== undefined;
}

/** Nodes that host a replica which may not move, and so host one in the end: 1, [node]. */
export function pinnedNodes(problem: Problem): Uint8Array {
  const pinned = new Uint8Array(problem.nodes);
  for (let group = 0; group < problem.groups; group++) {
    if (!problem.groupMovable[group]) pinned[problem.groupNode[group]] = 1;
  }
  return pinned;
}

/**
 * No end state is cheaper, in money units: the nodes that stay in use whatever happens, and what it costs at least to
 * find room for the rest, taking one resource at a time and paying for nodes by the piece.
 */
export function priceBound(problem: Problem): number {
  const pinned = pinnedNodes(problem);
  let fixed = 0;
  for (let node = 0; node < problem.nodes; node++) if (pinned[node]) fixed += problem.price[node];
  let most = 0;
  for (let resource = 0; resource < problem.resources; resource++) {
    most = Math.max(most, coverBound(problem, resource, pinned));
  }
  // Commitments are paid even where fewer nodes would do.
  const committed = problem.commitments
    ? leastBill(
        linearBill(problem),
        [...pinned].map((count, node) => [node, count]),
      )
    : 0;
  return Math.max(fixed + most, committed) + leastUnrepairedPrice(problem);
}

/** How much less all replicas may use in the end than at the start: those that move take their new demand. */
function spared(problem: Problem, resource: number): number {
  if (!problem.release) return 0;
  let sum = 0;
  for (let group = 0; group < problem.groups; group++) {
    const demand = problem.demand[problem.groupWorkload[group] * problem.resources + resource];
    if (problem.groupMovable[group])
      sum += Math.max(0, released(problem, group, resource) - demand) * problem.groupCount[group];
  }
  return sum;
}

/**
 * Least Σ P_n y_n with Σ C_n y_n ≥ all use in the end and 0 ≤ y ≤ 1. For any λ ≥ 0, λ·use − Σ max(0, λ C_n − P_n) is a bound;
 * the λ = P/C of the node that the use runs out on gives the best one. It is computed exactly, so a rounding error in
 * the order of the nodes can only make it weaker.
 */
function coverBound(problem: Problem, resource: number, pinned: Uint8Array): number {
  let left = -spared(problem, resource);
  const paid: { price: number; room: number; copies: number }[] = [];
  for (let node = 0; node < problem.nodes; node++) {
    const at = node * problem.resources + resource;
    left += problem.use[at];
    // An overcommitted node may keep what it has, and one where nothing may arrive has room for no more.
    const room = problem.open[node] ? Math.max(problem.capacity[at], problem.use[at]) : problem.use[at];
    const copies = 1 + (problem.unlisted?.[node] ?? 0);
    if (problem.price[node] === 0 || pinned[node]) left -= room * copies;
    else if (room > 0) paid.push({ price: problem.price[node], room, copies });
  }
  if (left <= 0) return 0;
  paid.sort((a, b) => a.price * b.room - b.price * a.room);
  let covered = 0;
  const critical = paid.find(({ room, copies }) => {
    covered += room * copies;
    return covered >= left;
  });
  if (!critical) return 0;
  const price = BigInt(critical.price);
  const room = BigInt(critical.room);
  let scaled = price * BigInt(left);
  for (const node of paid) {
    const gain = price * BigInt(node.room) - BigInt(node.price) * room;
    if (gain > 0n) scaled -= gain * BigInt(node.copies);
  }
  return scaled > 0n ? Number((scaled + room - 1n) / room) : 0;
}
