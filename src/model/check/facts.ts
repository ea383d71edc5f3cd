import type { Move } from '../plan.ts';
import type { TakenPort } from '../scheduling/host-ports.ts';
import type {
  NodeSelectorTerm,
  PreferredSchedulingTerm,
  Taint,
  Toleration,
} from '../scheduling/node-scheduling.ts';
import type { Spot } from '../scheduling/spot.ts';
import type { Volume } from '../scheduling/volumes.ts';
import type { MoveMode } from '../snapshot.ts';
import type { Requests } from './requests.ts';

export interface NodeFacts {
  readonly name: string;
  readonly labels: ReadonlyMap<string, string>;
  readonly taints: readonly Taint[];
  readonly unschedulable: boolean;
  readonly ready: boolean;
  readonly isSpot: boolean;
  /** 10⁻¹² of the currency per hour; undefined when unknown. */
  readonly price: bigint | undefined;
  readonly billedWhenEmpty: boolean;
  /** Replicas at the start. */
  readonly hosted: number;
}

export interface WorkloadFacts {
  /** namespace/name */
  readonly key: string;
  /** How its replicas move. */
  readonly mode: MoveMode;
  /** Undefined: never on spot nodes. */
  readonly spot: Spot | undefined;
  /** What a replica demands of the node on which it arrives. */
  readonly nodeSelector: readonly (readonly [key: string, value: string])[];
  /** Alternatives; undefined when nothing is required. */
  readonly nodeTerms: readonly NodeSelectorTerm[] | undefined;
  /** What a replica prefers of its node. */
  readonly preferredNodes: readonly PreferredSchedulingTerm[];
  readonly tolerations: readonly Toleration[];
  readonly hostPorts: readonly TakenPort[];
  /** Volumes of every replica. */
  readonly volumes: readonly Volume[];
  /** Whether some replica has further volumes. */
  readonly hasOwnVolumes: boolean;
  /** Whether a controller replaces its replicas on other nodes. */
  readonly rescheduled: boolean;
  /** Undefined without an autoscaler. */
  readonly maxReplicas: number | undefined;
  /** What one replica requests, without zeros: the resource and the amount in its own unit. */
  readonly requests: Requests;
  /** Replicas at the start per node, sorted by node. */
  readonly counts: readonly { readonly node: number; readonly count: number }[];
}

/** Replicas of a workload per node, sorted by node; no zeros. */
export type Placed = readonly { readonly node: number; readonly count: number }[];

export interface CarriedMove {
  readonly move: Move;
  readonly workload: number;
  /** Node of the replica at the start of the plan. */
  readonly start: number;
  /** Node just before the slot, whatever the plan states. */
  readonly from: number;
  readonly to: number;
  readonly movable: boolean;
  /** What the old copy requests: once moved, a replica requests what its workload says. */
  readonly released: Requests;
  readonly volumes: readonly Volume[];
  /** False when a later move of this slot moves the same replica: the copy comes, but does not stay. */
  last: boolean;
}

/** What the rules of capacity look at. */
export interface Counted {
  /** What one replica counts where it arrives. */
  readonly workloads: readonly Pick<WorkloadFacts, 'requests'>[];
  readonly resources: readonly string[];
  readonly transient: readonly boolean[];
  readonly use: readonly bigint[];
}
