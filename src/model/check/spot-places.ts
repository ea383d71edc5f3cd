import { mostOnSpot } from '../snapshot/spot.ts';
import { counted } from '../values/counted.ts';
import type { CheckContext } from './context.ts';

/**
 * The part of the rule room that concerns spot nodes. An orchestrator follows the places of `makeRoom` in a hand-written
 * snapshot, so these obey `spot`. A workload without that field gets such places only if it runs on spot nodes today.
 */
export function spotPlaces({
  indexed,
  options,
  plan,
  replay,
  room,
}: CheckContext): { subject: string; pods: number; message: string }[] {
  if (!options.makeRoom || !room || room.snapshot.defaults) return [];
  const { nodes, workloads } = indexed;
  const isLiveSpot = (node = -1): boolean => nodes[node]?.isSpot === true && nodes[node].ready;
  const onSpot = Map.groupBy(
    plan.room?.places.filter(({ node, surge }) => !surge && isLiveSpot(indexed.findNode(node))) ?? [],
    ({ workload }) => workload,
  );
  const moves = Map.groupBy(
    replay.flatMap(({ carried }) => carried.filter(({ last }) => last)),
    ({ workload }) => workload,
  );
  return room.demand.flatMap(({ key: subject, workload: { spot, pending = 0 }, isSurge }) => {
    const places = onSpot.get(subject);
    if (isSurge || !places) return [];
    const w = indexed.findWorkload(subject) as number;
    const { counts } = workloads[w];
    if (!spot) {
      const message = `a pod of ${subject} has a place on spot node ${places[0].node}, but ${subject} does not allow spot nodes`;
      return counts.some(({ node }) => nodes[node].isSpot) ? [] : [{ subject, pods: places.length, message }];
    }
    const replicas = counts.reduce((sum, { count }) => sum + count, pending);
    const today = counts.reduce((sum, { node, count }) => sum + (isLiveSpot(node) ? count : 0), 0);
    const after = (moves.get(w) ?? []).reduce(
      (sum, { from, to }) => sum + Number(isLiveSpot(to)) - Number(isLiveSpot(from)),
      today + places.length,
    );
    const most = mostOnSpot(spot, replicas);
    const message = `with its places, ${subject} has ${counted(after, 'replicas')} on spot nodes; the limit is ${most} of ${replicas}`;
    return after > most ? [{ subject, pods: Math.min(places.length, after - most), message }] : [];
  });
}
