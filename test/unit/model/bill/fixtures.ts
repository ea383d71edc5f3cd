import { canonicalSnapshot } from '../../../../src/model/canonical.ts';
import { checkPlan } from '../../../../src/model/check/index.ts';
import { resolveOptions } from '../../../../src/model/options.ts';
import type { Commitment } from '../../../../src/model/snapshot/bill.ts';
import type { Node, Snapshot } from '../../../../src/model/snapshot.ts';
import { toProblem } from '../../../../src/model/to-problem.ts';
import { EMPTY_SCHEDULE } from '../../../../src/solver/core/schedule.ts';
import { planBill } from '../../../../src/solver/costs/bill.ts';
import { billOfEnd, endStateOf } from '../../../../src/solver/objective/end-state.ts';
import { TYPE } from '../../../generate/bill.ts';

export function instance(type: string, pricePerHour: number, more: Partial<Node> = {}): Omit<Node, 'name'> {
  return { pricePerHour, allocatable: { cpu: 4 }, ...more, labels: { [TYPE]: type, ...more.labels } };
}

/** Nodes n0, n1, … with one small replica each. */
export function cluster(nodes: Omit<Node, 'name'>[], commitments?: Commitment[]): Snapshot {
  return {
    nodes: nodes.map((node, i) => ({ ...node, name: `n${i}` })),
    workloads: nodes.map((_, i) => ({ name: `w${i}`, requests: { cpu: 1 }, replicas: { [`n${i}`]: 1 } })),
    ...(commitments && { commitments }),
  };
}

/** The bill of a snapshot as it is, on which the solver and the checker must agree. */
export function billNow(snapshot: Snapshot) {
  const options = resolveOptions(snapshot, {});
  const { recomputed } = checkPlan(snapshot, options, { slots: [] });
  const problem = toProblem(snapshot, options);
  const charges = billOfEnd(problem, endStateOf(problem, EMPTY_SCHEDULE));
  const solved = planBill(problem, canonicalSnapshot(snapshot), charges, recomputed.returnable);
  if (JSON.stringify(solved) !== JSON.stringify(recomputed.bill))
    throw new Error(
      `the solver has ${JSON.stringify(solved)}, the checker ${JSON.stringify(recomputed.bill)}`,
    );
  return recomputed.bill;
}
