import { z } from 'zod';
import { LIMITS } from '../limits.ts';
import { LocationName, NodeName, WorkloadRef } from '../values/names.ts';

const Nodes = z.array(NodeName).meta({ maxItems: LIMITS.nodes });

export const External = z
  .strictObject({
    name: WorkloadRef.describe('Calls and paths name it like a workload, so no workload may have this name.'),
    locations: z
      .record(LocationName, z.int().min(1).max(LIMITS.externalShare))
      .meta({ maxProperties: LIMITS.externalLocations })
      .optional()
      .describe('Its shares by location, as whole numbers, such as `{"madrid": 2, "boston": 1}`.'),
    nodes: Nodes.optional().describe(
      'For a DaemonSet: one share on each of these nodes. A node that is drained or has gone has none.',
    ),
  })
  .meta({
    id: 'External',
    description: 'An end of calls that no plan moves, such as users, a managed database or a DaemonSet.',
  });
export type External = z.infer<typeof External>;

export const Externals = z.array(External).meta({ maxItems: LIMITS.externals });

export const Daemon = z
  .strictObject({
    name: WorkloadRef.describe('The DaemonSet, as namespace/name.'),
    nodes: Nodes.optional().describe('The nodes of its pods. Default: all nodes.'),
    isLocal: z
      .boolean()
      .optional()
      .describe('True if no Service spreads the calls to it evenly, so that each stays near its caller.'),
  })
  .meta({ id: 'Daemon' });
export type Daemon = z.infer<typeof Daemon>;

/** Begins the name of the node that stands for a location of externals. No real name has it, and it sorts last. */
export const STAND_IN = '~';

export function isStandIn({ name }: { readonly name: string }): boolean {
  return name.startsWith(STAND_IN);
}
