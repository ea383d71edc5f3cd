/** Groups of nodes, as both options and snapshots describe them. */

import { z } from 'zod';
import { LIMITS } from '../limits.ts';
import { Money, Quantity } from '../values/amounts.ts';
import { LocationName, PlainName, ResourceName } from '../values/names.ts';
import { Licence, ListPrice } from './bill.ts';
import { Devices } from './devices.ts';
import { Labels } from './labels.ts';
import { Taint } from './node-scheduling.ts';
import { STATED_PLACE } from './place.ts';
import { CAPACITY_TYPES } from './spot.ts';

/** Labels that name a node's group. */
export const GROUP_LABELS = [
  'karpenter.sh/nodepool',
  'eks.amazonaws.com/nodegroup',
  'alpha.eksctl.io/nodegroup-name',
  'cloud.google.com/gke-nodepool',
  'kubernetes.azure.com/agentpool',
  'agentpool',
  'kops.k8s.io/instancegroup',
  'doks.digitalocean.com/node-pool',
  'hcloud/node-group',
];

/** Rule pool-minimum. */
export const Pool = z
  .strictObject({
    name: PlainName.describe('A name for messages.'),
    selector: Labels.describe('Selects the nodes that have all of these labels.'),
    minimum: z
      .int()
      .min(0)
      .max(LIMITS.nodes)
      .describe('Minimum number of nodes in use at the end, capped at the number in use now.'),
  })
  .meta({
    id: 'Pool',
    description: 'A node pool with a minimum size.',
  });
export type Pool = z.infer<typeof Pool>;

export const OpenablePool = z
  .strictObject({
    name: PlainName.max(240).describe('New nodes are named `<name>-new-1`, `<name>-new-2`, …'),
    count: z.int().min(1).max(LIMITS.nodes).describe('Maximum number of nodes to add.'),
    pricePerHour: Money.describe('Hourly price of one node.'),
    listPricePerHour: ListPrice.optional(),
    licencePerHour: Licence.optional(),
    allocatable: z
      .record(ResourceName, Quantity)
      .meta({ maxProperties: LIMITS.resources })
      .describe('Allocatable resources of each node, less DaemonSet requests.'),
    devices: Devices.optional(),
    location: LocationName.optional().describe(
      'Location of all nodes in the pool. Default: each node is its own location.',
    ),
    ...STATED_PLACE,
    capacityType: z
      .enum(CAPACITY_TYPES)
      .optional()
      .describe('The purchase option of the nodes. Default `on-demand`.'),
    labels: Labels.optional().describe('Labels of each new node.'),
    taints: z
      .array(Taint)
      .meta({ maxItems: LIMITS.selectorTerms })
      .optional()
      .describe('Taints of each new node.'),
  })
  .meta({
    id: 'OpenablePool',
    description: 'A pool of new nodes that a plan may add.',
  });
export type OpenablePool = z.infer<typeof OpenablePool>;
