import type { Pod } from 'kubernetes-types/core/v1';
import type { PodDisruptionBudget } from 'kubernetes-types/policy/v1';
import { Unvalidated } from '../../../src/kubernetes/input/unvalidated.ts';
import { matches, readSelector } from '../../../src/kubernetes/objects/label-selector.ts';
import { ErrorList } from '../../../src/model/values/error-list.ts';
import type { Kube } from '../../cluster/kube.ts';
import { nameOf } from './pods.ts';

/** Whether a disruption budget of the pod's namespace selects it. */
export function isSelectedBy(budget: PodDisruptionBudget, { metadata }: Pod): boolean {
  const { selector } = budget.spec ?? {};
  // Most budgets belong to other workloads, which shows without parsing their selectors.
  if (Object.entries(selector?.matchLabels ?? {}).some(([key, value]) => metadata?.labels?.[key] !== value))
    return false;
  const origin = { title: nameOf(budget), errors: new ErrorList(), faulty: new Set<string>() };
  return matches(
    selector && readSelector(new Unvalidated(selector, origin, [], 'selector')),
    new Map(Object.entries(metadata?.labels ?? {})),
  );
}

/** A list is reused this long for each budget in it, up to a limit, so only long lists are ever older than a moment. */
const REUSE = { perBudgetMs: 10, mostMs: 2_000 };

/** Lets the moves of a batch share the list of their namespace's disruption budgets. */
export class BudgetLists {
  readonly #kube: Kube;
  readonly #lists = new Map<string, { items: Promise<PodDisruptionBudget[]>; until: number }>();

  constructor(kube: Kube) {
    this.#kube = kube;
  }

  /** @throws ApiError */
  async of(namespace: string): Promise<PodDisruptionBudget[]> {
    const known = this.#lists.get(namespace);
    if (known && performance.now() < known.until) return known.items;
    const path = `/apis/policy/v1/namespaces/${namespace}/poddisruptionbudgets`;
    const items = this.#kube.get<{ items: PodDisruptionBudget[] }>(path).then((list) => list.items);
    this.#lists.set(namespace, { items, until: Infinity });
    const { length } = await items.catch(() => []);
    this.#lists.set(namespace, {
      items,
      until: performance.now() + Math.min(REUSE.perBudgetMs * length, REUSE.mostMs),
    });
    return items;
  }
}
