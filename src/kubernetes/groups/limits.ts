import type { OpenablePool } from '../../model/snapshot/node-groups.ts';
import { type Amounts, ONE } from '../input/amounts.ts';
import type { NodeTemplate } from '../nodes/group-templates.ts';

/** One instance type in one zone of one node group. */
export interface Offer {
  readonly pool: OpenablePool;
  readonly template: NodeTemplate;
  readonly capacity: Amounts;
  readonly isEstimated?: boolean | undefined;
}

function sizeOf(capacity: Amounts, resource: string): bigint {
  return resource === 'nodes' ? ONE : (capacity.get(resource) ?? 0n);
}

/** How many of the wanted nodes fit within the limits. */
export function fittingCount(wanted: number, capacity: Amounts, headroom: Amounts): number {
  let count = wanted;
  for (const [resource, left] of headroom)
    if (sizeOf(capacity, resource) > 0n) count = Math.min(count, Number(left / sizeOf(capacity, resource)));
  return Math.max(0, count);
}
