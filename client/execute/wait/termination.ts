import { setTimeout as sleep } from 'node:timers/promises';
import type { StatefulSet } from 'kubernetes-types/apps/v1';
import type { Pod } from 'kubernetes-types/core/v1';
import { throwUnless } from '../../cluster/api-error.ts';
import { objectPath } from '../../cluster/resources.ts';
import { releaseStranded } from '../act/release-gated.ts';
import type { BatchContext } from '../context.ts';
import { Stuck } from '../errors.ts';
import { type WaitReason, waitReasonOf } from '../observe/blockers.ts';
import { troubleOf } from '../observe/nodes.ts';
import { isSettled } from '../observe/owners.ts';
import { controllerOf, isInGracePeriod, uidOf } from '../observe/pods.ts';
import { rolloutOf } from '../observe/watcher.ts';
import type { Group } from '../plan/group.ts';

/** Counted from the end of the last grace period. */
const TIMEOUT_MS = 120_000;
/** Log the reason for waiting after this delay. */
const STALL_MS = 5_000;
/** An owner that is still unsettled by then is busy with something else, which plan repair handles. */
const OWNER_MS = 30_000;
const INTERVAL_MS = 200;

/**
 * Waits until a batch's originals have terminated and their owners have settled, so that the next batch finds the
 * capacity it expects.
 * @throws Stuck
 */
export async function awaitTermination(
  batch: BatchContext,
  groups: readonly Group[],
  emptied: readonly string[],
): Promise<void> {
  const open = new Set(groups);
  const originals = new Set(groups.flatMap(({ errands: podMoves }) => podMoves.map(({ uid }) => uid)));
  const begun = performance.now();
  let graceSeen = begun;
  for (let said = ''; ; await sleep(INTERVAL_MS)) {
    batch.lease.assert();
    // An owner may have scaled up just before the gate was disarmed.
    await releaseStranded(batch, groups);
    const age = performance.now() - begun;
    const ending = [...batch.pods.all].filter(
      (pod) =>
        isEndingOn(emptied, pod) ||
        (originals.has(uidOf(pod)) && (pod.metadata?.deletionTimestamp || batch.sentAway.has(uidOf(pod)))),
    );
    if (ending.some((pod) => isInGracePeriod(pod, batch.kube.now))) graceSeen = performance.now();
    const found = [
      ...ending.map((pod) => lingering(batch, pod)),
      ...(age > OWNER_MS ? [] : await unsettledOwners(batch, open)),
    ];
    if (found.length === 0) return;
    const { why, isLasting } = found.find((each) => each.isLasting) ?? found[0];
    if (performance.now() - graceSeen > TIMEOUT_MS || (isLasting && age > 2 * STALL_MS)) throw new Stuck(why);
    if (age <= STALL_MS || said === why) continue;
    batch.say(`Waiting: ${why}`);
    said = why;
  }
}

/** Removes settled groups from `open`. */
async function unsettledOwners(batch: BatchContext, open: Set<Group>): Promise<WaitReason[]> {
  const found: WaitReason[] = [];
  for (const group of open) {
    const reason = await unsettled(batch, group);
    if (reason === undefined) open.delete(group);
    else found.push(reason);
  }
  return found;
}

/** Only terminating pods are waited for. `removeNodes` finds any pod that still runs on an emptied node. */
function isEndingOn(emptied: readonly string[], { metadata, spec }: Pod): boolean {
  return metadata?.deletionTimestamp !== undefined && emptied.includes(spec?.nodeName ?? '');
}

/** Only the kubelet can finish a termination, so waiting is futile on a node that is down. */
function lingering({ nodes }: BatchContext, { metadata, spec }: Pod): WaitReason {
  const name = `${metadata?.namespace}/${metadata?.name}`;
  const trouble = troubleOf(nodes.all, spec?.nodeName ?? '');
  const isLasting = trouble !== undefined;
  return {
    why: `${name} is still terminating on ${spec?.nodeName}${trouble ? `, which ${trouble}` : ''}`,
    isLasting,
  };
}

async function unsettled(batch: BatchContext, group: Group): Promise<WaitReason | undefined> {
  const { kube, pods, deployments } = batch;
  const deployment = deployments.get(group.deployment ?? '');
  const rollout = deployment && rolloutOf(group, deployment);
  const owner =
    group.controller.kind === 'StatefulSet'
      ? await kube
          .get<StatefulSet>(objectPath('StatefulSet', group.namespace, group.controller.name))
          .catch(throwUnless(404))
      : deployment;
  if (owner === undefined || isSettled(owner)) return undefined;
  const own = [...pods.all].filter((pod) => controllerOf(pod)?.uid === group.controller.uid);
  const known = waitReasonOf(batch, group, 'leave', { pods: own, rollout }, deployment);
  const why = `${group.title}: ${known?.why ?? 'not all replicas are Ready'}`;
  return { why, isLasting: known?.isLasting ?? false };
}

/** Released name. */
export { awaitTermination as settled };
