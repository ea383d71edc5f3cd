import type { Snapshot } from '../../../src/model/snapshot.ts';

/** Externals as `docs/reference/network-rules.md` words them: one fixed replica for each share, each on a node of its own. */
export function withFixedReplicas(
  { externals = [], ...snapshot }: Snapshot,
  drained: readonly string[] = [],
): Snapshot {
  const fixed = externals.map(({ name, locations = {}, nodes = [] }) => {
    const ofShares = Object.entries(locations).flatMap(([location, share]) =>
      new Array<string>(share).fill(location),
    );
    const ofPods = snapshot.nodes
      .filter((node) => nodes.includes(node.name) && !drained.includes(node.name))
      .map((node) => node.location ?? node.name);
    const hosts = [...ofShares, ...ofPods].map((location, i) => ({
      name: `${name}-host-${i}`,
      location,
      pricePerHour: 0,
      allocatable: {},
    }));
    const replicas = hosts.map((host) => ({ node: host.name }));
    return { hosts, workload: { name, requests: { pods: 0 }, movable: false, replicas } };
  });
  return {
    ...snapshot,
    nodes: [...snapshot.nodes, ...fixed.flatMap(({ hosts }) => hosts)],
    workloads: [...snapshot.workloads, ...fixed.map(({ workload }) => workload)],
  };
}
