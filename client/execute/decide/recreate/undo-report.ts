import type { Pod } from 'kubernetes-types/core/v1';
import { hopeless, isReady, moveOf, unschedulable } from '../../observe/pods.ts';
import type { Group } from '../../plan/group.ts';
import { wayHome } from './steps.ts';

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
