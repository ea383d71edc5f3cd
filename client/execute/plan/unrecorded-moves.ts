/** Finds the moves that the journal does not count, because their batch was stopped or only partly undone. */

import { podKey } from '../../../src/later-checks/pod-key.ts';
import type { Move } from '../../../src/model/plan/slots.ts';
import { ownerKey } from '../../../src/model/replicas/owners.ts';
import { replicasOf } from '../../../src/model/replicas/replicas.ts';
import { workloadKey } from '../../../src/model/snapshot.ts';
import type { ClusterState } from '../../cluster/state.ts';
import type { RunSpec } from '../journal/records.ts';
import { podsByName } from '../objects/lookup.ts';
import { moveOf } from '../objects/pods.ts';

/** A replica is such a move if it has the run's annotation, and no finished move accounts for it. */
export function unrecordedMoves(
  { snapshot, collected }: ClusterState,
  { start }: RunSpec,
  run: string,
  finished: readonly Move[],
): Move[] {
  const workloads = new Map(snapshot.workloads.map((each) => [workloadKey(each), each]));
  const recorded = Map.groupBy(finished, ({ workload }) => ownerKey(workload));
  return start.flatMap(({ workload, nodes }) => {
    const current = workloads.get(workload);
    if (current === undefined) return [];
    const unmatched = [...(recorded.get(ownerKey(workload)) ?? [])];
    const vacated = new Map(Object.entries(nodes));
    const refill = (node: string): unknown =>
      vacated.has(node) && vacated.set(node, (vacated.get(node) ?? 0) - 1);
    const arrived = replicasOf(current).filter(({ name: replica, node }) => {
      const id = moveOf(podsByName(collected).get(podKey({ workload, replica })) ?? {});
      const isOurs = id?.startsWith(`${run}/`) === true;
      const index = unmatched.findIndex(({ to }) => to === node);
      if (isOurs && index < 0) return true;
      refill(isOurs ? unmatched.splice(index, 1)[0].from : node);
      return false;
    });
    return arrived.map(({ name: replica, node: to }): Move => {
      const [from] = [...vacated].sort((a, b) => b[1] - a[1])[0] ?? [to];
      refill(from);
      return { workload, replica, from, to, mode: current.mode ?? 'surge' };
    });
  });
}
