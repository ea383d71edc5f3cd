import { formatUnits, readableUnits } from '../quantity.ts';
import type { Violation } from '../violation.ts';
import type { IndexedSnapshot } from './indexed-snapshot.ts';

/**
 * Reports the cells [node * resources + resource] whose use exceeds allocatable, as violations of `rule`.
 * @param when the message's verb: `ends with` or `reaches`
 */
export function overCapacity(
  { nodes, resources, allocatable }: Pick<IndexedSnapshot, 'nodes' | 'resources' | 'allocatable'>,
  use: readonly bigint[],
  cells: Iterable<number>,
  {
    rule,
    slot,
    verb,
    measured = 'in use',
  }: {
    rule: 'node-capacity' | 'transient-capacity' | 'headroom' | 'peak-usage';
    slot: number;
    verb: string;
    measured?: string;
  },
): Violation[] {
  const violations: Violation[] = [];
  for (const cell of cells) {
    const limit = allocatable[cell];
    if (limit === undefined || use[cell] <= limit) continue;
    const resource = resources[cell % resources.length];
    const node = nodes[Math.floor(cell / resources.length)].name;
    violations.push({
      rule,
      slot,
      subject: `${node} ${resource}`,
      excess: formatUnits(resource, use[cell] - limit),
      message: `node ${node} ${verb} ${readableUnits(resource, use[cell])} ${resource} ${measured} of ${readableUnits(resource, limit)} allocatable`,
    });
  }
  return violations;
}
