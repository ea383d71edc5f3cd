/** Part of rule reserve: what a loss or a scale-up makes of the cluster before the plan. */
import { type Allowance, countsByWorkload, NO_ALLOWANCE } from '../replicas/allowance.ts';
import { schedulerTerms } from '../scheduling/borders.ts';
import { untolerated } from '../scheduling/node-selection.ts';
import type { IndexedSnapshot } from './indexed-snapshot.ts';
import { choosesNode } from './node-affinity.ts';
import type { Binding, Outcome } from './simulated-scheduler.ts';

export interface ShortRoom {
  /** The workloads that no room could help. They need none. */
  readonly exempt: ReadonlySet<number>;
  /** The pods of the other workloads that find no room. As many may stay Pending after the plan. */
  readonly allowance: Allowance;
  /** Where the rest of their pods go. Empty if all find room. */
  readonly bound: readonly Binding[];
}

export const AMPLE_ROOM: ShortRoom = { exempt: new Set(), allowance: NO_ALLOWANCE, bound: [] };

/**
 * @param exempt the workloads that no room could help
 * @param outcome of the other pods
 */
export function shortRoom(
  indexed: IndexedSnapshot,
  exempt: ReadonlySet<number>,
  outcome: Outcome,
): ShortRoom {
  const allowance = countsByWorkload(outcome.pending);
  return {
    exempt: indexed.exemptsStranded ? exempt.union(allowance) : exempt,
    allowance,
    bound: allowance.size > 0 ? outcome.bound : [],
  };
}

/** Whether a new pod of the workload could run on the node, by its selectors, its tolerations and the node's size. */
export function suitsNode(indexed: IndexedSnapshot, workload: number, node: number): boolean {
  const { nodes, workloads, resources, allocatable } = indexed;
  const facts = { ...workloads[workload], nodeTerms: schedulerTerms(workloads[workload].nodeTerms) };
  return (
    !untolerated(nodes[node].taints, facts.tolerations) &&
    choosesNode(facts, nodes[node]) &&
    facts.requests.every(
      ({ resource, units }) => units <= (allocatable[node * resources.length + resource] ?? units),
    )
  );
}
