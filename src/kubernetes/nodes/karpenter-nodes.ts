import { recordAt } from '../../input/record.ts';
import type { AddOns } from '../input/add-ons.ts';
import { activeBudget, budgetsFor, replacementCause } from '../objects/disruption.ts';
import type { ClusterNode } from '../objects/node.ts';
import { isFrozen, NODE_POOL } from '../objects/node-pool.ts';
import type { Warnings } from '../warnings.ts';

/**
 * Keeps the nodes of frozen NodePools, and closes those that Karpenter is about to replace.
 * @param now the time of the dump; 0 if unknown
 */
export function underKarpenter(
  nodes: readonly ClusterNode[],
  addOns: AddOns,
  { now, mayUnfreeze }: { now: number; mayUnfreeze: boolean },
  warnings: Warnings,
): ClusterNode[] {
  const claims = new Map(
    addOns.all('NodeClaim').map((claim) => [recordAt(claim, 'status')['nodeName'], claim]),
  );
  const paused = new Set(addOns.all('NodePool').filter((pool) => isPaused(pool, now)));
  return nodes.map((node) => {
    const name = node.labels.get(NODE_POOL);
    const pool = name === undefined ? undefined : addOns.find('NodePool', '', name);
    const isKept = isFrozen(pool ?? {}) && !mayUnfreeze;
    if (isKept) warnings.add('pool-frozen', `${name}`, node.name);
    else if (pool && paused.has(pool)) warnings.add('pool-budget', `${name}`, node.name);
    const cause = replacementCause(node.object.claimed.raw, claims.get(node.name), pool, now);
    if (cause && !node.unschedulable) warnings.add('node-replaced', cause, node.name);
    return {
      ...node,
      isKept: node.isKept || isKept,
      unschedulable: node.unschedulable || cause !== undefined,
    };
  });
}

/** Whether a scheduled budget of 0 is active, or may be because the time is unknown. */
function isPaused(pool: object, now: number): boolean {
  const budgets = (['Underutilized', 'Empty'] as const)
    .flatMap((reason) => budgetsFor(pool, reason))
    .filter(({ nodes, schedule }) => schedule !== undefined && /^0+%?$/.test(String(nodes)))
    .map(({ reasons: _, ...budget }) => budget);
  return now === 0
    ? budgets.length > 0
    : activeBudget({ spec: { disruption: { budgets } } }, [], 'Empty', now).limit === 0;
}
