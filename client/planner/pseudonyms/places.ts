import { locationOf } from '../../../src/model/network/latency-table.ts';
import { openedName, withOpenable } from '../../../src/model/options/openable.ts';
import { placeLabeller, withPlaceLabels } from '../../../src/model/places/place-labels.ts';
import { placesOf, REGION_HINT } from '../../../src/model/places/tree.ts';
import type { OpenablePool } from '../../../src/model/snapshot/node-groups.ts';
import type { Node, Snapshot } from '../../../src/model/snapshot.ts';

/** Pseudonyms tell no region and no cloud, and differ for a location and a label. So each node states its own first. */
export function withStatedPlaces(snapshot: Snapshot): Node[] {
  const places = placesOf(snapshot);
  const isSplit =
    new Set(places.values().flatMap(({ likelyRegion }) => (likelyRegion ? [likelyRegion] : []))).size > 1;
  return withPlaceLabels(snapshot).nodes.map((node) => {
    const { region, cloud, likelyRegion } = places.get(node.name) ?? {};
    // The standard label is not added, because workloads may select by it.
    const hint = isSplit &&
      !region &&
      likelyRegion && { labels: { ...node.labels, [REGION_HINT]: likelyRegion } };
    return { ...node, ...(region && { region }), ...(cloud && { cloud }), ...hint };
  });
}

/** The same for pools of new nodes. A pool that states nothing takes its place from the nodes of its location. */
export function poolsWithStatedPlaces(snapshot: Snapshot, pools: readonly OpenablePool[]): OpenablePool[] {
  const places = placesOf(
    withOpenable(
      snapshot,
      pools.map((pool) => ({ ...pool, count: 1 })),
    ),
  );
  const inUse = new Set<string | undefined>(snapshot.nodes.map(locationOf));
  const labelled = placeLabeller(snapshot);
  return pools.map((given) => {
    const pool = { ...labelled({ ...given, name: '' }), name: given.name };
    if (inUse.has(pool.location) && !pool.region && !pool.cloud) return pool;
    const { region, cloud } = places.get(openedName(pool.name, 1)) ?? {};
    return { ...pool, ...(region && { region }), ...(cloud && { cloud }) };
  });
}
