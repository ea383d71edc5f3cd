/** Whether two places lie in different regions. */
import { NEAR_MICROSECONDS } from '../network/latency-table.ts';
import { DEFAULT_LATENCY_FLOOR, type LatencyOptions } from '../snapshot/keep-latency.ts';
import type { Snapshot } from '../snapshot.ts';
import { largeCloud } from './cloud-names.ts';
import { FAR_MICROSECONDS } from './far-locations.ts';
import { type Place, placesOf } from './tree.ts';

export function areKnownApart(one: Place, other: Place): boolean {
  if (largeCloud(one.cloud) && largeCloud(other.cloud) && one.cloud !== other.cloud) return true;
  return one.region !== undefined && other.region !== undefined && one.region !== other.region;
}

/**
 * A guess, for estimates and ties. The tree decides first, then a clearly short or long round trip, and then the names.
 * @param near the longest round trip that counts as one region
 */
export function areLikelyApart(
  one: Place,
  other: Place,
  roundTrip?: number,
  near = NEAR_MICROSECONDS,
): boolean {
  if (one.region !== undefined && other.region !== undefined) return areKnownApart(one, other);
  if (roundTrip !== undefined && roundTrip <= near) return false;
  if (roundTrip !== undefined && roundTrip >= FAR_MICROSECONDS) return true;
  const [first, second] = [one.likelyRegion, other.likelyRegion];
  return first !== undefined && second !== undefined && first !== second;
}

/** Whether a move between two nodes counts as a change of region. */
export type CrossesRegions = (from: number, to: number) => boolean;

/**
 * @param location the number of each node's location
 * @param delay the stated microseconds between two locations; negative or infinite where unknown
 */
export function regionCrossings(
  cluster: Pick<Snapshot, 'nodes' | 'latency' | 'defaults'>,
  location: ArrayLike<number>,
  delay: (from: number, to: number) => number,
  { latencyFloorMicroseconds: floor = DEFAULT_LATENCY_FLOOR }: LatencyOptions,
): CrossesRegions {
  const byNode = placesOf(cluster);
  const places = cluster.nodes.map(({ name }) => byNode.get(name) as Place);
  return (from, to) => {
    const stated = location[from] === location[to] ? -1 : delay(location[from], location[to]);
    return areLikelyApart(
      places[from],
      places[to],
      stated >= 0 && Number.isFinite(stated) ? stated : undefined,
      floor - 1,
    );
  };
}
