import type { HorizontalPodAutoscaler } from 'kubernetes-types/autoscaling/v2';
import type { ManagedFieldsEntry, ObjectMeta } from 'kubernetes-types/meta/v1';
import { ADDON_MODE } from '../input/annotations.ts';

/** A controller that resets a workload's `spec.replicas`. */
export interface ReplicasOwner {
  /** `applier` is a tool that reapplies a manifest continuously, such as a GitOps controller. */
  readonly code: 'operator' | 'autoscaler' | 'applier';
  /** A display name: `Kafka events`, `HorizontalPodAutoscaler web`, `Argo CD`. */
  readonly title: string;
}

/** A Deployment, ReplicaSet or StatefulSet, as the API server has it. */
interface Scaled {
  readonly kind?: string;
  readonly metadata?: ObjectMeta;
}

/**
 * Finds the autoscaler or GitOps tool that would undo a change of the replica count.
 * @param autoscalers the HPAs of all namespaces, including KEDA's
 * @returns undefined if none is known
 */
export function replicasOwner(
  { kind, metadata = {} }: Scaled,
  autoscalers: readonly HorizontalPodAutoscaler[],
): ReplicasOwner | undefined {
  const operator = metadata.ownerReferences?.find(({ controller }) => controller);
  if (operator) return { code: 'operator', title: `${operator.kind} ${operator.name}` };
  const autoscaler = autoscalers.find(
    ({ metadata: own, spec }) =>
      own?.namespace === metadata.namespace &&
      spec?.scaleTargetRef.kind === kind &&
      spec?.scaleTargetRef.name === metadata.name,
  );
  if (autoscaler) return { code: 'autoscaler', title: autoscalerTitle(autoscaler) };
  const applier = applierOf(metadata);
  return applier === undefined ? undefined : { code: 'applier', title: applier };
}

function autoscalerTitle({ metadata }: HorizontalPodAutoscaler): string {
  const scaledObject = metadata?.labels?.['scaledobject.keda.sh/name'];
  return scaledObject ? `KEDA ScaledObject ${scaledObject}` : `HorizontalPodAutoscaler ${metadata?.name}`;
}

/**
 * Labels and annotations by which tools know what they apply.
 * @see https://argo-cd.readthedocs.io/en/stable/user-guide/resource_tracking/
 * @see https://fluxcd.io/flux/components/kustomize/kustomizations/
 */
const MARKS = {
  'argocd.argoproj.io/tracking-id': 'Argo CD',
  'argocd.argoproj.io/instance': 'Argo CD',
  'kustomize.toolkit.fluxcd.io/name': 'Flux',
  'helm.toolkit.fluxcd.io/name': 'Flux',
} as const;
/** Field managers of the same tools. */
const MANAGERS = [
  [/^argocd-/, 'Argo CD'],
  [/^(kustomize|helm)-controller$/, 'Flux'],
] as const;
/** Field managers that apply only when a person runs them. */
const BY_HAND = /^(kubectl|helm$|terraform|hashicorp|pulumi)/i;
/** This annotation pauses Flux for an object. */
const FLUX_PAUSE = 'kustomize.toolkit.fluxcd.io/reconcile';
const LAST_APPLIED = 'kubectl.kubernetes.io/last-applied-configuration';

function applierOf({ labels = {}, annotations = {}, managedFields }: ObjectMeta): string | undefined {
  if (labels[ADDON_MODE] === 'Reconcile') return 'the addon manager';
  if (labels['karmada.io/managed'] === 'true') return 'Karmada';
  if (annotations[FLUX_PAUSE] === 'disabled') return undefined;
  const applying = managedFields?.find(
    (entry) => entry.operation === 'Apply' && setsReplicas(entry) && !BY_HAND.test(entry.manager ?? ''),
  );
  if (applying) return toolOf(applying) ?? applying.manager;
  const marks = { ...labels, ...annotations };
  const mark = Object.entries(MARKS).find(([name]) => marks[name] !== undefined)?.[1];
  const tool = mark ?? managedFields?.map(toolOf).find(Boolean);
  return tool !== undefined && mayState(annotations[LAST_APPLIED], managedFields) ? tool : undefined;
}

function toolOf({ manager = '' }: ManagedFieldsEntry): string | undefined {
  return MANAGERS.find(([pattern]) => pattern.test(manager))?.[1];
}

export function setsReplicas({ fieldsV1 }: ManagedFieldsEntry): boolean {
  const { 'f:spec': spec } = (fieldsV1 ?? {}) as { 'f:spec'?: Record<string, unknown> };
  return spec?.['f:replicas'] !== undefined;
}

/**
 * Whether a tool's manifest may state the replica count. Manual scaling takes over the field until the next sync,
 * so only a field without any manager proves that it does not.
 */
function mayState(
  lastApplied: string | undefined,
  managedFields: readonly ManagedFieldsEntry[] | undefined,
): boolean {
  if (lastApplied !== undefined) return /"replicas"\s*:/.test(lastApplied);
  return managedFields === undefined || managedFields.some(setsReplicas);
}
