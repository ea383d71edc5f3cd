/** The public format of a report's tests of rollouts, node losses and outages. */

import { z } from 'zod';
import { PLACE_LEVELS } from '../../../model/snapshot/reserve.ts';
import { Amount } from '../../../model/values/amounts.ts';

export const Failures = z
  .strictObject({
    before: z.int().describe('Before the plan.'),
    examples: z.array(z.string()).optional().describe('Up to three of those that fail after the plan.'),
    after: z.int().describe('After the plan and the removal of its nodes.'),
    autoscaled: z
      .int()
      .optional()
      .describe('How many of `after` only wait for a node that an autoscaler can add.'),
    ofMemory: z
      .int()
      .optional()
      .describe('How many of `after` fit by their requests, but not by measured memory.'),
    total: z.int().describe('How many were tested after the plan.'),
  })
  .meta({ id: 'ReportFailures' });

const FigureLimit = z.enum(['at-least', 'at-most']).meta({
  id: 'FigureLimit',
  description: 'How to read a figure whose search ended far from its bound.',
});
export type FigureLimit = z.infer<typeof FigureLimit>;
export const figureLimit = FigureLimit.optional().describe('Set if `monthlyCost` is only a limit.');
const ShortWorkload = z
  .strictObject({
    workload: z.string().describe('As namespace/name.'),
    place: z.string().describe('The place whose loss costs it most pods.'),
    pods: z.int().describe("The pods that do not run while that place's nodes are unreachable."),
    replicas: z.int().describe('All of its replicas.'),
    cause: z
      .string()
      .describe(
        '`spread`, `min-domains`, `pod-affinity`, `node-selection`, `volume` or `not-replaced`. More may be added.',
      ),
  })
  .meta({ id: 'ReportShortWorkload' });

const Outages = z
  .strictObject({
    level: z.enum(PLACE_LEVELS).describe('What is lost.'),
    before: z.array(z.string()).describe('The places whose loss leaves pods without room today.'),
    after: z.array(z.string()).describe('The same after the plan and the removal of its nodes.'),
    autoscaled: z
      .array(z.string())
      .describe('Those of `after` whose pods only wait for an autoscaler elsewhere.'),
    shorter: z
      .array(z.string())
      .optional()
      .describe(
        'Those of both `before` and `after` that leave more pods without room after the plan. Only for a level outside the reserve, if the plan removes nodes.',
      ),
    down: z
      .array(z.string())
      .describe('Workloads that one such outage leaves without a replica after the plan, whatever the room.'),
    shortWorkloads: z
      .array(ShortWorkload)
      .optional()
      .describe('Workloads that one such outage leaves short of replicas after the plan, whatever the room.'),
    gathered: z
      .array(z.string())
      .optional()
      .describe('Workloads that run in several places of the level today, and in one after the plan.'),
    brokenLimits: z
      .int()
      .describe('Latency limits that hold after the plan, and are missed in a simulated outage.'),
    keepsNodes: z
      .boolean()
      .optional()
      .describe('True if the plan frees no node, and one could go without the reserve for this level.'),
    monthlyCost: Amount.optional().describe(
      'If the plan gives up the room: how much more the best plan found that keeps it costs.',
    ),
    limit: figureLimit,
  })
  .meta({ id: 'ReportOutages', description: 'The loss of any one zone, region or cloud.' });

export const Resilience = z
  .strictObject({
    rollouts: Failures.describe('Workloads without room for a surge pod.'),
    nodeLoss: Failures.describe('Nodes whose loss leaves pods Pending.'),
    scaleUp: Failures.describe('Autoscaled workloads that cannot grow when all do.'),
    uncounted: z
      .strictObject({
        claims: z
          .boolean()
          .describe('Some pods claim devices that are not counted, so they may lack room that a test finds.'),
        nodes: z
          .int()
          .describe('Nodes whose devices no test can rely on, so they may have room that a test misses.'),
      })
      .meta({ id: 'UncountedDevices', description: 'Present if the tests leave claimed devices out.' })
      .optional(),
    outages: z
      .array(Outages)
      .optional()
      .describe('For each level at which the cluster has several places, the smallest first.'),
    monthlyCost: Amount.optional().describe(
      'With a reserve: how much less the best plan found without it costs.',
    ),
    limit: figureLimit,
  })
  .meta({
    id: 'ReportResilience',
    description:
      'Workloads without room for a surge pod, nodes whose loss leaves pods Pending, and autoscaled workloads that cannot grow when all do.',
  });
