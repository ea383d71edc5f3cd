import { countReplicas } from '../../src/model/replicas/placement.ts';
import type { Snapshot } from '../../src/model/snapshot.ts';
import { TYPES } from './clusters.ts';

/** Requests are multiples of a quarter vCPU and GiB, so a node's reservation of 100m and 10Mi costs it one such step. */
const STEP = 0.25;

/**
 * No placement of a drawn cluster costs less: the cheapest mix of fractional nodes that holds the total CPU and memory.
 * With two constraints, such a mix needs at most two types.
 */
export function lowestBill({ workloads }: Snapshot, overhead = { cpu: STEP, memory: STEP }): number {
  const total = (resource: string): number =>
    workloads.reduce(
      (sum, each) => sum + countReplicas(each) * Number.parseFloat(`${each.requests[resource]}`),
      0,
    );
  const [cpu, memory] = [total('cpu'), total('memory') / 1024];
  const types = TYPES.map((type) => ({
    cpu: type.cpu - overhead.cpu,
    memory: type.memoryGi - overhead.memory,
    price: Number(type.price),
  }));
  const alone = types.map((a) => a.price * Math.max(cpu / a.cpu, memory / a.memory));
  const mixed = types.flatMap((a) =>
    types.flatMap((b) => {
      const determinant = a.cpu * b.memory - b.cpu * a.memory;
      const ofA = (cpu * b.memory - memory * b.cpu) / determinant;
      const ofB = (memory * a.cpu - cpu * a.memory) / determinant;
      return determinant > 0 && ofA >= 0 && ofB >= 0 ? [ofA * a.price + ofB * b.price] : [];
    }),
  );
  return Math.min(...alone, ...mixed);
}
