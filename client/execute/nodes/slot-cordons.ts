import type { BatchContext } from '../context.ts';
import { idleNodes } from '../end-run.ts';
import type { Journal } from '../journal/journal.ts';
import { BY, lookUp } from '../observe/indexes.ts';
import { nodeNamed } from '../observe/nodes.ts';
import { isLive } from '../observe/pods.ts';
import { approvalOf, movesOf, sourcesOf } from '../plan/approval.ts';
import type { Group } from '../plan/group.ts';
import { isUnneeded } from './emptied-label.ts';
import { heldNodes } from './held-room.ts';

/**
 * Nodes that the current slot drains or clears for pending pods, and that no later move needs. Where the scheduler
 * places a successor, all nodes that are to go are closed, because it is not evicted a second time.
 */
export function nodesToCordon(
  { runSpec, progress, underWay }: Journal,
  { nodes, pods }: BatchContext,
): string[] {
  const approval = approvalOf(runSpec);
  const rest = runSpec.slots.slice(progress.slot);
  const targets = new Set(movesOf(rest).map(({ to }) => to));
  const closing = new Set([...rest.flatMap(({ emptied }) => emptied), ...heldNodes(approval)]);
  // An only replica gets the same care, because it misses its gate if the client stops.
  const mayStray = ({ way: method, controller }: Group): boolean =>
    method === 'evict' ||
    (method === 'recreate' && lookUp(pods, BY.controller, controller.uid).filter(isLive).length < 2);
  if (!underWay?.groups.some(mayStray))
    return [...closing.intersection(sourcesOf(rest[0].moves)).difference(targets)];
  // A cordon would restart Cluster Autoscaler's wait for an unneeded node, which the scheduler avoids anyway.
  const idle = idleNodes(approval, runSpec.terms ?? {}).filter(
    (name) => !isUnneeded(nodeNamed(nodes.all, name) ?? {}),
  );
  return [...closing.union(new Set(idle)).difference(targets)];
}
