import { z } from 'zod';
import { Money, Quantity } from '../../model/values/amounts.ts';
import { Unpin } from '../../model/warnings/assumptions.ts';
import { EMPTY_DIR_POLICIES } from '../pins/empty-dirs.ts';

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
    pricePerHour: Money,
    cpu: Quantity.optional().describe('For catalogs: vCPUs of the instance type.'),
    memory: Quantity.optional().describe('For catalogs: memory of the instance type, such as `16Gi`.'),
    gpu: Quantity.optional().describe('For catalogs: number of NVIDIA GPUs.'),
    pods: Quantity.optional().describe('For catalogs: maximum number of pods.'),
    arch: text.optional().describe('For catalogs: `amd64` or `arm64`.'),
  })
  .meta({
    id: 'PriceRow',
    description: 'The most specific matching row wins: by `os`, then `zone`, then `region`.',
  });

/** Settings of the conversion from a dump to a snapshot. */
export const SETTINGS = {
  emptyDirs: z
    .enum(EMPTY_DIR_POLICIES)
    .optional()
    .describe(
      'Whether pods with an emptyDir on disk move, which loses its contents. `by-owner` (default): all but those of StatefulSets; `move`: all; `stay`: none.',
    ),
  unpin: Unpin.optional().describe('Pin reasons to override. Pods pinned only for these reasons may move.'),
  estimatePrices: z
    .boolean()
    .optional()
    .describe(
      'If there is no price source at all, estimate USD prices from vCPUs, memory, GPUs and capacity type. Default false.',
    ),
};
