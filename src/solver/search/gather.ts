import { better } from '../levels.ts';
import type { Rng } from '../rng.ts';
import type { ScheduleState } from '../state/schedule-state.ts';
import { firstSlot } from './fit.ts';
import type { Search } from './repack.ts';

/** Workloads that one try brings together at most. */
const MOST_GATHERED = 8;
/** Nodes that a replica which has to make room is tried on. */
const CANDIDATES = 6;

/** A replica, and the slot in which the plan moves it there; 0: it is where it starts. */
interface Replica {
  readonly group: number;
  readonly node: number;
  readonly slot: number;
}

/**
 * Moves a chain of communicating workloads to one node, evicting others if needed, and keeps the best prefix of the chain.
 * This finds improvements that no single move gives.
 * @returns whether the plan improved
 */
export function gather(search: Search): boolean {
  const { draft, rng } = search;
  const { communication, traffic } = draft.problem;
  if (!communication) return false;
  const { from, to } = traffic[rng.below(traffic.length)];
  const [anchor, first] = rng.below(2) === 0 ? [from, to] : [to, from];
  const { node } = drawReplica(draft, rng, anchor);
  const gathered = [anchor];
  let workload = first;
  let best = draft.score();
  const start = draft.mark();
  let kept = start;
  for (let i = 0; i < MOST_GATHERED; i++) {
    const back = draft.mark();
    if (pull(search, workload, node, gathered)) {
      gathered.push(workload);
      const score = draft.score();
      if (better(draft.problem, score, best)) [best, kept] = [score, draft.mark()];
    } else draft.rollBack(back);
    const calls = communication.callsOf[gathered[rng.below(gathered.length)]];
    const next = traffic[calls[rng.below(calls.length)]];
    workload = gathered.includes(next.from) ? next.to : next.from;
  }
  draft.rollBack(kept);
  if (kept === start) return false;
  draft.settle();
  return true;
}

/** A perturbation moves between this many replicas and twice as many. */
const SHAKEN = 3;

/** Perturbs the plan by sending some replicas to random nodes, whatever it costs. */
export function shake(search: Search): void {
  const { draft, rng } = search;
  const { traffic, nodes } = draft.problem;
  for (let i = SHAKEN + rng.below(SHAKEN + 1); i > 0; i--) {
    const { from, to } = traffic[rng.below(traffic.length)];
    const back = draft.mark();
    if (!pull(search, rng.below(2) === 0 ? from : to, rng.below(nodes), [])) draft.rollBack(back);
  }
  draft.settle();
}

/** Sends one replica of the workload to the node. If needed, evicts a replica that is not of a gathered workload. */
function pull(search: Search, workload: number, node: number, gathered: readonly number[]): boolean {
  const { draft, rng } = search;
  const { groupWorkload, nodes } = draft.problem;
  const replica = drawReplica(draft, rng, workload);
  if (replica.node === node) return true;
  const back = draft.mark();
  if (send(draft, replica, node)) return true;
  draft.rollBack(back);
  const others = replicasOn(search, node).filter(({ group }) => !gathered.includes(groupWorkload[group]));
  if (others.length === 0) return false;
  const other = others[rng.below(others.length)];
  for (let i = 0; i < CANDIDATES; i++) {
    const elsewhere = i === 0 ? replica.node : rng.below(nodes);
    if (elsewhere !== node && send(draft, other, elsewhere) && send(draft, replica, node)) return true;
    draft.rollBack(back);
  }
  return false;
}

/** Picks a random replica of a workload. Each row of moves is as likely as one replica that stays. */
export function drawReplica(draft: ScheduleState, rng: Rng, workload: number): Replica {
  const { groupStart, groupNode } = draft.problem;
  const first = groupStart[workload];
  const group = first + rng.below(groupStart[workload + 1] - first);
  const rows = draft.rows.leaving(group);
  const at = rng.below(draft.left[group] + rows.length);
  if (at >= rows.length) return { group, node: groupNode[group], slot: 0 };
  const [, node, slot] = rows[at];
  return { group, node, slot };
}

function replicasOn({ draft, groups }: Search, node: number): Replica[] {
  const staying = Array.from(groups.on(node)).filter(
    (group) => draft.left[group] > 0 && draft.problem.groupMovable[group],
  );
  return [
    ...staying.map((group): Replica => ({ group, node, slot: 0 })),
    ...draft.rows.arriving(node).map(([group, , slot]): Replica => ({ group, node, slot })),
  ];
}

/** Sends a replica to another node. On failure its earlier move may be cancelled, so the caller must roll back. */
function send(draft: ScheduleState, { group, node, slot }: Replica, target: number): boolean {
  if (slot > 0 && !draft.takeBack(group, node, slot)) return false;
  if (target === draft.problem.groupNode[group]) return true;
  const first = firstSlot(draft, group, target);
  if (first === 0) return false;
  draft.move(group, target, first, 1);
  return true;
}
