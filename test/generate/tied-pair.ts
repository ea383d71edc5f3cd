import type { Snapshot, Workload } from '../../src/model/snapshot.ts';
import { latencyPairs, placesOf, REGION, ZONE, zoneName } from './zoned-regions.ts';

/** `web` spans two zones under a budget, and must stay within 5 ms of `store`. Another region costs half as much. */
export function tiedPair(store: Partial<Workload> = {}): Snapshot {
  const places = placesOf(2, 2);
  return {
    nodes: places.map((place) => ({
      name: zoneName(place),
      location: zoneName(place),
      pricePerHour: place.region === 0 ? 1 : 0.5,
      billedWhenEmpty: place.region === 0,
      allocatable: { cpu: 4 },
      labels: { [ZONE]: zoneName(place), [REGION]: `r${place.region}` },
    })),
    workloads: [
      { name: 'web', requests: { cpu: 1 }, replicas: { r0a: 1, r0b: 1 } },
      { name: 'store', requests: { cpu: 1 }, replicas: { r0a: 1 }, ...store },
    ],
    disruptionBudgets: [{ name: 'web', workloads: ['web'], maxUnavailable: 1 }],
    latency: { pairs: latencyPairs(places) },
    calls: [{ from: 'web', to: 'store', maxLatencyMicroseconds: 5000 }],
  };
}
