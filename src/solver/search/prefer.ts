import { better } from '../levels.ts';
import { firstSlot } from './fit.ts';
import type { Search } from './repack.ts';

/** Nodes that a replica is tried on. */
const CANDIDATES = 12;

/**
 * Tries a random replica on some other nodes and keeps the best, to lower the cost of preferences.
 * @returns whether the plan improved
 */
export function tryPreferred({ draft, rng }: Search): boolean {
  const { problem } = draft;
  const group = rng.below(problem.groups);
  if (!problem.groupMovable[group]) return false;
  const before = draft.score();
  const mark = draft.mark();
  const rows = draft.rows.leaving(group);
  const at = rng.below(draft.left[group] + rows.length);
  if (at < rows.length) {
    const [, target, slot] = rows[at];
    if (!draft.takeBack(group, target, slot)) return false;
  }
  let best = better(problem, draft.score(), before) ? draft.score() : before;
  let place: readonly [target: number, slot: number] | undefined;
  for (let i = 0; i < CANDIDATES; i++) {
    const target = rng.below(problem.nodes);
    const slot = firstSlot(draft, group, target);
    if (slot === 0) continue;
    const back = draft.mark();
    draft.move(group, target, slot, 1);
    const score = draft.score();
    draft.rollBack(back);
    if (!better(problem, score, best)) continue;
    best = score;
    place = [target, slot];
  }
  if (place) draft.move(group, ...place, 1);
  if (better(problem, draft.score(), before)) {
    draft.settle();
    return true;
  }
  draft.rollBack(mark);
  return false;
}
