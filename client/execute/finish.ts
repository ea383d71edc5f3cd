import { listAll } from '../cluster/resources.ts';
import { openAllGates } from './act/gate.ts';
import type { RunContext } from './context.ts';
import { cordonedBy, uncordon } from './nodes/cordon.ts';
import { occupant } from './nodes/retention.ts';
import { Claims } from './nodes/run-once.ts';
import { unshield } from './nodes/shield.ts';

/**
 * Removes a run's marks and its journal.
 * @param emptied the nodes that stay cordoned; by default those of the run that are empty
 * @returns those nodes
 */
export async function finish({ kube, journal }: RunContext, emptied?: readonly string[]): Promise<string[]> {
  const { run, unmarked = [], claims = '', openClaims = '' } = journal.progress;
  const ours = await cordonedBy(kube, run);
  const pods = Map.groupBy(emptied ? [] : await listAll(kube, 'Pod'), ({ spec }) => spec?.nodeName);
  const staying = ours.filter(
    (name) => emptied?.includes(name) ?? occupant(journal, pods.get(name) ?? []) === undefined,
  );
  // Once the nodes lose their annotation, only the journal tells a rollback which cordons were ours.
  if (staying.some((name) => !unmarked.includes(name)))
    await journal.write({ unmarked: [...new Set([...unmarked, ...staying])] });
  await uncordon(kube, run, staying, 'stay');
  await uncordon(
    kube,
    run,
    ours.filter((name) => !staying.includes(name)),
  );
  await unshield(kube);
  // A client that died between two slots may have left gates.
  await openAllGates(kube);
  await journal.end();
  for (const name of [claims, openClaims]) Claims.find(name)?.end();
  return staying;
}
