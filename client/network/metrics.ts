import { metricsText } from '../../src/network/metrics-text.ts';

/** One measurement: microseconds of a round trip, or bits per second. A failed one has no value. */
export interface Sample {
  readonly kind: 'latency' | 'bandwidth';
  readonly from: string;
  readonly to: string;
  readonly value?: number;
  readonly error?: string;
}

const ROUND_TRIP_METRIC = 'restow_network_round_trip_seconds';

export function exposition(samples: readonly Sample[]): string {
  const labels = ({ from, to }: Sample) => ({ source_node_name: from, target_node_name: to });
  const values = (kind: Sample['kind'], unit: number) => () =>
    samples.flatMap((sample) =>
      sample.kind === kind && sample.value !== undefined
        ? [['', labels(sample), sample.value / unit] as const]
        : [],
    );
  return metricsText([
    {
      type: 'gauge',
      name: ROUND_TRIP_METRIC,
      help: 'Lowest round-trip time, in seconds.',
      samples: values('latency', 1e6),
    },
    {
      type: 'gauge',
      name: 'restow_network_bandwidth_bytes_per_second',
      help: 'TCP throughput.',
      samples: values('bandwidth', 8),
    },
    {
      type: 'gauge',
      name: 'restow_network_measurement_success',
      help: 'Whether the latest measurement succeeded.',
      samples: () =>
        samples.map(
          (sample) =>
            ['', { ...labels(sample), kind: sample.kind }, Number(sample.value !== undefined)] as const,
        ),
    },
  ]);
}
