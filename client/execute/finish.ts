import type { RunContext } from './context/context.ts';
import { approvalOf } from './journal/approval.ts';
import { CommandLog } from './nodes/command-log.ts';
import { cordonedBy } from './nodes/cordon.ts';
import { leaveCordoned } from './nodes/hand-over.ts';
import { heldNodes } from './nodes/held-room.ts';
import { nodesInUse } from './nodes/retention.ts';
import { unshield } from './nodes/shield.ts';
import { keptForStranded } from './nodes/stranded-pods.ts';
import { hasCalls } from './plan/broken-limits.ts';
import { deleteAllBindings } from './scheduling-gate/gate.ts';
import { sayLeftBehind } from './status/left-behind.ts';

/**
 * Cleans up at the end of a run: removes its annotations, cordons, policy bindings and journal.
 * @param emptied the nodes that stay cordoned; by default those of the run that are empty
 * @returns the nodes that stay cordoned
 */
export async function finish(context: RunContext, emptied?: readonly string[]): Promise<string[]> {
  const { kube, journal } = context;
  const { run, claims = '', openClaims = '' } = journal.progress;
  if (emptied === undefined || hasCalls(journal.runSpec)) await sayLeftBehind(context);
  const cordoned = await cordonedBy(kube, run);
  const held = heldNodes(approvalOf(journal.runSpec));
  const empty = emptied ?? (await unneeded(context, cordoned));
  const staying = await leaveCordoned(
    context,
    empty.filter((name) => !held.includes(name)),
    cordoned,
  );
  await unshield(kube, journal);
  // A client that died between two slots may have left policy bindings.
  await deleteAllBindings(kube);
  await journal.end();
  for (const name of [claims, openClaims]) CommandLog.find(name)?.end();
  return staying;
}

async function unneeded(context: RunContext, cordoned: readonly string[]): Promise<string[]> {
  const { kube, journal, say } = context;
  const empty = new Set(cordoned).difference(await nodesInUse(kube, journal));
  // Once a removal command has run, its nodes may be shutting down.
  if (journal.progress.claims !== undefined) return [...empty];
  const kept = await keptForStranded(context, [...empty]);
  for (const [name, why] of kept) say(`${name} stays: ${why}`);
  return [...empty.difference(kept)];
}
