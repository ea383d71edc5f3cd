import type { PodAffinity, PodAffinityTerm } from 'kubernetes-types/core/v1';
import { perObject } from '../../model/values/memoized.ts';
import { isLabelKey } from '../input/label-syntax.ts';
import type { Unvalidated } from '../input/unvalidated.ts';
import { readSelector, type Selector } from './label-selector.ts';

/** A required term of a pod's affinity or anti-affinity. */
export interface PodTerm {
  /** Equal terms have equal keys. */
  readonly key: string;
  readonly selector: Selector | undefined;
  readonly namespaces: ReadonlySet<string>;
  /** Selects further namespaces. Undefined selects none. */
  readonly namespaceSelector: Selector | undefined;
  readonly topologyKey: string;
}

/** The pod that has a term or constraint, and supplies its defaults. */
export interface Holder {
  readonly namespace: string;
  readonly labels: ReadonlyMap<string, string>;
}

/** Reads the required terms of pod affinity or anti-affinity. */
export function readPodTerms(affinity: Unvalidated<PodAffinity>, holder: Holder): PodTerm[] {
  return affinity
    .at('requiredDuringSchedulingIgnoredDuringExecution')
    .list()
    .map((term) => readPodTerm(term, holder));
}

/** For each conversion, by its errors: the terms that were read. The reader gives replicas one copy of a term. */
const readTerms = perObject(() => new Map<unknown, { namespace: string; term: PodTerm }>());

export function readPodTerm(claimed: Unvalidated<PodAffinityTerm>, holder: Holder): PodTerm {
  const { errors } = claimed.origin;
  const read = readTerms(errors);
  const known = read.get(claimed.raw);
  if (known?.namespace === holder.namespace) return known.term;
  const term = parsePodTerm(claimed, holder);
  // A fault is reported for every pod, and label keys take each pod's own values.
  if (errors.total === 0 && Object.values(keysOf(claimed as Unvalidated<Narrowed>)).flat().length === 0)
    read.set(claimed.raw, { namespace: holder.namespace, term });
  return term;
}

function parsePodTerm(term: Unvalidated<PodAffinityTerm>, holder: Holder): PodTerm {
  const { matchLabelKeys, mismatchLabelKeys } = keysOf(term as Unvalidated<Narrowed>);
  const selector = [
    ...requirementsOf(matchLabelKeys, 'In', holder),
    ...requirementsOf(mismatchLabelKeys, 'NotIn', holder),
  ].reduce(added, readSelector(term.at('labelSelector')));
  const namespaceSelector = readSelector(term.at('namespaceSelector'));
  const listed = term.at('namespaces').textList();
  const names = listed.length > 0 || namespaceSelector !== undefined ? listed : [holder.namespace];
  const topologyKey = readTopologyKey(term);
  return {
    key: JSON.stringify([selector ?? null, namespaceSelector ?? null, names, topologyKey]),
    selector,
    namespaces: new Set(names),
    namespaceSelector,
    topologyKey,
  };
}

/** @returns an empty string after an error */
export function readTopologyKey(term: Unvalidated<Pick<PodAffinityTerm, 'topologyKey'>>): string {
  const key = term.needed('topologyKey').text() ?? '';
  if (key !== '' && !isLabelKey(key)) term.fault('selector', 'topologyKey is not a valid label key');
  return key;
}

type Narrowed = PodAffinityTerm & { matchLabelKeys?: string[]; mismatchLabelKeys?: string[] };

function keysOf(term: Unvalidated<Narrowed>) {
  return {
    matchLabelKeys: term.at('matchLabelKeys').textList(),
    mismatchLabelKeys: term.at('mismatchLabelKeys').textList(),
  };
}

/**
 * The requirements that `matchLabelKeys` adds, from the pod's own labels. Since Kubernetes 1.31, the API server
 * also merges them into the stored selector (`pkg/registry/core/pod/strategy.go`).
 */
export function requirementsOf(
  keys: readonly string[],
  operator: 'In' | 'NotIn',
  { labels }: Holder,
): Selector {
  return keys.flatMap((key) => {
    const value = labels.get(key);
    return value === undefined ? [] : [{ key, operator, values: [value] }];
  });
}

/** Adds a requirement unless it is present. A selector that matches nothing stays so. */
export function added(selector: Selector | undefined, requirement: Selector[number]): Selector | undefined {
  const text = JSON.stringify(requirement);
  if (selector === undefined || selector.some((one) => JSON.stringify(one) === text)) return selector;
  return [...selector, requirement];
}
