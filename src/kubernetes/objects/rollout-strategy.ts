/** The room that a rollout needs before any old pod stops, in per cent of the replicas. Undefined means one pod. */
import { type JsonRecord, recordAt, recordsIn } from '../../input/record.ts';
import { selects } from '../../input/service-selectors.ts';

/** A rolling update that may stop an old pod first needs no room. Percentages round down (`ResolveFenceposts`). */
export function roomOfRollingUpdate(maxUnavailable: unknown = '25%', replicas: number): 0 | undefined {
  const [, count = 0, percent] = /^(\d+)(%?)$/.exec(String(maxUnavailable)) ?? [];
  return Number(count) * (percent ? replicas / 100 : 1) >= 1 ? 0 : undefined;
}

/** An Argo Rollout keeps its stable pods beside a blue-green set, or beside a canary that a router weights. */
export function roomOfArgoRollout(rollout: JsonRecord): number | undefined {
  const { blueGreen, canary } = recordAt(rollout, 'spec', 'strategy');
  if (blueGreen) return 100;
  const { trafficRouting, dynamicStableScale, steps } = recordAt(canary);
  if (!trafficRouting) return undefined;
  if (!dynamicStableScale) return 100;
  const weights = [0, ...recordsIn(steps).flatMap(({ setWeight }) => Number(setWeight) || []), 100];
  return weights.slice(1).reduce((most, weight, i) => Math.max(most, weight - weights[i]), 0);
}

/**
 * The name of a Service that selects an Argo Rollout's pods by their revision. A copy lacks that label until it is
 * adopted, and so would get no traffic. If the Services are unknown, the Rollout's strategy names it.
 */
export function serviceOfRevision(
  replicaSet: unknown,
  rollout: unknown,
  services: readonly JsonRecord[],
): string | undefined {
  const labels = recordAt(replicaSet, 'spec', 'template', 'metadata', 'labels');
  const pod = { metadata: { ...recordAt(replicaSet, 'metadata'), labels } };
  const found = services.find(
    (each) => 'rollouts-pod-template-hash' in recordAt(each, 'spec', 'selector') && selects(each, pod),
  );
  const strategy = recordAt(rollout, 'spec', 'strategy');
  const name =
    services.length > 0
      ? recordAt(found, 'metadata')['name']
      : (recordAt(strategy, 'blueGreen')['activeService'] ?? recordAt(strategy, 'canary')['stableService']);
  return typeof name === 'string' ? name.slice(0, 253) : undefined;
}
