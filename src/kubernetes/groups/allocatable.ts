/**
 * The allocatable resources of a new node. Each figure comes from a running node of its type, or is a
 * conservative estimate.
 */

import { maxBigint, minBigint } from '../../model/decimal.ts';
import { perObject } from '../../model/values/memoized.ts';
import { type Amounts, ONE } from '../input/amounts.ts';
import { lowestPodLimit } from '../machines/aws.ts';
import { builtInType } from '../machines/built-in.ts';
import type { Cloud } from '../machines/machine-type.ts';
import { cloudOfType, diskKindsOf, familyOf } from '../machines/names.ts';
import type { ClusterNode } from '../objects/node.ts';
import { GPU, type InstanceType, MEBIBYTE } from './instance-types.ts';

const STORAGE = 'ephemeral-storage';
export const ATTACHMENTS = 'attachable-volumes-csi-';
/** Drivers whose attach limit depends on the instance type. */
const SIZED_DRIVER =
  /(ebs\.csi\.(aws|eks\.amazonaws)\.com|disk\.csi\.azure\.com|pd\.csi\.storage\.gke\.io|linodebs\.csi\.linode\.com)$/;
/**
 * The ephemeral storage left by the smallest default root volumes: 20 GiB on EKS, an ephemeral OS disk on AKS.
 */
const ROOT_VOLUME = { aws: 17n * 1024n * MEBIBYTE, azure: 25n * 1024n * MEBIBYTE };
/** Graviton's kernel sets this much aside for contiguous allocations, and Karpenter deducts it. */
const GRAVITON_RESERVED_MIB = 64;
const LOCAL_DISK_LABEL = /instance-local-nvme|gke-ephemeral-storage-local-ssd/;

export interface Surroundings {
  /** Running nodes of the group, one of each size. Their allocatable includes attach limits. */
  readonly peers: readonly ClusterNode[];
  /** All nodes with a GPU. */
  readonly gpuNodes: readonly ClusterNode[];
  /** Kinds of disks that the cluster's volumes may have. */
  readonly diskKinds: readonly string[];
}

/** For each type and operating system one node, with the least allocatable of them all. */
export function oneOfEachSize(nodes: readonly ClusterNode[]): ClusterNode[] {
  const sizes = Map.groupBy(
    nodes,
    ({ instanceType, os, capacity }) => `${instanceType} ${os} ${capacity.get('cpu')}`,
  );
  return Array.from(sizes.values(), (alike) => {
    const allocatable = new Map<string, bigint>();
    for (const node of alike)
      for (const [resource, each] of node.allocatable)
        allocatable.set(resource, minBigint(each, allocatable.get(resource) ?? each));
    return { ...alike[0], allocatable };
  });
}

/** @param assume gets the catalog column for which a safe value was assumed, and the resource concerned */
export function allocatableOf(
  type: InstanceType,
  { peers, gpuNodes, diskKinds }: Surroundings,
  assume: (column: string, resource: string) => void,
): Amounts {
  const twins = peers.filter(({ instanceType }) => instanceType === type.name);
  const own = diskKindsOf(type.name);
  const canAttach = own === undefined || diskKinds.every((kind) => own.includes(kind));
  if (twins.length > 0)
    return new Map([...twins[0].allocatable.keys()].map((resource) => [resource, least(twins, resource)]));
  const pods = podLimit(type, peers, assume);
  const attachments = [...peers[0].allocatable.keys()]
    .filter((resource) => resource.startsWith(ATTACHMENTS))
    .map((resource): [string, bigint] => {
      const seen = least(peers, resource);
      if (!SIZED_DRIVER.test(resource)) return [resource, seen];
      const limit =
        type.stated.disks ?? (type.builtIn && minBigint(seen, BigInt(type.builtIn.maxDisks) * ONE));
      if (limit === undefined) assume('disks', resource);
      return [resource, canAttach ? (limit ?? 0n) : 0n];
    });
  const gpus = type.capacity.get(GPU) ?? 0n;
  // Pods stay on the GPU model where they run.
  const isKnownModel = (): boolean =>
    gpuNodes.some(({ instanceType = '' }) => familyOf(instanceType) === familyOf(type.name));
  return new Map([
    [GPU, gpus > 0n && (gpuNodes.length === 0 || isKnownModel()) ? gpus : 0n],
    ['cpu', afterReservations('cpu', type, peers, pods)],
    ['memory', afterReservations('memory', type, peers, pods)],
    ['pods', pods],
    [STORAGE, type.stated.ephemeralStorage ?? ephemeralStorage(type, peers, assume)],
    ...attachments,
  ]);
}

function amount({ allocatable }: ClusterNode, resource: string): bigint {
  return allocatable.get(resource) ?? 0n;
}

function least(nodes: readonly ClusterNode[], resource: string): bigint {
  return nodes.map((node) => amount(node, resource)).reduce(minBigint);
}

function podLimit(
  { name, cpu, builtIn, stated, rows }: InstanceType,
  peers: readonly ClusterNode[],
  assume: (column: string, resource: string) => void,
): bigint {
  // A provider's list gives the limit of the hardware, which the group's settings may lower.
  if (stated.pods !== undefined && rows.some(({ offer }) => offer !== 'on-request')) return stated.pods;
  if (cloudOfType(name) !== 'aws')
    return minBigint(least(peers, 'pods'), stated.pods ?? least(peers, 'pods'));
  const known = stated.pods === undefined ? builtIn?.maxPods : Number(stated.pods / ONE);
  if (known === undefined) assume('pods', 'pods');
  const byInterfaces = known ?? lowestPodLimit(name, cpu);
  const limits = peers.map((peer) => {
    const seen = Number(amount(peer, 'pods') / ONE);
    const expected = builtInType(peer.instanceType)?.maxPods;
    // Windows nodes use the addresses of one interface only.
    if (peer.os === 'windows') return Math.min(29, Math.floor(byInterfaces / 4));
    // Managed node groups cap the limit at 110, or at 250 from 30 vCPUs on.
    if (seen === expected)
      return peer.labels.has('karpenter.sh/nodepool')
        ? byInterfaces
        : Math.min(byInterfaces, cpu < 30 ? 110 : 250);
    // Custom networking and security groups for pods take one interface away.
    const losesInterface = expected !== undefined && seen < expected && seen !== 110 && seen !== 250;
    const share = byInterfaces < 11 ? 1 / 2 : 2 / 3;
    return Math.min(seen, losesInterface ? Math.floor((byInterfaces - 2) * share) + 2 : byInterfaces);
  });
  return BigInt(Math.min(...limits)) * ONE;
}

/** The type's size, less what its cloud reserves, less what the peers reserve beyond that. */
function afterReservations(
  resource: 'cpu' | 'memory',
  type: InstanceType,
  peers: readonly ClusterNode[],
  podLimit: bigint,
): bigint {
  const cloud = cloudOfType(type.name);
  const unit = Number(resource === 'cpu' ? ONE / 1000n : MEBIBYTE);
  const nominal = Number(type.capacity.get(resource)) / unit;
  const hidden = cloud === 'aws' && type.arch === 'arm64' ? GRAVITON_RESERVED_MIB : 0;
  const left = peers.map((peer) => {
    const total = Number(peer.capacity.get(resource) ?? 0n) / unit;
    const reserved = total - Number(amount(peer, resource)) / unit;
    // A peer that reserves nothing is a simulated node.
    if (reserved <= 0) return nominal;
    // The hypervisor and the kernel take some of the nominal memory.
    const real = resource === 'memory' ? (nominal - hidden) * 0.925 : nominal;
    const peerPods = Number(amount(peer, 'pods') / ONE);
    // A limit that the kubelet was given holds for every type, and the reservation follows it.
    const isConfigured = peerPods !== builtInType(peer.instanceType)?.maxPods;
    const pods = Math.max(Number(podLimit / ONE), isConfigured ? peerPods : (type.builtIn?.maxPods ?? 0));
    const isSharedCore = resource === 'cpu' && cloud === 'google' && type.kind === 'burstable';
    const isTiered =
      resource === 'memory' && cloud === 'azure' && reserved >= 0.95 * oldAksReservation(total);
    const reservation = (size: number, count: number): number =>
      isTiered ? oldAksReservation(size) : standardReservation(resource, cloud, size, count);
    const standard = isSharedCore ? 1060 : reservation(nominal, pods);
    const extra = Math.max(0, reserved - reservation(total, peerPods));
    return real - standard - extra * Math.max(1, real / total);
  });
  return BigInt(Math.max(0, Math.floor(Math.min(...left)))) * BigInt(unit);
}

/** AKS before 1.29, and self-hosted Karpenter for Azure, reserve memory by GKE's tiers, with a threshold of 750 MiB. */
function oldAksReservation(size: number): number {
  return standardReservation('memory', 'google', size, 0) + 650;
}

/** Millicores or MiB that EKS, AKS and GKE reserve by default, with the eviction threshold. */
function standardReservation(
  resource: 'cpu' | 'memory',
  cloud: Cloud | undefined,
  size: number,
  pods: number,
): number {
  const tiered = (tiers: readonly (readonly [upTo: number, share: number])[]): number =>
    tiers.reduce(
      (sum, [upTo, share], i) =>
        sum + Math.max(0, Math.min(size, upTo) - (i > 0 ? tiers[i - 1][0] : 0)) * share,
      0,
    );
  if (cloud === undefined) return 0;
  // biome-ignore format: one rule a line
  if (resource === 'cpu')
    return cloud === 'azure'
      ? tiered([[1000, 0.06], [2000, 0.04], [4000, 0.02], [Infinity, 0.01]])
      : tiered([[1000, 0.06], [2000, 0.01], [4000, 0.005], [Infinity, 0.0025]]);
  if (cloud === 'aws') return 355 + 11 * pods;
  if (cloud === 'azure') return 100 + Math.min(20 * pods + 50, size / 4);
  // biome-ignore format: one rule a line
  return 100 + tiered([[4096, 0.25], [8192, 0.2], [16_384, 0.1], [131_072, 0.06], [Infinity, 0.02]]);
}

const hasLocalDiskLabel = perObject(({ labels }: ClusterNode) =>
  labels.keys().some((key) => LOCAL_DISK_LABEL.test(key)),
);

/** A peer's storage carries over only if it is the root volume, whose size the group sets. */
function ephemeralStorage(
  { name, cpu, builtIn }: InstanceType,
  peers: readonly ClusterNode[],
  assume: (column: string, resource: string) => void,
): bigint {
  const cloud = cloudOfType(name);
  const root = ROOT_VOLUME[cloud === 'azure' ? 'azure' : 'aws'];
  const local = BigInt(builtIn?.localDiskGb ?? 0) * 800n * MEBIBYTE;
  const estimates = peers.map((peer) => {
    const seen = amount(peer, STORAGE);
    const peerType = builtInType(peer.instanceType);
    const isLocal = hasLocalDiskLabel(peer) || (peerType ? peerType.localDiskGb > 0 : cloud !== undefined);
    // AKS and the smaller clouds size the root disk by the instance type.
    const shrinks =
      cloud !== 'aws' && cloud !== 'google' && cpu < Number(peer.capacity.get('cpu') ?? 0n) / 1e9;
    if (seen <= root || !(isLocal || shrinks)) return seen;
    assume('ephemeralStorage', STORAGE);
    return minBigint(seen, isLocal ? maxBigint(local, root) : root);
  });
  return estimates.reduce(minBigint);
}
