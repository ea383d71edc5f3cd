import type { Task } from '../../core/task.ts';
import { pick } from './index-set.ts';
import type { Move, Packing } from './packing.ts';

/** Nodes compared for one replica, at first and when the rules refused all of them. */
const CANDIDATES = 24;
const MORE_CANDIDATES = 200;
/** Replicas of one workload up to which they are all placed again for the sake of one. */
const MOST_SIBLINGS = 8;

/** A kept node is paid for anyway, so replicas may use it. */
export function openKept(packing: Packing): void {
  const { kept, closed } = packing.problem;
  for (const [node, isKept] of kept.entries()) if (isKept && !closed[node]) packing.setOpen(node, true);
}

/**
 * Opens and closes nodes: residents of the opened ones return, and the closed ones are emptied, overloading others if
 * need be.
 * @param stranded further replicas that may be on closed nodes
 * @returns the nodes that stay open because the rules hold a replica there
 */
export function* changeNodes(
  packing: Packing,
  opened: readonly number[],
  closed: readonly number[],
  stranded: readonly number[] = [],
): Task<number[]> {
  for (const node of opened) packing.setOpen(node, true);
  for (const node of closed) packing.setOpen(node, false);
  const held: number[] = [];
  let displaced = closed
    .flatMap((node) => [...packing.stayers[node], ...packing.visitors[node]])
    .concat(stranded);
  let reopened = opened;
  do {
    for (const node of reopened) {
      for (const resident of packing.replicas.residents[node]) displaced.push(...sendHome(packing, resident));
      yield packing.takeWork();
    }
    const stuck = yield* rehouse(packing, displaced);
    displaced = [];
    reopened = [...new Set(stuck.map((replica) => packing.node[replica]))];
    for (const node of reopened) packing.setOpen(node, true);
    held.push(...reopened);
  } while (reopened.length > 0);
  return held;
}

/**
 * Undoes a replica's move, and those of its workload that depend on it.
 * @param withPartners whether the replicas that changed location with it return too
 * @returns the replicas concerned
 */
export function sendHome(packing: Packing, replica: number, withPartners = false): number[] {
  const { home } = packing.replicas;
  if (packing.node[replica] === home[replica]) return [];
  packing.barred[replica] = -1;
  if (packing.tryMove(replica, home[replica])) return [replica];
  const returned = packing.witness.dependents(replica).filter((other) => packing.tryMove(other, home[other]));
  if (!withPartners || packing.node[replica] === home[replica]) return returned;
  const tied = packing.replicas.tiedTo(replica);
  const crossed = tied.filter((other) => packing.witness.slot[other] > 0);
  const isHome = packing.tryTogether(tied, (move) => crossed.every((other) => move(other, home[other])));
  return isHome ? [...returned, ...crossed] : returned;
}

/** Moves those of the replicas that are on closed nodes to open ones, the largest first. @returns those that cannot go */
function* rehouse(packing: Packing, replicas: readonly number[]): Task<number[]> {
  const { size } = packing.replicas;
  let waiting = [...new Set(replicas)].sort((a, b) => size[b] - size[a]);
  for (let candidates = CANDIDATES; waiting.length > 0; candidates = MORE_CANDIDATES) {
    const refused: number[] = [];
    for (const replica of waiting) {
      if (!packing.open.has(packing.node[replica]) && !rehouseOne(packing, replica, candidates))
        refused.push(replica);
      yield 1 + packing.takeWork();
    }
    if (refused.length === waiting.length && candidates === MORE_CANDIDATES) break;
    waiting = refused;
  }
  return waiting;
}

function rehouseOne(packing: Packing, replica: number, candidates: number): boolean {
  const home = packing.replicas.home[replica];
  const group = packing.replicas.group[replica];
  const move: Move = (one, target) => packing.tryMove(one, target);
  if (packing.open.has(home) && move(replica, home)) return true;
  // A change of location adds traffic, or takes choices from latency partners.
  if (packing.replicas.isLocated[packing.replicas.workload[replica]])
    if (insert(packing, replica, packing.targets.near(group, packing.node[replica]), move, candidates))
      return true;
  return insert(packing, replica, packing.targets.of(group), move, candidates);
}

/**
 * Places a replica before the moved ones of its workload, which may have taken the only node or zone that the rules
 * leave it. Changes nothing unless all of them end on open nodes.
 */
function rehouseBeforeSiblings(packing: Packing, replica: number): boolean {
  const { replicas, node, open, witness } = packing;
  const workload = replicas.workload[replica];
  const [from, to] = [replicas.firstOf(workload), replicas.firstOf(workload + 1)];
  if (to - from > MOST_SIBLINGS) return false;
  const siblings = Array.from({ length: to - from }, (_, i) => from + i).filter(
    (other) => node[other] !== replicas.home[other] && open.has(node[other]),
  );
  if (siblings.length === 0) return false;
  const targets = siblings.map((other) => node[other]);
  const mark = packing.mark();
  // A later move may depend on an earlier one, so it is undone first.
  for (const one of [replica, ...siblings].sort((a, b) => witness.slot[b] - witness.slot[a]))
    if (node[one] !== replicas.home[one]) packing.tryMove(one, replicas.home[one]);
  const isPlaced =
    rehouseOne(packing, replica, MORE_CANDIDATES) &&
    siblings.every(
      (other, i) =>
        node[other] === targets[i] ||
        packing.tryMove(other, targets[i]) ||
        rehouseOne(packing, other, MORE_CANDIDATES),
    );
  if (!isPlaced) packing.rollBack(mark);
  return isPlaced;
}

/** A new node exists only with a replica, so this gives it the smallest that moves anyway. @returns whether it exists */
export function occupy(packing: Packing, node: number): boolean {
  const { problem, replicas, hosted } = packing;
  if (hosted[node] > 0 || problem.kept[node] || problem.reserve?.spareable[node]) return true;
  packing.evaluations += replicas.count;
  return packing.visitors
    .flatMap((visitors, source) => (hosted[source] > 1 ? visitors : []))
    .sort((a, b) => replicas.size[a] - replicas.size[b] || a - b)
    .some((replica) => misfit(packing, replica, node) < 2 && packing.tryMove(replica, node));
}

/** Moves a replica to the best fit among some of the targets. */
export function insert(
  packing: Packing,
  replica: number,
  targets: readonly number[],
  move: Move,
  candidates = CANDIDATES,
): boolean {
  const nodes: number[] = [];
  const misfits: number[] = [];
  for (let n = 0; n < Math.min(candidates, targets.length); n++) {
    nodes.push(targets.length <= candidates ? targets[n] : pick(packing.random, targets));
    misfits.push(misfit(packing, replica, nodes[n]));
  }
  for (let tried = 0; tried < nodes.length; tried++) {
    let best = 0;
    for (let n = 1; n < nodes.length; n++) if (misfits[n] < misfits[best]) best = n;
    packing.evaluations += tried === 0 ? 2 * nodes.length : nodes.length >> 3;
    if (nodes[best] === packing.node[replica] || move(replica, nodes[best])) return true;
    misfits[best] = Number.POSITIVE_INFINITY;
  }
  return false;
}

/** How badly a replica fits a node: its largest share of any free resource, or more than 2 if it overloads the node. */
function misfit(packing: Packing, replica: number, node: number): number {
  const { amounts, moved, weight } = packing.replicas;
  let overload = 0;
  let share = 0;
  for (let k = 0; k < weight.length; k++) {
    const amount = amounts[moved[replica] + k];
    if (amount === 0) continue;
    const free = packing.free[node * weight.length + k];
    if (amount > free) overload += weight[k] * (amount - free);
    else share = Math.max(share, amount / free);
  }
  return overload > 0 ? 2 + overload : share;
}

/**
 * Empties nodes on which the rules hold a few replicas, by opening cheaper ones for those. A choice of nodes may lack,
 * say, an on-demand node in the zone that one replica needs.
 * @returns the nodes that stay
 */
export function* replaceHeld(packing: Packing, held: readonly number[]): Task<number[]> {
  if (held.length === 0) return [];
  const { price } = packing.problem;
  const cheapest = [...price.keys()].filter((node) => !packing.open.has(node));
  cheapest.sort((a, b) => price[a] - price[b] || a - b);
  const staying: number[] = [];
  for (const source of held) {
    const mark = packing.mark();
    packing.setOpen(source, false);
    let allowance = price[source];
    const stuck = yield* rehouse(packing, [...packing.stayers[source], ...packing.visitors[source]]);
    const isEmptied = stuck.every((replica) => {
      if (rehouseOne(packing, replica, MORE_CANDIDATES) || rehouseBeforeSiblings(packing, replica))
        return true;
      const isNew = (node: number): boolean => price[node] < allowance && !packing.open.has(node);
      const target = cheapest.find(
        (node) => isNew(node) && misfit(packing, replica, node) < 2 && packing.tryMove(replica, node),
      );
      packing.evaluations += cheapest.length;
      if (target === undefined) return false;
      allowance -= price[target];
      packing.setOpen(target, true);
      return true;
    });
    if (!isEmptied) {
      packing.rollBack(mark);
      staying.push(source);
    }
    yield packing.takeWork();
  }
  return staying;
}
