import { LIMITS } from '../../model/limits.ts';
import type { Schedule } from '../../model/problem.ts';
import type { Task } from '../pipeline/task.ts';
import { ScheduleState } from '../state/schedule-state.ts';
import type { Packing } from './packing.ts';
import { rulesOnly } from './witness.ts';

export interface Ordered {
  /** Keeps every rule, whether or not it has all moves. */
  readonly schedule: Schedule;
  /** Replicas whose move found no slot. */
  readonly stuck: readonly number[];
}

/** List scheduling: fills slot after slot with the moves that every rule allows, those first that others wait for. */
export function* orderMoves(packing: Packing): Task<Ordered> {
  const { problem, replicas, witness } = packing;
  const domainRules = problem.domainRules.filter(
    (rule) => rule.form !== 'at-most' || !packing.separation.holdsInAnyOrder(rule),
  );
  const draft = new ScheduleState(
    { ...rulesOnly(problem), domainRules },
    Math.min(problem.maxSlots, LIMITS.slots),
  );
  let waiting = byUrgency(packing);
  yield 20 + waiting.length + packing.takeWork();
  // Of each workload, the witness slots of its waiting moves, the earliest last: another order could be a dead end.
  const turns = new Map<number, number[]>();
  const workloadOf = (replica: number): number => problem.groupWorkload[replicas.group[replica]];
  for (const [workload, list] of Map.groupBy(
    waiting.filter((i) => witness.slot[i] > 0),
    workloadOf,
  ))
    turns.set(
      workload,
      list.map((i) => witness.slot[i]).sort((a, b) => b - a),
    );
  const tryMove = (replica: number, slot: number): boolean => {
    const group = replicas.group[replica];
    const turn = turns.get(workloadOf(replica));
    if (turn && turn.at(-1) !== witness.slot[replica]) return false;
    if (!draft.isWithinBudgets(group, slot) || !draft.may(group, packing.node[replica], slot)) return false;
    draft.move(group, packing.node[replica], slot, 1);
    turn?.pop();
    return true;
  };
  for (let slot = 1; waiting.length > 0 && slot <= Math.min(draft.slots, draft.last + 1); ) {
    const later: number[] = [];
    for (let at = 0; at < waiting.length; at += 256) {
      const some = waiting.slice(at, at + 256);
      later.push(...some.filter((replica) => !tryMove(replica, slot)));
      yield some.length / 4 + draft.asked / 2 + draft.changes;
      draft.asked = draft.changes = 0;
    }
    draft.settle();
    // A move may have let an earlier one in, so a slot is full only after a pass that adds nothing.
    if (later.length === waiting.length) slot += 1;
    waiting = later;
  }
  return { schedule: draft.schedule(), stuck: waiting };
}

/** Evictions, then the workloads that need most slots; node by node where few nodes may be disrupted at once. */
function byUrgency({ problem, replicas, node, hosted, witness }: Packing): number[] {
  const { home, group } = replicas;
  const moving = [...node.keys()].filter((replica) => node[replica] !== home[replica]);
  const moves = new Int32Array(problem.workloads);
  for (const replica of moving) moves[problem.groupWorkload[group[replica]]] += 1;
  const slots = new Float64Array(problem.workloads);
  for (const { over, weight, most } of problem.budgets)
    for (const [w, one] of over === 'slot' ? weight : [])
      slots[w] = Math.max(slots[w], (moves[w] * one) / (most || 1));
  const urgency = new Float64Array(replicas.count);
  const ofNode = new Float64Array(problem.nodes);
  for (const replica of moving) {
    const w = problem.groupWorkload[group[replica]];
    const chain = witness.slot[replica] > 0 ? Math.max(1, moves[w] - witness.slot[replica]) : 0;
    urgency[replica] = (hosted[home[replica]] > 0 ? 1e6 : 0) + Math.max(slots[w], chain);
    if (Number.isFinite(problem.sourcesPerSlot)) ofNode[home[replica]] += 1 + urgency[replica];
  }
  return moving.sort((a, b) => ofNode[home[b]] - ofNode[home[a]] || urgency[b] - urgency[a]);
}
