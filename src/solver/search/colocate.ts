/**
 * The neighbourhood and the perturbation for communication costs. Both move replicas of workloads that call each
 * other.
 */

import type { Rng } from '../core/rng.ts';
import { better } from '../costs/levels.ts';
import type { ScheduleState } from '../state/schedule-state.ts';
import type { Search } from './context.ts';
import { firstSlot } from './fit.ts';

/** The most workloads that one attempt moves to the anchor's node. */
const MAX_CHAIN = 8;
/** Target nodes tried for an evicted replica. */
const CANDIDATES = 6;

/** A replica, its node in the working plan, and the slot in which it moves there; slot 0 if it does not move. */
interface Replica {
  readonly group: number;
  readonly node: number;
  readonly slot: number;
}

/**
 * A variable-depth move: picks one end of a random call as the anchor, moves a chain of its direct and indirect
 * partners to its node, and keeps the best prefix of the chain. This finds improvements that no single move gives.
 * @returns whether the plan improved
 */
export function tryColocate(search: Search): boolean {
  const { draft, rng } = search;
  const { communication, traffic } = draft.problem;
  if (!communication) return false;
  const { from, to } = traffic[rng.below(traffic.length)];
  const [anchor, first] = rng.below(2) === 0 ? [from, to] : [to, from];
  const { node } = pickReplica(draft, rng, anchor);
  const chain = [anchor];
  let workload = first;
  let best = draft.score();
  const start = draft.mark();
  let bestPrefix = start;
  for (let i = 0; i < MAX_CHAIN; i++) {
    const undo = draft.mark();
    if (moveWithEviction(search, workload, node, chain)) {
      chain.push(workload);
      const score = draft.score();
      if (better(draft.problem, score, best)) [best, bestPrefix] = [score, draft.mark()];
    } else draft.rollBack(undo);
    const calls = communication.callsOf[chain[rng.below(chain.length)]];
    const next = traffic[calls[rng.below(calls.length)]];
    workload = chain.includes(next.from) ? next.to : next.from;
  }
  draft.rollBack(bestPrefix);
  if (bestPrefix === start) return false;
  draft.settle();
  return true;
}

/** A perturbation moves between this many replicas and twice as many. */
const MIN_PERTURBED = 3;

/** Perturbs the plan by sending some replicas to random nodes, whatever it costs. */
export function perturb(search: Search): void {
  const { draft, rng } = search;
  const { traffic, nodes } = draft.problem;
  for (let i = MIN_PERTURBED + rng.below(MIN_PERTURBED + 1); i > 0; i--) {
    const { from, to } = traffic[rng.below(traffic.length)];
    const undo = draft.mark();
    if (!moveWithEviction(search, rng.below(2) === 0 ? from : to, rng.below(nodes), [])) draft.rollBack(undo);
  }
  draft.settle();
}

/**
 * Moves one replica of the workload to the node. If that fails, it first evicts a replica that is not of a
 * workload in `chain`. On failure the caller must roll back.
 */
function moveWithEviction(search: Search, workload: number, node: number, chain: readonly number[]): boolean {
  const { draft, rng } = search;
  const { groupWorkload, nodes } = draft.problem;
  const replica = pickReplica(draft, rng, workload);
  if (replica.node === node) return true;
  const undo = draft.mark();
  if (relocate(draft, replica, node)) return true;
  draft.rollBack(undo);
  const others = replicasOn(search, node).filter(({ group }) => !chain.includes(groupWorkload[group]));
  if (others.length === 0) return false;
  const other = others[rng.below(others.length)];
  for (let i = 0; i < CANDIDATES; i++) {
    const elsewhere = i === 0 ? replica.node : rng.below(nodes);
    if (elsewhere !== node && relocate(draft, other, elsewhere) && relocate(draft, replica, node))
      return true;
    draft.rollBack(undo);
  }
  return false;
}

/** Picks a random replica of a workload. Each row of moves is as likely as one replica that stays. */
export function pickReplica(draft: ScheduleState, rng: Rng, workload: number): Replica {
  const { groupStart, groupNode } = draft.problem;
  const first = groupStart[workload];
  const group = first + rng.below(groupStart[workload + 1] - first);
  const rows = draft.rows.leaving(group);
  const pick = rng.below(draft.left[group] + rows.length);
  if (pick >= rows.length) return { group, node: groupNode[group], slot: 0 };
  const [, node, slot] = rows[pick];
  return { group, node, slot };
}

function replicasOn({ draft, groups }: Search, node: number): Replica[] {
  const staying = groups[node].filter((group) => draft.left[group] > 0 && draft.problem.groupMovable[group]);
  return [
    ...staying.map((group): Replica => ({ group, node, slot: 0 })),
    ...draft.rows.arriving(node).map(([group, , slot]): Replica => ({ group, node, slot })),
  ];
}

/** Sends a replica to another node. On failure its earlier move may be cancelled, so the caller must roll back. */
function relocate(draft: ScheduleState, { group, node, slot }: Replica, target: number): boolean {
  if (slot > 0 && !draft.takeBack(group, node, slot)) return false;
  if (target === draft.problem.groupNode[group]) return true;
  const first = firstSlot(draft, group, target);
  if (first === 0) return false;
  draft.move(group, target, first, 1);
  return true;
}
