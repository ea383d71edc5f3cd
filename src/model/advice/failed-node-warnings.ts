import type { CheckContext } from '../check/context.ts';
import { emptyNodes } from '../check/end-state.ts';
import { Scenarios } from '../check/reserve-scenarios.ts';
import type { Warning } from '../plan.ts';
import type { Snapshot } from '../snapshot.ts';
import { counted } from '../values/counted.ts';

const CAUSE = 'node-not-ready';

/** Warns if the replicas on nodes that are not ready cannot start elsewhere after the plan. */
export function failedNodeWarnings(
  { defaults }: Snapshot,
  { indexed, options, plan, replay }: CheckContext,
): Warning[] {
  const { nodes, workloads } = indexed;
  const failed = [...nodes.keys()].filter((node) => !nodes[node].ready && nodes[node].hosted > 0);
  // A converted cluster has its own warning, and lists these replicas as pending.
  if (failed.length === 0 || defaults) return [];
  const { spare, held = new Set<string>() } = emptyNodes(indexed, options, plan, replay);
  const after = new Scenarios(indexed, options, replay, spare.union(held), plan.reserve?.witnesses);
  const subject = nodes[failed[0]].name;
  const left = after.afterLoss({ nodes: new Set(failed), subject }).pending;
  if (left.length === 0) return [];
  const names =
    failed.length > 1 ? `${subject} and ${counted(failed.length - 1, 'more nodes')} are` : `${subject} is`;
  const message = `${names} not ready, and the plan leaves no room for ${counted(left.length, 'replicas')} from there, such as one of ${workloads[left[0].workload].key}.`;
  return [{ code: 'conversion', subject, cause: CAUSE, message }];
}
