import type { Snapshot } from '../../src/model/snapshot.ts';
import { grownFleet, withTeams } from './grown.ts';

/** Teams in which each replica is split into several smaller ones, and every fifth call has a latency limit. */
export function splitTeams(nodes: number, seed: number, parts = 1): Snapshot {
  const fleet = grownFleet(nodes, seed);
  for (const service of fleet.services.filter(({ rule }) => !rule)) {
    const [cpu, memory] = service.requests.map((amount) => Math.floor(amount / parts));
    Object.assign(service, {
      requests: [cpu, memory, 1],
      on: service.on.flatMap((host) => Array(parts).fill(host)),
    });
  }
  const { nodes: all, calls = [], ...rest } = withTeams(fleet, seed);
  return {
    ...rest,
    nodes: all.map((node) => ({ ...node, allocatable: { ...node.allocatable, pods: 110 * parts } })),
    calls: calls.map((call, i) =>
      i % 5 === 0 ? { ...call, maxLatencyMicroseconds: i % 2 ? 600 : 1600 } : call,
    ),
  };
}

/** Adds workloads of two large pending replicas each. */
export function withPending(snapshot: Snapshot, replicas: number): Snapshot {
  const added = Array.from({ length: replicas / 2 }, (_, i) => ({
    name: `new-${i}`,
    requests: { cpu: 1 + (i % 3), memory: `${2 + (i % 5)}Gi` },
    replicas: {},
    pending: 2,
  }));
  return { ...snapshot, workloads: [...snapshot.workloads, ...added] };
}
