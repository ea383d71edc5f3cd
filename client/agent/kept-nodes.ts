/** The nodes that plans leave alone because of what the agent observes. Its own plans and an alert's use this one list. */
import type { Snapshot } from '../../src/model/snapshot.ts';
import type { Kube } from '../cluster/kube.ts';
import type { ClusterState } from '../cluster/state.ts';
import { PoolBudgets } from '../execute/nodes/pool-budgets.ts';
import { wasUncordoned } from '../execute/objects/emptied-label.ts';
import { blockedNodes } from './budgets.ts';

export interface KeptNodes {
  readonly names: string[];
  /** Those that a person has reopened. */
  readonly uncordoned: readonly string[];
  /** Those whose NodePool allows no disruption now, with the reason. */
  readonly blocked: Map<string, string>;
  readonly budgets: PoolBudgets;
}

export async function keptNodes(
  kube: Kube,
  { collected }: ClusterState,
  snapshot: Snapshot,
  now = Date.now(),
): Promise<KeptNodes> {
  const nodes = collected.all('Node');
  const budgets = await PoolBudgets.read(kube, nodes);
  const blocked = blockedNodes(snapshot, budgets.settled);
  const uncordoned = nodes.flatMap((node) => (wasUncordoned(node, now) && node.metadata?.name) || []);
  return { names: [...new Set([...blocked.keys(), ...uncordoned])], uncordoned, blocked, budgets };
}
