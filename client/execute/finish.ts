import { listAll } from '../cluster/resources.ts';
import { deleteAllBindings } from './act/gate.ts';
import type { RunContext } from './context.ts';
import { EMPTIED } from './names.ts';
import { CommandLog } from './nodes/command-log.ts';
import { cordonedBy, uncordon } from './nodes/cordon.ts';
import { labelledNodes, markEmptied } from './nodes/emptied.ts';
import { isClosing } from './nodes/emptied-label.ts';
import { heldNodes } from './nodes/held-room.ts';
import { occupiedReason } from './nodes/retention.ts';
import { unshield } from './nodes/shield.ts';
import { approvalOf } from './plan/approval.ts';

/** Covers Cluster Autoscaler's `scale-down-unneeded-time` and two delays after a scale-up. */
const REMOVAL_TIMEOUT_MS = 30 * 60_000;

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
  const { byAgent, required = [] } = approvalOf(journal.runSpec);
  const { emptied: remover, removalTimeout = REMOVAL_TIMEOUT_MS } = journal.runSpec.terms ?? {};
  const hasAutoscaler = remover === 'cluster-autoscaler' || remover === 'karpenter';
  // The agent cordons a node with Jobs before the run that empties it.
  const closed = (await labelledNodes(kube))
    .filter(isClosing)
    .flatMap(({ metadata: { name = '' } = {} }) => (emptied?.includes(name) ? name : []));
  // Nodes that a removal command has seen may be shutting down, and those named by `--drain` must stay closed.
  const reopenable = (byAgent || hasAutoscaler) && claims === '' ? [...staying, ...closed] : [];
  const unlabelled = await markEmptied(
    kube,
    reopenable.filter((name) => !required.includes(name)),
    hasAutoscaler ? kube.now + removalTimeout : undefined,
  );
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
