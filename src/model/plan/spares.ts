import type { PlanClaim } from '../plan.ts';
import { newNodesIn } from '../snapshot/reserve.ts';

/** The new nodes that a plan rents only as room for its reserve. */
export function rentedSpares({ options, reserve }: Pick<PlanClaim, 'options' | 'reserve'>): string[] {
  const offered = new Set(newNodesIn(options?.reserve));
  return reserve?.nodes.flatMap(({ node }) => (offered.has(node) ? node : [])) ?? [];
}
