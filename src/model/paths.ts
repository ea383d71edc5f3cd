import { z } from 'zod';
import { Microseconds } from './amounts.ts';
import { LIMITS } from './limits.ts';
import { WorkloadRef } from './names.ts';

/** A latency limit from end to end, over several workloads that call each other in turn. */
export const LatencyPath = z
  .strictObject({
    workloads: z
      .array(WorkloadRef)
      .meta({ minItems: 2, maxItems: LIMITS.pathWorkloads })
      .describe('From the first caller to the last callee. They need not be in `calls`.'),
    maxLatencyMicroseconds: Microseconds.describe(
      'Limit on the summed latency along the path through any replicas, in the measure of `latency`.',
    ),
  })
  .meta({ id: 'LatencyPath' });
export type LatencyPath = z.infer<typeof LatencyPath>;
