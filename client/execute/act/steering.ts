/**
 * Steers the successor of an evicted pod without a gate: the other nodes with room for it get a `PreferNoSchedule`
 * taint. The scheduler weighs that above its other scores, and no pod stays Pending because of it.
 */
import type { Node } from 'kubernetes-types/core/v1';
import { isLive } from '../../../src/kubernetes/objects/live.ts';
import { throwUnlessDenied } from '../../cluster/api-error.ts';
import type { BatchContext } from '../context/context.ts';
import { obstacleFor } from '../fit/node-fit.ts';
import type { Group } from '../groups/group.ts';
import { BY, lookUp, podsInGroup } from '../groups/indexes.ts';
import { isReady, moveOf, uidOf } from '../objects/pods.ts';
import { isSteering, setTaint } from '../objects/steering-taint.ts';

/** Where more nodes have room, the scheduler scores only a sample, which may lack the target. */
const MAX_TAINTED = 100;

/** Runs a stage of a batch. The taints last until the successors have nodes, or the stage ends. */
export async function whileSteering(
  batch: BatchContext,
  all: readonly Group[],
  stage: 'leave' | 'undo',
  work: () => Promise<void>,
): Promise<void> {
  const { kube, lease, nodes, pods } = batch;
  const groups = all.filter(({ method }) => method === 'evict');
  if (groups.length === 0) return work();
  const live = groups.flatMap((group) => podsInGroup(pods, group)).filter(isLive);
  const moves = groups
    .flatMap(({ podMoves }) => podMoves)
    .filter(({ id, uid }) => {
      const isStaying = stage === 'undo' && live.some((pod) => uidOf(pod) === uid);
      return !isStaying && !live.some((pod) => moveOf(pod) === id && isReady(pod));
    });
  const wanted = new Set(moves.map(({ from, to }) => (stage === 'undo' ? from : to)));
  const others = moves.length > 0 ? nodesWithRoom(batch, all, groups).difference(wanted) : new Set<string>();
  const tainted = others.size > MAX_TAINTED ? new Set<string>() : others;
  // An earlier client may have left taints.
  const touched = [...tainted.union(new Set([...nodes.all].filter(isSteering).map(nameOf)))];
  const lift = () => Promise.all(touched.map((name) => setTaint(kube, name, false)));
  const unplaced = new Set(moves.map(({ id }) => id));
  let lifting: Promise<unknown> | undefined;
  const unsubscribe = pods.onChange((pod) => {
    if (stage === 'leave' && unplaced.delete(moveOf(pod) ?? '') && unplaced.size === 0)
      lifting = lift().catch(() => undefined);
  });
  try {
    // Where admission forbids taints, the scheduler chooses freely, and the plan is repaired.
    await Promise.all(
      touched.map((name) => setTaint(kube, name, tainted.has(name)).catch(throwUnlessDenied)),
    );
    await work();
  } finally {
    unsubscribe();
    // Without the lease, the next holder or the sweeper lifts the taints.
    if ((await lifting) === undefined && lease.isHeld) await lift();
  }
}

/** The nodes on which a successor could start once the batch's originals are gone. */
function nodesWithRoom(
  { nodes, pods }: BatchContext,
  all: readonly Group[],
  evicted: readonly Group[],
): Set<string> {
  const originals = new Set(all.flatMap(({ podMoves }) => podMoves).map(({ uid }) => uid));
  const live = [...pods.all].filter(isLive);
  const staying = Map.groupBy(
    live.filter((pod) => !originals.has(uidOf(pod))),
    ({ spec }) => spec?.nodeName,
  );
  const examples = evicted.map(({ controller }) => lookUp(pods, BY.controller, controller.uid).find(isLive));
  const hasRoom = (node: Node) =>
    examples.some((pod) => {
      // A pod in hand would not count against itself.
      const successor = pod && { ...pod, metadata: { ...pod.metadata, uid: '' } };
      return !successor || !obstacleFor(successor, node, staying.get(nameOf(node)) ?? []);
    });
  return new Set([...nodes.all].filter(hasRoom).map(nameOf));
}

function nameOf({ metadata }: Node): string {
  return metadata?.name ?? '';
}
