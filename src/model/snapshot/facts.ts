/** What a conversion or a request knows beyond nodes and workloads. Code decides by these facts, never by a warning. */

import { z } from 'zod';
import { LIMITS } from '../limits.ts';
import { NodeName, WorkloadRef } from '../values/names.ts';
import { MAX_SUBJECT_LENGTH } from './causes.ts';
import { Remedy, RoutingPatches } from './routing-patch.ts';

const Subject = z.string().max(MAX_SUBJECT_LENGTH);
const Nodes = z.array(NodeName).meta({ maxItems: LIMITS.nodes });
const Workloads = z.array(WorkloadRef).meta({ maxItems: LIMITS.workloads });
const Flag = z.boolean().optional();
const listOf = <Item extends z.ZodType>(item: Item): z.ZodOptional<z.ZodArray<Item>> =>
  z.array(item).meta({ maxItems: LIMITS.workloads }).optional();

const NodeNeed = z
  .strictObject({
    kind: z
      .enum(['service', 'egress', 'ingress', 'storage', 'autoscaler', 'tainted-pool', 'region-worker'])
      .describe('What needs the nodes. `ingress` and `storage` are DaemonSets.'),
    subject: Subject.describe('Its name, for messages.'),
    nodes: Nodes.describe('The nodes that it needs.'),
    label: Subject.optional().describe('The node label, announcer or field that limits it to some nodes.'),
  })
  .meta({ id: 'NodeNeed' });
export type NodeNeed = z.infer<typeof NodeNeed>;

const LocalService = z
  .strictObject({
    subject: Subject.describe('The Service.'),
    workloads: Workloads.describe('The workloads behind it.'),
  })
  .meta({ id: 'LocalService' });

const Balancer = z
  .strictObject({
    subject: Subject.describe('The Services that it serves.'),
    nodes: Nodes.describe('The only nodes to which it sends outside traffic.'),
    takesNewNodes: Flag.describe('Whether a new node would join them.'),
    localServices: listOf(LocalService).describe('Its Services that reach only pods on these nodes.'),
  })
  .meta({ id: 'Balancer' });
export type Balancer = z.infer<typeof Balancer>;

const NamedNodes = z
  .strictObject({
    subject: Subject.describe('What the nodes have in common.'),
    nodes: Nodes.describe('The names of the nodes.'),
  })
  .meta({ id: 'NamedNodes' });
export type NamedNodes = z.infer<typeof NamedNodes>;

const MissedTargets = z
  .strictObject({
    missed: Workloads.describe('The workloads whose calls the plan shortens.'),
    others: Workloads.optional().describe('The workloads of the other targets, whose calls stay as fast.'),
    floorMicroseconds: z.number().min(0).describe('The round trip up to which a call is fast enough.'),
    leastGainMicroseconds: z.number().min(0).describe('A plan must shorten the calls by more than this.'),
  })
  .meta({ id: 'MissedTargets', description: 'The missed response-time targets that a plan answers.' });
export type MissedTargets = z.infer<typeof MissedTargets>;

const Router = z
  .strictObject({
    name: Subject.describe('The product, such as Istio.'),
    callers: Workloads.optional().describe(
      'The callers that it serves. A network plugin has none listed, and serves the rest.',
    ),
    ignores: listOf(Remedy).describe(
      'The ways to ask for local routing that it ignores. `Auto` is topology hints.',
    ),
    condition: Subject.optional().describe('What else local routing needs, and a dump does not show.'),
  })
  .meta({
    id: 'Router',
    description: "A mesh, proxy or network plugin that chooses a call's endpoint in place of kube-proxy.",
  });
export type Router = z.infer<typeof Router>;

const RoutingFacts = z
  .strictObject({
    directCallers: Workloads.optional().describe(
      'Proxies that choose among the pods of a Service themselves.',
    ),
    meshed: Workloads.optional().describe('Callers whose traffic a service mesh routes.'),
    routers: listOf(Router).describe('What else than kube-proxy routes calls.'),
    newerValues: Workloads.optional().describe(
      'Workloads whose Services have `PreferSameZone` or `PreferSameNode`, if a router ignores these.',
    ),
    patchesSetHints: Flag.describe('Whether the cluster is too old for `trafficDistribution`.'),
    ambiguous: Workloads.optional().describe('Workloads whose Services route in different ways.'),
    patchable: Workloads.optional().describe('Workloads whose Services a patch can give local routing.'),
  })
  .meta({ id: 'RoutingFacts', description: "What decides a call's route beside the callee's `routing`." });
export type RoutingFacts = z.infer<typeof RoutingFacts>;

export const PartlyCalled = Workloads.optional().describe(
  'Workloads with callers that `calls` lacks. Under local routing, their replicas stay in their zones.',
);

/** The facts that a plan repeats, because its checks, runs and reports need them without the snapshot. */
export const CARRIED_FACTS = {
  futurePods: listOf(NamedNodes).describe('The nodes that hold room for pods that do not run yet, by owner.'),
  unplacedOwners: listOf(Subject).describe('The owners of future pods that lack room even before a plan.'),
  ignoresFaults: Flag.describe('Whether pods may move to nodes that look broken.'),
  ignoresResizes: Flag.describe('Whether pods may move although a limit was raised in place.'),
  ignoresTaintedPools: Flag.describe('Whether a tainted pool may lose its last node.'),
  readsUsage: Flag.describe('Whether the peaks come from measured usage, which a run then reads again.'),
  targets: MissedTargets.optional(),
  partialDump: Flag.describe('Whether the dump seems to lack objects.'),
  rightSized: Flag.describe('Whether requests are lower than in the cluster.'),
  whatIf: Flag.describe('Whether pending pods come from manifests that the cluster lacks.'),
  refusesPods: Flag.describe(
    'Whether the cluster would refuse some pods of those manifests, whatever its room.',
  ),
};

export const GrowthPercent = z
  .int()
  .min(1)
  .max(9900)
  .optional()
  .describe(
    'With `growth`: by how much the load exceeds that of the cluster. Such a plan cannot be applied.',
  );

export const GrownWorkloads = z
  .strictObject({
    grown: z.int().min(0).describe('The number of workloads that get more replicas.'),
    capped: z.int().min(0).describe('The number of workloads whose `maxReplicas` limits their growth.'),
  })
  .meta({ id: 'GrownWorkloads', description: 'With `growth`.' })
  .optional();

export const Facts = z
  .strictObject({
    needs: listOf(NodeNeed).describe('The nodes that stay for a Service, a daemon or a pool.'),
    balancers: listOf(Balancer).describe('The load balancers that use only some nodes.'),
    replaceableNodes: Nodes.optional().describe(
      'Nodes that stay for a load balancer, unless the option `keep` names others that would do.',
    ),
    daemons: listOf(NamedNodes).describe('The DaemonSets that run only on some nodes.'),
    broken: listOf(NamedNodes).describe('The nodes that are closed because they look broken, by sign.'),
    fullGroupNodes: Nodes.optional().describe('Nodes whose group an autoscaler shrinks, but cannot enlarge.'),
    untestedDevices: Nodes.optional().describe(
      'Nodes whose devices are not counted, or may be room for pods whose claims are not.',
    ),
    flatRateNodes: Nodes.optional().describe('Nodes whose price is estimated from their size alone.'),
    guessedNodes: Nodes.optional().describe('Nodes of other providers whose price is not stated.'),
    cloudNodes: Nodes.optional().describe('Beside those, the nodes of the large clouds.'),
    emptyDirWorkloads: Workloads.optional().describe('Workloads that lose emptyDir data when they move.'),
    keepsEmptyDirs: Flag.describe('Whether no pod with an emptyDir on disk may move, also a later one.'),
    growthPercent: GrowthPercent,
    growth: GrownWorkloads,
    routing: RoutingFacts.optional(),
    partlyCalled: PartlyCalled,
    routingPatches: RoutingPatches,
    ...CARRIED_FACTS,
  })
  .meta({
    id: 'Facts',
    description:
      'What Restow found when it converted the cluster. Safeguards depend on it, so send it back unchanged.',
  });
export type Facts = z.infer<typeof Facts>;

export const PlanFacts = z
  .strictObject({
    ...CARRIED_FACTS,
    lacksRules: Flag.describe('Whether an earlier release stored the plan without its `rules`.'),
    unbilledHints: Flag.describe('Whether an earlier release changed topology hints without billing that.'),
    pricedHintsOnly: Flag.describe(
      'Whether an earlier release kept topology hints only for calls with a known charge.',
    ),
    reserveWithoutPlaces: Flag.describe(
      'Whether an earlier release kept the reserve only for the pods that were running.',
    ),
    closedDrain: Flag.describe(
      "Whether an earlier release measured today's room for an outage without the nodes to drain.",
    ),
    exemptsStranded: Flag.describe(
      'Whether an earlier release exempted a whole workload from a scenario of the reserve that stranded any of its pods.',
    ),
    replacesShortRoom: Flag.describe(
      'Whether the plan replaces or removes nodes although their room is short today. Releases up to 0.19 cannot run it.',
    ),
    looseHolds: Flag.describe('Whether an earlier release kept no room for a lost node within the holds.'),
  })
  .meta({
    id: 'PlanFacts',
    description: "The snapshot's facts that checks, runs and reports of the plan need.",
  });
export type PlanFacts = z.infer<typeof PlanFacts>;
