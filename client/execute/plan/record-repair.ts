/** Writes a repaired or regrouped plan to the journal. */

import { isDeepStrictEqual } from 'node:util';
import { sourceNodesOf } from '../../../src/later-checks/run-start.ts';
import { movesOf } from '../../../src/later-checks/slot-check.ts';
import type { Snapshot } from '../../../src/model/snapshot.ts';
import { counted } from '../../../src/model/values/counted.ts';
import type { RunContext } from '../context/context.ts';
import { isLate } from '../context/deadline.ts';
import type { Approval, RunSlot } from '../journal/approval.ts';
import { approvalOf, routesOf, sourcesOf } from '../journal/approval.ts';
import type { Journal } from '../journal/journal.ts';
import type { Progress } from '../journal/records.ts';
import { brokenAfter, limitKey, restoredBy } from './broken-limits.ts';
import type { Repaired } from './repair.ts';
import type { RepairInput } from './repair-input.ts';
import { placementOf } from './run-spec.ts';
import { plannedNames, savingText, withAddedTraffic } from './saving.ts';
import type { Regrouped } from './split-slot.ts';

/**
 * Replaces the run's remaining moves, if they differ.
 * @param snapshot the cluster without the run's restrictions
 */
export async function recordRepair(
  { journal, say, deadline }: RunContext,
  { input, repaired, snapshot }: { input: RepairInput; repaired: Repaired; snapshot: Snapshot },
  regrouped: Regrouped,
): Promise<void> {
  const { runSpec, progress } = journal;
  const slots = allSlots(journal, regrouped);
  const skipped = Object.fromEntries([...repaired.skipped].map(([node, { why }]) => [node, why]));
  const { deferred, drift } = repaired;
  const known = [runSpec.slots, runSpec.deferred ?? [], progress.skipped ?? {}];
  if (!regrouped.endsSlot && isDeepStrictEqual([slots, deferred, skipped], known)) return;
  const approval = withAddedTraffic(approvalOf(runSpec), repaired);
  const unsplit = allSlots(journal, repaired);
  // The pods that an evacuation leaves for later always count as drift. The order within a slot is no repair either.
  const essence = (all: readonly RunSlot[]): unknown =>
    approval.isEvacuation
      ? routesOf(movesOf(all))
      : all.map(({ moves, emptied }) => [routesOf(moves), emptied]);
  const moves = movesOf(repaired.slots);
  if (
    drift.length > 0 &&
    !repaired.lost &&
    !isLate(deadline) &&
    !isDeepStrictEqual(essence(unsplit), essence(runSpec.slots))
  ) {
    say(`Repaired the plan, ${counted(moves.length, 'moves')} left. ${drift[0]}`);
    if (!approval.drainPolicy) say(savingText(approval, plannedNames(repaired.inUse, progress), 'expected'));
  }
  const { start, sourceNodes = [] } = runSpec;
  const workloads = new Set(start.map(({ workload }) => workload));
  const nodes = new Set(sourceNodes.map(({ name }) => name));
  await journal.revise(
    {
      slots,
      deferred,
      approval: withMoreSlots(approval, slots.length - unsplit.length),
      start: [...start, ...placementOf(moves, snapshot).filter(({ workload }) => !workloads.has(workload))],
      sourceNodes: [...sourceNodes, ...sourceNodesOf(moves, snapshot).filter(({ name }) => !nodes.has(name))],
    },
    { skipped, ...progressAfter(journal, input, regrouped) },
  );
}

/** Ends the current slot where it stands, and goes on with the same moves in another order. */
export async function recordOrder(
  journal: Journal,
  input: RepairInput,
  rest: readonly RunSlot[],
): Promise<void> {
  const { runSpec, progress } = journal;
  const regrouped = { slots: rest, endsSlot: Boolean(progress.moved) };
  const slots = allSlots(journal, regrouped);
  await journal.revise(
    { slots, approval: withMoreSlots(approvalOf(runSpec), slots.length - runSpec.slots.length) },
    progressAfter(journal, input, regrouped),
  );
}

/** The finished moves, and then the remaining ones. */
function allSlots(
  { runSpec, progress: { slot, moved = 0 } }: Journal,
  { slots, endsSlot }: Regrouped,
): RunSlot[] {
  const made = runSpec.slots[slot]?.moves.slice(0, moved) ?? [];
  const [first, ...later] = endsSlot || slots.length === 0 ? [{ moves: [], emptied: [] }, ...slots] : slots;
  const current = { ...first, moves: [...made, ...first.moves] };
  return [...runSpec.slots.slice(0, slot), ...(current.moves.length > 0 ? [current] : []), ...later];
}

/** The slots that a split adds do not count against the run's allowance. */
function withMoreSlots(approval: Approval, more: number): Approval {
  return approval.maxSlots === undefined
    ? approval
    : { ...approval, maxSlots: approval.maxSlots + Math.max(0, more) };
}

function progressAfter(
  { runSpec, progress }: Journal,
  input: RepairInput,
  { slots, endsSlot }: Regrouped,
): Partial<Progress> {
  const { slot, moved, splitLimits = [] } = progress;
  if (!moved) return {};
  const sources = sourcesOf(runSpec.slots[slot].moves.slice(moved));
  const planned = input.plannedSlots[0]?.moves.filter(({ from }) => sources.has(from)) ?? [];
  const remaining = endsSlot ? [] : slots[0].moves;
  const isSplit = !isDeepStrictEqual(routesOf(planned), routesOf(remaining));
  const broken = isSplit ? restoredBy(input, brokenAfter(input, remaining), planned) : [];
  return {
    ...(endsSlot && { slot: slot + 1, moved: 0 }),
    ...(broken.length > 0 && { splitLimits: [...new Set([...splitLimits, ...broken.map(limitKey)])] }),
  };
}
