import { z } from 'zod';
import { LIMITS } from './limits.ts';
import { Bandwidth } from './network/bandwidth.ts';
import { LatencyPath } from './network/paths.ts';
import { ObservedPeak } from './replicas/observed-peak.ts';
import { LabelKey, Labels, LabelValue } from './scheduling/labels.ts';
import { DisruptionBudget, Quota } from './scheduling/namespace-rules.ts';
import { Affinity, HostPort, Taint, Toleration } from './scheduling/node-scheduling.ts';
import { TopologySpreadConstraint } from './scheduling/pod-scheduling.ts';
import { CAPACITY_TYPES, Spot } from './scheduling/spot.ts';
import { Volume } from './scheduling/volumes.ts';
import { Microseconds, Money, Quantity } from './values/amounts.ts';
import { LocationName, NodeName, PlainName, ResourceName, WorkloadRef } from './values/names.ts';
import { Assumptions, ConversionWarnings } from './warnings/assumptions.ts';

/**
 * The public input format: one deployment at one instant. Names only, no indices. Unknown fields are
 * errors. Cross-references are checked in `read-snapshot.ts`.
 */

/** `surge`: the new copy is Ready before the old one goes. `recreate`: the old copy goes first. */
export const MOVE_MODES = ['surge', 'recreate'] as const;
export type MoveMode = (typeof MOVE_MODES)[number];

export const Node = z
  .strictObject({
    name: NodeName,
    location: LocationName.optional().describe(
      'Region, zone or the like, as latency names it. The node itself when absent.',
    ),
    pricePerHour: Money.optional().describe(
      'Price of the whole node per hour, used or not. Absent means unknown, never zero: nothing is saved by emptying the node, and it is not opened when empty.',
    ),
    currency: z
      .string()
      .optional()
      .describe('When given, it must be the currency of the snapshot: one currency per snapshot.'),
    allocatable: z
      .record(ResourceName, Quantity)
      .meta({ maxProperties: LIMITS.resources })
      .describe(
        'Kubernetes status.allocatable, less DaemonSet requests. An unlisted resource is 0, except `pods`, which is then unlimited.',
      ),
    billedWhenEmpty: z
      .boolean()
      .optional()
      .describe(
        'Whether the node is paid for while it hosts nothing. An empty billed node is listed as returnable, and is in no cost. Default true.',
      ),
    removable: z
      .boolean()
      .optional()
      .describe(
        'false: the node stays and is paid for even when empty, as if the option `keep` named it. Default true.',
      ),
    removableReason: z
      .enum(['control-plane', 'virtual', 'annotation', 'local-data'])
      .optional()
      .describe('Why the node is not removable. For display only.'),
    capacityType: z
      .enum(CAPACITY_TYPES)
      .optional()
      .describe(
        'How the node is paid for. On `spot` nodes only replicas of workloads that allow it arrive. Default `on-demand`.',
      ),
    labels: Labels.optional(),
    taints: z.array(Taint).meta({ maxItems: LIMITS.selectorTerms }).optional(),
    unschedulable: z
      .boolean()
      .optional()
      .describe('Cordoned or terminating: replicas may leave but not arrive. Default false.'),
    ready: z.boolean().optional().describe('If false, no replica leaves or arrives. Default true.'),
  })
  .meta({ id: 'Node' });
export type Node = z.infer<typeof Node>;

const ReplicaCount = z.int().min(0).max(LIMITS.replicas);

/** By hand: how many replicas run on each node, `{"n1": 2, "n2": 1}`. */
export const ReplicaCounts = z
  .record(NodeName, ReplicaCount)
  .meta({ id: 'ReplicaCounts', maxProperties: LIMITS.nodes });

const MovableReason = z
  .string()
  .min(1)
  .max(200)
  .describe('Why it is pinned, with `movable: false`. Only quoted in explanations.');

export const PlacedReplica = z
  .strictObject({
    node: NodeName,
    name: PlainName.optional(),
    movable: z.boolean().optional().describe('If false, this replica is pinned. Default true.'),
    movableReason: MovableReason.optional(),
    requests: z
      .record(ResourceName, Quantity)
      .meta({ maxProperties: LIMITS.resources })
      .optional()
      .describe(
        'Current requests of this replica, if they differ from the template. After a move, the requests of the workload apply.',
      ),
    peak: ObservedPeak.optional().describe(
      'Observed peak usage of this replica. After a move, the highest peak of its workload applies.',
    ),
    volumes: z
      .array(Volume)
      .meta({ maxItems: LIMITS.volumes })
      .optional()
      .describe('Volumes of this replica alone, as in a StatefulSet.'),
  })
  .meta({ id: 'PlacedReplica' });
export type PlacedReplica = z.infer<typeof PlacedReplica>;

/** One by one. Either every replica of a workload has a name or none has. */
export const ReplicaList = z.array(PlacedReplica).meta({ id: 'ReplicaList', maxItems: LIMITS.replicas });

export const Workload = z
  .strictObject({
    namespace: PlainName.optional().describe('Default "default".'),
    name: PlainName,
    requests: z
      .record(ResourceName, Quantity)
      .meta({ maxProperties: LIMITS.resources })
      .describe('Requests of one replica. An unlisted resource is 0, except `pods`, which is 1.'),
    limits: z
      .record(ResourceName, Quantity)
      .meta({ maxProperties: LIMITS.resources })
      .optional()
      .describe('Limits of one replica. Used only for quotas such as `limits.cpu`.'),
    replicas: z
      .union([ReplicaCounts, ReplicaList])
      .describe(
        'Where the replicas run: counts per node, or a list. Replicas without names are called name-0, name-1, … by sorted node.',
      )
      .meta({ id: 'Replicas' }),
    pending: ReplicaCount.optional().describe(
      'Unscheduled replicas. They do not affect the plan; `wouldFit` reports whether one would fit afterwards. Default 0.',
    ),
    peak: ObservedPeak.optional().describe('Observed peak usage per replica. Default: the requests.'),
    movable: z.boolean().optional().describe('Whether a plan may move its replicas. Default true.'),
    movableReason: MovableReason.optional(),
    mode: z
      .enum(MOVE_MODES)
      .optional()
      .describe(
        'How its replicas move. `surge` (default): the new copy is Ready before the old one goes. `recreate`: the old copy goes first, as with a StatefulSet, `strategy: Recreate` or a volume of one user; moves only with the option `allowRecreate`.',
      ),
    priority: z
      .int()
      .min(-2_147_483_648)
      .max(2_147_483_647)
      .optional()
      .describe(
        'Priority of its pods; the option `ignorePriorityBelow` makes placeholders of low ones. Default 0.',
      ),
    labels: Labels.optional().describe('Pod labels, matched by selectors.'),
    spot: Spot.optional(),
    nodeSelector: z
      .record(LabelKey, LabelValue)
      .meta({ maxProperties: LIMITS.labels })
      .optional()
      .describe('Labels that a node must have for a replica to arrive there.'),
    affinity: Affinity.optional(),
    tolerations: z.array(Toleration).meta({ maxItems: LIMITS.selectorTerms }).optional(),
    volumes: z
      .array(Volume)
      .meta({ maxItems: LIMITS.volumes })
      .optional()
      .describe('Volumes of every replica. A ReadWriteOnce volume rules out surge moves.'),
    hostPorts: z.array(HostPort).meta({ maxItems: LIMITS.hostPorts }).optional(),
    topologySpreadConstraints: z
      .array(TopologySpreadConstraint)
      .meta({ maxItems: LIMITS.selectorTerms })
      .optional(),
  })
  .meta({ id: 'Workload' });
export type Workload = z.infer<typeof Workload>;

/** Whether latencies and limits are one way or round trip. They are compared as they are: both must be the same. */
export const LATENCY_MEASURES = ['round-trip', 'one-way'] as const;

export const Latency = z
  .strictObject({
    measure: z
      .enum(LATENCY_MEASURES)
      .optional()
      .describe(
        'What the microseconds of `pairs` and of every call limit mean: `round-trip` (default) or `one-way`. Both must be the same measure; Restow compares them and converts nothing.',
      ),
    symmetric: z
      .boolean()
      .optional()
      .describe('Whether a pair also holds the other way round unless that one is given too. Default true.'),
    pairs: z
      .array(
        z
          .strictObject({ from: LocationName, to: LocationName, microseconds: Microseconds })
          .meta({ id: 'LatencyPair' }),
      )
      .meta({ maxItems: LIMITS.latencyPairs })
      .describe(
        'Latency between locations. Within one location it is 0 unless given. A pair not given is unknown, never zero.',
      ),
  })
  .meta({ id: 'Latency' });

/** Whether a limit holds between all pairs of replicas, or each caller needs one callee within it. */
export const REACHES = ['all', 'nearest'] as const;

export const Call = z
  .strictObject({
    from: WorkloadRef.describe('The calling workload.'),
    to: WorkloadRef.describe('The called workload.'),
    maxLatencyMicroseconds: Microseconds.optional().describe(
      'Latency limit, in the measure of `latency`. Absent: no limit.',
    ),
    reach: z
      .enum(REACHES)
      .optional()
      .describe(
        '`all` (default): the limit holds between all pairs of replicas. `nearest`: each calling replica needs one callee within it.',
      ),
    stress: Quantity.optional().describe('Traffic between the two, in bytes per second.'),
  })
  .meta({ id: 'Call' });
export type Call = z.infer<typeof Call>;

export const ResourceRule = z
  .strictObject({
    transient: z
      .boolean()
      .describe(
        'true: during its slot a moving replica uses the resource on both nodes (the default of every resource). false: the old node has it back at once.',
      ),
  })
  .meta({ id: 'ResourceRule' });

/** Currency of a snapshot that names none. */
export const DEFAULT_CURRENCY = 'USD';

export const Snapshot = z
  .strictObject({
    currency: z
      .string()
      .regex(/^[A-Z]{3}$/, 'not an ISO 4217 code such as USD')
      .optional()
      .describe('ISO 4217 code of every price. Default USD.'),
    assumptions: Assumptions.optional(),
    warnings: ConversionWarnings.optional(),
    nodes: z.array(Node).meta({ maxItems: LIMITS.nodes }),
    workloads: z.array(Workload).meta({ maxItems: LIMITS.workloads }),
    resources: z.record(ResourceName, ResourceRule).meta({ maxProperties: LIMITS.resources }).optional(),
    latency: Latency.optional(),
    calls: z.array(Call).meta({ maxItems: LIMITS.calls }).optional(),
    bandwidth: Bandwidth.optional(),
    paths: z.array(LatencyPath).meta({ maxItems: LIMITS.paths }).optional(),
    quotas: z.array(Quota).meta({ maxItems: LIMITS.namespaceRules }).optional(),
    disruptionBudgets: z.array(DisruptionBudget).meta({ maxItems: LIMITS.namespaceRules }).optional(),
  })
  .meta({ id: 'Snapshot', description: 'A running deployment at one instant.' });
export type Snapshot = z.infer<typeof Snapshot>;

/** `namespace/name`: how plans, calls and messages name a workload. */
export function workloadKey(workload: { namespace?: string | undefined; name: string }): string {
  return `${workload.namespace ?? 'default'}/${workload.name}`;
}

/** The key that a reference means: `cart` is `default/cart`, or of the namespace that whoever names it is in. */
export function refKey(ref: string, namespace = 'default'): string {
  return ref.includes('/') ? ref : `${namespace}/${ref}`;
}
