import type { PodAffinity, PodSpec } from 'kubernetes-types/core/v1';
import { LIMITS } from '../../model/limits.ts';
import type { PreferredSchedulingTerm } from '../../model/snapshot/node-scheduling.ts';
import type { Unvalidated } from '../input/unvalidated.ts';
import { readTerm } from './node-demands.ts';
import { type PodSpread, readSpread } from './pod-spread.ts';
import { type Holder, type PodTerm, readPodTerm } from './pod-terms.ts';

export interface PreferredTerm {
  readonly weight: number;
  readonly term: PodTerm;
}

/** A pod's soft constraints. They never pin it, so those that a snapshot cannot express are dropped. */
export interface Preferences {
  readonly nodes: readonly PreferredSchedulingTerm[];
  readonly near: readonly PreferredTerm[];
  readonly apart: readonly PreferredTerm[];
  readonly spread: readonly PodSpread[];
}

/** Labels that controllers set per pod or per revision. A replacement may have other values. */
const PER_POD_LABELS = new Set([
  'pod-template-hash',
  'controller-revision-hash',
  'pod-template-generation',
  'statefulset.kubernetes.io/pod-name',
  'apps.kubernetes.io/pod-index',
]);

export function readPreferences(spec: Unvalidated<PodSpec>, holder: Holder): Preferences {
  const affinity = spec.at('affinity');
  return {
    nodes: sayable(
      affinity
        .at('nodeAffinity')
        .at('preferredDuringSchedulingIgnoredDuringExecution')
        .list()
        .flatMap((preferred) => {
          const preference = readTerm(preferred.needed('preference'));
          return preference ? [{ weight: weightOf(preferred), preference }] : [];
        }),
    ),
    near: readPreferred(affinity.at('podAffinity'), holder),
    apart: readPreferred(affinity.at('podAntiAffinity'), holder),
    spread: sayable(readSpread(spec, holder, 'ScheduleAnyway').flatMap(withoutPerPodLabels)),
  };
}

function readPreferred(affinity: Unvalidated<PodAffinity>, holder: Holder): readonly PreferredTerm[] {
  const terms = affinity.at('preferredDuringSchedulingIgnoredDuringExecution').list();
  return sayable(
    terms.flatMap((preferred) =>
      withoutPerPodLabels(readPodTerm(preferred.needed('podAffinityTerm'), holder)).map((term) => ({
        weight: weightOf(preferred),
        term,
      })),
    ),
  );
}

/** The API server takes 1 to 100. */
function weightOf(preferred: Unvalidated<{ weight: number }>): number {
  return Math.min(100, Math.max(1, preferred.needed('weight').count() ?? 1));
}

/**
 * Drops requirements on per-pod labels.
 * @returns nothing if no others remain, since the selector would then match all pods
 */
function withoutPerPodLabels<Selecting extends Pick<PodTerm, 'selector'>>(selecting: Selecting): Selecting[] {
  const selector = selecting.selector?.filter(({ key }) => !PER_POD_LABELS.has(key));
  if (selector?.length === 0 && selecting.selector?.length !== 0) return [];
  return [{ ...selecting, selector }];
}

function sayable<T>(list: readonly T[]): readonly T[] {
  return list.length > LIMITS.selectorTerms ? [] : list;
}
