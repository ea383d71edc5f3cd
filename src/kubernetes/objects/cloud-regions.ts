/** Splits a cluster into the parts that have their own instance types, prices, autoscalers and load balancers. */

import { largeCloud, REGION_IN_ZONE } from '../../model/places/cloud-names.ts';
import { domainsOfNodes, type Located, OTHER_CLOUD, placesOf } from '../../model/places/tree.ts';
import { regionOfZone } from '../../model/snapshot/instances.ts';
import { memoized } from '../../model/values/memoized.ts';
import { LocationName } from '../../model/values/names.ts';
import { builtInType } from '../machines/built-in.ts';
import type { Cloud } from '../machines/machine-type.ts';
import { cloudOfType } from '../machines/names.ts';
import type { ClusterNode } from './node.ts';

export interface CloudRegion<Member> {
  /** Undefined for all providers but AWS, Azure and Google Cloud. */
  readonly cloud: Cloud | undefined;
  /** Empty if no label tells. */
  readonly name: string;
  readonly nodes: readonly Member[];
}

type Machine = { readonly [Fact in 'instanceType' | 'region' | 'zone' | 'providerId']?: string | undefined };

const SCHEMES = new Map<string, Cloud>([
  ['aws', 'aws'],
  ['azure', 'azure'],
  ['gce', 'google'],
]);
/** Other provider IDs, such as those of k3s, occur in any cloud. */
const OTHER_PROVIDER =
  /^((civo|digitalocean|equinixmetal|exoscale|hcloud|hrobot|ibm|linode|oci|openstack|proxmox|scaleway|vsphere|vultr):|ocid1\.)/;

/** Hetzner's load balancers reach a whole network zone, and only this one has several locations. */
const HETZNER_EUROPE = { name: 'eu-central', locations: ['fsn1', 'hel1', 'nbg1'] };

/** A node's cloud by its own facts, whatever the nodes beside it say. */
export function cloudOf(node: ClusterNode): Cloud | undefined {
  const machine = machineOf(node);
  return statedCloud(machine, OTHER_PROVIDER.test(machine.providerId ?? ''));
}

function machineOf({ instanceType, region, zone, object }: ClusterNode): Machine {
  const id = object.claimed.at('spec').at('providerID').raw;
  return { instanceType, region, zone, providerId: typeof id === 'string' ? id : undefined };
}

/** By the provider ID, or else by the instance type. @param isFlavour whether the type only looks like a cloud's */
function statedCloud({ providerId = '', instanceType }: Machine, isFlavour: boolean): Cloud | undefined {
  return SCHEMES.get(providerId.split(':')[0]) ?? (isFlavour ? undefined : cloudOfType(instanceType));
}

/** The regions of a converted snapshot's nodes. */
export function snapshotRegions<Member extends Located>(nodes: readonly Member[]): CloudRegion<Member>[] {
  const places = placesOf({ nodes, defaults: {} });
  const domains = domainsOfNodes({ nodes, defaults: {} }, 'region');
  return Array.from(Map.groupBy(nodes, (_, n) => domains[n]).values(), (members) => ({
    cloud: largeCloud(places.get(members[0].name)?.cloud),
    name: members.map(({ name }) => places.get(name)?.region).find(Boolean) ?? '',
    nodes: members,
  }));
}

/** The fields that state a region's place in the tree. A small provider is named by the provider IDs of its nodes. */
export function statedPlace({
  cloud,
  name,
  nodes,
}: CloudRegion<ClusterNode>): Pick<Located, 'region' | 'cloud'> {
  const providers = nodes.map((node) => ({
    name: OTHER_PROVIDER.exec(machineOf(node).providerId ?? '')?.[2],
  }));
  const region = LocationName.safeParse(name).data;
  return { ...(region && { region }), cloud: cloud ?? agreed(providers, 'name') ?? OTHER_CLOUD };
}

/** The parts of a cluster that one load balancer can serve. */
export function balancedRegions<Member>(regions: CloudRegion<Member>[]): CloudRegion<Member>[] {
  const joined = regions.filter(({ name }) => HETZNER_EUROPE.locations.includes(name));
  if (joined.length < 2) return regions;
  const zone = { cloud: undefined, name: HETZNER_EUROPE.name, nodes: joined.flatMap((each) => each.nodes) };
  return [...regions.filter((each) => !joined.includes(each)), zone];
}

/** States the place of a cluster's only region, if its snapshot would pass for several. */
export function inOneRegion<Member extends Located>(
  nodes: Member[],
  region: CloudRegion<ClusterNode>,
): Member[] {
  return snapshotRegions(nodes).length < 2
    ? nodes
    : nodes.map((node) => ({ ...node, ...statedPlace(region) }));
}

/** A node that lacks a label takes that fact from the nodes beside it, if they agree. */
export function cloudRegions(nodes: readonly ClusterNode[]): CloudRegion<ClusterNode>[] {
  const machines = nodes.map(machineOf);
  // OpenStack's flavours only look like the types of AWS.
  const hasCloudTypes = machines.some(({ instanceType }) => builtInType(instanceType));
  const others = machines.filter(({ providerId = '' }) => OTHER_PROVIDER.test(providerId));
  const otherTypes = new Set(others.map(({ instanceType }) => instanceType));
  const otherRegions = new Set(others.flatMap(({ region }) => region || []));
  const stated = machines.map(({ instanceType, region, zone: label, providerId = '' }) => {
    const isOther = OTHER_PROVIDER.test(providerId);
    const zone = label?.toLowerCase();
    const isFlavour = !hasCloudTypes || otherTypes.has(instanceType) || otherRegions.has(region ?? '');
    const cloud = statedCloud({ providerId, instanceType }, isFlavour);
    const ofZone = cloud === 'azure' ? regionOfZone(zone) : REGION_IN_ZONE.exec(zone ?? '')?.[0];
    return { cloud, isOther, zone, region, ofZone };
  });
  const byZone = Map.groupBy(stated, ({ zone }) => zone);
  const labelIn = memoized((zone: string) => agreed(byZone.get(zone), 'region'));
  // Many providers number their zones as Azure does, so such a zone names a region only if an Azure node is there.
  const ofAzure = new Set(
    stated.flatMap(({ cloud, region, ofZone }) => (cloud === 'azure' ? [region?.toLowerCase(), ofZone] : [])),
  );
  const azureRegion = (zone?: string): string => (ofAzure.has(regionOfZone(zone)) ? regionOfZone(zone) : '');
  const named = stated.map(({ region, zone, ofZone, ...rest }) => ({
    ...rest,
    name: (region || (zone && labelIn(zone)) || ofZone || azureRegion(zone)).toLowerCase(),
  }));
  const byName = Map.groupBy(named, ({ name }) => name);
  const byCloud = Map.groupBy(named, ({ cloud }) => cloud);
  const cloudIn = memoized((name: string) => agreed(byName.get(name), 'cloud'));
  // Beside a large cloud, a machine without any label may be anywhere.
  const regionAt = memoized((cloud: Cloud | undefined) =>
    cloud || byCloud.size === 1 ? agreed(byCloud.get(cloud), 'name') : undefined,
  );
  const regions = new Map<string, CloudRegion<ClusterNode> & { nodes: ClusterNode[] }>();
  for (const [n, own] of named.entries()) {
    const cloud = own.cloud ?? (own.isOther ? undefined : cloudIn(own.name));
    const name = own.name || (regionAt(cloud) ?? '');
    const region = regions.get(`${cloud} ${name}`) ?? { cloud, name, nodes: [] };
    regions.set(`${cloud} ${name}`, region);
    region.nodes.push(nodes[n]);
  }
  return [...regions.values()];
}

/** The value of a fact, if all that know it agree. */
function agreed<Facts, Key extends keyof Facts>(
  all: readonly Facts[] | undefined,
  key: Key,
): Facts[Key] | undefined {
  const [value, ...others] = new Set(all?.map((each) => each[key]).filter(Boolean));
  return others.length === 0 ? value : undefined;
}
