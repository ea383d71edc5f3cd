/** A policy stands in for people, so it approves nothing that they have refused. */

import { movesOf } from '../later-checks/slot-check.ts';
import { goalOf } from '../model/options/goals.ts';
import type { Plan } from '../model/plan.ts';
import { ownerKey } from '../model/replicas/owners.ts';

/** How long a rejection binds the approval policy and the agent's proposals. */
export const REJECTION_MS = 86_400_000;

export function movedOwners({ slots }: Plan): Set<string> {
  return new Set(movesOf(slots).map(({ workload }) => ownerKey(workload)));
}

/** Whether a plan would make a change of a rejected one, for the same goal. Whoever asks for a drain again means it. */
export function repeats(plan: Plan, rejected: Plan): boolean {
  const goal = goalOf(plan.options);
  if (goal !== goalOf(rejected.options) || plan.options.drain) return false;
  const [own, other] = [plan, rejected].map(({ slots }) => new Set(slots.flatMap(({ emptied }) => emptied)));
  return goal === 'save' && own.size > 0 && other.size > 0
    ? !own.isDisjointFrom(other)
    : !movedOwners(plan).isDisjointFrom(movedOwners(rejected));
}
