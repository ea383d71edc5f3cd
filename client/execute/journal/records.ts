import type { Target } from '../../../src/model/options/target.ts';
import type { Options } from '../../../src/model/options.ts';
import type { Node } from '../../../src/model/snapshot.ts';
import type { Terms } from '../../between/run-policy.ts';
import type { Network } from '../../cluster/network.ts';
import type { GivenPrices } from '../../cluster/prices-file.ts';
import type { Stage } from '../decide/step.ts';
import type { Approval, RunSlot } from '../plan/approval.ts';
import type { Group } from '../plan/group.ts';

/** The journal's records. Their keys are stored in clusters, and must not be renamed. */

/** The plan of a run. Repairs rewrite the slots that are still to come. */
export interface RunSpec {
  readonly slots: readonly RunSlot[];
  /** Planned moves that are impossible for now, and are tried again after the others. */
  readonly deferred?: readonly RunSlot[];
  /** Absent in journals of version 0.1. */
  readonly approval?: Approval;
  /** What the checker holds each slot to. */
  readonly options: Options;
  readonly prices: GivenPrices;
  /** Latency limits and the like, which the cluster does not say of itself. */
  readonly network?: Network;
  /** Where the replicas of all workloads that move were at the start, for the way back. */
  readonly start: Target;
  /** The nodes that moves leave, as they were before. Absent in older journals. */
  readonly sourceNodes?: readonly Node[];
  readonly terms?: Terms;
}

/** How far a run is. Short, as `kubectl get configmap` shows it. */
export interface Progress {
  readonly run: string;
  readonly epoch: number;
  /** The slot that is under way, or comes next, from 0. */
  readonly slot: number;
  /** Moves of that slot that are done, when `maxSurge` splits it into batches. */
  readonly moved?: number;
  /** Batches begun so far. Keeps move ids unique. */
  readonly batches?: number;
  /** Real names of new nodes by planned name; empty while a node is requested and has not joined. */
  readonly opened?: Readonly<Record<string, string>>;
  /** Why nodes are not being emptied, by name. */
  readonly skipped?: Readonly<Record<string, string>>;
  /** The epoch in which the sweeper cleaned the run up. */
  readonly sweptIn?: number;
  /** Set just before a run ends with less than it promised. */
  readonly shortfall?: string | undefined;
  /** What the slot is at; absent between slots. */
  readonly stage?: Stage | undefined;
  /** When all this began to be so, as ISO 8601 has it. */
  readonly since?: string | undefined;
  /** What is waited for between slots. */
  readonly waits?:
    | { readonly for: 'soak' | 'window' | 'commit' | 'drain' | 'nodes'; readonly until?: string }
    | undefined;
  /** Why it does not go on by itself. */
  readonly paused?: string | undefined;
  /** Slots that have been seen to do well, where that is asked for. */
  readonly proved?: number;
  /** Whether it goes back to where it began. */
  readonly isBack?: boolean;
  readonly isCommitted?: boolean;
  /** The run is about to end: nodes of its own that stay cordoned, and may have lost the mark that says so. */
  readonly unmarked?: readonly string[];
  /** Where it is known for which nodes a command has run: the name of `Claims`. */
  readonly claims?: string | undefined;
  /** The same for `--open`, while nodes are being requested. */
  readonly openClaims?: string | undefined;
  /** When they were requested, in milliseconds by the API server's clock. */
  readonly requestedAt?: number;
}

/** A slot that is under way, or was the last: all that is needed to finish it, or to undo it. */
export interface UnderWay {
  readonly groups: readonly Group[];
  /** Of the slot's earlier batches. */
  readonly earlier?: readonly Group[];
  /** Whether the API server gates pods for it. */
  readonly isGated: boolean;
}
