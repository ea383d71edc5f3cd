/** Stores a cluster's hardware in its snapshot, and reads it back. */

import { formatDecimal } from '../../model/decimal.ts';
import { NANO_EXPONENT } from '../../model/quantity.ts';
import { Inventory, type MachineKind } from '../../model/snapshot/inventory.ts';
import { GROUP_LABELS } from '../../model/snapshot/node-groups.ts';
import { byName, sortedRecord } from '../../model/snapshot/placement.ts';
import type { Snapshot } from '../../model/snapshot.ts';
import { type Amounts, larger, NO_AMOUNTS } from '../input/amounts.ts';
import { typeLabelPrefix } from '../machines/type-labels.ts';
import { gpuCards } from '../objects/gpu-sharing.ts';
import type { ClusterNode } from '../objects/node.ts';
import { labelsAskedFor } from '../snapshot/snapshot-nodes.ts';
import type { Daemon } from './daemon-overhead.ts';
import { amountsOf, type Hardware, hardwareOfNodes, likelyMachine, machineOf } from './hardware.ts';
import { GPU } from './instance-types.ts';

/** The labels by which offers and prices know a machine's type, platform, place and purchase option. */
const MACHINE_LABEL = new RegExp(
  [
    /^((beta|node)\.)?kubernetes\.io\/(arch|os|instance-type)$/,
    /^(topology|failure-domain\.beta)\.kubernetes\.io\/|\/outpost-id$/,
    /\/(capacity-?type|gke-provisioning|spot-strategy|compute-type|hostedvm|is-edge-worker)$/,
    /^node-role\.kubernetes\.io\/(edge|agent)$/,
    /instance-local-nvme|gke-ephemeral-storage-local-ssd|\/gke-accelerator$/,
  ]
    .map(({ source }) => source)
    .join('|'),
  'i',
);
const SIZES = ['cpu', 'memory', 'pods', 'ephemeral-storage', GPU];

/**
 * Of the nodes' labels and resources, it keeps only those that can decide an offer, for privacy.
 * @returns undefined if the format cannot hold the hardware
 */
export function inventoryOf(hardware: Hardware, snapshot: Snapshot): Inventory | undefined {
  // The order of a dump's objects must not change its snapshot.
  const nodes = sortedBy(hardware.nodes, ({ name }) => name);
  const pools = sortedBy(hardware.pools, ({ name }) => name);
  const disks = sortedBy(hardware.disks ?? [], ({ cloud, kind }) => `${cloud} ${kind}`);
  const daemons = sortedBy(hardware.daemons, daemonKey);
  const selected = new Set([
    ...GROUP_LABELS,
    ...labelsAskedFor(snapshot.workloads),
    ...[
      ...pools.flatMap(({ requirements }) => requirements),
      ...daemons.flatMap(({ terms }) => terms.flat()),
    ].map(({ key }) => key),
  ]);
  const prefixes = new Set([...selected].flatMap((key) => typeLabelPrefix(key) ?? []));
  const isKept = (key: string): boolean =>
    !key.endsWith('hostname') &&
    (selected.has(key) || MACHINE_LABEL.test(key) || prefixes.has(typeLabelPrefix(key) ?? ''));
  const resources = new Set([
    ...SIZES,
    ...pools.flatMap(({ limits }) => [...limits.keys()]),
    ...snapshot.nodes.flatMap(({ allocatable }) => Object.keys(allocatable)),
  ]);
  const sized = (amounts: Amounts): Record<string, string> =>
    quantities(new Map([...amounts].filter(([name]) => resources.has(name))));
  const kindOf = (node: ClusterNode): Omit<MachineKind, 'nodes'> => {
    const id = node.object.claimed.at('spec').at('providerID').raw;
    const cards = gpuCards(node);
    return {
      labels: sortedRecord([...node.labels].filter(([key]) => isKept(key)).map(withKnownArch)),
      capacity: sized(node.capacity),
      allocatable: sized(node.allocatable),
      capacityType: node.capacityType,
      ...(typeof id === 'string' &&
        id !== '' && { provider: /^(ocid1\.|[a-z\d]{1,30}:)/.exec(id)?.[0] ?? 'other:' }),
      ...(cards > 0 && { gpuCards: cards }),
    };
  };
  // Nodes with other taints belong to another group, and may run other daemons.
  const alike = Map.groupBy(nodes, (node) => JSON.stringify([kindOf(node), node.taints]));
  const machines = Array.from(alike.values(), (members): MachineKind => {
    const running = daemons.flatMap(({ requestsOn }, index) => {
      const seen = members.flatMap(({ name }) => requestsOn.get(name) ?? []);
      return seen.length > 0 ? [[index, sized(seen.reduce(larger, NO_AMOUNTS))] as const] : [];
    });
    return {
      nodes: members.map(({ name }) => name),
      ...kindOf(members[0]),
      ...(running.length > 0 && { daemons: Object.fromEntries(running) }),
    };
  });
  const inventory: Inventory = {
    machines,
    daemons: daemons.map(({ isDeclared, isStatic, terms, tolerations, declaredRequests }) => ({
      kind: isDeclared ? 'daemon-set' : isStatic ? 'static' : 'pods',
      terms: terms.map((term) => ({ matchExpressions: [...term] })),
      tolerations: [...tolerations],
      requests: sized(declaredRequests),
    })),
    pools: pools.map(({ requirements, labels, taints, limits, obstacle, ...pool }) => ({
      ...pool,
      requirements: [...requirements],
      labels: Object.fromEntries(labels),
      taints: [...taints],
      limits: quantities(limits),
      ...(obstacle && { obstacle }),
    })),
    disks,
  };
  return Inventory.safeParse(inventory).success ? inventory : undefined;
}

/** No instance type has another architecture, so its name decides nothing. */
function withKnownArch([key, value]: [string, string]): [string, string] {
  return [key, key.endsWith('kubernetes.io/arch') && !['amd64', 'arm64'].includes(value) ? 'other' : value];
}

function sortedBy<Item>(items: readonly Item[], keyOf: (item: Item) => string): Item[] {
  const keys = new Map(items.map((item) => [item, keyOf(item)]));
  return items.toSorted((a, b) => byName(keys.get(a) ?? '', keys.get(b) ?? ''));
}

function daemonKey({ requestsOn, declaredRequests, ...daemon }: Daemon): string {
  const running = sortedRecord(
    Array.from(requestsOn, ([node, amounts]) => [node, quantities(amounts)] as const),
  );
  return JSON.stringify([daemon, quantities(declaredRequests), running]);
}

/** The hardware behind a snapshot: as its inventory has it, or else as its nodes suggest it. */
export function hardwareOfSnapshot(snapshot: Snapshot): Hardware {
  const { inventory } = snapshot.alternatives ?? {};
  if (!inventory) return hardwareOfNodes(snapshot);
  const { machines, daemons, pools, disks } = inventory;
  const kinds = new Map(machines.flatMap((kind) => kind.nodes.map((name) => [name, kind])));
  const nodes = snapshot.nodes.map((node): ClusterNode => {
    const kind = kinds.get(node.name);
    if (!kind) return likelyMachine(node);
    return {
      ...machineOf(node, kind.labels, kind.provider),
      capacity: amountsOf(kind.capacity),
      allocatable: amountsOf(kind.allocatable),
      capacityType: kind.capacityType,
      gpuCards: kind.gpuCards ?? 0,
    };
  });
  return {
    nodes,
    launchers: nodes.filter(({ name }) => kinds.has(name)),
    pools: pools.map(({ labels, limits, obstacle, ...pool }) => ({
      ...pool,
      labels: new Map(Object.entries(labels)),
      limits: amountsOf(limits),
      obstacle,
    })),
    daemons: daemons.map(({ kind, terms, tolerations, requests }, index) => ({
      isDeclared: kind === 'daemon-set',
      isStatic: kind === 'static',
      terms: terms.map(({ matchExpressions }) => matchExpressions),
      tolerations,
      declaredRequests: amountsOf(requests),
      requestsOn: new Map(
        machines.flatMap(({ nodes: names, daemons: running }) => {
          const amounts = running?.[index] && amountsOf(running[index]);
          return amounts ? names.map((name) => [name, amounts] as const) : [];
        }),
      ),
    })),
    disks,
  };
}

export function quantities(amounts: Amounts): Record<string, string> {
  return Object.fromEntries(
    Array.from(amounts, ([resource, nanos]) => [
      resource,
      nanos > 0n ? formatDecimal(nanos, NANO_EXPONENT) : '0',
    ]),
  );
}
