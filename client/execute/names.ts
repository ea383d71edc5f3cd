/** All that a run writes into a cluster has one of these names, so that a person can find it and nothing is left behind. */

export const NAMESPACE = 'restow-system';
/** The scheduling gate of pods that wait for their node. */
export const GATE = 'restow.dev/placement';
/** The policy by which the API server gates pods; each run binds it to what it moves. */
export const POLICY = 'restow-gate';
/** Node annotation: the run that keeps autoscalers away, and the values to restore. */
export const SHIELDED = 'restow.dev/shielded-by';
