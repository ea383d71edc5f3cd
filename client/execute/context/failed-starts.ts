import type { Pod } from 'kubernetes-types/core/v1';
import { podKey } from '../../../src/later-checks/pod-key.ts';
import { movesOf } from '../../../src/later-checks/slot-check.ts';
import { ownerKey } from '../../../src/model/replicas/owners.ts';
import { type Group, stopsFirst } from '../groups/group.ts';
import { failedRegistry } from '../journal/failed-start.ts';
import type { FailedStart, Progress, RunSpec } from '../journal/records.ts';
import { controllerOf, fatalReason, moveOf, nameOf, rejectionOf } from '../objects/pods.ts';
import { startupState } from '../objects/startup.ts';
import type { RunContext } from './context.ts';

/** These fill at most an eighth of a ConfigMap. */
export const MAX_FAILED_STARTS = 200;

export function workloadOf({ slots }: RunSpec, group: Group | undefined): string | undefined {
  const pod = `${group?.namespace}/${group?.podMoves[0]?.name}`;
  return movesOf(slots).find((move) => podKey(move) === pod)?.workload;
}

/** Keeps the latest failure of each workload. */
export function withFailedStart(
  known: readonly FailedStart[] | undefined,
  failure: FailedStart,
): FailedStart[] {
  return [...(known ?? []).filter(({ workload }) => workload !== failure.workload), failure].slice(
    -MAX_FAILED_STARTS,
  );
}

/** Without those that the agent remembers from its earlier runs. */
export function ownFailedStarts({ run, failedStarts = [] }: Partial<Progress>): FailedStart[] {
  return failedStarts.filter((each) => each.run === run);
}

/** Ends the wait of restarts, and lets the pods that those failures have sent back restart once more. */
export function withoutFailedStarts(progress: Progress, now: number): Partial<Progress> {
  const ended = ownFailedStarts(progress).map(({ controller }) => [controller, now] as const);
  const all = [...Object.entries(progress.retried ?? {}), ...ended].slice(-MAX_FAILED_STARTS);
  return { failedStarts: undefined, retried: Object.fromEntries(all) };
}

/** Whether a failed start may have sent the pod back. The wait for that failure then decides on its next restart. */
export function mayRetry(progress: Partial<Progress>, pod: Pod): boolean {
  const uid = controllerOf(pod)?.uid ?? '';
  return (
    ownFailedStarts(progress).some(({ controller }) => controller === uid) ||
    Date.parse(pod.metadata?.creationTimestamp ?? '') < (progress.retried?.[uid] ?? Number.NaN)
  );
}

/** These copies have started, which `areFewFailed` must still know after their moves have left the plan. */
export function recordWithdrawn({ journal }: RunContext, groups: readonly Group[]): Promise<void> {
  const { runSpec, progress } = journal;
  const owners = groups
    .filter(({ method }) => !stopsFirst(method))
    .map((group) => ownerKey(workloadOf(runSpec, group) ?? group.title));
  const all = new Set([...(progress.withdrawn ?? []), ...owners]);
  return journal.write({ withdrawn: [...all].slice(-MAX_FAILED_STARTS) });
}

/** Call this before the pod is removed, so that a crash loses no failure. A drain that evicts has no use for the record. */
export async function recordFailedStart(
  { kube, journal, onFailedStart }: RunContext,
  group: Group,
  pod: Pod,
): Promise<void> {
  const { runSpec, progress } = journal;
  if (runSpec.approval?.drainPolicy?.evictsRest) return;
  const { from, to } = group.podMoves.find(({ id }) => id === moveOf(pod)) ?? group.podMoves[0];
  const node = pod.spec?.nodeName ?? to;
  const failure = {
    run: progress.run,
    workload: ownerKey(workloadOf(runSpec, group) ?? group.title),
    controller: group.controller.uid,
    from,
    node,
    // The creation times of pods have whole seconds.
    at: 1000 * Math.floor(kube.now / 1000),
    registry: failedRegistry(pod),
    why: `${nameOf(pod)} failed to start on ${node}: ${rejectionOf(pod) ?? fatalReason(pod) ?? startupState(pod) ?? 'not Ready in time'}`.slice(
      0,
      300,
    ),
  };
  await onFailedStart?.(failure);
  await journal.write({ failedStarts: withFailedStart(progress.failedStarts, failure) });
}
