import { SLOTS_TAKEN_BACK } from '../metrics/counters.ts';
import type { BatchContext, RunContext } from './context.ts';
import { reconcileGroups } from './control-loop.ts';
import { returned } from './decide/recreate/steps.ts';
import type { Stage } from './decide/step.ts';
import { Stuck, Unsafe } from './errors.ts';
import { assertReplacements } from './guard/removal.ts';
import type { Journal, UnderWay } from './journal/journal.ts';
import { pause } from './journal/paused.ts';
import { cordon, uncordon } from './nodes/cordon.ts';
import { isLive } from './observe/pods.ts';
import { movesOf } from './plan/approval.ts';
import { nodeEvents, recordEvents, workloadEvents } from './status/events.ts';
import { awaitTermination } from './wait/termination.ts';
import { awaitDetachment } from './wait/volumes.ts';

/**
 * Takes a journaled batch through its stages: replacements arrive, then originals leave.
 * @throws Stuck, after undoing the batch if it had not fully arrived or has become unsafe
 */
export async function moveBatch(
  context: RunContext,
  batch: BatchContext,
  underWay: UnderWay,
  from: Stage,
  openGate: () => Promise<void>,
): Promise<void> {
  const { kube, journal, patience: timeouts } = context;
  const { groups } = underWay;
  const { run, slot, moved = 0 } = journal.progress;
  if (from === 'undo') return undo(context, batch, underWay);
  try {
    if (from === 'arrive') {
      await cordon(kube, run, sourcesOf(journal));
      await reconcileGroups(batch, groups, 'arrive', timeouts);
      // A fast workload's target may have failed while a slow one was starting.
      const [live, nodes] = [[...batch.pods.all].filter(isLive), [...batch.nodes.all]];
      for (const group of groups) assertReplacements(group, live, nodes);
      await journal.write({ stage: 'leave' });
    }
    await reconcileGroups(batch, groups, 'leave', timeouts);
  } catch (error) {
    if (error instanceof Unsafe || (error instanceof Stuck && journal.progress.stage === 'arrive')) {
      await undo(context, batch, underWay);
      await recordEvents(context, workloadEvents(groups, 'TakenBack', error.message));
    }
    throw error;
  }
  const done = moved + groups.flatMap(({ errands: podMoves }) => podMoves).length;
  const isLast = done >= journal.runSpec.slots[slot].moves.length;
  const emptied = isLast ? journal.runSpec.slots[slot].emptied : [];
  await openGate();
  await awaitTermination(batch, groups, emptied);
  await awaitDetachment(batch, emptied);
  await journal.write({ stage: undefined, ...(isLast ? { slot: slot + 1, moved: 0 } : { moved: done }) });
  await recordEvents(context, [
    ...workloadEvents(groups, 'Moved'),
    ...nodeEvents(emptied, 'Emptied', 'moved the replicas off this node; it stays cordoned'),
  ]);
}

/** Nodes that the current slot drains and no later move needs. */
function sourcesOf({ runSpec, progress }: Journal): string[] {
  const rest = runSpec.slots.slice(progress.slot);
  const sources = new Set(rest[0].moves.map(({ from }) => from));
  for (const { to } of movesOf(rest)) sources.delete(to);
  return rest.flatMap(({ emptied }) => emptied).filter((node) => sources.has(node));
}

async function undo(
  { kube, journal, patience: timeouts, say }: RunContext,
  batch: BatchContext,
  underWay: UnderWay,
): Promise<void> {
  const { groups } = underWay;
  await journal.write({ stage: 'undo' });
  // A recreated pod that goes back needs its old node.
  await uncordon(kube, journal.progress.run, sourcesOf(journal));
  try {
    await reconcileGroups(batch, groups, 'undo', timeouts);
  } catch (error) {
    if (!(error instanceof Stuck)) throw error;
    return pause(journal, `the slot cannot be undone yet: ${error.message}`);
  }
  for (const line of returned(batch.pods.all, groups)) say(line);
  await journal.write({ stage: undefined }, { ...underWay, groups: [] });
  SLOTS_TAKEN_BACK.add();
}
