/** Generated series of common monitoring set-ups. No mesh runs here. The label `setup` keeps them apart in one store. */
type Labels = Record<string, string>;
/** By the seconds since the start. Undefined is a gap. */
type Value = (seconds: number) => number | undefined;
type Series = readonly [name: string, labels: Labels, value: Value];

const HOUR = 3_600;
const SPAN = 30 * HOUR;

/** Both directions carry the given bytes a second, so that is the true stress. */
function istio(
  ...names: string[]
): (from: string, to: string, rate: number | Value, labels?: Labels) => Series[] {
  return (from, to, rate, labels) =>
    names.map((name) => [
      `istio_${name}`,
      {
        ...{ source_workload: from, source_workload_namespace: 'shop', source_cluster: 'east' },
        ...{ destination_workload: to, destination_workload_namespace: 'shop', destination_cluster: 'east' },
        ...{ reporter: 'source', instance: from, pod: from, ...labels },
      },
      typeof rate === 'number' ? (seconds) => rate * seconds : rate,
    ]);
}
const http = istio('request_bytes_sum', 'response_bytes_sum');
const tcp = istio('tcp_sent_bytes_total', 'tcp_received_bytes_total');
const requests = istio('requests_total');
const container = (labels: Labels): Series[] => [['container_memory_working_set_bytes', labels, () => 1e8]];
const during =
  (from: number, to: number): Value =>
  (seconds) =>
    seconds >= from && seconds < to ? 1e6 * seconds : undefined;

const [INBOUND, WAYPOINT] = [{ reporter: 'destination' }, { reporter: 'waypoint' }];
const SUMMED = { instance: '', pod: '' };
const ambient = (labels: Labels): Series[][] => [
  tcp('web', 'waypoint', 3e6, labels),
  tcp('waypoint', 'api', 3e6, { ...labels, ...INBOUND }),
  http('web', 'api', 3e6, { ...labels, ...WAYPOINT }),
  requests('web', 'api', 500, { ...labels, ...WAYPOINT }),
];
/** Ten pods, of which one is replaced every six hours. */
const PODS = Array.from(
  { length: 10 },
  (_, i) => (seconds: number) => 1e5 * ((seconds + (6 * i + 2.5) * HOUR) % (60 * HOUR)),
);

const SETUPS = {
  sidecars: [
    ...[{}, INBOUND].flatMap((side) => [
      http('web', 'api', 1e6, side),
      requests('web', 'api', 500, side),
      tcp('api', 'db', 2e6, side),
    ]),
    http('web', 'cart', 10, { cluster: 'own-label', destination_cluster: 'unknown' }),
    container({ cluster: 'east', pod: 'web' }),
    container({ cluster: 'docker-hosts', name: 'runner' }),
  ],
  ambient: ambient({}),
  ambientPair: ['a', 'b'].flatMap((__replica__) => ambient({ __replica__ })),
  formerWaypoint: [
    tcp('web', 'waypoint', during(0, SPAN - 18 * HOUR)),
    tcp('waypoint', 'api', during(0, SPAN - 18 * HOUR), INBOUND),
    http('web', 'api', during(0, SPAN - 18 * HOUR), WAYPOINT),
  ],
  waypointBesideIdleTcp: [http('web', 'api', 1e6, WAYPOINT), tcp('cron', 'api', 0, INBOUND)],
  waypointOnly: [http('web', 'api', 1e6, WAYPOINT)],
  noSizes: [
    requests('web', 'api', 500),
    tcp('api', 'web', 10),
    requests('web', 'cart', 50, INBOUND),
    requests('web', 'mail', 5, WAYPOINT),
  ],
  shardedPair: ['0a', '0b', '1a', '1b'].map((server) =>
    http('web', 'api', 1e6, { prometheus_replica: server, pod: `web-${server[0]}` }),
  ),
  serverDown: [
    http('web', 'api', 1e6, { replica: 'a' }),
    http('web', 'api', during(0, SPAN - HOUR), { replica: 'b' }),
  ],
  serverReplaced: [
    http('web', 'api', during(0, SPAN - 3 * HOUR), { replica: 'a' }),
    http('web', 'api', during(SPAN - 3 * HOUR, Infinity), { replica: 'b' }),
  ],
  ownReplicaLabel: ['0', '1'].map((replica) => http('web', 'api', 1e6, { replica, pod: `web-${replica}` })),
  sharedStore: Object.entries({ east: 1e6, west: 5e6 }).flatMap(([cluster, rate]) => [
    container({ cluster, pod: 'web' }),
    http('web', 'api', rate, { cluster }),
  ]),
  namedStore: Object.entries({ prod: 1e6, load: 5e6 }).flatMap(([environment, rate]) => [
    container({ environment, namespace: 'shop', pod: 'web-0', node: `${environment}-1` }),
    http('web', 'api', rate, { environment }),
  ]),
  unnamedStore: ['prod-1', 'load-1'].map((node) => container({ namespace: 'shop', pod: 'web-0', node })),
  sharedMesh: [
    http('web', 'api', 1e6),
    http('web', 'api', 1e6, { destination_cluster: 'west' }),
    http('mail', 'api', 4e6, { source_cluster: 'west', ...INBOUND }),
  ],
  summed: [http('web', 'api', (seconds) => PODS.reduce((sum, pod) => sum + pod(seconds), 0), SUMMED)],
  steadySum: [http('web', 'api', 1e6, SUMMED)],
  eachPod: PODS.map((pod, i) => http('web', 'api', pod, { pod: `web-${i}` })),
} satisfies Record<string, Series[][]>;
export type Setup = keyof typeof SETUPS;

/** In OpenMetrics. It goes on for an hour after `now`, because the queries run later. */
export function setupHistory(now: number): string {
  const lines: string[] = [];
  for (const [setup, series] of Object.entries(SETUPS))
    for (const [name, labels, value] of series.flat()) {
      const matchers = Object.entries({ ...labels, setup }).flatMap(([key, text]) =>
        text ? `${key}="${text}"` : [],
      );
      for (let seconds = 0; seconds < SPAN + HOUR; seconds += 120)
        if (value(seconds) !== undefined)
          lines.push(`${name}{${matchers}} ${value(seconds)} ${now - SPAN + seconds}\n`);
    }
  return `${lines.join('')}# EOF\n`;
}
