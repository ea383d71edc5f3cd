/** Objects that say what pods use, or should request. The conversion to a snapshot ignores them; planning reads them. */
import { type JsonRecord, recordAt, recordsIn } from '../../input/record.ts';

export const USAGE_KINDS = ['PodMetrics', 'PodUsage', 'VerticalPodAutoscaler', 'KrrScan'] as const;
export type UsageKind = (typeof USAGE_KINDS)[number];

export function isUsageObject({ kind }: JsonRecord): boolean {
  return USAGE_KINDS.includes(kind as UsageKind);
}

/** In every mode but `Off`, a VPA's webhook gives each new pod its current target. */
export function resizesNewPods(autoscaler: JsonRecord): boolean {
  // YAML 1.1 reads an unquoted Off as false.
  return !['Off', false].includes(recordAt(autoscaler, 'spec', 'updatePolicy')['updateMode'] as string);
}

export function isKrrResult(document: JsonRecord): boolean {
  return Array.isArray(document['scans']) && !('kind' in document);
}

/** Turns the output of `krr simple -f json` into one object for each container. */
export function scansOfKrr(result: JsonRecord): JsonRecord[] {
  const isYoung = recordsIn(result['errors']).some(({ name }) => name === 'NotEnoughHistoryAvailable');
  const settings = recordAt(result, 'strategy', 'settings');
  // This is the window that KRR asked for. It does not say how much it found.
  const historyHours = isYoung ? 0 : settings['history_duration'];
  return recordsIn(result['scans']).map((scan) => {
    const { namespace, name, kind = 'Deployment', container, warnings } = recordAt(scan, 'object');
    // KRR finds both past pods and OOM kills through kube-state-metrics.
    const seesOomKills =
      settings['use_oomkill_data'] === true && !String(warnings).includes('NoPrometheusPods');
    const { requests, info } = recordAt(scan, 'recommended');
    return {
      apiVersion: 'restow.dev/v1',
      kind: 'KrrScan',
      metadata: { namespace, name },
      scan: { kind, container, requests, info, historyHours, seesOomKills },
    };
  });
}
