import { listAll } from '../cluster/resources.ts';
import { deleteAllBindings } from './act/gate.ts';
import type { RunContext } from './context.ts';
import { EMPTIED } from './names.ts';
import { CommandLog } from './nodes/command-log.ts';
import { cordonedBy, uncordon } from './nodes/cordon.ts';
import { markEmptied } from './nodes/emptied.ts';
import { heldNodes } from './nodes/held-room.ts';
import { occupiedReason } from './nodes/retention.ts';
import { unshield } from './nodes/shield.ts';
import { approvalOf } from './plan/approval.ts';

/**
 * Cleans up at the end of a run: removes its annotations, cordons, policy bindings and journal.
 * @param emptied the nodes that stay cordoned; by default those of the run that are empty
 * @returns the nodes that stay cordoned
 */
export async function finish(
  { kube, journal, say }: RunContext,
  emptied?: readonly string[],
): Promise<string[]> {
  const { run, unmarked = [], claims = '', openClaims = '' } = journal.progress;
  const cordoned = await cordonedBy(kube, run);
  const pods = Map.groupBy(emptied ? [] : await listAll(kube, 'Pod'), ({ spec }) => spec?.nodeName);
  const held = heldNodes(approvalOf(journal.runSpec));
  const staying = cordoned
    .filter((name) => !held.includes(name))
    .filter((name) => emptied?.includes(name) ?? occupiedReason(journal, pods.get(name) ?? []) === undefined);
  // Once the nodes lose their annotation, only the journal tells a rollback which cordons were ours.
  if (staying.some((name) => !unmarked.includes(name)))
    await journal.write({ unmarked: [...new Set([...unmarked, ...staying])] });
  // Nodes that a removal command has seen may be shutting down.
  const unlabelled =
    journal.runSpec.approval?.byAgent && claims === '' ? await markEmptied(kube, staying) : [];
  if (unlabelled.length > 0)
    say(
      `Warning: admission refuses the label ${EMPTIED}, so these stay cordoned even for Pending pods: ${unlabelled.join(', ')}`,
    );
  await uncordon(kube, run, staying, 'stay');
  await uncordon(
    kube,
    run,
    cordoned.filter((name) => !staying.includes(name)),
  );
  await unshield(kube);
  // A client that died between two slots may have left policy bindings.
  await deleteAllBindings(kube);
  await journal.end();
  for (const name of [claims, openClaims]) CommandLog.find(name)?.end();
  return staying;
}
