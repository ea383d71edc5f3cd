/**
 * The greedy replacement. Where room is short today, the pods of a scenario fit only just, so a search that mixes them
 * anew seldom passes. This moves all replicas of a node to one cheaper new node, which can then stand in for it.
 */
import { poolNameOf } from '../../../model/options/openable.ts';
import { keepsCeilings } from '../../../model/problem/group-limits.ts';
import type { Task } from '../../core/task.ts';
import { fleetMargin, lackIn } from '../../reserve/outage-margin.ts';
import type { ReservedProblem } from '../../reserve/scenarios.ts';
import { tightBindingsOf } from '../../reserve/short-room.ts';
import type { Packing } from './packing.ts';

/** The cheapest new nodes that are tried for one node. The rules may refuse its replicas on some, such as spot nodes. */
const MOST_TRIED = 12;

/** Visits each node once, the most expensive first. */
export function* replaceNodes(problem: ReservedProblem, packing: Packing): Task<void> {
  const { reserve, price, location, kept, closed } = problem;
  const { open, hosted, stayers, visitors } = packing;
  const rows = fleetMargin(problem);
  const staying = new Set([...open.members, ...reserve.idle, ...kept.keys().filter((node) => kept[node])]);
  const slacks = rows.map((row) => Math.max(0, -lackIn(row, staying)));
  const arriving = mostArriving(problem);
  const placeOf = (node: number): string =>
    `${location[node]} ${reserve.outages.map(({ inside }) => inside[node])}`;
  const pools = Map.groupBy(
    reserve.unbilled.filter((node) => !closed[node]).sort((a, b) => price[a] - price[b] || a - b),
    (node) => poolNameOf(problem.nodeNames[node]),
  );
  const poolsIn = Map.groupBy(pools.values(), ([node]) => placeOf(node));
  for (const node of open.members.toSorted((a, b) => price[b] - price[a] || a - b)) {
    const leaving = [...stayers[node], ...visitors[node]];
    if (leaving.length < hosted[node] || kept[node]) continue;
    const offers = (poolsIn.get(placeOf(node)) ?? []).flatMap(
      (pool) => pool.find((each) => !open.has(each)) ?? [],
    );
    const suits = (other: number): boolean =>
      price[other] < price[node] &&
      rows.every(({ room }, at) => room[node] - room[other] <= slacks[at]) &&
      hasRoomOf(problem, packing, node, other, arriving) &&
      keepsFloors(packing, node, other) &&
      keepsCeilings(problem, [...open.members.filter((each) => each !== node), other]);
    const successor = offers
      .values()
      .filter(suits)
      .take(MOST_TRIED)
      .find((other) => tryReplace(packing, node, other, leaving));
    if (successor !== undefined)
      for (const [at, { room }] of rows.entries()) slacks[at] -= room[node] - room[successor];
    yield 2 + offers.length + packing.takeWork();
  }
  packing.commit();
}

/** The most that one scenario sends to each node today, [node * resources + resource]. */
function mostArriving({ reserve, resources, demand }: ReservedProblem): Float64Array {
  const most = new Float64Array(reserve.capacity.length);
  for (const bound of tightBindingsOf(reserve))
    for (const [node, pods] of Map.groupBy(bound, (pod) => pod.node))
      for (let k = 0, at = node * resources; k < resources; k++, at++)
        most[at] = Math.max(
          most[at],
          pods.reduce((sum, { workload }) => sum + demand[workload * resources + k], 0),
        );
  return most;
}

/** Whether the other node holds the replicas of this one, and what any scenario sends there. */
function hasRoomOf(
  { reserve, resources, requested, use, demand }: ReservedProblem,
  { stayers, visitors, replicas }: Packing,
  node: number,
  other: number,
  arriving: Float64Array,
): boolean {
  const own = [...stayers[node], ...visitors[node]].map((replica) => replicas.workload[replica]);
  for (let k = 0; k < requested; k++) {
    const needed = own.reduce((sum, w) => sum + demand[w * resources + k], arriving[node * resources + k]);
    if (needed > reserve.capacity[other * resources + k] - use[other * resources + k]) return false;
  }
  return true;
}

function keepsFloors({ problem, open }: Packing, node: number, other: number): boolean {
  return problem.floors.every(
    ({ nodes, least }) =>
      !nodes.includes(node) || nodes.includes(other) || nodes.filter((each) => open.has(each)).length > least,
  );
}

function tryReplace(packing: Packing, node: number, other: number, leaving: readonly number[]): boolean {
  const before = packing.value;
  packing.commit();
  packing.setOpen(other, true);
  packing.setOpen(node, false);
  const isMoved = leaving.every((replica) => packing.tryMove(replica, other));
  if (isMoved && packing.value < before && !packing.overloaded.has(other)) return true;
  packing.rollBack(0);
  return false;
}
