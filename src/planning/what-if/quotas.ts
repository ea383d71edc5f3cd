/** The new pods that a ResourceQuota or a LimitRange refuses. */
import type { Pod } from 'kubernetes-types/core/v1';
import { type JsonRecord, recordAt } from '../../input/record.ts';
import { claimed } from '../../kubernetes/groups/node-pool.ts';
import { type Amounts, NO_AMOUNTS, readAmounts } from '../../kubernetes/input/amounts.ts';
import { readDump } from '../../kubernetes/input/dump.ts';
import { LimitRanges } from '../../kubernetes/namespaces/limit-ranges.ts';
import { inScopesOf } from '../../kubernetes/namespaces/quota-scopes.ts';
import { isMissing, podKeysOf, takenBy } from '../../kubernetes/namespaces/quotas.ts';
import { limitsOf, templateRequests } from '../../kubernetes/pods/container-requests.ts';
import { isLive } from '../../kubernetes/pods/live.ts';
import { Warnings } from '../../kubernetes/warnings.ts';
import { maxBigint, minBigint } from '../../model/decimal.ts';
import { ErrorList } from '../../model/input/error-list.ts';
import type { Change } from './changes.ts';
import { namespaceOf, type Objects } from './manifests.ts';

/** A change with one of its new pods, and their number. */
export interface Addition {
  readonly change: Change;
  readonly pod: JsonRecord;
  readonly count: number;
}

export interface Refusal {
  readonly change: Change;
  /** 0 if pods are refused only in some orders of the rollouts. */
  readonly pods: number;
  readonly message: string;
}

export function amountsOf(pod: JsonRecord): { requests: Amounts; limits: Amounts } {
  const spec = claimed<Pod>(pod, 'Pod').at('spec');
  return { requests: templateRequests(spec, NO_AMOUNTS), limits: limitsOf(spec, NO_AMOUNTS) };
}

function asClusterPod(pod: JsonRecord) {
  const { requests } = amountsOf(pod);
  const qosClass = requests.get('cpu') || requests.get('memory') ? 'Burstable' : 'BestEffort';
  return { object: { claimed: claimed<Pod>({ ...pod, status: { qosClass } }, 'Pod') } };
}

export function admissionRefusals(additions: readonly Addition[], objects: Objects): Refusal[] {
  const items = ['ResourceQuota', 'LimitRange']
    .flatMap((kind) => objects.all(kind))
    .map((one) => ({ ...one, apiVersion: 'v1' }));
  const warnings = new Warnings();
  const dump = readDump({ items }, new ErrorList(), warnings);
  const ranges = new LimitRanges(dump, warnings);
  const ofRanges = additions.flatMap(({ change, pod, count }) => {
    const range = count > 0 && ranges.refusalOf(claimed<Pod>(pod, 'Pod').at('spec'), namespaceOf(pod));
    return range
      ? { change, pods: count, message: `its requests or limits are outside ${range.object}` }
      : [];
  });
  const ofQuotas = dump.all('ResourceQuota').flatMap((quota) => {
    const inScopes = inScopesOf(quota, warnings);
    const isCovered = (pod: JsonRecord): boolean =>
      namespaceOf(pod) === quota.namespace && inScopes(asClusterPod(pod)) !== false;
    const hard = readAmounts(quota.claimed.at('spec').at('hard'), 1n);
    const status = recordAt(objects.today(`ResourceQuota ${quota.key}`), 'status');
    const used = readAmounts(claimed<{ used: Record<string, string> }>(status, 'ResourceQuota').at('used'));
    const here = additions.filter(({ pod }) => namespaceOf(pod) === quota.namespace);
    return (here.length > 0 ? podKeysOf(hard) : []).flatMap((key): Refusal[] => {
      const taken = (pods: readonly JsonRecord[]): bigint =>
        pods.filter(isCovered).reduce((sum, pod) => sum + takenBy(amountsOf(pod), key), 0n);
      const now =
        used.get(key) ?? taken(objects.items.filter((item) => item['kind'] === 'Pod' && isLive(item)));
      const silent = here.filter(
        ({ pod, count }) => count > 0 && isCovered(pod) && isMissing(asClusterPod(pod), key),
      );
      return [
        ...silent.map(({ change, count }) => ({
          change,
          pods: count,
          message: `ResourceQuota ${quota.key} requires every container to state ${key}`,
        })),
        ...overQuota(here, taken, (hard.get(key) as bigint) - now, `${key} of ResourceQuota ${quota.key}`),
      ];
    });
  });
  return [...ofRanges, ...ofQuotas];
}

/** A quota must hold the end state, and each rollout's surge on the way. */
function overQuota(
  additions: readonly Addition[],
  taken: (pods: readonly JsonRecord[]) => bigint,
  free: bigint,
  what: string,
): Refusal[] {
  const uses = additions.map(({ change, pod, count }) => {
    const leaving =
      change.kept > 0 ? change.pods.filter((one) => !recordAt(one, 'spec')['nodeName']) : change.pods;
    const [each, old] = [taken([pod]), taken(leaving)];
    let peak = -old;
    for (let started = 0; started < count; started++) {
      const staying = Math.max(
        0,
        Math.min(leaving.length, change.replicas - change.maxUnavailable - started),
      );
      peak = maxBigint(
        peak,
        BigInt(started + 1) * each - old + (old * BigInt(staying)) / BigInt(leaving.length || 1),
      );
    }
    return { change, count, each, peak, growth: BigInt(count) * each - old };
  });
  let [most, least] = [0n, 0n];
  for (const { growth } of uses)
    [most, least] = [most + maxBigint(growth, 0n), least + minBigint(growth, 0n)];
  let excess = most + least - free;
  return uses
    .filter(({ each, count }) => each > 0n && count > 0)
    .sort((a, b) => Number(b.growth - a.growth))
    .flatMap(({ change, count, each, peak, growth }) => {
      const [first, last] = [least - minBigint(growth, 0n), most + least - growth].map(
        (others) => peak + others - free,
      );
      const over = maxBigint(first, excess);
      const pods = over > 0n ? Math.min(count, Number((over + each - 1n) / each)) : 0;
      excess -= BigInt(pods) * each;
      if (pods === 0 && (last <= 0n || most + least > free)) return [];
      const when =
        most + least > free
          ? 'its pods exceed'
          : `the surge of its rollout ${pods > 0 ? 'exceeds' : 'may exceed'}`;
      return { change, pods, message: `${when} ${what}` };
    });
}
