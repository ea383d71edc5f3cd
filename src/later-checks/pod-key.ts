/** Names a move's pod as `namespace/name`, which stays the same if its workload is split. */
import type { Move } from '../model/plan.ts';

export function namespaceOf({ workload }: Pick<Move, 'workload'>): string {
  return workload.split('/')[0];
}

export function podKey(move: Pick<Move, 'workload' | 'replica'>): string {
  return `${namespaceOf(move)}/${move.replica}`;
}
