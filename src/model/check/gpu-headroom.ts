import { formatUnits, readableUnits, resourceUnits } from '../quantity.ts';
import { isGpu } from '../snapshot/gpu-headroom.ts';
import { counted } from '../values/counted.ts';
import type { Violation } from '../violation.ts';
import type { CheckContext } from './context.ts';
import { walkUse } from './use.ts';

/**
 * Rule gpu-headroom: where a replica without a GPU arrives, the node ends with the option's amount free for each idle
 * GPU, of every resource that the replica requests. Reported for the last slot. Excess in units of the resource.
 */
export function gpuHeadroom({ indexed, options, replay }: CheckContext): Violation[] {
  const amounts = new Map(Object.entries(options.gpuHeadroom ?? {}));
  if (amounts.size === 0) return [];
  const { nodes, resources, workloads, allocatable } = indexed;
  const walk = walkUse(indexed);
  for (const slot of replay) {
    walk.enter(slot);
    walk.leave(slot);
  }
  return replay
    .flatMap(({ carried }) => carried)
    .filter(
      ({ workload }) => !workloads[workload].requests.some(({ resource }) => isGpu(resources[resource])),
    )
    .flatMap(({ workload, to }) => {
      const row = to * resources.length;
      const { name, gpus = 0 } = nodes[to];
      const idle = resources.reduce(
        (left, each, k) => left - (isGpu(each) ? walk.use[row + k] : 0n),
        BigInt(gpus),
      );
      return workloads[workload].requests.flatMap(({ resource: k }): Violation[] => {
        const [resource, limit] = [resources[k], allocatable[row + k]];
        const wanted = idle * resourceUnits(resource, amounts.get(resource) ?? 0);
        const excess = limit === undefined || wanted <= 0n ? 0n : walk.use[row + k] + wanted - limit;
        if (excess <= 0n) return [];
        const message = `node ${name} ends with less than ${readableUnits(resource, wanted)} ${resource} free beside ${counted(Number(idle), 'idle GPUs')}`;
        const subject = `${name} ${resource}`;
        return [
          {
            rule: 'gpu-headroom',
            slot: replay.length,
            subject,
            excess: formatUnits(resource, excess),
            message,
          },
        ];
      });
    });
}
