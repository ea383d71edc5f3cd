import { gpusIn } from '../../../src/model/options/gpu-headroom.ts';
import type { Plan } from '../../../src/model/plan.ts';
import { resourceUnits } from '../../../src/model/quantity.ts';
import { type Snapshot, workloadKey } from '../../../src/model/snapshot.ts';

/** The pending pods that a run makes room for. */
export interface RunRoom {
  /** Whether the run has failed if some do not start. */
  readonly isGoal: boolean;
  /** By workload, the smallest pods first. */
  readonly pods: readonly {
    readonly workload: string;
    readonly count: number;
    /** The nodes that stay cordoned until it is the turn of these pods. */
    readonly held: readonly string[];
    /** Whether some of the pods share a node that is held for larger ones. */
    readonly isSharing: boolean;
  }[];
}

/** Only pods that wait now count, and only places on nodes that exist. */
export function runRoomOf(
  { room, slots, options }: Plan,
  { workloads, nodes }: Snapshot,
): { room?: RunRoom } {
  const existing = new Set(nodes.map(({ name }) => name));
  const places = Map.groupBy(
    room?.places.filter(({ node, surge }) => !surge && existing.has(node)) ?? [],
    ({ workload }) => workload,
  );
  const sources = new Set(slots.flatMap(({ moves }) => moves.map(({ from }) => from)));
  const waiting = workloads
    .filter((workload) => workload.pending && places.has(workloadKey(workload)))
    .map(({ requests, pending = 0, ...workload }) => {
      const own = places.get(workloadKey(workload)) ?? [];
      const [cpu, memory] = ['cpu', 'memory'].map((name) => Number(resourceUnits(name, requests[name] ?? 0)));
      const held = [...new Set(own.map(({ node }) => node)).intersection(sources)];
      return {
        workload: workloadKey(workload),
        count: Math.min(pending, own.length),
        held,
        gpus: gpusIn(requests),
        cpu,
        memory,
      };
    })
    .sort((a, b) => a.gpus - b.gpus || a.cpu - b.cpu || a.memory - b.memory);
  const pods = waiting.map(({ workload, count, held }, at) => {
    const later = new Set(waiting.slice(at + 1).flatMap((other) => other.held));
    const own = held.filter((node) => !later.has(node));
    return { workload, count, held: own, isSharing: own.length < held.length };
  });
  return pods.length > 0 && sources.size > 0 ? { room: { isGoal: options.makeRoom === true, pods } } : {};
}
