/** The names of what a run writes to a cluster, by which users and the sweeper find it. */

import { SHIELDED as MARKER } from '../../../src/kubernetes/input/annotations.ts';

export const NAMESPACE = 'restow-system';
/** The scheduling gate of pods that wait for their node. */
export const GATE = 'restow.dev/placement';
/** The admission policy that gates pods. Each batch binds it to the workloads that it moves. */
export const POLICY = 'restow-gate';
/** Node annotation: the run that keeps autoscalers away, and the values to restore. */
export const SHIELDED = MARKER;
/** Node taint: the successor of an evicted pod should start elsewhere. */
export const STEERING = 'restow.dev/steering';
/** Node label: Restow has cordoned the node outside a run, and may uncordon it. `nodes/emptied-label.ts` has its values. */
export const EMPTIED = 'restow.dev/emptied';
/** Node taint, for a minute at most: the node's room is for the pending pods that a run has given the toleration. */
export const ROOM = 'restow.dev/room';
/** Ends the id of the move that returns a restarted pod to its old node. */
export const BACK = '.back';
