/** Warns of what a plan makes more fragile, and names the option that avoids it. */
import { groupOfNode, NODE_POOL } from '../../kubernetes/groups/templates.ts';
import { setbacksOf } from '../../model/check/setbacks.ts';
import type { Plan } from '../../model/plan.ts';
import { byName } from '../../model/replicas/placement.ts';
import type { Node, Snapshot } from '../../model/snapshot.ts';
import type { ReportWarning } from './format.ts';
import { someOf } from './wording.ts';

/** Limits somewhat above a node's memory are common, and rarely reached together. */
const HIGH_LIMITS = 150;

export function setbackWarnings(snapshot: Snapshot, plan: Plan): ReportWarning[] {
  if (plan.slots.length === 0 && plan.returnable.length === 0) return [];
  const { preferences, memoryLimits, zones } = setbacksOf(snapshot, plan, rebalancedGroupOf);
  const { before, after } = memoryLimits;
  const subject = someOf(preferences, 300);
  const price =
    plan.options.preferencePrice === undefined ? '--preference-price 0.0001' : 'a higher --preference-price';
  return [
    preferences.length > 0 && {
      code: 'spread-lost',
      subject,
      workloads: [...preferences],
      message: `The plan gives up a soft spread or a preferred pod affinity term of ${subject}. To pay for keeping them, use ${price}.`,
    },
    after > Math.max(before, HIGH_LIMITS) && {
      code: 'memory-limits',
      subject: 'memory',
      message: `Memory limits rise from at most ${before}% of a node to ${after}%, so pods that use them may be evicted. Raise the requests, or keep memory free with --headroom.`,
    },
    ...zones.map(({ group, nodes }) => {
      const counts = [...nodes]
        .sort(([a], [b]) => byName(a, b))
        .map(([zone, count]) => `${count} in ${zone}`);
      return {
        code: 'uneven-zones',
        subject: group,
        message: `The node group ${group} is left with ${counts.join(', ')}. The cloud may rebalance it by replacing nodes. Avoid that with --keep.`,
      };
    }),
  ].filter((warning) => warning !== false);
}

/** Karpenter does not keep the zones of a NodePool even. */
function rebalancedGroupOf({ labels = {}, location }: Node): string | undefined {
  if (NODE_POOL in labels || location === undefined) return undefined;
  return groupOfNode({ labels: new Map(Object.entries(labels)) });
}
