/** Milliseconds that were written as microseconds. */

import { locationOf } from '../network/latency-table.ts';
import { areKnownApart, areLikelyApart } from '../places/apart.ts';
import { largeCloud } from '../places/cloud-names.ts';
import { type Place, placesOf } from '../places/tree.ts';
import { byName } from '../snapshot/placement.ts';
import type { Snapshot } from '../snapshot.ts';
import { counted } from '../values/counted.ts';
import type { Mistake } from './mistake.ts';

/** Light in fibre needs this many microseconds for a round trip of 20 km. */
const LEAST_BETWEEN_REGIONS = 200;

/** @param pairs the latencies that a person wrote. They may name locations or regions. */
export function latencyMistakes(snapshot: Snapshot, pairs = snapshot.latency?.pairs ?? []): Mistake[] {
  if (pairs.every(({ microseconds }) => microseconds >= LEAST_BETWEEN_REGIONS)) return [];
  const places = placesOf(snapshot);
  const named = new Map<string | undefined, Place | undefined>([
    ...Array.from(places.values(), (place) => [place.region, place] as const),
    ...snapshot.nodes.map((node) => [locationOf(node), places.get(node.name)] as const),
  ]);
  return pairs.flatMap(({ from, to, microseconds }, i) => {
    const [a, b] = [named.get(from), named.get(to)];
    if (microseconds >= LEAST_BETWEEN_REGIONS || !a || !b || !areRegions(a, b)) return [];
    const [first, second] = [from, to].sort(byName);
    return {
      path: ['latency', 'pairs', i, 'microseconds'],
      message: `${first} and ${second} are only ${counted(microseconds, 'microseconds')} apart. If those are milliseconds, multiply them by 1000. If the places are that close, give their nodes the same region and cloud`,
    };
  });
}

/** The sites of a large cloud, such as `aws-paris` and `aws-frankfurt`, are never rooms or racks. */
function areRegions(one: Place, other: Place): boolean {
  const areLarge = [one, other].every(({ cloud }) => largeCloud(cloud));
  return areKnownApart(one, other) || (areLarge && areLikelyApart(one, other));
}
