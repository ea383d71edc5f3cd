import { WorkloadRef } from '../model/values/names.ts';
import type { CallEdge } from './edge.ts';
import { UNKNOWN } from './traffic-series.ts';

/** A call in the snapshot's format. Without `stress`, its traffic is unknown. */
export interface SnapshotCall {
  from: string;
  to: string;
  stress?: string;
}

/** The calls of a graph that a snapshot can have: between two workloads, by names that Kubernetes takes. */
export function snapshotCalls(edges: readonly CallEdge[]): SnapshotCall[] {
  const known = new Map<string, boolean>();
  const isWorkload = (name: string) => {
    const isKnown = known.get(name) ?? (name !== UNKNOWN && WorkloadRef.safeParse(name).success);
    known.set(name, isKnown);
    return isKnown;
  };
  return edges
    .filter(({ from, to }) => from !== to && isWorkload(from) && isWorkload(to))
    .map(({ from, to, stress }) => ({ from, to, ...(stress !== undefined && { stress }) }));
}
