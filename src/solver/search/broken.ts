import type { Problem } from '../../model/problem.ts';
import { better } from '../levels.ts';
import type { Board } from './board.ts';
import { firstSlot, misfit } from './fit.ts';
import type { Search } from './repack.ts';
import { overfullOn } from './room.ts';

// Released at this path.
export { overfullOn };

/**
 * The option `repair`: sends off replicas that could not arrive where they are, and from nodes over their capacity those that need
 * not all be moved for it, the largest first, until the rest fits.
 */
export function mend(search: Search): void {
  const { board, weights, groups } = search;
  const { repair, resources, groupMovable, groupWorkload } = board.problem;
  if (!repair) return;
  for (const [group, rule] of repair.misplaced.entries()) {
    if (!rule || !groupMovable[group]) continue;
    while (board.left[group] > 0 && sendAway(search, group));
  }
  const size = (group: number) => weights.size[groupWorkload[group]];
  for (const node of new Set([...repair.overfull.keys()].map((cell) => Math.floor(cell / resources)))) {
    const mark = board.mark();
    const before = overfullOn(board.problem, board.free, node);
    const own = [...groups.on(node)].sort((a, b) => size(b) - size(a) || a - b);
    for (const group of own) while (isOver(board, node) && board.left[group] > 0 && sendAway(search, group));
    if (overfullOn(board.problem, board.free, node) === before) board.rollBack(mark);
  }
  board.settle();
}

/** Groups that may move and have, or are on a node that has, something to be repaired. */
export function brokenGroups({ repair, resources, groups, groupMovable, groupNode }: Problem): Int32Array {
  if (!repair) return new Int32Array(0);
  const full = new Set([...repair.overfull.keys()].map((cell) => Math.floor(cell / resources)));
  return Int32Array.from(Array.from({ length: groups }, (_, group) => group)).filter(
    (group) => groupMovable[group] && (repair.misplaced[group] !== undefined || full.has(groupNode[group])),
  );
}

/** Draws of a replica that should go, and of a node for it; replicas that make room there. */
const DRAWS = 8;
const MOST_SENT = 4;

/**
 * One try for a drawn replica that should go and has found no room: others leave a drawn node for it.
 * @returns whether the plan got better
 */
export function makeRoom(search: Search): boolean {
  const { board, groups, draws, broken } = search;
  const { nodes, groupNode, repair } = board.problem;
  const draw = <Drawn>(drawn: () => Drawn, isGood: (one: Drawn) => boolean) =>
    Array.from({ length: DRAWS }, drawn).find(isGood);
  const group = draw(
    () => broken[draws.below(broken.length)],
    (one) => board.left[one] > 0 && (repair?.misplaced[one] !== undefined || isOver(board, groupNode[one])),
  );
  if (group === undefined) return false;
  const target = draw(
    () => draws.below(nodes),
    (node) => board.isOpen(group, node),
  );
  if (target === undefined) return false;
  const before = board.score();
  const mark = board.mark();
  const others = Array.from(groups.on(target)).filter((other) => board.left[other] > 0);
  for (let sent = 0; sent < MOST_SENT && firstSlot(board, group, target) === 0 && others.length > 0; sent++) {
    const [other] = others.splice(draws.below(others.length), 1);
    sendAway(search, other);
  }
  const slot = firstSlot(board, group, target);
  if (slot > 0) board.move(group, target, slot, 1);
  if (slot > 0 && better(board.problem, board.score(), before)) {
    board.settle();
    return true;
  }
  board.rollBack(mark);
  return false;
}

function isOver({ problem, free }: Board, node: number): boolean {
  return overfullOn(problem, free, node) > 0;
}

/** To the node that costs least to use, and of these to the one that it fits best. @returns whether there is any */
function sendAway({ board, weights }: Search, group: number): boolean {
  const { nodes, price, groupWorkload } = board.problem;
  let best: { node: number; slot: number; price: number; misfit: number } | undefined;
  for (let node = 0; node < nodes; node++) {
    const slot = firstSlot(board, group, node);
    if (slot === 0) continue;
    const paid = board.hosted[node] > 0 ? 0 : price[node];
    const value = misfit(board, weights, groupWorkload[group], node);
    if (best && (paid > best.price || (paid === best.price && value >= best.misfit))) continue;
    best = { node, slot, price: paid, misfit: value };
  }
  if (best) board.move(group, best.node, best.slot, 1);
  return best !== undefined;
}
