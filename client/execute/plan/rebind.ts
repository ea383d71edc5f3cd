import { applyPlan } from '../../../src/model/apply-plan.ts';
import type { Move } from '../../../src/model/plan.ts';
import { replicasOf } from '../../../src/model/replicas/replicas.ts';
import { type Snapshot, workloadKey } from '../../../src/model/snapshot.ts';
import { podKey } from '../observe/lookup.ts';
import { movesOf, type RunSlot } from './approval.ts';

/**
 * A move means one replica of a workload on a node. Gives each move a pod that is there now: the planned one, or else another of
 * its workload. Moves without such a pod are dropped.
 */
export function rebind(slots: readonly Pick<RunSlot, 'moves'>[], snapshot: Snapshot): RunSlot[] {
  const replicas = snapshot.workloads.flatMap((workload) =>
    replicasOf(workload).map(({ name, node, movable }) => ({
      workload: workloadKey(workload),
      replica: name,
      node,
      movable,
    })),
  );
  // A StatefulSet's pod keeps its name when it restarts on another node, so the name alone does not bind it.
  const routes = Map.groupBy(movesOf(slots), podKey);
  const bound = new Map(
    replicas
      .filter((each) =>
        routes.get(podKey(each))?.some(({ from, to }) => each.node === from || each.node === to),
      )
      .map((each) => [podKey(each), each]),
  );
  const spare = Map.groupBy(
    replicas.filter((each) => !bound.has(podKey(each))).sort((a, b) => Number(b.movable) - Number(a.movable)),
    ({ workload, node }) => `${ownerKey(workload)} ${node}`,
  );
  const bind = (move: Move): Move[] => {
    const pod = bound.get(podKey(move)) ?? spare.get(`${ownerKey(move.workload)} ${move.from}`)?.shift();
    if (pod?.node !== move.from) return [];
    bound.set(podKey(move), pod);
    pod.node = move.to;
    return [{ ...move, workload: pod.workload, replica: pod.replica }];
  };
  return slots
    .map(({ moves }) => ({ moves: moves.flatMap(bind), emptied: [] }))
    .filter(({ moves }) => moves.length > 0);
}

/** During a rollout, one owner's pods form the workloads `web`, `web.2`, and so on. */
export function ownerKey(workload: string): string {
  return workload.replace(/\.\d+$/, '');
}

/** Drops every move of the pods that have a matching move, so that no pod is left with half its route. */
export function withoutPods(slots: readonly RunSlot[], isDropped: (move: Move) => boolean): RunSlot[] {
  const dropped = new Set(movesOf(slots).filter(isDropped).map(podKey));
  return slots
    .map((slot) => ({ ...slot, moves: slot.moves.filter((move) => !dropped.has(podKey(move))) }))
    .filter(({ moves }) => moves.length > 0);
}

export function project(snapshot: Snapshot, slots: readonly RunSlot[]): Snapshot {
  return applyPlan(snapshot, { slots: slots.map(({ moves }) => ({ moves: [...moves] })) });
}
