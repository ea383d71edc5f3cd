/**
 * Builds the copy that a ReplicaSet will adopt. Admission webhooks may treat it differently from the
 * ReplicaSet's own pods, so it is compared with a reference: the result of submitting such a pod as a dry run.
 */

import { isDeepStrictEqual } from 'node:util';
import type { ReplicaSet } from 'kubernetes-types/apps/v1';
import type { Container, Pod, PodSpec } from 'kubernetes-types/core/v1';
import type { LabelSelector, OwnerReference } from 'kubernetes-types/meta/v1';
import { MOVE } from '../../../src/kubernetes/input/annotations.ts';
import { GATE } from './names.ts';
import { STAND_IN_KINDS } from './pods.ts';

/**
 * OpenShift also considers the security context constraints of a pod's creator, and gives an administrator's pods
 * `anyuid`. This annotation asks for the original's.
 */
export function requiredScc({ metadata }: Pod): Record<string, string> {
  const scc = metadata?.annotations?.['openshift.io/scc'];
  return scc === undefined ? {} : { 'openshift.io/required-scc': scc };
}

/** The pod that the ReplicaSet would submit, plus our name, annotation and scheduling gate. */
export function replicaOf(replicaSet: ReplicaSet, name: string, moveId: string, original: Pod = {}): Pod {
  const { metadata, spec } = replicaSet.spec?.template ?? {};
  const owner = { name: replicaSet.metadata?.name ?? '', uid: replicaSet.metadata?.uid ?? '' };
  return {
    metadata: {
      name,
      generateName: `${owner.name}-`,
      labels: metadata?.labels ?? {},
      annotations: { ...requiredScc(original), ...metadata?.annotations, [MOVE]: moveId },
      finalizers: metadata?.finalizers ?? [],
      ownerReferences: [{ apiVersion: 'apps/v1', kind: 'ReplicaSet', ...owner, controller: true }],
    },
    spec: { containers: [], ...spec, schedulingGates: [...(spec?.schedulingGates ?? []), { name: GATE }] },
  };
}

/**
 * The pods to try as the copy, all without the hash label. The first is the reference itself. The second
 * suits webhooks that would inject twice: the template, with the reference's resources.
 *
 * Istio injects every pod anew, and names the workload after the pod's controller. So both are tried once more with the
 * ReplicaSet's own controller standing in, until the copy's gate is removed. Opting a copy out of injection would not
 * do, because Istio's CNI plugin then leaves its traffic alone.
 * @param owner the Deployment or Rollout
 */
export function copyCandidates(
  requested: Pod,
  reference: Pod,
  hashLabel: string,
  owner?: OwnerReference,
): Pod[] {
  const resized = structuredClone(requested);
  for (const container of containersOf(resized))
    container.resources =
      containersOf(reference).find(({ name }) => name === container.name)?.resources ?? {};
  const uncontrolled = [reference, resized].map((pod) => {
    const { [hashLabel]: _, ...labels } = pod.metadata?.labels ?? {};
    // Owned, so that it is garbage-collected with the ReplicaSet, but not yet controlled.
    const ownerReferences = (requested.metadata?.ownerReferences ?? []).map(
      ({ controller: _, ...replicaSet }) => replicaSet,
    );
    const { annotations = {}, finalizers = [] } = pod.metadata ?? {};
    return {
      metadata: { ...requested.metadata, labels, annotations, finalizers, ownerReferences },
      spec: resolvedSpec(pod),
    };
  });
  if (owner === undefined || !STAND_IN_KINDS.includes(owner.kind)) return uncontrolled;
  // Blocking the owner's deletion would take another permission.
  const { blockOwnerDeletion: _, ...standIn } = owner;
  return uncontrolled.concat(
    uncontrolled.map(({ metadata, spec }) => ({
      metadata: { ...metadata, ownerReferences: [...metadata.ownerReferences, standIn] },
      spec,
    })),
  );
}

export function containersOf({ spec }: Pod): Container[] {
  return [...(spec?.initContainers ?? []), ...(spec?.containers ?? [])];
}

/**
 * Whether a container would miss a label that the pod gets only after its start. Environment variables and `subPath`
 * mounts are never updated, and a file that holds only this label may be read just once.
 */
export function readsLabel(pod: Pod, label: string): boolean {
  const field = `metadata.labels['${label}']`;
  const shows = (volume: string, path: string) =>
    pod.spec?.volumes
      ?.filter(({ name }) => name === volume)
      .flatMap((each) => [each, ...(each.projected?.sources ?? [])])
      .some(({ downwardAPI }) => downwardAPI?.items?.some(({ fieldRef }) => fieldRef?.fieldPath === path));
  return containersOf(pod).some(
    ({ env = [], volumeMounts = [] }) =>
      env.some(({ valueFrom }) => valueFrom?.fieldRef?.fieldPath === field) ||
      volumeMounts.some(
        ({ name, subPath, subPathExpr }) =>
          shows(name, field) || ((subPath || subPathExpr) && shows(name, 'metadata.labels')),
      ),
  );
}

interface SelectingTerm {
  labelSelector?: LabelSelector;
  matchLabelKeys?: string[];
  mismatchLabelKeys?: string[];
}

/** Writes `matchLabelKeys` out as selectors, because the API server skips the hash label that a copy lacks. */
function resolvedSpec(pod: Pod): PodSpec {
  const spec: PodSpec = { containers: [], ...pod.spec };
  if (spec.affinity) spec.affinity = structuredClone(spec.affinity);
  if (spec.topologySpreadConstraints)
    spec.topologySpreadConstraints = structuredClone(spec.topologySpreadConstraints);
  const terms: SelectingTerm[] = [spec.affinity?.podAffinity, spec.affinity?.podAntiAffinity].flatMap(
    (rules) => [
      ...(rules?.requiredDuringSchedulingIgnoredDuringExecution ?? []),
      ...(rules?.preferredDuringSchedulingIgnoredDuringExecution ?? []).map((each) => each.podAffinityTerm),
    ],
  );
  for (const term of terms.concat(spec.topologySpreadConstraints ?? []))
    resolveTerm(term, pod.metadata?.labels ?? {});
  return spec;
}

function resolveTerm(term: SelectingTerm, labels: Readonly<Record<string, string>>): void {
  for (const [field, operator] of [
    ['matchLabelKeys', 'In'],
    ['mismatchLabelKeys', 'NotIn'],
  ] as const) {
    const known = term.labelSelector?.matchExpressions ?? [];
    const added = (term[field] ?? [])
      .filter((key) => key in labels && !known.some((each) => each.key === key && each.operator === operator))
      .map((key) => ({ key, operator, values: [labels[key]] }));
    if (term.labelSelector && added.length > 0) term.labelSelector.matchExpressions = [...known, ...added];
    delete term[field];
  }
}

/** Paths at which two admitted pods differ, apart from the hash label. */
export function differingFields(a: Pod, b: Pod, hashLabel: string): string[] {
  const specs = [a, b].map(resolvedSpec);
  const isSameSpec = isDeepStrictEqual(specs[0], specs[1]);
  const [left, right] = [a, b].map((pod, i) => {
    const { labels, annotations } = pod.metadata ?? {};
    return new Map([
      ...leaves('labels', labels),
      ...leaves('annotations', annotations),
      ...(isSameSpec ? [] : leaves('spec', specs[i])),
    ]);
  });
  return [...new Set([...left.keys(), ...right.keys()])].filter(
    (path) => path !== `labels.${hashLabel}` && left.get(path) !== right.get(path),
  );
}

/** Flattens a value into pairs of a dotted path and a primitive. */
function leaves(path: string, value: unknown): [string, unknown][] {
  // Istio's URL of an owner omits the API group of a Rollout that it infers from a ReplicaSet.
  if (typeof value === 'string')
    return [[path, value.replace('kubernetes://apis/argoproj.io/', 'kubernetes://apis/')]];
  if (typeof value !== 'object' || value === null) return [[path, value]];
  return Object.entries(value).flatMap(([key, each]) => leaves(`${path}.${key}`, each));
}
