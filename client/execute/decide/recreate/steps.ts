import type { Pod } from 'kubernetes-types/core/v1';
import { hopeless, isGated, isLive, isReady, moveOf, uidOf, unschedulable } from '../../observe/pods.ts';
import type { Group, PodMove } from '../../plan/group.ts';
import { DONE, type Next, type Observed, type Stage, type Step, WAIT } from '../step.ts';
import { escaped } from '../ungated.ts';

/** One after the other: evicted, made again behind the gate, steered, Ready. Nothing arrives before. */
export function recreate(group: Group, stage: Stage, observed: Observed): Next {
  if (stage === 'arrive') return DONE;
  if (stage === 'undo') return goBack(group, observed);
  const live = observed.pods.filter(isLive);
  const isThere = ({ id }: PodMove) => live.some((pod) => moveOf(pod) === id && isReady(pod));
  // A StatefulSet that is complete without the pod has been scaled down.
  const isComplete = group.controller.kind === 'StatefulSet' && live.length === observed.replicas;
  const isObsolete = (each: PodMove) => isComplete && oldOf(group, each, live) === undefined;
  const errand = group.errands.find((each) => !isThere(each) && !isObsolete(each));
  if (errand === undefined) return released(live);
  return { isDone: false, steps: recreateOne(group, errand, live, observed.replicas) };
}

/** Made for somebody who scales up, or for a pod that died meanwhile. */
function released(live: readonly Pod[]): Next {
  const steps = live.filter(isGated).map((pod): Step => ({ do: 'release', pod }));
  return steps.length === 0 ? DONE : { isDone: false, steps };
}

/** @returns nothing while it is to be waited for something */
function recreateOne(
  group: Group,
  errand: PodMove,
  live: readonly Pod[],
  replicas: number | undefined,
): Step[] {
  if (live.some((pod) => moveOf(pod) === errand.id)) return [];
  const old = oldOf(group, errand, live);
  if (old !== undefined && !isGated(old)) return live.every(isReady) ? [{ do: 'evict', pod: old }] : [];
  const next = old ?? live.find(isGated);
  if (next !== undefined) return [{ do: 'steer', pod: next, errand }];
  const isBack = replicas !== undefined && live.length >= replicas && live.every(isReady);
  return isBack && group.controller.kind !== 'StatefulSet' ? escaped(group.errands, live, 1) : [];
}

/** A StatefulSet's pod keeps its name, and one that came back while nobody watched is as good as the old one. */
function oldOf({ controller }: Group, errand: PodMove, live: readonly Pod[]): Pod | undefined {
  const isSet = controller.kind === 'StatefulSet';
  return live.find((pod) => (isSet ? pod.metadata?.name === errand.name : uidOf(pod) === errand.uid));
}

/** The errand of a pod that did not get Ready where it was to go: to its old node, or anywhere if there is no room left. */
export function wayHome(errand: PodMove): PodMove {
  return { ...errand, id: `${errand.id}.back`, to: errand.from };
}

/**
 * What has gone and is not Ready there goes back. What is Ready stays, and what has not gone yet does, too. A pod that does not start on its old
 * node either is not waited for: it is none the worse for the run, and nothing else would end it.
 */
function goBack(group: Group, observed: Observed): Next {
  const live = observed.pods.filter(isLive);
  for (const errand of group.errands) {
    const next = goBackWith(group, errand, live, observed);
    if (!next.isDone) return next;
  }
  return released(live);
}

function goBackWith(
  group: Group,
  errand: PodMove,
  live: readonly Pod[],
  { replicas, isQuiet }: Observed,
): Next {
  const copy = live.find((pod) => moveOf(pod) === errand.id);
  if (copy !== undefined)
    return isReady(copy) ? DONE : { isDone: false, steps: [{ do: 'evict', pod: copy }] };
  const home = wayHome(errand);
  const returned = live.find((pod) => moveOf(pod) === home.id);
  if (returned !== undefined) return isReady(returned) || hopeless(returned) || isQuiet ? DONE : WAIT;
  const old = oldOf(group, errand, live);
  if (old !== undefined && !isGated(old)) return DONE;
  const next = old ?? live.find(isGated);
  if (next !== undefined) return { isDone: false, steps: [{ do: 'steer', pod: next, errand: home }] };
  // Somebody has opened its gate meanwhile, and it runs where it likes.
  return replicas !== undefined && live.length >= replicas ? DONE : WAIT;
}

/** Where pods are that did not get Ready where they were to go, and whether they are well there. */
export function returned(pods: Iterable<Pod>, groups: readonly Group[]): string[] {
  const homes = new Map(
    groups.flatMap(({ way, errands }) =>
      way === 'recreate' ? errands.map((errand) => [wayHome(errand).id, errand] as const) : [],
    ),
  );
  if (homes.size === 0) return [];
  return [...pods].flatMap((pod) => {
    const errand = homes.get(moveOf(pod) ?? '');
    if (errand === undefined) return [];
    const { metadata, spec } = pod;
    const name = `${metadata?.namespace}/${metadata?.name}`;
    const place = spec?.nodeName === errand.from ? `back on ${errand.from}` : `on ${spec?.nodeName}`;
    const where = spec?.nodeName === undefined ? 'nowhere' : place;
    const why = hopeless(pod) ?? unschedulable(pod);
    const how = isReady(pod) ? '' : `, and not Ready${why === undefined ? '' : `: ${why}`}`;
    return [`${name} did not become Ready on ${errand.to}, and is ${where}${how}`];
  });
}
