import { placesOf, REGION_HINT } from '../../src/model/places/tree.ts';
import type { Node, Snapshot } from '../../src/model/snapshot.ts';

/** Pseudonyms tell no region and no cloud, so each node states its own before it is renamed. */
export function withStatedPlaces(snapshot: Snapshot): Node[] {
  const places = placesOf(snapshot);
  const isSplit =
    new Set(places.values().flatMap(({ likelyRegion }) => (likelyRegion ? [likelyRegion] : []))).size > 1;
  return snapshot.nodes.map((node) => {
    const { region, cloud, likelyRegion } = places.get(node.name) ?? {};
    // The standard label is not added, because workloads may select by it.
    const hint = isSplit &&
      !region &&
      likelyRegion && { labels: { ...node.labels, [REGION_HINT]: likelyRegion } };
    return { ...node, ...(region && { region }), ...(cloud && { cloud }), ...hint };
  });
}
