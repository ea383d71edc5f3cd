import type { Snapshot } from '../../src/model/snapshot.ts';

/** A cluster whose plan moves `api` from b to a, and removes b and `idle`. @param retained a node that must stay */
export function withRetained(retained?: string, apiNode = 'b'): Snapshot {
  return {
    nodes: ['a', 'b', 'idle'].map((name, i) => ({
      name,
      pricePerHour: i + 1,
      allocatable: { cpu: 4 },
      ...(name === retained && { removable: false }),
    })),
    workloads: Object.entries({ web: 'a', api: apiNode }).map(([name, node]) => ({
      name,
      requests: { cpu: 1 },
      replicas: [{ name: `${name}-1`, node }],
    })),
  };
}
