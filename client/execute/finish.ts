import { openAllGates } from './act/gate.ts';
import { cordonedBy, uncordon } from './nodes/cordon.ts';
import { Claims } from './nodes/run-once.ts';
import type { Tools } from './run.ts';

/** Ends a run, between slots or after all. Nodes that it has not emptied yet take pods again. @returns those that stay cordoned */
export async function finish({ kube, journal }: Tools): Promise<string[]> {
  const { commission, progress } = journal;
  const of = (slots: typeof commission.slots) => [...new Set(slots.flatMap((slot) => slot.emptied))];
  const emptied = of(commission.slots.slice(0, progress.slot));
  // Once their marks are gone, only this tells a rollback which nodes were ours.
  if (emptied.length > 0 && progress.unmarked === undefined)
    await journal.write({ unmarked: await cordonedBy(kube, progress.run, emptied) });
  await uncordon(kube, progress.run, emptied, 'stay');
  await uncordon(kube, progress.run, of(commission.slots.slice(progress.slot)));
  // Of clients that died between two slots: whoever goes on finds nothing under way, and would leave them.
  await openAllGates(kube);
  await journal.end();
  Claims.find(progress.claims ?? '')?.end();
  return emptied;
}
