/** The neighbourhood for preferences: relocate one replica, whether or not that empties a node. */
import { better } from '../costs/levels.ts';
import type { Search } from './context.ts';
import { firstSlot } from './fit.ts';

/** Random target nodes tried per replica. */
const CANDIDATES = 12;

/**
 * Moves a random replica to the best of some random nodes, or cancels its move if that is better.
 * @returns whether the plan improved
 */
export function tryRelocate({ draft, rng }: Search): boolean {
  const { problem } = draft;
  const group = rng.below(problem.groups);
  if (!problem.groupMovable[group]) return false;
  const before = draft.score();
  const mark = draft.mark();
  // If the chosen replica already moves, that move is cancelled first.
  const rows = draft.rows.leaving(group);
  const pick = rng.below(draft.left[group] + rows.length);
  if (pick < rows.length) {
    const [, target, slot] = rows[pick];
    if (!draft.takeBack(group, target, slot)) return false;
  }
  let best = better(problem, draft.score(), before) ? draft.score() : before;
  let bestMove: readonly [target: number, slot: number] | undefined;
  for (let i = 0; i < CANDIDATES; i++) {
    const target = rng.below(problem.nodes);
    const slot = firstSlot(draft, group, target);
    if (slot === 0) continue;
    const undo = draft.mark();
    draft.move(group, target, slot, 1);
    const score = draft.score();
    draft.rollBack(undo);
    if (!better(problem, score, best)) continue;
    best = score;
    bestMove = [target, slot];
  }
  if (bestMove) draft.move(group, ...bestMove, 1);
  if (better(problem, draft.score(), before)) {
    draft.settle();
    return true;
  }
  draft.rollBack(mark);
  return false;
}
