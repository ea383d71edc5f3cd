import type { HintChanges } from '../bill/hint-charges.ts';
import type { LocalRoute } from '../network/routes.ts';

/** The latency limit of a call with a local route. */
export interface LocalLimit {
  readonly from: number;
  readonly to: number;
  readonly route: LocalRoute;
  /** Microseconds. */
  readonly limit: number;
  /** False for a limit of `keepLatency`. */
  readonly isStated: boolean;
}

/** Calls into a workload with a local route, whose load on its replicas is limited together. */
export interface LoadLimit {
  readonly callee: number;
  readonly route: LocalRoute;
  /** The share of the load that one replica of each caller sends. */
  readonly callers: readonly { readonly workload: number; readonly share: number }[];
}

/** The workloads behind topology hints, and what decides the zones' shares of their replicas. */
export interface HintedRouting {
  readonly workloads: readonly number[];
  /** [node] */
  readonly cpu: Float64Array;
  /** 1 for a node that is in the cluster today, [node]. */
  readonly exists: Uint8Array;
  /** Undefined unless a call with a price follows the hints. */
  readonly changes: HintChanges | undefined;
}

export interface LocalRouting {
  readonly zoneOfNode: Int32Array;
  readonly zoneOfLocation: Int32Array;
  /** Sorted by caller, then callee. */
  readonly limits: readonly LocalLimit[];
  readonly loads: readonly LoadLimit[];
  /** Workloads whose replicas stay in their zones, because their callers are unknown or they have topology hints. */
  readonly zonal: ReadonlySet<number>;
  readonly hints?: HintedRouting;
}
