import { countsOf } from '../../../src/model/replicas/placement.ts';
import { type Snapshot, workloadKey } from '../../../src/model/snapshot.ts';
import { embedded } from '../../planner/embedded.ts';
import type { RunSpec } from '../journal/journal.ts';
import { approvalOf, impliedApproval } from './approval.ts';

/**
 * Plans the return to a run's initial placement. It plans from the current cluster, because the run's moves
 * need not be valid in reverse.
 * @param allowRecreate whether recreated pods move back too
 * @returns the rollback's `RunSpec` (`commission`), and a reason for everything that cannot be undone (`irreversible`)
 */
export async function planRollback(
  runSpec: RunSpec,
  snapshot: Snapshot,
  allowRecreate: boolean,
): Promise<{ commission: RunSpec; lost: string[] }> {
  const workloads = new Map(
    snapshot.workloads.map((workload) => [workloadKey(workload), countsOf(workload)]),
  );
  const nodes = new Set(snapshot.nodes.map(({ name }) => name));
  const irreversible: string[] = [];
  const target = runSpec.start.filter(({ workload, nodes: wanted }) => {
    const current = workloads.get(String(workload));
    const counts = Object.entries(wanted);
    const gone = counts.find(([node]) => !nodes.has(node));
    if (current === undefined) irreversible.push(`${workload} no longer exists`);
    else if (gone !== undefined) irreversible.push(`${workload}: node ${gone[0]} no longer exists`);
    else if (total(counts.map(([, count]) => count)) !== total([...current.values()]))
      irreversible.push(`${workload} has been scaled`);
    else return true;
    return false;
  });
  const options = { strategy: 'target', target, allowRecreate, keepSpread: false };
  const { open: opened = [], limits, batchSize } = approvalOf(runSpec);
  const budgets = limits?.budgets;
  const paced = await embedded.plan({ snapshot, options: { ...options, ...(budgets && { budgets }) } });
  // Pods that can only move together may not fit into one paced slot.
  const unpaced = budgets && paced.unreached?.length ? await embedded.plan({ snapshot, options }) : paced;
  const { slots, unreached = [] } = unpaced.objective.moves > paced.objective.moves ? unpaced : paced;
  irreversible.push(...unreached.map(({ message }) => message));
  const { latencyIn, headroom, keepMajority, ...keptOptions } = runSpec.options;
  const { network, ...unchanged } = runSpec;
  const rollbackSlots = slots.map(({ moves }) => ({ moves, emptied: [] }));
  const { open, emptied, adopt, timeouts, memberWait } = runSpec.terms ?? {};
  return {
    commission: {
      ...unchanged,
      // A rollback empties no node.
      slots: rollbackSlots,
      deferred: [],
      approval: { ...impliedApproval(rollbackSlots), open: opened, limits: { budgets }, batchSize },
      options: { ...keptOptions, allowRecreate, keepSpread: false },
      // A rollback skips windows, soaks and health checks.
      terms: {
        ...(open && { open }),
        ...(open && emptied && { emptied }),
        ...(adopt && { adopt }),
        ...(timeouts && { timeouts }),
        ...(memberWait !== undefined && { memberWait }),
      },
    },
    lost: irreversible,
  };
}

function total(counts: readonly number[]): number {
  return counts.reduce((sum, count) => sum + count, 0);
}

/** The name in an earlier release, kept for compatibility. */
export { planRollback as wayBack };
