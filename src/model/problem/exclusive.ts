import { ANY_ADDRESS, type TakenPort, takenPort } from '../scheduling/host-ports.ts';
import type { RunningWorkload } from './groups.ts';

/**
 * Encodes rule node-ports as resources of capacity 1. Each pair of port and address is a resource. A port on any
 * address takes all of these, and one of its own. So replicas fit a node exactly when none of their ports
 * conflict.
 */
export function exclusiveResources(running: readonly RunningWorkload[]): {
  names: string[];
  /** Whether a workload takes it, [resource][workload]. */
  takes: Uint8Array[];
} {
  const taken = running.map(({ workload }) => (workload.hostPorts ?? []).map(takenPort));
  const all = new Map(taken.flat().map((port) => [nameOf(port), port]));
  const names = [...all.keys()].sort();
  const takes = names.map((name) => {
    const { hostPort, protocol, hostIP } = all.get(name) as TakenPort;
    return Uint8Array.from(taken, (ports) =>
      ports.some(
        (port) =>
          port.hostPort === hostPort &&
          port.protocol === protocol &&
          (port.hostIP === hostIP || port.hostIP === ANY_ADDRESS),
      )
        ? 1
        : 0,
    );
  });
  return { names, takes };
}

/** The colon prevents a collision with the snapshot's resources. */
function nameOf({ hostPort, protocol, hostIP }: TakenPort): string {
  return `port:${protocol}:${hostPort}:${hostIP}`;
}
