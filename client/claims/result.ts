/**
 * The result of a claimed plan, for every executor. A script may reboot a node once its plan is applied, so the cluster
 * decides that, and not the run's own account.
 */

import type { Pod } from 'kubernetes-types/core/v1';
import { someOf } from '../../src/model/values/prose.ts';
import type { Kube } from '../cluster/kube.ts';
import { listAll } from '../cluster/resources.ts';
import { occupies } from '../execute/nodes/retention.ts';
import type { Result } from './service.ts';

export const ROLLED_BACK = 'the run was rolled back';
export const ABORTED = 'the run was aborted';

export interface Outcome {
  readonly result: Result;
  readonly reason?: string | undefined;
}

/** The outcome of a run that has these faults. Empty values are none. */
export function outcomeOf(...faults: readonly (string | false | undefined)[]): Outcome {
  const reason = faults.filter(Boolean).join('; ');
  return reason ? { result: 'failed', reason } : { result: 'applied' };
}

/** The run's outcome, unless a node that the plan was asked to drain still serves. */
export async function planOutcome(
  kube: Kube,
  ofRun: Outcome,
  toDrain: readonly string[],
  ignorePriorityBelow: number | undefined,
): Promise<Outcome> {
  const undrained = await whyUndrained(kube, toDrain, ignorePriorityBelow);
  return undrained ? outcomeOf(undrained, ofRun.reason) : ofRun;
}

/** Names those of the nodes that are neither gone, nor empty and cordoned. */
async function whyUndrained(
  kube: Kube,
  names: readonly string[],
  ignorePriorityBelow: number | undefined,
): Promise<string | undefined> {
  if (names.length === 0) return undefined;
  const [nodes, pods] = await Promise.all([listAll(kube, 'Node'), listAll(kube, 'Pod')]);
  // A reboot would also kill a pod that is still stopping.
  const runs = ({ metadata: { deletionTimestamp: _, ...metadata } = {}, ...pod }: Pod): boolean =>
    occupies({ ...pod, metadata }, ignorePriorityBelow);
  const inUse = new Set(pods.filter(runs).map(({ spec }) => spec?.nodeName));
  const serving = nodes.flatMap(({ metadata: { name = '', deletionTimestamp } = {}, spec }) =>
    names.includes(name) && (inUse.has(name) || !(spec?.unschedulable || deletionTimestamp)) ? name : [],
  );
  return serving.length > 0
    ? `Not drained, so not safe to shut down: ${someOf(serving.sort(), 700)}`
    : undefined;
}
