/** What offers are built from, apart from prices. With it, a snapshot takes other prices and catalogs as its dump does. */
import { z } from 'zod';
import { LIMITS } from '../limits.ts';
import { NodeName } from '../values/names.ts';
import { Labels } from './labels.ts';
import { NodeSelectorRequirement, Taint, Toleration } from './node-scheduling.ts';

/** Far above the DaemonSets and NodePools of a real cluster. */
const MAX_ITEMS = 1_000;

const Text = z.string().max(317);
const Amounts = z.record(Text, z.string().max(64)).meta({ maxProperties: LIMITS.resources });
const listOf = <Item extends z.ZodType>(item: Item, maxItems = MAX_ITEMS): z.ZodArray<Item> =>
  z.array(item).meta({ maxItems });

const MachineKind = z
  .strictObject({
    nodes: listOf(NodeName, LIMITS.nodes).describe('The names of the nodes.'),
    labels: Labels.describe('Those that describe the machine, or that something selects by.'),
    capacity: Amounts.describe('The size of one node.'),
    allocatable: Amounts.describe('The allocatable resources of one node, before daemons.'),
    capacityType: Text.describe('The purchase option.'),
    provider: Text.optional().describe('The scheme of the provider ID.'),
    gpuCards: z.int().min(0).max(1_000_000).optional().describe('The physical GPUs of one node.'),
    daemons: z
      .record(Text, Amounts)
      .meta({ maxProperties: MAX_ITEMS })
      .optional()
      .describe('The largest requests of the daemons that run on these nodes, by their index in `daemons`.'),
  })
  .meta({ id: 'MachineKind', description: 'Nodes that are alike.' });
export type MachineKind = z.infer<typeof MachineKind>;

const DaemonKind = z
  .strictObject({
    kind: z.enum(['daemon-set', 'static', 'pods']).describe('`pods` if the dump lacks its DaemonSet.'),
    terms: listOf(
      z
        .strictObject({ matchExpressions: listOf(NodeSelectorRequirement).describe('All must hold.') })
        .meta({ id: 'DaemonTerm' }),
    ).describe('A node must meet one of these.'),
    tolerations: listOf(Toleration).describe('The tolerations of its pods.'),
    requests: Amounts.describe('The requests of its template.'),
  })
  .meta({ id: 'DaemonKind', description: 'A pod that new nodes may run.' });

const LaunchPool = z
  .strictObject({
    name: Text.describe('The name of the NodePool.'),
    provider: Text.describe('The API group of its node class.'),
    requirements: listOf(NodeSelectorRequirement).describe('What its nodes must meet.'),
    labels: Labels.describe('The labels of its nodes.'),
    taints: listOf(Taint).describe('The taints of its nodes.'),
    limits: Amounts.describe('The total resources that its nodes may have.'),
    obstacle: Text.optional().describe('Why it launches no node.'),
  })
  .meta({ id: 'LaunchPool', description: 'A NodePool of Karpenter.' });

const DiskKind = z
  .strictObject({
    cloud: Text.describe('The cloud of the disk.'),
    kind: Text.describe('Its type, or `unknown`.'),
  })
  .meta({ id: 'DiskKind' });

export const Inventory = z
  .strictObject({
    machines: listOf(MachineKind, LIMITS.nodes).describe('The nodes, by kind.'),
    daemons: listOf(DaemonKind).describe('The DaemonSets and static pods.'),
    pools: listOf(LaunchPool).describe('The NodePools.'),
    disks: listOf(DiskKind).describe('The kinds of disks in use, which new nodes must attach.'),
  })
  .meta({
    id: 'Inventory',
    description: 'What Restow needs to build the offers again for other prices or another catalog.',
  });
export type Inventory = z.infer<typeof Inventory>;
