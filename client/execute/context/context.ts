/**
 * The executor's terms. A run applies one plan to a cluster. A plan's slots are applied in order, each in one
 * or more batches of concurrent moves. Within a batch, a group holds the moves of one controller's pods.
 */

import type { Deployment } from 'kubernetes-types/apps/v1';
import type { Node, PersistentVolumeClaim, Pod } from 'kubernetes-types/core/v1';
import type { VolumeAttachment } from 'kubernetes-types/storage/v1';
import type { VerticalAutoscalers } from '../../../src/kubernetes/admission/vpa.ts';
import type { Kube } from '../../cluster/kube.ts';
import type { Mirror } from '../../cluster/mirror.ts';
import type { ProxyDelay } from '../groups/proxy-delay.ts';
import type { RestartTimer } from '../groups/restart-timer.ts';
import type { Journal } from '../journal/journal.ts';
import type { Lease } from '../journal/lease.ts';
import type { FailedStart } from '../journal/records.ts';
import type { BudgetLists } from '../objects/budgets.ts';
import type { DrainPolicy } from '../objects/drain-policy.ts';
import type { GateMisses } from '../scheduling-gate/gate-misses.ts';
import type { Gatekeeper } from '../scheduling-gate/gatekeeper.ts';
import type { Deadline } from './deadline.ts';

/** Timeouts in milliseconds. */
export interface Timeouts {
  /** For a replacement pod to be Available, or a new node to be Ready. */
  readonly ready: number;
  /** How far a slow start, declared or seen in Events, extends `ready`. Absent if the user has set that timeout. */
  readonly longestReady?: number;
  /** For a disruption budget to allow an eviction. */
  readonly eviction: number;
  /** For Jobs and rollouts to leave a node. */
  readonly drain?: number;
  /** Whether an undo leaves a rollout that fails, is paused or outlasts `ready`, because `abort` must end the run. */
  readonly abandonsRollouts?: boolean;
}

/** The clients and settings of a run. */
export interface RunContext {
  readonly kube: Kube;
  readonly lease: Lease;
  readonly journal: Journal;
  readonly gatekeeper: Gatekeeper;
  /** The timeouts. */
  readonly patience: Timeouts;
  readonly say: (line: string) => void;
  readonly deadline?: Deadline | undefined;
  /** Asks for confirmation before each slot, with `--step`. */
  readonly ask?: ((question: string) => Promise<boolean>) | undefined;
  /** The agent's check before each slot. A reason pauses the run. */
  readonly hold?: ((context: RunContext) => Promise<string | undefined>) | undefined;
  /** The agent's check of its stop switch, and of its plan's rejection. */
  readonly stopReason?: ((journal: Journal) => Promise<string | undefined>) | undefined;
  /** Lets the agent remember a failed start beyond its run. */
  readonly onFailedStart?: ((failure: FailedStart) => Promise<void>) | undefined;
}

/** The state of one batch of moves: watch caches, and writes that the caches may not show yet. */
export interface BatchContext {
  readonly kube: Kube;
  readonly lease: Lease;
  readonly run: string;
  readonly pods: Mirror<Pod>;
  readonly deployments: Mirror<Deployment>;
  readonly nodes: Mirror<Node>;
  /** As of the start of the batch. */
  readonly attachments: readonly VolumeAttachment[];
  readonly claims?: readonly PersistentVolumeClaim[];
  /** Uids of the pods that were evicted or deleted. */
  readonly sentAway: Set<string>;
  /** Nominated nodes by pod uid. */
  readonly steered: Map<string, string>;
  readonly autoscalers?: VerticalAutoscalers | undefined;
  readonly proxyDelay?: ProxyDelay;
  readonly budgets?: BudgetLists;
  readonly restartTimer?: RestartTimer;
  readonly gateMisses?: GateMisses;
  readonly drainPolicy?: DrainPolicy | undefined;
  readonly deadline?: Deadline | undefined;
  /** Pin reasons that the plan lifted with `--unpin`. */
  readonly unpin?: readonly string[] | undefined;
  /** The number of waits that the batch has logged. */
  loggedWaits?: number;
  readonly say: (line: string) => void;
}
