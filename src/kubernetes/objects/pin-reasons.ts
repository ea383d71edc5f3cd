import { LIFTABLE_PINS } from '../../model/snapshot/assumptions.ts';
import type { Pin } from '../../model/snapshot/causes.ts';
import { byName } from '../../model/snapshot/placement.ts';
import type { Workload } from '../../model/snapshot.ts';

/** Why a pod is pinned, and the change to the cluster that frees it. */
const REASONS = {
  'bare-pod': {
    about: 'It has no controller to create a replacement pod.',
    remedy: 'run these pods under a Deployment',
  },
  'owner-unknown': {
    about: 'Its controller is a custom resource, or is missing from the dump.',
    remedy:
      "give an operator's pods several replicas and a PodDisruptionBudget, and add missing controllers to the dump",
  },
  'owner-operated': {
    about: 'An operator manages its StatefulSet, and no disruption budget or annotation allows eviction.',
    remedy: 'add a PodDisruptionBudget',
  },
  job: {
    about: 'A Job would count the move as a failure, or restart its work.',
    remedy: 'wait for the Jobs to finish',
  },
  'daemon-kept': {
    about: 'It is a daemon pod annotated do-not-disrupt.',
    remedy: 'remove do-not-disrupt from the DaemonSet',
  },
  'opted-out': { about: 'The annotation restow.dev/movable is "false".', remedy: 'remove the annotation' },
  'do-not-disrupt': {
    about: 'The annotation karpenter.sh/do-not-disrupt (or do-not-evict) protects it.',
    remedy: 'remove the annotation',
  },
  'not-safe-to-evict': {
    about: 'The annotation cluster-autoscaler.kubernetes.io/safe-to-evict is "false" or "on-completion".',
    remedy: 'remove the annotation',
  },
  'system-namespace': {
    about: 'It runs in kube-system. Only snapshots from earlier versions have this reason.',
    remedy: 'take a new snapshot',
  },
  'other-scheduler': { about: 'A custom scheduler places it.', remedy: 'use the default scheduler' },
  'rollout-under-way': {
    about: 'Its workload is being rolled out or scaled.',
    remedy: 'wait for the rollout to finish',
  },
  'rollout-failed': {
    about: 'The rollout of its Deployment has passed its deadline, and will not finish by itself.',
    remedy: 'fix the new version, or run kubectl rollout undo',
  },
  primary: {
    about: 'It is labelled as a primary, so its eviction would cause a failover.',
    remedy: 'switch the primary over to a replica on a node that stays',
  },
  'not-ready': {
    about: 'It is not Ready, so a replacement pod may not become Ready either.',
    remedy: 'fix the pods',
  },
  'template-differs': {
    about: 'Its template has constraints that the running pod lacks.',
    remedy: 'restart the workload',
  },
  resized: {
    about:
      'Its memory or CPU limit was raised in place, and a replacement would get the lower limit of its template.',
    remedy: 'raise the limit in the template',
  },
  'node-name': {
    about: 'Its template sets nodeName, so every replacement runs on that node.',
    remedy: 'remove nodeName from the template',
  },
  'node-kept': {
    about: 'Its node is annotated against removal, or is in a NodePool with a budget of 0.',
    remedy: 'remove the annotation, or raise the budget',
  },
  'local-volume': {
    about: 'It uses a hostPath or a local volume.',
    remedy: 'move the data to network storage',
  },
  'unknown-field': {
    about: 'It or its owner has an unknown field or value that may constrain scheduling.',
    remedy: 'upgrade Restow, or remove the field',
  },
  'single-user-volume': {
    about: 'It shares a single-node volume with a daemon or terminating pod.',
    remedy: 'stop sharing the claim',
  },
  'empty-dir': {
    about: 'It has a disk-backed emptyDir, whose data a move would lose.',
    remedy: 'annotate the pods safe-to-evict',
  },
  'only-copy': {
    about: 'It is an only replica with an emptyDir that may hold data, which a move would erase.',
    remedy: 'keep the data on a claim, or annotate the pod safe-to-evict',
  },
  'controls-pods': {
    about:
      "It controls other pods, as Flink's JobManager and a Spark driver do. A move would restart their work.",
    remedy: 'move it through its operator, or annotate the pod safe-to-evict',
  },
  'volume-unknown': {
    about: 'One of its claims or volumes is unbound, or missing from the dump.',
    remedy: 'add claims and volumes to the dump',
  },
  'volume-deleted': {
    about: 'Its claim has been deleted, and lasts only while the pod runs. A restart may erase the data.',
    remedy: 'move the data to a new claim, and restart the pod with it yourself',
  },
  'volume-driver': {
    about: 'Its CSI driver is not registered on its node.',
    remedy: 'add CSINodes to the dump, or install the driver',
  },
  'volume-other': {
    about: 'It has a volume type that other nodes may be unable to attach.',
    remedy: 'use a CSI volume',
  },
  'resource-claims': {
    about: 'It claims devices, and the objects that tell which ones are missing.',
    remedy: 'add the kinds of resource.k8s.io to the dump, or update the roles with restow install',
  },
  'claim-unsupported': {
    about: 'Its claim is shared, or asks for more than a fixed count of devices.',
    remedy: 'claim a fixed count of devices through a template, without further settings',
  },
  'claim-changed': {
    about: 'Its replacement would get another claim, or none: a template or class has changed or is gone.',
    remedy: 'restore the template or class, or roll the pods out',
  },
  'class-edited': {
    about: 'Its DeviceClass has been edited, and the dump does not tell whether the selectors have changed.',
    remedy: 'export DeviceClasses with --show-managed-fields',
  },
  'device-selector': {
    about: 'Its claim selects particular devices, so no other device is known to suit it.',
    remedy: 'select devices by their model',
  },
  'devices-uncounted': {
    about:
      "Its device is tainted, or its node's devices are of several kinds, shared, partitioned or also offered by a device plugin.",
    remedy: 'offer whole devices of one kind on each node, through one driver',
  },
  'devices-awaited': {
    about: 'A pending or future pod claims devices of an unknown kind, and packing could take its room.',
    remedy: 'let that pod claim the same class and selectors as a running one',
  },
  'disruption-budget': {
    about: 'Its disruption budget allows no eviction, even with one more healthy pod.',
    remedy: 'relax the PodDisruptionBudget',
  },
  'two-disruption-budgets': {
    about: 'Two disruption budgets cover it, so the Eviction API rejects its eviction.',
    remedy: 'remove one PodDisruptionBudget',
  },
  quota: { about: 'A ResourceQuota may reject its replacement.', remedy: 'raise the quota' },
  'limit-range': {
    about: 'A LimitRange in its namespace would reject its replacement.',
    remedy: 'fit the pods to the LimitRange',
  },
  'host-port-taken': {
    about: 'A daemon or terminating pod uses one of its host ports on some node.',
    remedy: 'change the host port',
  },
  'architecture-unknown': {
    about: 'The cluster has mixed platforms, and its node has no architecture or OS label.',
    remedy: 'label the nodes',
  },
  'pod-affinity': {
    about: 'Its required affinity selects a daemon or terminating pod, or cannot be resolved.',
    remedy: 'make the affinity preferred',
  },
  'pod-affinity-partner': {
    about: 'The affinity of a daemon or terminating pod, or an unresolved one, selects it.',
    remedy: 'make the affinity preferred',
  },
  'pod-anti-affinity': {
    about: 'Its required anti-affinity selects a daemon or terminating pod, or cannot be resolved.',
    remedy: 'wait for terminating pods, or narrow the selector',
  },
  'pod-anti-affinity-match': {
    about: 'The anti-affinity of a daemon or terminating pod, or an unresolved one, selects it.',
    remedy: 'wait for terminating pods, or narrow the selector',
  },
  'topology-spread': {
    about: 'Its spread constraint counts daemon pods or nodes it cannot use, or is too large.',
    remedy: 'narrow the spread constraint',
  },
  'creation-refused': {
    about: 'Its namespace is being deleted, or its PriorityClass is gone, so no replacement can be created.',
    remedy: 'restore the PriorityClass, or wait for the deletion',
  },
  'pod-security': {
    about: "It violates its namespace's Pod Security level, so its replacement would be refused.",
    remedy: 'fit the pods to the level',
  },
  queued: {
    about: 'Kueue or a scheduling gate would hold its replacement for an unknown time.',
    remedy: 'make sure that the queue has room for one more pod',
  },
  gang: {
    about: 'It is in a LeaderWorkerSet group, which restarts as a whole when one pod stops.',
    remedy: 'move the group by hand',
  },
  'kubelet-refusal': {
    about: 'A kubelet has refused a pod like it, by a rule that the scheduler does not know.',
    remedy: 'find out why the kubelet refused, and delete the failed pod',
  },
  'shared-gpu': {
    about:
      "It holds part of a GPU. Restow models cards only for shares of memory under HAMi and Alibaba's extender.",
    remedy: "use the sharing scheduler's own consolidation",
  },
  'too-many-terms': {
    about: 'Its node affinity has more than 100 alternatives.',
    remedy: 'simplify the node affinity',
  },
} as const satisfies Record<string, { about: string; remedy: string }>;

export type ReasonCode = keyof typeof REASONS;
export const REASON_CODES = Object.keys(REASONS).sort(byName) as ReasonCode[];

/** The known causes of a pin. A reason in the user's own words has none. */
export function pinCodesOf({
  pins = [],
  movableReason,
}: Pick<Workload, 'pins' | 'movableReason'>): ReasonCode[] {
  return movableReason ? REASON_CODES.filter((code) => pins.some((pin) => pin.code === code)) : [];
}

/** The pins of pods whose devices a snapshot does not count. */
export const CLAIM_PINS = [
  'resource-claims',
  'claim-unsupported',
  'claim-changed',
  'class-edited',
  'device-selector',
  'devices-uncounted',
  'devices-awaited',
] as const satisfies ReasonCode[];
export type ClaimPin = (typeof CLAIM_PINS)[number];

export function isClaimPin({ code }: Reason): boolean {
  return CLAIM_PINS.some((pin) => pin === code);
}

/** Pin reasons that end without intervention. */
export const TEMPORARY_PINS: ReadonlySet<string> = new Set(['job', 'rollout-under-way', 'not-ready']);

const ABOUT_DELETED_DISK =
  'Its volume has been deleted, and cannot attach again, so a new pod would not start.';

/** @param pins those of the pod, which tell a deleted disk from a deleted claim */
export function aboutReason(code: ReasonCode, pins: readonly Pin[] = []): string {
  return code === 'volume-deleted' && hasOnlyDeletedDisks(pins) ? ABOUT_DELETED_DISK : REASONS[code].about;
}

/** Whether there are pins `volume-deleted`, and each names a volume rather than a claim. No data is then at risk. */
export function hasOnlyDeletedDisks(pins: readonly Pin[] = []): boolean {
  const deleted = pins.filter(({ code }) => code === 'volume-deleted');
  return deleted.length > 0 && deleted.every(({ subject }) => subject?.startsWith('PersistentVolume '));
}

export interface Reason {
  readonly code: ReasonCode;
  /** The object that causes the pin, such as `PodDisruptionBudget shop/web`, unless it is the pod itself. */
  readonly object?: string;
  /** True if `unpin` cannot override this pin, although it can override others of the same code. */
  readonly isFixed?: boolean;
}

export function remedyFor(code: ReasonCode): string {
  return REASONS[code].remedy;
}

export function isPolicy({ code, isFixed }: Reason): boolean {
  return !isFixed && LIFTABLE_PINS.some((pin) => pin === code);
}
