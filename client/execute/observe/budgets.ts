import type { Pod } from 'kubernetes-types/core/v1';
import type { PodDisruptionBudget } from 'kubernetes-types/policy/v1';
import { Unvalidated } from '../../../src/kubernetes/input/unvalidated.ts';
import { matches, readSelector } from '../../../src/kubernetes/scheduling/label-selector.ts';
import { ErrorList } from '../../../src/model/input/error-list.ts';
import { nameOf } from './pods.ts';

/** Whether a disruption budget of the pod's namespace selects it. */
export function isSelectedBy(budget: PodDisruptionBudget, { metadata }: Pod): boolean {
  const origin = { title: nameOf(budget), errors: new ErrorList(), faulty: new Set<string>() };
  const { selector } = budget.spec ?? {};
  return matches(
    selector && readSelector(new Unvalidated(selector, origin, [], 'selector')),
    new Map(Object.entries(metadata?.labels ?? {})),
  );
}
