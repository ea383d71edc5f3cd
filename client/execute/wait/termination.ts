import { setTimeout as sleep } from 'node:timers/promises';
import type { StatefulSet } from 'kubernetes-types/apps/v1';
import type { Pod } from 'kubernetes-types/core/v1';
import { objectPath } from '../../cluster/resources.ts';
import type { Hands } from '../act/act.ts';
import { releaseStranded } from '../act/release-gated.ts';
import { Stuck } from '../errors.ts';
import { type Hindrance, hindranceOf, troubleOf } from '../observe/blockers.ts';
import { isSettled } from '../observe/owners.ts';
import { controllerOf } from '../observe/pods.ts';
import { rolloutOf } from '../observe/watcher.ts';
import type { Group } from '../plan/group.ts';

const PATIENCE_MS = 120_000;
/** So long, and it is said what is waited for. */
const DOUBT_MS = 5_000;
const INTERVAL_MS = 200;

/**
 * Waits until a slot has left nothing that the next one would stumble over: old pods are gone and not only about to go, owners have seen
 * what they have.
 * @throws Stuck
 */
export async function settled(
  hands: Hands,
  groups: readonly Group[],
  emptied: readonly string[],
): Promise<void> {
  const open = new Set(groups);
  const begun = performance.now();
  for (let said = ''; ; await sleep(INTERVAL_MS)) {
    // Somebody may have scaled up just before the gate was opened.
    await releaseStranded(hands, groups);
    const found: Hindrance[] = [];
    for (const group of open) {
      const hindrance = await unsettled(hands, group);
      if (hindrance === undefined) open.delete(group);
      else found.push(hindrance);
    }
    for (const pod of hands.pods.all) if (isEndingOn(emptied, pod)) found.push(lingering(hands, pod));
    if (found.length === 0) return;
    const age = performance.now() - begun;
    const { why, isLasting } = found.find((each) => each.isLasting) ?? found[0];
    if (age > PATIENCE_MS || (isLasting && age > 2 * DOUBT_MS)) throw new Stuck(why);
    if (age > DOUBT_MS && said !== why) hands.say(`Waiting: ${why}`);
    if (age > DOUBT_MS) said = why;
  }
}

/** What came there before the node was cordoned, and stays, is found before the node is given back. */
function isEndingOn(emptied: readonly string[], { metadata, spec }: Pod): boolean {
  return metadata?.deletionTimestamp !== undefined && emptied.includes(spec?.nodeName ?? '');
}

/** Only its kubelet says that a pod has ended. */
function lingering({ nodes }: Hands, { metadata, spec }: Pod): Hindrance {
  const name = `${metadata?.namespace}/${metadata?.name}`;
  const trouble = troubleOf(nodes.all, spec?.nodeName ?? '');
  const isLasting = trouble !== undefined;
  return {
    why: `${name} does not end on ${spec?.nodeName}${trouble ? `, which ${trouble}` : ''}`,
    isLasting,
  };
}

async function unsettled(hands: Hands, group: Group): Promise<Hindrance | undefined> {
  const { kube, pods, deployments } = hands;
  const deployment = deployments.get(group.deployment ?? '');
  const rollout = deployment && rolloutOf(group, deployment);
  const old = group.errands.map(({ uid }) => pods.get(uid)).find((pod) => pod !== undefined);
  if (old !== undefined && rollout === undefined) return lingering(hands, old);
  const owner =
    group.controller.kind === 'StatefulSet'
      ? await kube.get<StatefulSet>(objectPath('StatefulSet', group.namespace, group.controller.name))
      : deployment;
  if (owner === undefined || isSettled(owner)) return undefined;
  const own = [...pods.all].filter((pod) => controllerOf(pod)?.uid === group.controller.uid);
  const known = hindranceOf(hands, group, 'leave', { pods: own, rollout }, deployment);
  const why = `${group.title}: ${known?.why ?? 'not all replicas are Ready'}`;
  return { why, isLasting: known?.isLasting ?? false };
}
