/**
 * A dump does not show the databases, buckets, registries and identities that a pod uses in its cloud's region. So a
 * workload moves only among the regions where it runs.
 */

import type { Node as NodeObject } from 'kubernetes-types/core/v1';
import { largeCloud } from '../../model/places/cloud-names.ts';
import { ownerKey } from '../../model/replicas/owners.ts';
import { BORDER, REGION_SIDE } from '../../model/scheduling/borders.ts';
import { requiredTerms } from '../../model/scheduling/node-selection.ts';
import { byName, countsOf } from '../../model/snapshot/placement.ts';
import { type Node, type Snapshot, type Workload, workloadKey } from '../../model/snapshot.ts';
import { type CloudRegion, cloudRegions, statedPlace } from '../objects/cloud-regions.ts';
import type { ClusterNode } from '../objects/node.ts';
import { both } from '../objects/node-demands.ts';
import { retentionOf } from '../objects/retention.ts';

/** The side of all machines outside AWS, Azure and Google Cloud. Pods move freely among those. */
const ELSEWHERE = 'other';
const UNINITIALIZED = 'node.cloudprovider.kubernetes.io/uninitialized';
/** The longest value of a label. */
const LABEL_LENGTH = 63;

/** States each node's region and cloud, if the cluster has several regions. */
export function withPlaces(snapshot: Snapshot, nodes: readonly ClusterNode[]): Snapshot {
  const regions = placedRegions(nodes);
  if (regions.length < 2) return snapshot;
  const places = new Map(
    regions.flatMap((region) => {
      const place = statedPlace(region);
      return region.nodes.map(({ name }) => [name, place] as const);
    }),
  );
  return { ...snapshot, nodes: snapshot.nodes.map((node) => ({ ...node, ...places.get(node.name) })) };
}

/** Labels each placed node with its side, and keeps each running workload off the sides where its owner has no pod. */
export function withRegionBorders(snapshot: Snapshot, isOpen = false): Snapshot {
  if (isOpen) return snapshot;
  const sideOf = new Map(
    snapshot.nodes.flatMap((node) => (node.cloud ? [[node.name, sideName(node)] as const] : [])),
  );
  const sides = new Set(sideOf.values());
  if (sides.size < 2) return snapshot;
  const owners = Map.groupBy(snapshot.workloads, (each) => ownerKey(workloadKey(each)));
  const bordered = (workload: Workload): Workload => {
    const parts = owners.get(ownerKey(workloadKey(workload))) ?? [];
    const own = new Set(
      parts.flatMap((part) => [...countsOf(part).keys()].flatMap((name) => sideOf.get(name) ?? [])),
    );
    if (own.size === 0 || own.size === sides.size) return workload;
    const values = [...sides.difference(own), BORDER].sort(byName);
    const border = { matchExpressions: [{ key: REGION_SIDE, operator: 'NotIn' as const, values }] };
    const nodeSelectorTerms = [...(both(requiredTerms(workload), [border]) ?? [])];
    const nodeAffinity = {
      ...workload.affinity?.nodeAffinity,
      requiredDuringSchedulingIgnoredDuringExecution: { nodeSelectorTerms },
    };
    return { ...workload, affinity: { ...workload.affinity, nodeAffinity } };
  };
  return {
    ...snapshot,
    nodes: snapshot.nodes.map((node) => onSide(node, sideOf.get(node.name))),
    workloads: snapshot.workloads.map(bordered),
  };
}

/** Puts each offer on the side of the nodes in its location. */
export function withOffersOnSides(snapshot: Snapshot): Snapshot {
  const { nodes, alternatives } = snapshot;
  const sides = new Map(nodes.map(({ location, labels }) => [location, labels?.[REGION_SIDE]]));
  if (!alternatives || !sides.values().some(Boolean)) return snapshot;
  const offers = alternatives.offers.map((offer) => ({
    ...offer,
    pool: onSide(offer.pool, sides.get(offer.pool.location)),
  }));
  return { ...snapshot, alternatives: { ...alternatives, offers } };
}

function onSide<Member extends { labels?: Record<string, string> | undefined }>(
  member: Member,
  side: string | undefined,
): Member {
  return side === undefined ? member : { ...member, labels: { ...member.labels, [REGION_SIDE]: side } };
}

function sideName({ cloud, region = '' }: Node): string {
  const words = largeCloud(cloud) && `${cloud} ${region}`.slice(0, LABEL_LENGTH).match(/[a-z\d]+/g);
  return words?.join('-') ?? ELSEWHERE;
}

/** Virtual nodes and those that are still joining lack the labels of their region, so they are in none. */
export function placedRegions(nodes: readonly ClusterNode[]): CloudRegion<ClusterNode>[] {
  return cloudRegions(
    nodes.filter(
      ({ object, taints }) =>
        retentionOf(object.claimed.raw as NodeObject) !== 'virtual' &&
        !taints.some(({ key }) => key === UNINITIALIZED),
    ),
  );
}
