/** Follows the nodes that runs set out to remove, because their saving is achieved only when they are gone. */
import type { Node } from 'kubernetes-types/core/v1';
import { formatMoney } from '../../src/model/decimal.ts';
import type { Snapshot } from '../../src/model/snapshot.ts';
import { someOf } from '../../src/model/values/prose.ts';
import { sumOfPrices } from '../../src/planning/report/wording.ts';
import type { Approval } from '../execute/journal/approval.ts';
import { awaitsRemoval, isOverdue, isTerminating } from '../execute/objects/emptied-label.ts';
import { nodeNamed } from '../execute/objects/nodes.ts';

export type LeavingNode = Pick<Snapshot['nodes'][number], 'name' | 'pricePerHour'>;

export function removalsOf({ drain, idle = [] }: Approval, { nodes }: Snapshot): LeavingNode[] {
  return nodes
    .filter(({ name }) => drain.includes(name) || idle.includes(name))
    .map(({ name, pricePerHour }) => ({ name, pricePerHour }));
}

/** @returns the names of the nodes that are gone or stay after all, and a log line for each outcome */
export function endedRemovals(
  removals: readonly LeavingNode[],
  nodes: readonly Node[],
  currency: string,
): { names: string[]; lines: string[] } {
  const { gone = [], staying = [] } = Object.groupBy(removals, ({ name }) => {
    const node = nodeNamed(nodes, name);
    if (node === undefined) return 'gone';
    return (isTerminating(node) || awaitsRemoval(node)) && !isOverdue(node, Date.now())
      ? 'waiting'
      : 'staying';
  });
  const line = (outcome: string, some: readonly LeavingNode[]): string[] => {
    const isPriced = some.every(({ pricePerHour }) => pricePerHour !== undefined);
    const price = isPriced ? `, priced at ${formatMoney(sumOfPrices(some))} ${currency} an hour` : '';
    return some.length > 0 ? [`${outcome}: ${someOf(some.map(({ name }) => name))}${price}`] : [];
  };
  return {
    names: [...gone, ...staying].map(({ name }) => name),
    lines: [...line('Gone', gone), ...line('Still billed', staying)],
  };
}
