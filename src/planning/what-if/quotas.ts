/** The new pods that a ResourceQuota or a LimitRange refuses. */

import { type JsonRecord, recordAt } from '../../input/record.ts';
import { namespaceLimits } from '../../kubernetes/admission/new-pods.ts';
import { isLive } from '../../kubernetes/objects/live.ts';
import { maxBigint, minBigint } from '../../model/decimal.ts';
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

export function admissionRefusals(additions: readonly Addition[], objects: Objects): Refusal[] {
  const { refusingRange, quotas } = namespaceLimits(
    ['ResourceQuota', 'LimitRange'].flatMap((kind) => objects.all(kind)),
  );
  const ofRanges = additions.flatMap(({ change, pod, count }) => {
    const range = count > 0 && refusingRange(pod, namespaceOf(pod));
    return range ? { change, pods: count, message: `its requests or limits are outside ${range}` } : [];
  });
  const ofQuotas = quotas.flatMap(
    ({ namespace, quota, key, hard, usedIn, takenBy, lacksAmount }): Refusal[] => {
      const here = additions.filter(({ pod }) => namespaceOf(pod) === namespace);
      if (here.length === 0) return [];
      const used =
        usedIn(recordAt(objects.today(`ResourceQuota ${quota}`), 'status')) ??
        takenBy(
          objects.items.filter(
            (item) => item['kind'] === 'Pod' && isLive(item) && namespaceOf(item) === namespace,
          ),
        );
      const message = `ResourceQuota ${quota} requires every container to state ${key}`;
      return [
        ...here.flatMap(({ change, pod, count }) =>
          count > 0 && lacksAmount(pod) ? { change, pods: count, message } : [],
        ),
        ...overQuota(here, takenBy, hard - used, `${key} of ResourceQuota ${quota}`),
      ];
    },
  );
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
