/** Decides whether a run goes on without a workload whose new pods cannot start. */

import { ownerKey } from '../../../src/model/replicas/owners.ts';
import { listAll } from '../../cluster/resources.ts';
import type { RunContext } from '../context.ts';
import { type CannotStart, StartTimedOut } from '../errors.ts';
import { moveOf, uidOf } from '../observe/pods.ts';
import { isServing, readyNodes } from '../observe/serving.ts';
import type { Approval } from './approval.ts';
import { isNeededForLimits } from './broken-limits.ts';
import type { Group, PodMove } from './group.ts';
import { podMovesOf } from './group.ts';

/** It does if the batch is undone, all its originals still serve, and no limit would stay broken. */
export async function maySkip(
  context: RunContext,
  groups: readonly Group[],
  workload: string,
): Promise<boolean> {
  const {
    kube,
    journal: { progress, runSpec },
  } = context;
  if (progress.stage !== undefined || progress.isBack || runSpec.approval?.isStrict) return false;
  const ready = readyNodes(await listAll(kube, 'Node'));
  const serving = (await listAll(kube, 'Pod')).filter((pod) => isServing(pod, ready));
  const isServed = ({ id, uid }: PodMove): boolean =>
    serving.some((pod) => uidOf(pod) === uid || moveOf(pod) === id);
  return groups.flatMap(podMovesOf).every(isServed) && !(await isNeededForLimits(context, workload));
}

export function startRemedy(
  error: CannotStart,
  workload: string,
  { byAgent, isEvacuation }: Approval,
): string {
  const name = ownerKey(workload);
  const longer = byAgent ? 'a longer startup probe' : '--ready-timeout';
  const exclusion = byAgent ? 'add it to planning.excludeWorkloads' : `plan with --exclude-workloads ${name}`;
  const remedies = [
    `Find out why new pods of ${name} do not start`,
    ...(error instanceof StartTimedOut ? [`allow more time with ${longer}`] : []),
    ...(isEvacuation ? [] : [exclusion]),
  ];
  return remedies.join(', or ');
}
