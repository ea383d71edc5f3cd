import { z } from 'zod';
import { UNPIN_VALUES } from '../model/snapshot/assumptions.ts';
import { Commitments, TrafficPrices } from '../model/snapshot/bill.ts';
import { Money, Quantity } from '../model/values/amounts.ts';
import { SPECIAL_KINDS } from './machines/machine-type.ts';
import { EMPTY_DIR_POLICIES } from './volumes/empty-dirs.ts';

const text = z.string().max(253);

export const PriceRow = z
  .strictObject({
    instanceType: text.describe('Value of the node label `node.kubernetes.io/instance-type`.'),
    region: text.optional(),
    zone: text.optional(),
    capacityType: text
      .optional()
      .describe("`on-demand` (default), `spot` or `reserved`, in any cloud's spelling."),
    os: text.optional().describe('`linux` or `windows`. Default: any.'),
    pricePerHour: Money.optional().describe(
      'A catalog row without it is priced by other rows, or estimated.',
    ),
    cpu: Quantity.optional().describe('For catalogs: vCPUs of the instance type.'),
    memory: Quantity.optional().describe('For catalogs: memory of the instance type, such as `16Gi`.'),
    gpu: Quantity.optional().describe('For catalogs: number of NVIDIA GPUs.'),
    pods: Quantity.optional().describe('For catalogs: maximum number of pods.'),
    arch: text.optional().describe('For catalogs: `amd64` or `arm64`.'),
    disks: Quantity.optional().describe('For catalogs: number of data disks that a node can attach.'),
    ephemeralStorage: Quantity.optional().describe(
      'For catalogs: allocatable ephemeral storage, such as `80Gi`.',
    ),
    labels: z
      .record(z.string().max(317), text)
      .optional()
      .describe('For catalogs: node labels that come with the instance type.'),
    offer: z
      .enum(['always', 'on-request'])
      .optional()
      .describe(
        'For catalogs: with `on-request`, a burstable, GPU, metal or spot row is offered only if that kind is requested. Default `always`.',
      ),
    sustainedUse: z
      .boolean()
      .optional()
      .describe(
        "Whether the price is a list price, from which Google's sustained-use discount is deducted. Default: as the file says.",
      ),
  })
  .meta({
    id: 'PriceRow',
    description: 'The most specific matching row wins: by `os`, then `zone`, then `region`.',
  });
export type PriceRow = z.infer<typeof PriceRow>;

/** The billing terms that a price file may contain beside node prices. */
export const BILL_TERMS = {
  trafficPrices: TrafficPrices.optional().describe(
    "Prices between zones or regions. They override the estimates from the clouds' usual rates.",
  ),
  commitments: Commitments.optional(),
  sustainedUse: z
    .boolean()
    .optional()
    .describe(
      "Whether the prices are list prices, from which Google's sustained-use discount is deducted. Default: true only for estimates.",
    ),
};

/** Settings of the conversion from a dump to a snapshot. */
export const SETTINGS = {
  emptyDirs: z
    .enum(EMPTY_DIR_POLICIES)
    .optional()
    .describe(
      'Whether pods with an emptyDir on disk move, which loses its contents. `by-owner` (default): all but those of StatefulSets; `move`: all; `stay`: none.',
    ),
  unpin: z
    .array(z.enum(UNPIN_VALUES))
    .meta({ maxItems: 100 })
    .optional()
    .describe(
      'Pin reasons to override. Pods pinned only for these reasons may move. `node-broken` lets pods move to nodes that look broken.',
    ),
  crossRegions: z
    .boolean()
    .optional()
    .describe(
      "Let a cluster's pods move to regions of AWS, Azure and Google Cloud where their workload does not run, or out of these clouds. Default false.",
    ),
  offer: z
    .array(z.enum(SPECIAL_KINDS))
    .meta({ maxItems: 10 })
    .optional()
    .describe('Kinds of instance types to offer as new nodes, beside the ordinary ones.'),
  estimatePrices: z
    .boolean()
    .optional()
    .describe(
      'Estimate USD prices for nodes that no source prices: built-in list prices of known instance types, else rates per vCPU, GiB and GPU. Default false.',
    ),
};
