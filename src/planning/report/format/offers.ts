/** The public format of a report's further plans: for room, and for faster calls. */

import { z } from 'zod';
import { LATENCY_MODES } from '../../../model/options.ts';
import { WhatIfWorkload } from '../../../model/snapshot/cluster-facts.ts';
import { GrownWorkloads } from '../../../model/snapshot/facts.ts';
import { Amount } from '../../../model/values/amounts.ts';

export const room = {
  verdict: z
    .enum(['fits', 'after-moves', 'with-nodes', 'does-not-fit'])
    .describe('Whether the pods fit today, after the moves, only with new nodes, or not all.'),
  pods: z.int().describe('Pending pods that get a place.'),
  podsLeft: z.int().describe('Pending pods that get none.'),
  rollouts: z.int().describe('Workloads that get back room for their surge pods.'),
  moves: z.int().describe('The number of moves.'),
  newNodes: z.int().optional().describe('The number of nodes that the plan adds.'),
  monthlyChange: Amount.describe('What the plan adds to the bill.'),
};

const WorkloadCost = z
  .strictObject({
    ...WhatIfWorkload.shape,
    monthlyCost: z
      .strictObject({
        before: Amount.optional().describe('Per month, today.'),
        after: Amount.optional().describe('Per month, with the manifests.'),
      })
      .meta({
        id: 'RequestCost',
        description:
          "Each pod's largest share of a node, at that node's price, on the node where that is least. Absent if no priced node can hold it.",
      }),
  })
  .meta({ id: 'WorkloadCost' });

export const added = {
  growth: GrownWorkloads,
  scheduledTraffic: Amount.optional().describe(
    "The part of `monthlyChange` by which the traffic of the scheduler's likely placement exceeds that of the plan's places.",
  ),
  trafficAtRisk: Amount.optional().describe(
    "With `growth`: what the monthly bill would rise by if the scheduler spread the grown workloads, instead of using the plan's places.",
  ),
  workloads: z
    .array(WorkloadCost)
    .optional()
    .describe('With manifests: one entry for each of their workloads.'),
  dependsOnOrder: z
    .boolean()
    .optional()
    .describe('True if the verdict `fits` holds only for some orders of the scheduler.'),
  uncounted: z
    .array(z.string())
    .optional()
    .describe('Manifests whose pods are left out, by `acceptUncounted`.'),
};

export const CallOffer = z
  .strictObject({
    monthlyBill: Amount.describe('The bill after its moves.'),
    monthlyCost: Amount.describe("Its bill less that of the report's plan. Negative if it is cheaper."),
    monthlySaving: Amount.describe("Today's bill less its own."),
    moves: z.int().describe('The number of moves.'),
    meanRoundTripMicroseconds: z.number().optional().describe('Weighted by stress. Absent if unknown.'),
    slowestRoundTripMicroseconds: z
      .number()
      .optional()
      .describe('Between any caller and a replica that it reaches. Absent if unknown.'),
    limits: z.int().describe('The number of latency limits, of calls and of paths.'),
    limitsMet: z.int().describe('How many of those it meets.'),
    limitsExceeded: z
      .int()
      .optional()
      .describe('For `gradualMove`: how many limits are exceeded while it runs.'),
    overloadedNodes: z
      .int()
      .optional()
      .describe('For `withRepair`: how many nodes stay over their capacity.'),
    flags: z.array(z.string()).describe('Arguments to add to `restow plan`.'),
    options: z
      .strictObject({
        communicationPrice: Amount.optional().describe('Hourly cost of one byte in flight between replicas.'),
        keepLatency: z
          .boolean()
          .optional()
          .describe('Keep calls without a limit as fast as today, or as the floor.'),
        latencyFloorMicroseconds: z.int().optional().describe('The latency that any call may reach.'),
        latencyIn: z.enum(LATENCY_MODES).optional().describe('When latency limits hold.'),
        repair: z.boolean().optional().describe('Fix broken rules and missed latency limits first.'),
      })
      .meta({ id: 'CallOfferOptions', description: 'Options to add to the request.' }),
  })
  .meta({
    id: 'CallOffer',
    description:
      'Another checked plan. `fasterCalls` prices communication, where `plan` slows calls or misses a limit. `higherFloor` raises the floor of `keepLatency` slightly, where that restores a saving. `gradualMove` keeps latency limits only in the end, where budgets hold an application in place. `withRepair` sets `repair`, where `plan` misses a limit or leaves a node overloaded; it may fix nothing.',
  });
export type CallOffer = z.infer<typeof CallOffer>;
