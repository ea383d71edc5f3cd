import { COUNTERS } from '../../src/network/traffic-series.ts';

/** The PromQL behind `--prometheus`. Prometheus aggregates, so the size of a response does not depend on the scrape interval. */

const goldpinger = (part: string) =>
  `sum by (goldpinger_instance, host_ip) (rate(goldpinger_peers_response_time_s_${part}{call_type="ping"}[10m]))`;

/** Mean round trips. Goldpinger's first bucket ends at 5 ms, so its quantiles cannot tell near from far. */
export const PINGS = [
  `${goldpinger('sum')} / ${goldpinger('count')}`,
  'quantile_over_time(0.5, ping_rtt_mean_seconds[10m]) or restow_network_round_trip_seconds',
];

/** Both proxies count a call. The first of these that has data is used. */
export const REPORTERS = ['source', 'waypoint', 'destination'];

export const COUNT_TRAFFIC_SERIES = `count(${COUNTERS})`;

/** Raw counters avoid Prometheus' extrapolation, and are fetched up to this many series. */
const MAX_RAW_SERIES = 2_000;

const BYTE_COUNTERS = [
  'istio_tcp_sent_bytes_total',
  'istio_tcp_received_bytes_total',
  'istio_request_bytes_sum',
  'istio_response_bytes_sum',
];
const WORKLOADS =
  'source_workload, source_workload_namespace, destination_workload, destination_workload_namespace';
const SERVICES = 'client, client_k8s_namespace_name, server, server_k8s_namespace_name, connection_type';

export function trafficQueries(series: number): { counters: string[]; bytesPerSecond: string[] } {
  if (series <= MAX_RAW_SERIES) return { counters: [`${COUNTERS}[10m]`], bytesPerSecond: [] };
  return {
    // Traces carry no bytes. They only show which calls exist.
    counters: [
      `sum by (__name__, ${SERVICES}) ({__name__=~"(.+_)?traces_service_graph_request_total"})[10m:2m]`,
    ],
    bytesPerSecond: BYTE_COUNTERS.map((counter) =>
      [...REPORTERS, '']
        .map((reporter) => `sum by (${WORKLOADS}) (rate(${counter}{reporter="${reporter}"}[10m]))`)
        .join(' or '),
    ),
  };
}
