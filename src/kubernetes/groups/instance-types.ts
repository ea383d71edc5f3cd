import { ReadError } from '../../input/read-error.ts';
import { type Amounts, ONE, readAmounts } from '../input/amounts.ts';
import type { ClusterNode } from '../nodes/node.ts';
import { folded, type PriceRow } from '../prices.ts';
import { archOf, claimed, commonLabels } from './templates.ts';

const GPU = 'nvidia.com/gpu';
const MEBIBYTE = ONE << 20n;
/** Graviton, Azure's `p` sizes, Tau T2A and Axion. */
const ARM = /^(a1\.|[a-z]+\d+g[a-z]*\.|standard_[a-z]+\d+p|(t2a|c4a|n4a)-)/i;
const AWS_NAME = /^(([a-z]+)(\d+)[a-z\d-]*)\.(.+)$/;
const TYPE_LABEL = /\/instance-(?!id|group)|machine-family|\/sku-/;

export interface InstanceType {
  readonly name: string;
  readonly arch: string;
  readonly capacity: Amounts;
  readonly labels: readonly (readonly [string, string])[];
  /** Nodes of this type in the cluster. */
  readonly running: readonly ClusterNode[];
}

/** @param rows of one type @returns undefined if neither they nor a node give its size */
export function instanceTypeOf(
  rows: readonly PriceRow[],
  nodes: readonly ClusterNode[],
): InstanceType | undefined {
  const running = nodes.filter(
    ({ instanceType = '' }) => folded(instanceType) === folded(rows[0].instanceType),
  );
  const name = running[0]?.instanceType ?? rows[0].instanceType.trim();
  const sized = rows.find(({ cpu, memory }) => cpu !== undefined && memory !== undefined);
  const { cpu, memory, gpu = 0, pods } = sized ?? {};
  const capacity = sized
    ? readAmounts(claimed({ cpu, memory, [GPU]: gpu, ...(pods !== undefined && { pods }) }, name))
    : running[0]?.capacity;
  if (!capacity?.get('cpu')) return undefined;
  if (sized && (capacity.get('memory') ?? 0n) < 64n * MEBIBYTE)
    throw new ReadError(`catalog: the memory of ${name} needs a unit, such as ${memory}Gi`);
  const stated = rows
    .find((row) => row.arch)
    ?.arch?.replace('x86_64', 'amd64')
    .replace('aarch64', 'arm64');
  const arch = stated ?? (running[0] ? archOf(running[0]) : ARM.test(name) ? 'arm64' : 'amd64');
  const labels = [
    ...providerLabels(name, capacity),
    ...commonLabels(running).filter(([key]) => TYPE_LABEL.test(key)),
  ];
  return { name, arch, capacity, labels, running };
}

/** The labels of Karpenter's providers that follow from a type's name and size. */
function providerLabels(name: string, capacity: Amounts): [string, string][] {
  const sizes = {
    cpu: `${(capacity.get('cpu') ?? 0n) / ONE}`,
    memory: `${(capacity.get('memory') ?? 0n) / MEBIBYTE}`,
  };
  const prefixed = (prefix: string, values: Record<string, string>): [string, string][] =>
    Object.entries({ ...sizes, ...values }).map(([key, value]) => [prefix + key, value]);
  const [, family, category, generation, size] = AWS_NAME.exec(name) ?? [];
  if (family)
    return ['karpenter.k8s.aws', 'eks.amazonaws.com'].flatMap((domain) =>
      prefixed(`${domain}/instance-`, { family, category, generation, size }),
    );
  const azure = /^Standard_([A-Z]).*?(?:_v(\d+))?$/.exec(name);
  return azure
    ? prefixed('karpenter.azure.com/sku-', { name, family: azure[1], version: azure[2] ?? '1' })
    : [];
}

/**
 * Allocatable resources of a new node: those of a node of its type, or else its size less what the peers reserve.
 * @param peers at least one node of its group
 */
export function allocatableOf(
  { name, capacity, running }: InstanceType,
  peers: readonly ClusterNode[],
): Amounts {
  const known = running.find((node) => peers.includes(node)) ?? running[0];
  if (known) return known.allocatable;
  const least = (of: (peer: ClusterNode) => bigint): bigint => peers.map(of).reduce(smaller);
  const left = (resource: string): bigint =>
    least((peer) => {
      const [size, total, usable] = [capacity, peer.capacity, peer.allocatable].map(
        (each) => each.get(resource) ?? 0n,
      );
      // The hypervisor and kernel take some nominal memory. A peer that reserves nothing is a simulated node.
      const real = resource === 'memory' && usable < total ? (size * 925n) / 1000n : size;
      return total === 0n ? real : smaller(real - (total - usable), (real * usable) / total);
    });
  const pods =
    capacity.get('pods') ??
    least((peer) => {
      const limit = peer.allocatable.get('pods') ?? 0n;
      // On AWS, network interfaces limit the pods of smaller types.
      return AWS_NAME.test(name)
        ? smaller(limit, (limit * (capacity.get('cpu') ?? 0n)) / (peer.capacity.get('cpu') || 1n))
        : limit;
    });
  const storage = least((peer) => peer.allocatable.get('ephemeral-storage') ?? 0n);
  return new Map([
    ...capacity,
    ['cpu', left('cpu')],
    ['memory', left('memory')],
    ['pods', pods],
    ['ephemeral-storage', storage],
  ]);
}

export function smaller(a: bigint, b: bigint): bigint {
  if (a < b) return a;
  return b;
}
