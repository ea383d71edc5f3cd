/** The description of a run that `play.ts` can play. */
import type { OPEN } from '../acts/cloud.ts';
import type { Apps, Nodes } from '../rules/scene.ts';

export const CHANGES = [
  'scale-up',
  'scale-down',
  'rollout',
  'new-app',
  'fill',
  'restart',
  'job',
  'new-node',
  'cordon',
  'lost-node',
  'flap',
] as const;
export const FAILURES = [
  'ImagePullBackOff',
  'ContainerCreating',
  'CrashLoopBackOff',
  'unready',
  'rejected',
] as const;

export const ACTS = [
  'orphan',
  'debug-copy',
  'unlabel',
  'delete-claim',
  'add-node',
  'uncordon',
  'store-data',
] as const;
export type Act = (typeof ACTS)[number];
export type Change = (typeof CHANGES)[number];
export type StartFailure = (typeof FAILURES)[number];
export type Blip = 'webhook' | 'api' | 'lost-answer';
export type Signal = 'SIGINT' | 'SIGTERM' | 'SIGHUP' | 'kill';

/** A step of the person, the first broken limit or eviction, the first batch's or the last slot's start, or the run's nth new pod, eviction, restart or write. */
export type Moment =
  | 'plan'
  | 'start'
  | 'stopped'
  | 'split'
  | 'eviction'
  | 'batch'
  | 'last slot'
  | 'rest'
  | `${'pod' | 'eviction' | 'restart' | 'write'} ${number}`;

export type Disturbance = { readonly at: Moment; readonly afterS?: number } & (
  | {
      readonly do: 'fail';
      readonly how: StartFailure;
      /** A workload, a node, a registry, `all`, `target`, or `elsewhere` than on the workload's first nodes. Of several words, all must apply. */
      readonly where: string;
      readonly sparesOwners?: boolean;
      readonly forS?: number | undefined;
    }
  | { readonly do: 'pause' | 'health' | 'switch'; readonly forS?: number | undefined }
  /** The command cannot reach the server of its plan. */
  | { readonly do: 'server-down'; readonly forS: number }
  | { readonly do: 'signal'; readonly name: Signal }
  | {
      readonly do: 'blip';
      readonly of: Blip;
      readonly forS: number;
      /** How long a webhook's call hangs before it fails. */
      readonly timeoutS?: number;
    }
  | { readonly do: 'change'; readonly change: Change; readonly app: string; readonly node: string }
  | {
      readonly do: 'outage';
      readonly of: 'node' | 'zone' | 'notice';
      readonly where: 'source' | 'target' | 'any';
      readonly choice: number;
      readonly staleS: number;
      readonly forS?: number | undefined;
    }
  | { readonly do: 'slow'; readonly startS: number }
  /** Takes the target of the pod that was last evicted. With `cordonsSource`, a person also cordons its old node. */
  | { readonly do: 'block'; readonly how: 'fill' | 'cordon'; readonly cordonsSource?: boolean }
  /** A node stays Ready, but shows a fault and starts no pod. */
  | { readonly do: 'break'; readonly node: string }
  /** Leaves one target too little room for the last of the slot's pods. */
  | { readonly do: 'squeeze' }
  | { readonly do: 'act'; readonly act: Act; readonly choice: number }
);

interface Settings {
  readonly strategy?: string;
  readonly pack?: boolean;
  readonly keepLatency?: boolean;
  readonly latencyIn?: 'end';
  readonly headroom?: object;
  readonly excludeWorkloads?: string[];
  readonly excludeNodes?: string[];
  readonly maxMoves?: number;
  readonly restarts?: string;
  readonly allowRecreate?: boolean;
  readonly reserve?: string;
  readonly replicasPerSlot?: number;
  readonly nodesPerSlot?: number | string;
}

export interface Traits {
  /** Without it, each pod draws its own time. */
  readonly startS?: number | undefined;
  /** The time to pull its image to a node that lacks it, to attach its volume, and to apply its `fsGroup`. */
  readonly pullS?: number;
  readonly attachS?: number;
  readonly chownS?: number;
  /** The time that its startup probe allows. */
  readonly probeMin?: number | undefined;
  /** Whether a new pod spends its start between two init containers. */
  readonly hasInit?: boolean;
  readonly hasService?: boolean;
}

export interface Layout {
  readonly nodes: Nodes;
  readonly apps: Apps;
}

/** What happens between the agent's first plan and its run, in approve mode. */
export interface Approves {
  /** Whether the approval comes before the delay and the changes. */
  readonly isEarly: boolean;
  readonly delayDays: number;
  /** Whether the plan predates the drawn exclusions and limits. */
  readonly hasNewSettings: boolean;
  /** Whether a pod that must restart arrives on one of its nodes. */
  readonly hasNewMember: boolean;
  readonly change?: Disturbance | undefined;
  readonly rejects?: 'waiting' | 'running' | 'last slot' | undefined;
}

/** What happens around a run of `apply --service`. */
export interface Served {
  /** The deployment's options that are set after the approval. */
  readonly changes: Pick<Settings, 'excludeWorkloads' | 'maxMoves'> & { readonly keep?: { nodes: string[] } };
  readonly hasNewMember: boolean;
  /** Whether the cluster is uploaded while the run waits for its person. */
  readonly uploadsMeanwhile: boolean;
}

export interface Drawn extends Layout {
  readonly by: 'apply' | 'agent' | 'drain' | 'evict-rest';
  /** Of the plan for `apply`. By default it saves money. */
  readonly goal?: 'evacuate' | 'rebalance' | 'make-room' | 'hybrid' | undefined;
  readonly drained?: readonly string[];
  readonly traits?: Readonly<Record<string, Traits>>;
  readonly settings: Settings;
  /** The calls that must stay within a zone, by their index in `CALLS`. */
  readonly limited?: readonly number[];
  /** Whether Karpenter owns the nodes, so that a run can delete them. */
  readonly removes?: boolean;
  readonly removesByCommand?: boolean;
  /** How the run adds nodes, if its plan may have new ones. */
  readonly opens?: 'karpenter' | keyof typeof OPEN | undefined;
  /** A sweeper on standby cleans up, but holds no lease. With `gates`, the cluster also has Restow's admission policy. */
  readonly sweeper?: 'standby' | 'elected' | 'gates' | undefined;
  /** Whether Deployments move by `scale`, where the cluster has gates. */
  readonly scales?: boolean;
  /** Minutes until the maintenance window closes. */
  readonly windowMin?: number | undefined;
  readonly soakMin?: number | undefined;
  readonly stop?: '--slots=1' | '--commit' | undefined;
  readonly timeoutS?: number;
  /** Further flags of the first command. */
  readonly flags?: readonly string[];
  /** The `nodes` of the NodePool's disruption budget. */
  readonly poolBudget?: string;
  /** How long a webhook takes to admit each pod that Restow creates. After ten seconds, the call fails. */
  readonly webhookS?: number | undefined;
  /** Whether Restow lacks the permission to list Events. */
  readonly hidesEvents?: boolean;
  /** On each further day, a pod of each registry starts on every node, and the agent works again. */
  readonly days?: number;
  /** The further pods that a quota allows. */
  readonly sparePods?: number | undefined;
  readonly events: readonly Disturbance[];
  /** What the person does with a run that has stopped, and after how long. An agent is away for as long. */
  readonly sequel?: 'resume' | 'abort' | 'rollback' | 'rollback --slots=1';
  readonly sequelS?: number;
  readonly approves?: Approves | undefined;
  readonly served?: Served | undefined;
}
