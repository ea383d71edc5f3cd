import { mayArrive } from '../../model/problem.ts';
import type { Instance } from './instance-types.ts';
import { allowsPlacement, domainHolds, withinBudgets } from './item-rules.ts';

/** A schedule for a final placement. */
export interface SlotAssignment {
  slots: number;
  /** The slot of each mover, from 1; 0 if it stays. */
  slotOf: Int32Array;
}

/** Whether a schedule keeps every rule in every slot. The last word on each plan of this strategy. */
export function isCarriedOut(
  instance: Instance,
  target: Int32Array,
  { slots, slotOf }: SlotAssignment,
): boolean {
  const { problem, movers } = instance;
  if (slots > problem.maxSlots || !allowsPlacement(instance, target)) return false;
  const node = instance.source.slice();
  const free = instance.free.slice();
  const all = Array.from({ length: movers }, (_, i) => i);
  for (let slot = 1; slot <= slots; slot++) {
    const moving = all.filter((i) => slotOf[i] === slot);
    if (moving.length === 0 || moving.some((i) => !mayArrive(problem, instance.group[i], target[i])))
      return false;
    if (!hasRoom(instance, target, moving, free) || !withinBudgets(instance, moving)) return false;
    const step = { node, target, moving };
    if (!instance.rules.every((itemRule) => domainHolds(instance, itemRule, step))) return false;
    if (problem.latencyIn === 'copies' && !copiesHold(instance, node, target, moving)) return false;
    for (const i of moving) node[i] = target[i];
    if (problem.latencyIn !== 'end' && !instance.latency.holds(node)) return false;
  }
  const arrived = all.every((i) => node[i] === target[i]);
  return arrived && instance.latency.holds(node);
}

/** Rule transient-capacity for one slot; `free` is what is free before it, and after it when the answer is true. */
function hasRoom(
  instance: Instance,
  target: Int32Array,
  moving: readonly number[],
  free: Float64Array,
): boolean {
  const { resources, demand, release, givesFirst, source } = instance;
  const giveBack = (i: number, first: number) => {
    for (let k = 0; k < resources; k++) {
      const at = i * resources + k;
      if (givesFirst[at] === first) free[source[i] * resources + k] += release[at];
    }
  };
  for (const i of moving) {
    for (let k = 0; k < resources; k++) free[target[i] * resources + k] -= demand[i * resources + k];
    giveBack(i, 1);
  }
  for (const i of moving) {
    for (let k = 0; k < resources; k++) {
      if (demand[i * resources + k] > 0 && free[target[i] * resources + k] < 0) return false;
    }
  }
  for (const i of moving) giveBack(i, 0);
  return true;
}

/**
 * The rule latency under `latencyIn: copies`. It must hold for every pair of old and new copies, and a moving callee
 * serves no caller.
 */
export function copiesHold(
  instance: Instance,
  node: Int32Array,
  target: Int32Array,
  moving: readonly number[],
): boolean {
  const isStationary = new Uint8Array(node.length).fill(1);
  for (const i of moving) isStationary[i] = 0;
  const after = node.slice();
  for (const i of moving) after[i] = target[i];
  if (!instance.latency.holds(node, isStationary) || !instance.latency.holds(after, isStationary))
    return false;
  const mixed = node.slice();
  for (const i of moving) {
    mixed[i] = target[i];
    if (!instance.latency.pairsHold(mixed)) return false;
    for (const j of moving) {
      if (j === i) continue;
      mixed[j] = target[j];
      if (!instance.latency.pairsHold(mixed)) return false;
      mixed[j] = node[j];
    }
    mixed[i] = node[i];
  }
  return true;
}
