import type { Problem } from '../../model/problem.ts';
import { better } from '../levels.ts';
import { overfullOn } from '../state/free-capacity.ts';
import type { ScheduleState } from '../state/schedule-state.ts';
import { firstSlot, misfit } from './fit.ts';
import type { Search } from './repack.ts';

// Released at this path.
export { overfullOn };

/** For the option `repair`: moves misplaced replicas, and the largest replicas of overcommitted nodes until the rest fits. */
export function mend(search: Search): void {
  const { draft, weights, groups } = search;
  const { repair, resources, groupMovable, groupWorkload } = draft.problem;
  if (!repair) return;
  for (const [group, rule] of repair.misplaced.entries()) {
    if (!rule || !groupMovable[group]) continue;
    while (draft.left[group] > 0 && sendAway(search, group));
  }
  const size = (group: number) => weights.size[groupWorkload[group]];
  for (const node of new Set([...repair.overfull.keys()].map((cell) => Math.floor(cell / resources)))) {
    const mark = draft.mark();
    const before = overfullOn(draft.problem, draft.free, node);
    const own = [...groups.on(node)].sort((a, b) => size(b) - size(a) || a - b);
    for (const group of own) while (isOver(draft, node) && draft.left[group] > 0 && sendAway(search, group));
    if (overfullOn(draft.problem, draft.free, node) === before) draft.rollBack(mark);
  }
  draft.settle();
}

/** The movable groups that are misplaced or on an overcommitted node. */
export function brokenGroups({ repair, resources, groups, groupMovable, groupNode }: Problem): Int32Array {
  if (!repair) return new Int32Array(0);
  const full = new Set([...repair.overfull.keys()].map((cell) => Math.floor(cell / resources)));
  return Int32Array.from(Array.from({ length: groups }, (_, group) => group)).filter(
    (group) => groupMovable[group] && (repair.misplaced[group] !== undefined || full.has(groupNode[group])),
  );
}

/** Limits on the random picks and on the evictions of one `makeRoom`. */
const DRAWS = 8;
const MOST_SENT = 4;

/**
 * Picks a replica that `mend` could not move, and evicts others from a random node to place it there.
 * @returns whether the plan improved
 */
export function makeRoom(search: Search): boolean {
  const { draft, groups, rng, broken } = search;
  const { nodes, groupNode, repair } = draft.problem;
  const draw = <Drawn>(drawn: () => Drawn, isGood: (one: Drawn) => boolean) =>
    Array.from({ length: DRAWS }, drawn).find(isGood);
  const group = draw(
    () => broken[rng.below(broken.length)],
    (one) => draft.left[one] > 0 && (repair?.misplaced[one] !== undefined || isOver(draft, groupNode[one])),
  );
  if (group === undefined) return false;
  const target = draw(
    () => rng.below(nodes),
    (node) => draft.isOpen(group, node),
  );
  if (target === undefined) return false;
  const before = draft.score();
  const mark = draft.mark();
  const others = Array.from(groups.on(target)).filter((other) => draft.left[other] > 0);
  for (let sent = 0; sent < MOST_SENT && firstSlot(draft, group, target) === 0 && others.length > 0; sent++) {
    const [other] = others.splice(rng.below(others.length), 1);
    sendAway(search, other);
  }
  const slot = firstSlot(draft, group, target);
  if (slot > 0) draft.move(group, target, slot, 1);
  if (slot > 0 && better(draft.problem, draft.score(), before)) {
    draft.settle();
    return true;
  }
  draft.rollBack(mark);
  return false;
}

function isOver({ problem, free }: ScheduleState, node: number): boolean {
  return overfullOn(problem, free, node) > 0;
}

/** Moves a replica to the node that adds least to the bill, by best fit among equals. @returns whether one was found */
function sendAway({ draft, weights }: Search, group: number): boolean {
  const { nodes, price, groupWorkload } = draft.problem;
  let best: { node: number; slot: number; price: number; misfit: number } | undefined;
  for (let node = 0; node < nodes; node++) {
    const slot = firstSlot(draft, group, node);
    if (slot === 0) continue;
    const paid = draft.hosted[node] > 0 ? 0 : price[node];
    const value = misfit(draft, weights, groupWorkload[group], node);
    if (best && (paid > best.price || (paid === best.price && value >= best.misfit))) continue;
    best = { node, slot, price: paid, misfit: value };
  }
  if (best) draft.move(group, best.node, best.slot, 1);
  return best !== undefined;
}
