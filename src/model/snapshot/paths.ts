import { z } from 'zod';
import { LIMITS } from '../limits.ts';
import { Microseconds } from '../values/amounts.ts';
import { WorkloadRef } from '../values/names.ts';

/** A latency limit from end to end, over several workloads that call each other in turn. */
export const LatencyPath = z
  .strictObject({
    workloads: z
      .array(WorkloadRef)
      .meta({ minItems: 2, maxItems: LIMITS.pathWorkloads })
      .describe(
        'The workloads in order, from the first caller to the last callee. They need not be in `calls`.',
      ),
    maxLatencyMicroseconds: Microseconds.describe(
      'Limit on the total latency of any request along the path, measured as in `latency`.',
    ),
    reach: z
      .literal('all')
      .optional()
      .describe('`all`: each hop reaches every replica. Default: each hop goes where its call goes.'),
  })
  .meta({ id: 'LatencyPath' });
export type LatencyPath = z.infer<typeof LatencyPath>;
