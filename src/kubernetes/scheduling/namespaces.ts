import type { Dump } from '../input/dump.ts';
import { metaOf } from '../input/kinds.ts';
import { matches, type Selector } from '../objects/label-selector.ts';
import type { PodTerm } from '../objects/pod-terms.ts';
import { costOf, type PodsByLabels } from '../objects/pods-by-labels.ts';

export interface Meant {
  /** The namespaces with pods that a term selects or may select. */
  readonly names: readonly string[];
  /** False if one of them is missing from the dump, so that its labels are unknown. */
  readonly isSure: boolean;
}

/** Resolves the namespaces of pod affinity terms. */
export class Namespaces {
  readonly #byLabels: PodsByLabels;
  readonly #labels: ReadonlyMap<string, ReadonlyMap<string, string> | undefined>;
  readonly #selected = new Map<string, { sure: ReadonlySet<string>; unsure: ReadonlySet<string> }>();

  constructor(dump: Dump, byLabels: PodsByLabels) {
    this.#byLabels = byLabels;
    this.#labels = new Map(
      byLabels.namespaces.map((name) => {
        const object = dump.find('Namespace', '', name);
        return [name, object && metaOf(object).at('labels').texts()];
      }),
    );
  }

  of({ namespaces, namespaceSelector }: PodTerm): Meant {
    const named = [...namespaces].filter((name) => this.#labels.has(name));
    if (namespaceSelector === undefined) return { names: named, isSure: true };
    if (namespaceSelector.length === 0) return { names: [...this.#labels.keys()], isSure: true };
    const { sure, unsure } = this.#select(namespaceSelector);
    return {
      names: [...new Set(named).union(sure).union(unsure)],
      isSure: unsure.isSubsetOf(namespaces),
    };
  }

  #select(selector: Selector) {
    const key = JSON.stringify(selector);
    const known = this.#selected.get(key);
    if (known) return known;
    const sure = new Set<string>();
    const unsure = new Set<string>();
    this.#selected.set(key, { sure, unsure });
    if (!this.#byLabels.spend(this.#labels.size * costOf(selector))) return { sure, unsure };
    for (const [name, labels] of this.#labels)
      if (labels === undefined) unsure.add(name);
      else if (matches(selector, labels)) sure.add(name);
    return { sure, unsure };
  }
}
