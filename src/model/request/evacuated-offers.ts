import { Evacuate, isSelected, PLACE_KEYS, selectableNodes, selectedKeys } from '../options/node-choice.ts';
import { Openable } from '../options/openable.ts';
import type { Options } from '../options.ts';
import { placeLabeller } from '../places/place-labels.ts';
import { placesOf } from '../places/tree.ts';
import type { Node, Snapshot } from '../snapshot.ts';

/** The standard labels, their older forms, and those of clouds and volume drivers. */
const PLACE_LABEL = /^(topology|failure-domain|csi)\..+\/(region|location|zone|zone-id)$/;

/**
 * A drain or an evacuation whose selector names only places rents nothing there. Any other selector may ask for
 * replacements in the same place. The options may still be invalid.
 */
export function withoutEvacuatedOffers(snapshot: Snapshot, options: Options): Options {
  const evacuate = Evacuate.safeParse(options.evacuate ?? options.drain).data;
  const keys = selectedKeys(evacuate);
  const isOfPlaces = keys.length > 0 && keys.every((key) => PLACE_KEYS.has(key) || PLACE_LABEL.test(key));
  const pools = isOfPlaces ? Openable.safeParse(options.openable).data : undefined;
  if (!evacuate || !pools) return options;
  // No node's name has a slash, so these stand-ins hide none.
  const standIns = pools
    .map((pool) => ({ ...pool, name: `/${pool.name}`, billedWhenEmpty: false }))
    .map(placeLabeller(snapshot));
  const nodes = selectableNodes(snapshot, evacuate);
  const left = new Set(nodes.filter((node) => isLeft(evacuate, node)).map(({ location }) => location));
  const places = placesOf({ ...snapshot, nodes: [...snapshot.nodes, ...standIns] });
  const isThere = (pool: Node): boolean => {
    const place = places.get(pool.name);
    const derived = [...PLACE_KEYS].flatMap(([key, level]) => (place?.[level] ? [[key, place[level]]] : []));
    const known = keys.every((key) => key in (pool.labels ?? {}));
    // A pool without the selected labels shares them with the nodes of its location, or else has those of its place.
    if (!known && pool.location !== undefined && left.has(pool.location)) return true;
    return isLeft(evacuate, { ...pool, labels: { ...Object.fromEntries(derived), ...pool.labels } });
  };
  const there = new Set(pools.filter((_, i) => isThere(standIns[i])).map(({ name }) => name));
  // With every node and every pool in that place, the user is replacing nodes from the stated pools.
  const isReplacement = there.size === pools.length && nodes.every((node) => isLeft(evacuate, node));
  const offers = new Set(snapshot.alternatives?.offers.map(({ pool }) => pool.name));
  const closed = isReplacement ? there.intersection(offers) : there;
  return { ...options, openable: options.openable?.filter(({ name }) => !closed.has(name)) };
}

/** A node that is selected for lacking a label says nothing about its place. */
function isLeft(evacuate: Evacuate, node: Node): boolean {
  return isSelected(evacuate, node) && selectedKeys(evacuate).every((key) => key in (node.labels ?? {}));
}
