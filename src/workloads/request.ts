import { z } from 'zod';
import { INSTANCE_TYPE_NAMES } from './instance-types.ts';

/** The generator's limits. The largest snapshot takes seconds to generate, and fits the body of `POST /v1/plans`. */
export const MOST = {
  nodes: 1_000,
  /** Every pair of locations has a delay, so their number is limited. */
  locations: 100,
  microservices: 10_000,
  replicas: 30_000,
} as const;

const range = (least: number, most: number) =>
  z
    .tuple([z.int().min(least).max(most), z.int().min(least).max(most)])
    .meta({ minItems: 2, maxItems: 2, description: 'Minimum and maximum of a uniform distribution.' });

const CpuMilli = z.int().min(1).max(1_000_000);
const MemoryMi = z.int().min(1).max(10_000_000);
const microseconds = () => range(0, 3_600_000_000);

/** JSON numbers of more than 15 digits are refused wherever they stand. */
const Seed = z
  .int()
  .min(0)
  .max(999_999_999_999_999)
  .optional()
  .describe('Random seed. Equal parameters return identical output. Default 1.');
const Nodes = z.int().min(1).max(MOST.nodes).optional();

const NodeSize = z
  .strictObject({
    cpuMilli: CpuMilli,
    memoryMi: MemoryMi,
    priceFactor: z
      .number()
      .min(0.001)
      .max(1_000)
      .refine((factor) => Math.round(factor * 1000) / 1000 === factor, 'more precise than 3 decimals')
      .describe('Price multiplier, with at most 3 decimals.'),
  })
  .meta({ id: 'NodeSize' });

const Devices = z
  .strictObject({
    perNode: z.int().min(0).max(1_000),
    percent: z.int().min(0).max(100).describe('Percentage of the microservices that request one.'),
  })
  .meta({ id: 'Devices', description: 'A third resource, `device`. Default: none.' });

const ApplicationsRequest = z
  .strictObject({
    kind: z.literal('applications'),
    seed: Seed,
    applications: z
      .int()
      .min(1)
      .max(MOST.microservices)
      .optional()
      .describe('Number of applications, each a random call tree. Default 8.'),
    microservices: z
      .int()
      .min(1)
      .max(MOST.microservices)
      .optional()
      .describe('Microservices per application. Default 4.'),
    nodes: Nodes.describe('Default 10.'),
    locations: z
      .int()
      .min(1)
      .max(MOST.locations)
      .optional()
      .describe(
        'Number of locations. Nodes are assigned round-robin, and location r has price r. Default 2.',
      ),
    pricing: z
      .enum(['unit', 'capacity'])
      .optional()
      .describe(
        '`unit` (default): a node costs the price of its location. `capacity`: that price times its cores.',
      ),
    sizes: z
      .array(NodeSize)
      .meta({ minItems: 1, maxItems: 20 })
      .optional()
      .describe('Node sizes, assigned round-robin within each location. Default: 8 cores and 1638 Mi.'),
    instanceTypes: z
      .array(z.enum(INSTANCE_TYPE_NAMES))
      .meta({ maxItems: INSTANCE_TYPE_NAMES.length })
      .optional()
      .describe(
        'Real instance types with real prices, instead of `sizes` and `pricing`. Locations are then Azure regions, up to eight.',
      ),
    cpuMilli: range(1, 1_000_000).optional().describe('CPU request per replica. Default [500, 2500].'),
    memoryMi: range(1, 10_000_000).optional().describe('Memory request per replica. Default [205, 307].'),
    replicas: range(1, 1_000)
      .optional()
      .describe('Replicas per microservice, placed independently. Default [1, 1].'),
    occupancyPercent: range(0, 1_000)
      .optional()
      .describe(
        'Requested share of the total cpu. Requests are resampled until it is in range. Default [50, 70].',
      ),
    delayMicroseconds: microseconds()
      .optional()
      .describe('Latency between two locations, the same in both directions. Default [20000, 100000].'),
    limitMicroseconds: microseconds()
      .optional()
      .describe('Latency limit of a call. Default [20000, 100000].'),
    devices: Devices.optional(),
    start: z
      .enum(['feasible', 'overcommitted', 'latency-breaking'])
      .optional()
      .describe(
        '`feasible` (default): no violations. `overcommitted`: replicas are placed regardless of capacity. `latency-breaking`: limits are generated regardless of placement.',
      ),
  })
  .meta({
    id: 'ApplicationsRequest',
    description:
      "Applications that are call trees, placed at random. The defaults are the paper's evaluation.",
  });

const PlantedRequest = z
  .strictObject({
    kind: z.literal('planted'),
    seed: Seed,
    nodes: Nodes.describe('Default 12.'),
    kept: z
      .int()
      .min(1)
      .max(MOST.nodes)
      .optional()
      .describe('Number of nodes whose capacity is split exactly into replicas. Default 6.'),
    replicasPerNode: range(1, 10).optional().describe('Replicas per kept node. Default [3, 6].'),
    prices: range(1, 1_000_000)
      .optional()
      .describe('Price range of the other nodes. A kept node costs at most the minimum. Default [5, 9].'),
  })
  .meta({
    id: 'PlantedRequest',
    description:
      'The capacity of some nodes is split exactly into replicas, which are then scattered over all nodes, so a placement with a known price exists.',
  });

export const WorkloadRequest = z
  .discriminatedUnion('kind', [ApplicationsRequest, PlantedRequest])
  .meta({ id: 'WorkloadRequest' });
export type WorkloadRequest = z.infer<typeof WorkloadRequest>;
export type ApplicationsRequest = z.infer<typeof ApplicationsRequest>;
export type PlantedRequest = z.infer<typeof PlantedRequest>;
