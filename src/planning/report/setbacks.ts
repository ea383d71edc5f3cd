/** Warns of what a plan makes more fragile, and names the option that avoids it. */

import { groupOfNode, NODE_POOL } from '../../kubernetes/groups/templates.ts';
import { setbacksOf } from '../../model/check/setbacks.ts';
import type { Plan } from '../../model/plan.ts';
import { byName } from '../../model/replicas/placement.ts';
import type { Node, Snapshot } from '../../model/snapshot.ts';
import type { ReportWarning } from './format.ts';
import { warningFor } from './warning-text.ts';
import { someOf } from './wording.ts';

/** Limits somewhat above a node's memory are common, and rarely reached together. */
const HIGH_LIMITS = 150;

export function setbackWarnings(snapshot: Snapshot, plan: Plan): ReportWarning[] {
  if (plan.slots.length === 0 && plan.returnable.length === 0) return [];
  const { preferences, memoryLimits, zones } = setbacksOf(snapshot, plan, rebalancedGroupOf);
  const { before, after } = memoryLimits;
  const subject = someOf(preferences, 300);
  const { preferencePrice } = plan.options;
  return [
    preferences.length > 0 && {
      code: 'spread-lost',
      subject,
      workloads: [...preferences],
      ...(preferencePrice !== undefined && { figures: { preferencePrice: Number(preferencePrice) } }),
    },
    after > Math.max(before, HIGH_LIMITS) && {
      code: 'memory-limits',
      subject: 'memory',
      figures: { before, after },
    },
    ...zones.map(({ group, nodes }) => ({
      code: 'uneven-zones',
      subject: group,
      figures: Object.fromEntries([...nodes].sort(([a], [b]) => byName(a, b))),
    })),
  ].flatMap((facts) => (facts ? warningFor(undefined, facts) : []));
}

/** Karpenter does not keep the zones of a NodePool even. */
function rebalancedGroupOf({ labels = {}, location }: Node): string | undefined {
  if (NODE_POOL in labels || location === undefined) return undefined;
  return groupOfNode({ labels: new Map(Object.entries(labels)) });
}
