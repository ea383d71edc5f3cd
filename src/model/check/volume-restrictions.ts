import { isShared } from '../snapshot/volumes.ts';
import type { Violation } from '../violation.ts';
import type { CheckContext } from './context.ts';

/**
 * Rule volume-restrictions (Kubernetes: plugin VolumeRestrictions, and volume attachment): a replica with a
 * single-node volume moves only by recreate. Replicas that share such a volume must stay together, so none of them
 * moves. Excess 1 per replica and slot.
 */
export function volumeRestrictions({ indexed, replay }: CheckContext): Violation[] {
  const { workloads, claimUsers } = indexed;
  return replay.flatMap(({ carried }, index) =>
    carried.flatMap(({ workload, volumes, move: { replica, mode } }): Violation[] => {
      const { key } = workloads[workload];
      const namespace = key.slice(0, key.indexOf('/'));
      const single = volumes.filter((volume) => !isShared(volume));
      const isUsedByMore = single.some(
        ({ claim }) => claim !== undefined && claimUsers(namespace, claim) > 1,
      );
      if (single.length === 0 || (mode === 'recreate' && !isUsedByMore)) return [];
      const why = isUsedByMore
        ? 'other replicas also use'
        : 'the old replica and its replacement would both need';
      const message = `${replica} of ${key} moves with a single-node volume that ${why}`;
      return [
        { rule: 'volume-restrictions', slot: index + 1, subject: `${key} ${replica}`, excess: '1', message },
      ];
    }),
  );
}
