import { LIMITS } from '../../model/limits.ts';
import type { NodeSelectorTerm } from '../../model/snapshot/node-scheduling.ts';
import { byName } from '../../model/snapshot/placement.ts';
import type {
  PodAffinityTerm,
  TopologySpreadConstraint,
  WeightedPodAffinityTerm,
} from '../../model/snapshot/pod-scheduling.ts';
import type { Dump } from '../input/dump.ts';
import type { Selector } from '../objects/label-selector.ts';
import type { Reason, ReasonCode } from '../objects/pin-reasons.ts';
import type { ClusterPod } from '../objects/pod.ts';
import type { PodSpread } from '../objects/pod-spread.ts';
import type { PodTerm } from '../objects/pod-terms.ts';
import type { PodsByLabels } from '../objects/pods-by-labels.ts';
import type { PreferredTerm } from '../objects/preferences.ts';
import { ClosedDomains } from './closed-domains.ts';
import { Namespaces } from './namespaces.ts';

/** A replica's labels and required pod rules, in the snapshot's format. */
export interface PodRules {
  /** Only the labels that some selector uses. A snapshot gets no others, for privacy. */
  readonly labels: Readonly<Record<string, string>>;
  readonly near: readonly PodAffinityTerm[];
  readonly apart: readonly PodAffinityTerm[];
  readonly spread: TopologySpreadConstraint[];
}

/** A replica's preferred pod rules, in the snapshot's format. */
export interface PreferencesBetweenPods {
  readonly near: readonly WeightedPodAffinityTerm[];
  readonly apart: readonly WeightedPodAffinityTerm[];
  readonly spread: readonly TopologySpreadConstraint[];
}

/**
 * The required pod affinity terms and spread constraints of a dump. A snapshot holds only replicas, so a term pins
 * the pods it concerns if it involves an unmanaged pod (daemon, static or terminating), or if a snapshot cannot
 * express it.
 */
export class RulesBetweenPods {
  readonly #present: ReadonlySet<ClusterPod>;
  readonly #unmanaged: ReadonlySet<ClusterPod>;
  readonly #byLabels: PodsByLabels;
  readonly #namespaces: Namespaces;
  readonly #reasons = new Map<ClusterPod, Map<ReasonCode, Reason>>();
  readonly #closed: ClosedDomains;
  readonly #asked = new Set<string>();
  /** Terms by key. Undefined for one that a snapshot cannot express. */
  readonly #terms = new Map<string, PodAffinityTerm | undefined>();

  /**
   * @param pods those that are bound or nominated to a node
   * @param unmanaged those of them that become no replicas
   * @param pending pods without a node. Replicas keep the labels that their rules select.
   */
  constructor(
    pods: readonly ClusterPod[],
    unmanaged: ReadonlySet<ClusterPod>,
    byLabels: PodsByLabels,
    dump: Dump,
    pending: readonly ClusterPod[] = [],
  ) {
    this.#present = new Set(pods);
    this.#unmanaged = unmanaged;
    this.#byLabels = byLabels;
    this.#closed = new ClosedDomains(dump);
    this.#namespaces = new Namespaces(dump, byLabels);
    for (const [field, own, other] of KINDS) this.#read(pods, field, own, other);
    for (const { preferences } of pods) this.#askFor(preferences);
    for (const { selector = [] } of pending.flatMap((pod) => [
      ...pod.affinity,
      ...pod.antiAffinity,
      ...pod.spread,
    ]))
      for (const { key } of selector) this.#asked.add(key);
    const seen = new Map<string, ClusterPod | undefined>();
    for (const pod of pods) {
      for (const spread of pod.spread) this.#readSpread(pod, spread, seen);
    }
  }

  reasonsOf(pod: ClusterPod): Reason[] {
    return [...(this.#reasons.get(pod)?.values() ?? [])];
  }

  of(pod: ClusterPod): PodRules {
    const terms = (list: readonly PodTerm[]) =>
      isTooLong(list) ? [] : list.flatMap(({ key }) => this.#terms.get(key) ?? []);
    return {
      labels: Object.fromEntries(
        [...pod.labels].filter(([key]) => this.#asked.has(key)).sort(([a], [b]) => byName(a, b)),
      ),
      near: terms(pod.affinity),
      apart: terms(pod.antiAffinity),
      spread: isTooLong(pod.spread) ? [] : pod.spread.filter(isSayable).map((one) => toConstraint(one)),
    };
  }

  preferencesOf({ preferences }: ClusterPod): PreferencesBetweenPods {
    const terms = (list: readonly PreferredTerm[]) =>
      list.flatMap(({ weight, term }) => {
        const podAffinityTerm = this.#toTerm(term);
        return podAffinityTerm ? [{ weight, podAffinityTerm }] : [];
      });
    return {
      near: terms(preferences.near),
      apart: terms(preferences.apart),
      spread: preferences.spread
        .filter(isSayable)
        .map((one) => toConstraint({ ...one, minDomains: undefined }, 'ScheduleAnyway')),
    };
  }

  #askFor({ near, apart, spread }: ClusterPod['preferences']): void {
    for (const { selector } of [...near.map(({ term }) => term), ...apart.map(({ term }) => term), ...spread])
      for (const { key } of selector ?? []) this.#asked.add(key);
  }

  #read(
    pods: readonly ClusterPod[],
    field: 'affinity' | 'antiAffinity',
    own: ReasonCode,
    other: ReasonCode,
  ): void {
    for (const { term, pods: all } of holdersOf(pods, field)) {
      if (this.#byLabels.isTooMuch) return;
      if (!this.#terms.has(term.key)) this.#terms.set(term.key, this.#toTerm(term));
      const isSaid = this.#terms.get(term.key) !== undefined && !all.some((pod) => isTooLong(pod[field]));
      if (isSaid) for (const { key } of term.selector ?? []) this.#asked.add(key);
      const matched = this.#matched(term);
      if (!isSaid) this.#pinAll(all, matched, own, other);
      const topologyKey = isSaid && field === 'antiAffinity' ? term.topologyKey : undefined;
      this.#respect(matched, all, own, topologyKey);
      this.#respect(all, matched, other, topologyKey);
    }
  }

  /** A term that no snapshot can state pins the pods that have it and those that it matches. */
  #pinAll(
    holders: readonly ClusterPod[],
    matched: readonly ClusterPod[],
    own: ReasonCode,
    other: ReasonCode,
  ): void {
    const unmanagedPod = this.#firstUnmanaged(matched);
    for (const pod of holders) this.#keep(pod, own, unmanagedPod);
    for (const pod of matched) this.#keep(pod, other, `Pod ${holders[0].object.key}`);
  }

  #firstUnmanaged(pods: readonly ClusterPod[]): string | undefined {
    const unmanagedPod = pods.find((pod) => this.#unmanaged.has(pod));
    return unmanagedPod && `Pod ${unmanagedPod.object.key}`;
  }

  /**
   * Pins `pods` if an unmanaged pod is among `others`.
   * @param topologyKey of an anti-affinity term. A terminating pod then closes only its own domain.
   */
  #respect(
    others: readonly ClusterPod[],
    pods: readonly ClusterPod[],
    code: ReasonCode,
    topologyKey: string | undefined,
  ): void {
    const unmanaged = others.filter((pod) => this.#unmanaged.has(pod));
    if (unmanaged.length === 0) return;
    for (const pod of pods)
      if (!topologyKey || !this.#closed.close(pod, unmanaged, topologyKey))
        this.#keep(pod, code, this.#firstUnmanaged(unmanaged));
  }

  /** Node affinity that keeps a pod away from terminating pods; undefined if none is in its way. */
  openDomainsOf(pod: ClusterPod): readonly NodeSelectorTerm[] | undefined {
    return this.#closed.termsOf(pod);
  }

  #readSpread(pod: ClusterPod, spread: PodSpread, seen: Map<string, ClusterPod | undefined>): void {
    if (!isSayable(spread) || isTooLong(pod.spread)) {
      this.#keep(pod, 'topology-spread', undefined);
      return;
    }
    for (const { key } of spread.selector ?? []) this.#asked.add(key);
    // An empty selector counts no pods, and terminating pods never count (podtopologyspread,
    // countPodsMatchSelector).
    if (!spread.selector?.length) return;
    const key = JSON.stringify([pod.namespace, spread.selector]);
    if (!seen.has(key)) {
      const counted = this.#byLabels.matching(spread.selector, pod.namespace);
      seen.set(
        key,
        counted.find((other) => this.#unmanaged.has(other) && !other.isTerminating),
      );
    }
    const unmanagedPod = seen.get(key);
    if (unmanagedPod) this.#keep(pod, 'topology-spread', `Pod ${unmanagedPod.object.key}`);
  }

  #keep(pod: ClusterPod, code: ReasonCode, object: string | undefined): void {
    const reasons = this.#reasons.get(pod) ?? new Map<ReasonCode, Reason>();
    this.#reasons.set(pod, reasons);
    if (!reasons.has(code)) reasons.set(code, { code, ...(object !== undefined && { object }) });
  }

  #matched(term: PodTerm): ClusterPod[] {
    return this.#namespaces
      .of(term)
      .names.flatMap((namespace) => this.#byLabels.matching(term.selector, namespace))
      .filter((pod) => this.#present.has(pod));
  }

  #toTerm(term: PodTerm): PodAffinityTerm | undefined {
    const { names, isSure } = this.#namespaces.of(term);
    if (!isSure || isTooMuch(term.selector)) return undefined;
    const isAll = term.namespaceSelector?.length === 0;
    // If no selected namespace has pods, the term keeps one anyway, because an empty list means the pod's own.
    const named = names.length > 0 ? names.toSorted() : [...term.namespaces].slice(0, 1);
    if (!isAll && named.length > LIMITS.selectorTerms) return undefined;
    return {
      ...(term.selector && (isAll || named.length > 0) && { labelSelector: toSelector(term.selector) }),
      ...(isAll ? { namespaceSelector: {} } : named.length > 0 && { namespaces: named }),
      topologyKey: term.topologyKey,
    };
  }
}

/** Each distinct term, with the pods that have it. */
function holdersOf(
  pods: readonly ClusterPod[],
  field: 'affinity' | 'antiAffinity',
): Iterable<{ term: PodTerm; pods: ClusterPod[] }> {
  const holders = new Map<string, { term: PodTerm; pods: ClusterPod[] }>();
  for (const pod of pods)
    for (const term of pod[field]) {
      const known = holders.get(term.key);
      if (known) known.pods.push(pod);
      else holders.set(term.key, { term, pods: [pod] });
    }
  return holders.values();
}

const KINDS = [
  ['affinity', 'pod-affinity', 'pod-affinity-partner'],
  ['antiAffinity', 'pod-anti-affinity', 'pod-anti-affinity-match'],
] as const;

function isTooLong(list: readonly unknown[]): boolean {
  return list.length > LIMITS.selectorTerms;
}

const MOST_SKEW = 1_000_000;

function isSayable({ selector, maxSkew, minDomains = 1 }: PodSpread): boolean {
  return maxSkew <= MOST_SKEW && minDomains <= MOST_SKEW && !isTooMuch(selector);
}

function isTooMuch(selector: Selector | undefined): boolean {
  return (
    selector !== undefined &&
    (selector.length > LIMITS.selectorTerms ||
      selector.some(({ values = [] }) => values.length > LIMITS.selectorValues))
  );
}

function toSelector(selector: Selector): NonNullable<PodAffinityTerm['labelSelector']> {
  return { matchExpressions: selector as NonNullable<PodAffinityTerm['labelSelector']>['matchExpressions'] };
}

function toConstraint(
  spread: PodSpread,
  whenUnsatisfiable: TopologySpreadConstraint['whenUnsatisfiable'] = 'DoNotSchedule',
): TopologySpreadConstraint {
  const { selector, topologyKey, maxSkew, minDomains, nodeAffinityPolicy, nodeTaintsPolicy } = spread;
  return {
    maxSkew,
    topologyKey,
    whenUnsatisfiable,
    ...(selector && { labelSelector: toSelector(selector) }),
    ...(minDomains !== undefined && { minDomains }),
    ...(nodeAffinityPolicy && { nodeAffinityPolicy }),
    ...(nodeTaintsPolicy && { nodeTaintsPolicy }),
  };
}
