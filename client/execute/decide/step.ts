import type { Pod } from 'kubernetes-types/core/v1';
import type { PodMove } from '../plan/group.ts';

/** What a slot is at. All new copies of the slot are Ready before any old one goes; `undo` takes new copies back. */
export type Stage = 'arrive' | 'leave' | 'undo';

export type Step =
  /** Change by how many the Deployment is larger than its owner wants it. */
  | { readonly do: 'scale'; readonly extra: number }
  /** Send a gated pod to the node of an errand. */
  | { readonly do: 'steer'; readonly pod: Pod; readonly errand: PodMove }
  /** Open the gate of a pod that is none of ours. */
  | { readonly do: 'release'; readonly pod: Pod }
  | { readonly do: 'evict'; readonly pod: Pod }
  // The rest is for pods that are adopted.
  /** @param before how many copies of the errand there are already, which the ReplicaSet has taken for others */
  | { readonly do: 'make'; readonly errand: PodMove; readonly before: number }
  | { readonly do: 'adopt'; readonly pod: Pod }
  | { readonly do: 'delete'; readonly pod: Pod }
  /** Let the ReplicaSet delete it before any other that is Ready, or no longer. */
  | { readonly do: 'cheapen'; readonly pod: Pod; readonly isCheap: boolean };

/** The cluster as far as it concerns a group. */
export interface Observed {
  /** Of the Deployment; undefined where there is none. */
  readonly replicas: number | undefined;
  /** By how many replicas we have made the Deployment larger. */
  readonly extra: number;
  /** Whether the Deployment carries our annotation, also where somebody has set its replicas since. */
  readonly isMarked: boolean;
  /** Somebody has set the replicas a moment ago: the ReplicaSet may be about to delete what it likes. */
  readonly isDisturbed: boolean;
  /** The Deployment has got another version since: whether all its replicas have it and are Ready. Undefined where it has not. */
  readonly rollout?: 'under-way' | 'through' | undefined;
  /** A disruption budget allows no eviction, however many are Ready. */
  readonly isBlocked: boolean;
  /** All pods of the controller, and copies that we made for it. */
  readonly pods: readonly Pod[];
  /** Nothing has changed for so long that nothing more is to be waited for. */
  readonly isQuiet: boolean;
}

export const WAIT: Next = { isDone: false, steps: [] };
export const DONE: Next = { isDone: true, steps: [] };
export type Next = { readonly isDone: boolean; readonly steps: readonly Step[] };
