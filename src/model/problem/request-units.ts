import { resourceUnits } from '../quantity.ts';
import type { Workload } from '../snapshot.ts';

/** Resource that kubelet counts by itself: one per replica, unlimited where a node does not name it. */
export const PODS = 'pods';

/** One replica's request of a resource, in the resource's unit. */
export function requestUnits({ requests }: Pick<Workload, 'requests'>, resource: string): bigint {
  const request = requests[resource];
  if (request === undefined) return resource === PODS ? 1n : 0n;
  return resourceUnits(resource, request);
}
