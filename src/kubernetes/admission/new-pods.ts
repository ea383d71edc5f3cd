/** What LimitRanges and ResourceQuotas say of pods that do not exist yet. */
import type { Pod } from 'kubernetes-types/core/v1';
import type { JsonRecord } from '../../input/record.ts';
import { ErrorList } from '../../model/values/error-list.ts';
import { type Amounts, NO_AMOUNTS, readAmounts } from '../input/amounts.ts';
import { readDump } from '../input/dump.ts';
import { limitsOf, templateRequests } from '../objects/container-requests.ts';
import { LimitRanges } from '../objects/limit-ranges.ts';
import { claimed } from '../objects/node-pool.ts';
import { Warnings } from '../warnings.ts';
import { inScopesOf } from './quota-scopes.ts';
import { isMissing, podKeysOf, takenBy } from './quotas.ts';

export function amountsOf(pod: JsonRecord): { requests: Amounts; limits: Amounts } {
  const spec = claimed<Pod>(pod, 'Pod').at('spec');
  return { requests: templateRequests(spec, NO_AMOUNTS), limits: limitsOf(spec, NO_AMOUNTS) };
}

function asClusterPod(pod: JsonRecord) {
  const { requests } = amountsOf(pod);
  const qosClass = requests.get('cpu') || requests.get('memory') ? 'Burstable' : 'BestEffort';
  return { object: { claimed: claimed<Pod>({ ...pod, status: { qosClass } }, 'Pod') } };
}

/** One resource of one ResourceQuota. */
export interface QuotaLimit {
  readonly namespace: string;
  /** The quota, as `namespace/name`. */
  readonly quota: string;
  readonly key: string;
  readonly hard: bigint;
  /** What a quota's status counts as used, if it says. */
  usedIn(status: JsonRecord): bigint | undefined;
  /** What these pods of its namespace count against it. */
  takenBy(pods: readonly JsonRecord[]): bigint;
  /** Whether it refuses a pod of its namespace for not stating the resource. */
  lacksAmount(pod: JsonRecord): boolean;
}

/** Reads LimitRanges and ResourceQuotas. `refusingRange` gives the title of a LimitRange that refuses a pod. */
export function namespaceLimits(objects: readonly JsonRecord[]): {
  refusingRange: (pod: JsonRecord, namespace: string) => string | undefined;
  quotas: QuotaLimit[];
} {
  const warnings = new Warnings();
  const dump = readDump(
    { items: objects.map((one) => ({ ...one, apiVersion: 'v1' })) },
    new ErrorList(),
    warnings,
  );
  const ranges = new LimitRanges(dump, warnings);
  const quotas = dump.all('ResourceQuota').flatMap((quota) => {
    const inScopes = inScopesOf(quota, warnings);
    const isCovered = (pod: JsonRecord): boolean => inScopes(asClusterPod(pod)) !== false;
    const hard = readAmounts(quota.claimed.at('spec').at('hard'), 1n);
    return podKeysOf(hard).map(
      (key): QuotaLimit => ({
        namespace: quota.namespace,
        quota: quota.key,
        key,
        hard: hard.get(key) as bigint,
        usedIn: (status) =>
          readAmounts(claimed<{ used: Record<string, string> }>(status, 'ResourceQuota').at('used')).get(key),
        takenBy: (pods) =>
          pods.filter(isCovered).reduce((sum, pod) => sum + takenBy(amountsOf(pod), key), 0n),
        lacksAmount: (pod) => isCovered(pod) && isMissing(asClusterPod(pod), key),
      }),
    );
  });
  return {
    refusingRange: (pod, namespace) =>
      ranges.refusalOf(claimed<Pod>(pod, 'Pod').at('spec'), namespace)?.object,
    quotas,
  };
}
