import { byPrecedence } from '../../src/model/approved-by-policy.ts';
import type { Plan } from '../../src/model/plan.ts';
import { undrainedNodes } from '../../src/planning/drain/obstacles.ts';
import type { Listed } from './service.ts';

/**
 * A claim ends all other approvals, and nobody asks again for a drain. So drains come first, and of those the oldest,
 * unless another empties all of its nodes and more.
 * @param all the approved plans, by precedence
 */
function drainsFirst(all: readonly Listed[], drainedBy: (plan: Listed) => ReadonlySet<string>): Listed[] {
  const drains = byPrecedence(all.filter((each) => drainedBy(each).size > 0).reverse());
  const isCovered = (nodes: ReadonlySet<string>): boolean =>
    drains.map(drainedBy).some((other) => other.size > nodes.size && other.isSupersetOf(nodes));
  return [...new Set([...drains.filter((each) => !isCovered(drainedBy(each))), ...drains, ...all])];
}

/** The named nodes that the plan does empty. */
export function drainedNodes(plan: Plan | undefined): Set<string> {
  return new Set(plan?.options.drain?.nodes).difference(new Set(plan && undrainedNodes(plan)));
}

/**
 * The approved plans in the order in which an executor takes them.
 * @param drainedBy asked only if there is a choice, because it may download the plan
 */
export async function inClaimOrder(
  all: readonly Listed[],
  drainedBy: (id: string) => Promise<ReadonlySet<string>>,
): Promise<readonly Listed[]> {
  if (all.length < 2) return all;
  const drained = new Map<string, ReadonlySet<string>>();
  for (const { id } of all) drained.set(id, await drainedBy(id));
  return drainsFirst(all, ({ id }) => drained.get(id) ?? new Set());
}
