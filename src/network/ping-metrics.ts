import type { Measurements } from './measured-delays.ts';
import { milliseconds, type Series } from './prometheus.ts';

/**
 * Labels that tell who pinged and who answered, the likeliest first: goldpinger (`goldpinger_instance`, `host_ip`, `pod_ip`),
 * ping_exporter (`target`, `ip`; the pinging node is in what the scrape adds), Cilium up to 1.16 (`source_node_name`,
 * `target_node_name`).
 * @see https://github.com/bloomberg/goldpinger
 * @see https://github.com/czerwonk/ping_exporter
 */
const FROM = ['goldpinger_instance', 'source_node_name', 'node', 'kubernetes_node', 'nodename', 'instance'];
const TO = ['host_ip', 'target_node_name', 'target', 'ip', 'pod_ip'];

/** Adds every sample of Prometheus series as a latency measurement. */
export function addPings(series: readonly Series[], measurements: Measurements): void {
  for (const { labels, samples } of series) {
    const unit = unitOf(labels);
    if (unit === undefined) {
      measurements.addOther();
      continue;
    }
    const from = FROM.flatMap((name) => labels[name] ?? []);
    const to = TO.flatMap((name) => labels[name] ?? []);
    for (const sample of samples)
      measurements.add(from, to, Number(sample[1]) * unit, milliseconds(sample) / 1000);
  }
}

/**
 * The microseconds in one unit of a series. Undefined for a bucket, count, loss or deviation. A quantile or
 * average has no metric name, and is in seconds by Prometheus' convention.
 */
function unitOf(labels: Series['labels']): number | undefined {
  const name = labels['__name__'];
  if (labels['le'] !== undefined || name?.includes('std_dev')) return undefined;
  if (name === undefined || /_(s|seconds)$/.test(name)) return 1e6;
  return name.endsWith('_ms') ? 1e3 : undefined;
}
