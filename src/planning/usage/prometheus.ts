/** The PromQL that summarizes cAdvisor's metrics, and the PodUsage objects that its answers make. */
import type { JsonRecord } from '../../input/record.ts';
import type { Series } from '../../network/prometheus.ts';
import type { ContainerHistory } from './readings.ts';

export type Field = Exclude<keyof ContainerHistory, 'name' | 'partial'>;

/** Seconds between the points at which a container's presence is counted. */
const PRESENCE_STEP = 300;
const CPU = 'container_cpu_usage_seconds_total';
const MEMORY = 'container_memory_working_set_bytes';

/** cAdvisor also reports each pod's total and its pause container. */
function containers(matchers: readonly string[]): string {
  return `{${['container!=""', 'container!="POD"', 'pod!=""', ...matchers].join(',')}}`;
}

/** One series for each container name of each namespace. @param matchers label matchers, such as `cluster="prod"` */
export function containersQuery(matchers: readonly string[]): string {
  return `count by (namespace, container) (${MEMORY}${containers(matchers)})`;
}

/**
 * The queries for one namespace. Each answers one value for each container of each pod.
 * @param only matchers that narrow the containers further
 */
export function historyQueries(
  { namespace, seconds }: { namespace: string; seconds: number },
  only: readonly string[],
): Record<Field, string> {
  const own = `namespace=${JSON.stringify(namespace)}`;
  const selector = containers([own, ...only]);
  // Several jobs may scrape one container, and a restart starts a new series. A sum would count both.
  const each = (series: string): string => `max by (pod, container) (${series})`;
  // KRR's window of 75 s is empty where scrapes are a minute apart, so a wider one fills the gaps.
  const cpu = ['75s', '5m'].map((window) => each(`rate(${CPU}${selector}[${window}])`)).join(' or ');
  const present = `${each(MEMORY + selector)} and ${each(CPU + selector)}`;
  const steps = `[${seconds}s:${PRESENCE_STEP}s]`;
  const ofStateMetrics = (metric: string, ...more: string[]): string[] => {
    const over = (prefix: string): string => {
      const matchers = [own, ...only].map((each) => each.replace(/^(?=(namespace|container)=)/, prefix));
      return `max_over_time(kube_pod_container_status_${metric}{${[...more, ...matchers].join(',')}}[${seconds}s])`;
    };
    // Without honor_labels, the labels of kube-state-metrics get the prefix `exported_`.
    const relabelled = ['pod', 'container'].reduce(
      (series, label) => `label_replace(${series}, "${label}", "$1", "exported_${label}", "(.+)")`,
      `max by (exported_pod, exported_container) (${over('exported_')})`,
    );
    return [over(''), relabelled];
  };
  return {
    cpuP95: `quantile_over_time(0.95, (${cpu})[${seconds}s:75s])`,
    cpuP99: `quantile_over_time(0.99, (${cpu})[${seconds}s:75s])`,
    // A subquery would skip the peaks between its steps.
    memoryMax: each(`max_over_time(${MEMORY}${selector}[${seconds}s])`),
    from: `min_over_time(timestamp(${present})${steps})`,
    to: `max_over_time(timestamp(${present})${steps})`,
    observedSeconds: `count_over_time((${present})${steps}) * ${PRESENCE_STEP}`,
    oomKilled: [
      ...ofStateMetrics('last_terminated_reason', 'reason="OOMKilled"').map((series) => `${series} > 0`),
      `increase(container_oom_events_total${selector}[${seconds}s]) > 0`,
      // cAdvisor's counter often vanishes with the killed container, so only kube-state-metrics shows that there was no kill.
      ...ofStateMetrics('restarts_total').map((series) => `${series} * 0`),
    ]
      .map(each)
      .join(' or '),
  };
}

/**
 * PodUsage objects from the answers to `historyQueries`.
 * @param partial whether the store left data out of any answer
 */
export function podUsageOf(
  namespace: string,
  answers: readonly (readonly [Field, readonly Series[]])[],
  partial = false,
): JsonRecord[] {
  const pods = new Map<string, Map<string, JsonRecord>>();
  for (const [field, series] of answers)
    for (const { labels, samples } of series) {
      const { pod, container: name } = labels;
      const value = Number(samples[0]?.[1]);
      if (!pod || !name || !Number.isFinite(value) || value < 0) continue;
      const ofPod = pods.get(pod) ?? new Map<string, JsonRecord>();
      if (field === 'oomKilled' && value === 0 && !ofPod.has(name)) continue;
      pods.set(
        pod,
        ofPod.set(name, {
          name,
          ...(partial && { partial }),
          ...ofPod.get(name),
          [field]: fieldValue(field, value),
        }),
      );
    }
  return Array.from(pods, ([name, ofPod]) => ({
    apiVersion: 'restow.dev/v1',
    kind: 'PodUsage',
    metadata: { namespace, name },
    containers: [...ofPod.values()],
  }));
}

function fieldValue(field: Field, value: number): string | number | boolean {
  if (field === 'oomKilled') return value > 0;
  // Rounding to microcores first keeps a rate of 0.2000000001 at 200m.
  if (field === 'cpuP95' || field === 'cpuP99') return `${Math.ceil(Math.round(value * 1e6) / 1e3)}m`;
  return field === 'memoryMax' ? String(Math.ceil(value)) : Math.round(value);
}
