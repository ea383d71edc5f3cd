import { matches, type Selector } from '../scheduling/label-selector.ts';
import type { ClusterPod } from './pod.ts';

/** The limit on selector comparisons and matches. A dump that needs more is refused. */
const MAX_WORK = 20_000_000;

/**
 * An index of pods by namespace and labels. Pods with equal labels are matched once, because there are many
 * selectors.
 */
export class PodsByLabels {
  readonly #groups = new Map<string, Map<string, ClusterPod[]>>();
  /** Groups by namespace, label and value. */
  readonly #index = new Map<string, ClusterPod[][]>();
  #work = 0;

  constructor(pods: readonly ClusterPod[]) {
    for (const pod of pods) {
      const groups = this.#groups.get(pod.namespace) ?? new Map<string, ClusterPod[]>();
      this.#groups.set(pod.namespace, groups);
      const key = JSON.stringify([...pod.labels].sort());
      const group = groups.get(key);
      if (group) group.push(pod);
      else groups.set(key, this.#indexed([pod]));
    }
  }

  #indexed(group: ClusterPod[]): ClusterPod[] {
    for (const label of group[0].labels) {
      const key = JSON.stringify([group[0].namespace, ...label]);
      const groups = this.#index.get(key) ?? [];
      groups.push(group);
      this.#index.set(key, groups);
    }
    return group;
  }

  get namespaces(): string[] {
    return [...this.#groups.keys()];
  }

  /** Whether the work limit was exceeded, so that results are incomplete. */
  get isTooMuch(): boolean {
    return this.#work > MAX_WORK;
  }

  matching(selector: Selector | undefined, namespace: string): ClusterPod[] {
    const groups = this.#groups.get(namespace);
    if (groups === undefined || selector === undefined) return [];
    // Only the groups that have the selector's rarest required label can match.
    const [rarest] = selector
      .filter(({ operator, values }) => operator === 'In' && values?.length === 1)
      .map(({ key, values = [] }) => this.#index.get(JSON.stringify([namespace, key, values[0]])) ?? [])
      .sort((a, b) => a.length - b.length);
    if (!this.spend((rarest ? rarest.length + 1 : groups.size) * costOf(selector))) return [];
    const found: ClusterPod[] = [];
    for (const group of rarest ?? groups.values())
      if (matches(selector, group[0].labels)) for (const pod of group) found.push(pod);
    this.spend(found.length);
    return found;
  }

  /** @returns whether the work is within the limit */
  spend(work: number): boolean {
    this.#work += work;
    return !this.isTooMuch;
  }
}

/** The work of matching a selector against one set of labels. */
export function costOf(selector: Selector): number {
  return selector.reduce((sum, { values = [] }) => sum + 1 + values.length, 1);
}
