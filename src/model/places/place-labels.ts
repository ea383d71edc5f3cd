/**
 * A hand-written snapshot may state a node's zone and region without labels. Selectors, affinities and spreads then see
 * the standard labels all the same. These are derived wherever rules are read, and are in no stored form or digest.
 */
import { locationOf } from '../network/latency-table.ts';
import { ZONE } from '../scheduling/pod-selection.ts';
import { statedZone } from '../scheduling/zones.ts';
import { isStandIn } from '../snapshot/externals.ts';
import { INSTANCE_LABELS } from '../snapshot/instances.ts';
import type { Node, Snapshot } from '../snapshot.ts';
import { memoized } from '../values/memoized.ts';
import { regionCodeIn } from './cloud-names.ts';
import type { Located } from './tree.ts';

const [REGION, FORMER_REGION] = INSTANCE_LABELS.region;
const [, FORMER_ZONE] = INSTANCE_LABELS.zone;

/** The snapshot as its rules see it. A converted cluster has exactly the labels that kube-scheduler sees. */
export function withPlaceLabels(snapshot: Snapshot): Snapshot {
  if (snapshot.defaults) return snapshot;
  const nodes = snapshot.nodes.map(placeLabeller(snapshot));
  return nodes.every((node, n) => node === snapshot.nodes[n]) ? snapshot : { ...snapshot, nodes };
}

/** Gives a node of the snapshot, or a pool, the zone and region labels that it lacks. */
export function placeLabeller({
  nodes,
  defaults,
}: Pick<Snapshot, 'nodes' | 'defaults'>): <Member extends Located>(member: Member) => Member {
  if (defaults) return (member) => member;
  const shared = sharedRegions(nodes);
  const regionIn = memoized(cloudRegionIn);
  // The nodes of a pool share one record of labels, which the checker then reads once.
  const copiesOf = memoized((_own: Node['labels']) => new Map<string, Node['labels']>());
  return (member) => {
    const { name, labels, location = name } = member;
    if (isStandIn(member)) return member;
    const zone = zoneOf(member);
    const region =
      statedRegion(member) ??
      (location === name ? undefined : regionIn(location)) ??
      regionIn(zone) ??
      shared.get(location);
    if (labels?.[ZONE] === zone && labels?.[REGION] === region) return member;
    const copies = copiesOf(labels);
    const key = `${zone} ${region}`;
    if (!copies.has(key))
      copies.set(key, { ...(zone && { [ZONE]: zone }), ...(region && { [REGION]: region }), ...labels });
    return { ...member, labels: copies.get(key) };
  };
}

/** A location must not hide the zone in the former label, by which commitments and traffic are billed. */
function zoneOf(member: Located): string | undefined {
  const zone = statedZone(member);
  const labelled = member.labels?.[ZONE] ?? member.labels?.[FORMER_ZONE] ?? zone;
  return labelled === zone ? zone : undefined;
}

function statedRegion({ labels, region }: Located): string | undefined {
  return labels?.[REGION] ?? region ?? labels?.[FORMER_REGION];
}

/** The region in `eu-west-1a` or `westeurope/1`. Any other name would only allow a guess. */
function cloudRegionIn(place: string | undefined): string | undefined {
  const name = place?.toLowerCase();
  return name && (regionCodeIn(name) ?? regionCodeIn(name.split('/')[0]));
}

/** One node of a location states the region for the others. A node that could be rented speaks only for itself. */
function sharedRegions(nodes: readonly Node[]): Map<string, string> {
  const stating = nodes.filter(
    (node) => node.billedWhenEmpty !== false && statedRegion(node) && !isStandIn(node),
  );
  return new Map(
    Map.groupBy(stating, locationOf)
      .entries()
      .flatMap(([location, members]): [string, string][] => {
        const [region, other] = new Set(members.map(statedRegion));
        return region && !other ? [[location, region]] : [];
      }),
  );
}
