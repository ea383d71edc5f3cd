import { byPrecedence } from '../../../src/model/approved-by-policy.ts';
import type { Plan } from '../../../src/model/plan.ts';
import { undrainedNodes } from '../../../src/planning/drain/obstacles.ts';
import type { Listed } from '../service.ts';

/**
 * A claim ends all other approvals, and nobody asks again for a drain. So drains come first, and of those the oldest,
 * unless another empties all of its nodes and more.
 * @param all the approved plans, by precedence
 */
export function drainsFirst(
  all: readonly Listed[],
  drainedBy: (plan: Listed) => ReadonlySet<string>,
): Listed[] {
  const drains = byPrecedence(all.filter((each) => drainedBy(each).size > 0).reverse());
  const isCovered = (nodes: ReadonlySet<string>): boolean =>
    drains.map(drainedBy).some((other) => other.size > nodes.size && other.isSupersetOf(nodes));
  return [...new Set([...drains.filter((each) => !isCovered(drainedBy(each))), ...drains, ...all])];
}

/** The named nodes that the plan does empty. */
export function drainedNodes(plan: Plan | undefined): Set<string> {
  return new Set(plan?.options.drain?.nodes).difference(new Set(plan && undrainedNodes(plan)));
}
