import { LabelIndex } from '../../model/scheduling/label-index.ts';
import { matches, type Selector } from './label-selector.ts';
import type { ClusterPod } from './pod.ts';

/** The limit on selector comparisons and matches. A dump that needs more is refused. */
const MAX_WORK = 20_000_000;

/**
 * An index of pods by namespace and labels. Pods with equal labels are matched once, because there are many
 * selectors.
 */
export class PodsByLabels {
  readonly #groups = new Map<string, { groups: ClusterPod[][]; index: LabelIndex }>();
  #work = 0;

  constructor(pods: readonly ClusterPod[]) {
    for (const [namespace, own] of Map.groupBy(pods, (pod) => pod.namespace)) {
      const groups = [...Map.groupBy(own, (pod) => JSON.stringify([...pod.labels].sort())).values()];
      this.#groups.set(namespace, { groups, index: new LabelIndex(groups.map(([pod]) => pod.labels)) });
    }
  }

  get namespaces(): string[] {
    return [...this.#groups.keys()];
  }

  /** Whether the work limit was exceeded, so that results are incomplete. */
  get isTooMuch(): boolean {
    return this.#work > MAX_WORK;
  }

  matching(selector: Selector | undefined, namespace: string): ClusterPod[] {
    const known = this.#groups.get(namespace);
    if (known === undefined || selector === undefined || this.isTooMuch) return [];
    const { candidates, rest } = known.index.narrow(selector);
    if (!this.spend(costOf(selector) + candidates.length * costOf(rest))) return [];
    const found = candidates
      .map((at) => known.groups[at])
      .filter(([pod]) => matches(rest, pod.labels))
      .flat();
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
