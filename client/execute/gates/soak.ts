import type { Node, Pod } from 'kubernetes-types/core/v1';
import type { Kube } from '../../cluster/kube.ts';
import { Mirror } from '../../cluster/mirror.ts';
import { type Listed, listPath, objectPath } from '../../cluster/resources.ts';
import { currentObjects } from '../../cluster/watch-cache.ts';
import type { Group } from '../groups/group.ts';
import { controllerOf, uidOf } from '../objects/pods.ts';
import { PodStability } from './pod-stability.ts';

/**
 * Watches all pods of the controllers that a slot has moved, since the move may also harm those that stayed.
 * @param rest returns when the soak is over or its signal comes
 * @returns the first fault; undefined when there was none
 * @throws ApiError when the pods cannot be read
 */
export async function soak(
  kube: Kube,
  groups: readonly Group[],
  rest: (signal: AbortSignal) => Promise<void>,
  warn?: (line: string) => void,
): Promise<string | undefined> {
  const { items, resourceVersion } = (await currentObjects(kube, 'Pod')) as Listed<Pod>;
  const pods = new Mirror<Pod>(listPath('Pod'), items, resourceVersion);
  const owners = new Set(groups.map(({ controller }) => controller.uid));
  const stability = new PodStability();
  const stop = new AbortController();
  let fault: string | undefined;
  let node = '';
  const look = (pod: Pod) => {
    if (fault !== undefined || !owners.has(controllerOf(pod)?.uid ?? '')) return;
    fault =
      pods.get(uidOf(pod)) || pod.metadata?.deletionTimestamp ? stability.look(pod) : stability.forget(pod);
    node = pod.spec?.nodeName ?? '';
    if (fault !== undefined) stop.abort();
  };
  for (const pod of items) look(pod);
  pods.onChange(look);
  const following = pods.follow(kube, stop.signal, warn);
  try {
    await rest(stop.signal);
    // A watch that hangs looks like one without news, so only a list can prove the slot.
    if (fault === undefined) await pods.relist(kube);
    if (fault === undefined) return stability.unready;
    return (await isDown(kube, node)) ? `${fault}: its node is not Ready` : fault;
  } finally {
    stop.abort();
    await following;
  }
}

/** A pod's status does not show that its node is down, so the node is read. */
async function isDown(kube: Kube, name: string): Promise<boolean> {
  const node = await kube.get<Node>(objectPath('Node', '', name)).catch(() => undefined);
  const ready = node?.status?.conditions?.find(({ type }) => type === 'Ready')?.status;
  return ready !== undefined && ready !== 'True';
}
