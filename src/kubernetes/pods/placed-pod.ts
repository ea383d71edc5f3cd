import type { Volume } from '../../model/scheduling/volumes.ts';
import type { Amounts } from '../input/amounts.ts';
import type { Reason } from '../pins/reasons.ts';
import type { NodeDemands } from '../scheduling/node-demands.ts';
import type { PodRules, PreferencesBetweenPods } from '../scheduling/pod-rules.ts';
import type { Owner } from '../workloads/owners.ts';
import type { ClusterPod } from './pod.ts';

/** A pod that is a replica of a workload: where it is, what it takes, and what keeps it. */
export interface PlacedPod {
  readonly pod: ClusterPod;
  readonly node: string;
  readonly owner: Owner;
  /** The requests of the running pod. */
  readonly running: Amounts;
  /** The requests of a replacement: per resource, the highest of the template and the owner's pods. */
  readonly requests: Amounts;
  /** The limits of a replacement, for quotas. */
  readonly limits: Amounts;
  /** The replacement's own node selector, affinity and tolerations. */
  readonly own: NodeDemands;
  /** With what its volumes demand. */
  readonly demands: NodeDemands;
  readonly rules: PodRules;
  readonly preferences: PreferencesBetweenPods;
  /** Volumes that one node can have at a time. */
  readonly volumes: readonly Volume[];
  /** None: it may move. */
  readonly reasons: readonly Reason[];
}
