import { countsOf } from '../../../src/model/replicas/placement.ts';
import { type Snapshot, workloadKey } from '../../../src/model/snapshot.ts';
import { embedded } from '../../planner/embedded.ts';
import type { RunSpec } from '../journal/journal.ts';
import { approvalOf, impliedApproval } from './approval.ts';

/**
 * The way back to where a run began: planned anew on what there is now, because what the run has done need not be possible in reverse.
 * @param allowRecreate whether what is recreated can be steered
 * @returns what is to be carried out, and what can't be undone, with why
 */
export async function wayBack(
  commission: RunSpec,
  snapshot: Snapshot,
  allowRecreate: boolean,
): Promise<{ commission: RunSpec; lost: string[] }> {
  const workloads = new Map(
    snapshot.workloads.map((workload) => [workloadKey(workload), countsOf(workload)]),
  );
  const nodes = new Set(snapshot.nodes.map(({ name }) => name));
  const lost: string[] = [];
  const target = commission.start.filter(({ workload, nodes: wanted }) => {
    const now = workloads.get(String(workload));
    const counts = Object.entries(wanted);
    const gone = counts.find(([node]) => !nodes.has(node));
    if (now === undefined) lost.push(`${workload} no longer exists`);
    else if (gone !== undefined) lost.push(`${workload}: node ${gone[0]} no longer exists`);
    else if (total(counts.map(([, count]) => count)) !== total([...now.values()]))
      lost.push(`${workload} has been scaled`);
    else return true;
    return false;
  });
  const options = { strategy: 'target', target, allowRecreate, keepSpread: false };
  const { open: opened = [], limits, batchSize } = approvalOf(commission);
  const budgets = limits?.budgets;
  const paced = await embedded.plan({ snapshot, options: { ...options, ...(budgets && { budgets }) } });
  // Pods that can only move together may not fit into one paced slot.
  const unpaced = budgets && paced.unreached?.length ? await embedded.plan({ snapshot, options }) : paced;
  const { slots, unreached = [] } = unpaced.objective.moves > paced.objective.moves ? unpaced : paced;
  lost.push(...unreached.map(({ message }) => message));
  const { latencyIn, headroom, ...kept } = commission.options;
  const { network, ...same } = commission;
  const back = slots.map(({ moves }) => ({ moves, emptied: [] }));
  const { open, emptied, adopt, timeouts } = commission.terms ?? {};
  return {
    commission: {
      ...same,
      // Nothing is to be emptied on the way back.
      slots: back,
      deferred: [],
      approval: { ...impliedApproval(back), open: opened, limits: { budgets }, batchSize },
      options: { ...kept, allowRecreate, keepSpread: false },
      // Whoever goes back does not wait.
      terms: {
        ...(open && { open }),
        ...(open && emptied && { emptied }),
        ...(adopt && { adopt }),
        ...(timeouts && { timeouts }),
      },
    },
    lost,
  };
}

function total(counts: readonly number[]): number {
  return counts.reduce((sum, count) => sum + count, 0);
}
