import { portsConflict } from '../scheduling/host-ports.ts';
import { counted } from '../values/counted.ts';
import type { Violation } from '../violation.ts';
import type { CheckContext } from './context.ts';
import type { WorkloadFacts } from './facts.ts';
import { walkHosted } from './hosted.ts';

/**
 * Rule node-ports: a replica arrives only where no other copy, old or new, takes one of its host ports (Kubernetes:
 * plugin NodePorts). Excess: how many copies do, per workload, node and slot.
 */
export function nodePorts({ indexed, replay }: CheckContext): Violation[] {
  const { nodes, workloads } = indexed;
  const hasPorts = (workload: number) => workloads[workload].hostPorts.length > 0;
  if (!workloads.some((_, w) => hasPorts(w))) return [];
  const walk = walkHosted(indexed, hasPorts);
  return replay.flatMap((slot, index) => {
    walk.enter(slot);
    const found = slot.carried.flatMap(({ workload, to, move: { replica } }): Violation[] => {
      if (!hasPorts(workload)) return [];
      // The replica itself is one of the copies.
      let others = -1;
      for (const [rival, copies] of walk.on(to))
        if (conflict(workloads[workload], workloads[rival])) others += copies;
      if (others <= 0) return [];
      const { key } = workloads[workload];
      const message = `${replica} moves to ${nodes[to].name}, where one of its host ports is in use by ${counted(others, 'other replicas')}`;
      const subject = `${key} ${nodes[to].name}`;
      return [{ rule: 'node-ports', slot: index + 1, subject, excess: String(others), message }];
    });
    walk.leave(slot);
    return found;
  });
}

function conflict(a: WorkloadFacts, b: WorkloadFacts): boolean {
  return a.hostPorts.some((mine) => b.hostPorts.some((other) => portsConflict(mine, other)));
}
