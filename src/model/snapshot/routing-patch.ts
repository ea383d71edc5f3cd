import { z } from 'zod';
import { LIMITS } from '../limits.ts';
import { Money } from '../values/amounts.ts';
import { WorkloadRef } from '../values/names.ts';
import type { Routing } from './routing.ts';

/** The annotations by which a Service asks for topology hints. */
export const HINT_MARKS = {
  hints: 'service.kubernetes.io/topology-mode',
  olderHints: 'service.kubernetes.io/topology-aware-hints',
};

export const Remedy = z
  .enum(['PreferSameZone', 'PreferClose', 'Auto'])
  .describe(
    "The `trafficDistribution`, or the topology mode, that the cluster's version offers for local routing.",
  );

export const RoutingPatch = z
  .strictObject({
    workload: WorkloadRef.describe('The workload behind the Services, as namespace/name.'),
    services: z
      .array(z.string().max(253))
      .meta({ maxItems: LIMITS.workloads })
      .describe("The names of the Services, in the workload's namespace."),
    remedy: Remedy,
    removesHints: z
      .boolean()
      .optional()
      .describe('Whether the patch also removes the annotation for topology hints.'),
    savedPerHour: Money.describe("What the patch takes off today's traffic charges."),
  })
  .meta({ id: 'RoutingPatch', description: "A change of a workload's Services to local routing." });
export type RoutingPatch = z.infer<typeof RoutingPatch>;

export const RoutingPatches = z
  .array(RoutingPatch)
  .meta({ maxItems: LIMITS.workloads })
  .optional()
  .describe(
    'With `localRouting`: the patches that are assumed. A plan is refused until the cluster has them.',
  );

export function patchedRouting({ remedy }: RoutingPatch): Routing {
  return remedy === 'Auto' ? 'zone-hints' : 'same-zone';
}
