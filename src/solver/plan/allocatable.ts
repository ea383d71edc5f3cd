import { observedResource } from '../../model/problem/observed-peaks.ts';
import type { Problem } from '../../model/problem.ts';
import { resourceUnits } from '../../model/quantity.ts';
import type { Snapshot } from '../../model/snapshot.ts';

/** A node's allocatable as the snapshot states it, in the resource's own unit; undefined if it has no limit. */
export type Allocatable = (node: number, resource: number) => bigint | undefined;

/**
 * Reads it from the snapshot, because the problem's capacities are rounded and clamped.
 * @param snapshot canonical, so that its nodes have the problem's indices
 */
export function allocatableOf({ resources, resourceNames }: Problem, { nodes }: Snapshot): Allocatable {
  const amounts = nodes.flatMap(({ allocatable }) => {
    const given = new Map(Object.entries(allocatable));
    return resourceNames.map(observedResource).map((resource) => {
      const amount = given.get(resource);
      if (amount === undefined) return resource === 'pods' ? undefined : 0n;
      return resourceUnits(resource, amount);
    });
  });
  return (node, resource) => amounts[node * resources + resource];
}
