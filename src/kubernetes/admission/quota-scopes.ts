import type { ResourceQuota } from 'kubernetes-types/core/v1';
import type { Known } from '../input/kinds.ts';
import { hasUnknownQuotaFields } from '../input/known-objects.ts';
import type { ClusterPod } from '../objects/pod.ts';
import type { Warnings } from '../warnings.ts';

/** A pod as the API server has it, or would have it. */
export interface StatedPod {
  readonly object: Pick<ClusterPod['object'], 'claimed'>;
}

/** Whether a pod is in a scope. Undefined if that is unknown. */
type InScope = (pod: StatedPod) => boolean | undefined;

/**
 * Tests whether a pod is in all scopes of a quota (pkg/quota/v1/evaluator/core/pods.go, podMatchesScopeFunc). The
 * result is undefined if a scope or a field of the quota is unknown.
 */
export function inScopesOf(quota: Known<ResourceQuota>, warnings: Warnings): InScope {
  const spec = quota.claimed.at('spec');
  const selector = spec.at('scopeSelector').at('matchExpressions').list();
  const scopes: InScope[] = [
    ...spec
      .at('scopes')
      .textList()
      .map((name) => scopeOf(name, 'Exists', [])),
    ...selector.map((each) =>
      scopeOf(each.needed('scopeName').text(), each.needed('operator').text(), each.at('values').textList()),
    ),
  ];
  if (hasUnknownQuotaFields(spec, warnings)) scopes.push(() => undefined);
  return (pod) => {
    const answers = scopes.map((scope) => scope(pod));
    if (answers.includes(false)) return false;
    return answers.includes(undefined) ? undefined : true;
  };
}

function scopeOf(name: string | undefined, operator: string | undefined, values: readonly string[]): InScope {
  if (name === 'PriorityClass') return (pod) => hasClass(pod, operator, values);
  if (operator !== 'Exists') return () => undefined;
  switch (name) {
    case 'Terminating':
      return (pod) => endsByItself(pod);
    case 'NotTerminating':
      return (pod) => !endsByItself(pod);
    case 'BestEffort':
      return (pod) => isBestEffort(pod);
    case 'NotBestEffort':
      return (pod) => {
        const is = isBestEffort(pod);
        return is === undefined ? undefined : !is;
      };
    default:
      return () => undefined;
  }
}

/** Scope selectors work like label selectors, so `NotIn` selects a pod without a priority class. */
function hasClass(
  { object }: StatedPod,
  operator: string | undefined,
  values: readonly string[],
): boolean | undefined {
  const name = object.claimed.at('spec').at('priorityClassName').text() || undefined;
  switch (operator) {
    case 'Exists':
      return name !== undefined;
    case 'DoesNotExist':
      return name === undefined;
    case 'In':
      return name !== undefined && values.includes(name);
    case 'NotIn':
      return name === undefined || !values.includes(name);
    default:
      return undefined;
  }
}

function endsByItself({ object }: StatedPod): boolean {
  return object.claimed.at('spec').at('activeDeadlineSeconds').isGiven;
}

function isBestEffort({ object }: StatedPod): boolean | undefined {
  const qosClass = object.claimed.at('status').at('qosClass').text();
  return qosClass === undefined ? undefined : qosClass === 'BestEffort';
}
