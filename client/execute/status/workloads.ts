import type { Pod } from 'kubernetes-types/core/v1';
import type { Stage } from '../decide/step.ts';
import { hopeless, isGated, isLive, isReady, moveOf, uidOf, unschedulable } from '../observe/pods.ts';
import type { Group, PodMove } from '../plan/group.ts';

/** What a replica waits for. */
export interface Wait {
  readonly text: string;
  /** When that began, as the cluster has it. */
  readonly since?: string | undefined;
}

/** How far the replicas of a workload are that move in the slot that is under way. */
export interface Whereabouts {
  /** `shop/web` */
  readonly workload: string;
  readonly moves: number;
  /** New copies that are Ready. */
  readonly ready: number;
  /** Old ones that are gone. */
  readonly gone: number;
  /** The longest-standing first. */
  readonly waits: readonly Wait[];
}

/** @param pods of the whole cluster */
export function whereabouts(groups: readonly Group[], stage: Stage, pods: readonly Pod[]): Whereabouts[] {
  const byUid = new Map(pods.map((pod) => [uidOf(pod), pod]));
  const copies = new Map(pods.filter(isLive).map((pod) => [moveOf(pod), pod]));
  return groups.map(({ title, way, errands }) => {
    const waits = errands.flatMap((errand) => {
      const [old, copy] = [byUid.get(errand.uid), copies.get(errand.id)];
      if (stage === 'undo') return leaving(copy);
      // What is recreated goes first, and comes only then.
      if (way === 'recreate' ? stage === 'arrive' : stage === 'leave') return leaving(old);
      return leaving(way === 'recreate' ? old : undefined)
        .concat(arriving(errand, copy))
        .slice(0, 1);
    });
    return {
      workload: title,
      moves: errands.length,
      ready: errands.filter(({ id }) => isReady(copies.get(id) ?? {})).length,
      gone: errands.filter(({ uid }) => !byUid.has(uid)).length,
      waits: waits.sort((a, b) => rank(a) - rank(b)),
    };
  });
}

function rank({ since }: Wait): number {
  return since === undefined ? Number.POSITIVE_INFINITY : Date.parse(since);
}

/** @returns nothing once it is gone */
function leaving(pod: Pod | undefined): Wait[] {
  if (pod === undefined) return [];
  const { name, deletionTimestamp } = pod.metadata ?? {};
  const node = pod.spec?.nodeName;
  return deletionTimestamp === undefined
    ? [{ text: `${name} is still on ${node}` }]
    : [{ text: `${name} is terminating on ${node}`, since: deletionTimestamp }];
}

/** @returns nothing once it is Ready */
function arriving({ name, to }: PodMove, copy: Pod | undefined): Wait[] {
  if (copy === undefined) return [{ text: `the replacement pod for ${name} is not assigned to ${to} yet` }];
  if (isReady(copy)) return [];
  const { metadata, spec } = copy;
  const where =
    spec?.nodeName === undefined ? `is waiting to be scheduled on ${to}` : `is starting on ${spec.nodeName}`;
  const why = isGated(copy) ? undefined : (hopeless(copy) ?? unschedulable(copy));
  return [{ text: `${metadata?.name} ${where}${why ? `: ${why}` : ''}`, since: metadata?.creationTimestamp }];
}
