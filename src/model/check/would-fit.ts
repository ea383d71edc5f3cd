import type { Plan } from '../plan.ts';
import { replicasOf } from '../replicas/replicas.ts';
import { byName } from '../snapshot/placement.ts';
import { type Snapshot, type Workload, workloadKey } from '../snapshot.ts';
import type { Violation } from '../violation.ts';
import type { CheckContext } from './context.ts';
import { walkDevices } from './device-capacity.ts';
import { drain } from './drain.ts';
import { indexSnapshot } from './indexed-snapshot.ts';
import { nodeAffinity } from './node-affinity.ts';
import { nodeNotReady } from './node-not-ready.ts';
import { nodePorts } from './node-ports.ts';
import { nodeUnschedulable } from './node-unschedulable.ts';
import { podAffinity } from './pod-affinity.ts';
import { podAntiAffinity } from './pod-anti-affinity.ts';
import { type Replay, replay } from './replay.ts';
import { taintToleration } from './taint-toleration.ts';
import { spreadOnArrival } from './topology-spread.ts';
import { transientCapacity } from './transient-capacity.ts';
import { hostedInTheEnd } from './unmet.ts';
import { volumeNodeAffinity } from './volume-node-affinity.ts';
import { volumeRestrictions } from './volume-restrictions.ts';

/** The scheduler's filters, cheapest first, and the rule that nothing arrives on a drained node. */
const RULES: readonly ((context: CheckContext) => Violation[])[] = [
  nodeUnschedulable,
  nodeNotReady,
  drain,
  nodeAffinity,
  taintToleration,
  volumeNodeAffinity,
  volumeRestrictions,
  transientCapacity,
  nodePorts,
  podAffinity,
  podAntiAffinity,
  spreadOnArrival,
];

/** The origin of a trial move. No real node has an empty name, and such a node is in no domain. */
export const NOWHERE = '';
/** The name of the replica in a trial move. */
const PENDING = '';
/** The limit on trials of a workload on a node. */
const MAX_TRIES = 20_000;

/**
 * Workloads with pending replicas of which one would fit after the plan, each tested alone, with the first such
 * node by name. The test is a trial move. Above the limit on trials, the highest priorities go first.
 * @param snapshot with the options applied
 * @returns undefined if nothing is pending
 */
export function wouldFit(snapshot: Snapshot, context: CheckContext): Plan['wouldFit'] {
  const pending = snapshot.workloads
    .filter((workload) => workload.pending)
    .map((workload) => ({ workload: workloadKey(workload), priority: workload.priority ?? 0 }))
    .sort((a, b) => b.priority - a.priority || byName(a.workload, b.workload));
  if (pending.length === 0) return undefined;
  const { options, plan } = context;
  const indexed = indexSnapshot(withPending(snapshot));
  const hosted = hostedInTheEnd(indexed, replay(indexed, plan));
  const kept = new Set([...(options.keep?.nodes ?? []), ...(plan.room?.nodes ?? []).map(({ node }) => node)]);
  const inUse = indexed.nodes.filter(
    ({ name }, node) => name !== NOWHERE && (hosted[node] > 0 || kept.has(name)),
  );
  let tries = pending
    .slice(0, Math.ceil(MAX_TRIES / Math.max(1, inUse.length)))
    .flatMap(({ workload }) => inUse.map(({ name: node }) => ({ workload, node })));
  const { devices } = walkDevices(indexed, replay(indexed, plan));
  tries = tries.filter(({ workload, node }) => {
    const own = devices.get(indexed.findNode(node) as number);
    return (
      own?.fit([own.shareOf(indexed.workloads[indexed.findWorkload(workload) as number].requests)]) ?? true
    );
  });
  let replayed: Replay | undefined;
  for (const rule of RULES) {
    replayed ??= replay(indexed, { slots: [...plan.slots, ...tries.flatMap(thereAndBack)] });
    const broken = new Set(rule({ ...context, indexed, replay: replayed }).map(({ slot }) => slot));
    const passed = tries.filter((_, i) => !broken.has(plan.slots.length + 2 * i + 1));
    if (passed.length < tries.length) replayed = undefined;
    tries = passed;
  }
  const first = new Map(tries.toReversed().map((place) => [place.workload, place]));
  return [...first.values()].sort((a, b) => byName(a.workload, b.workload));
}

function thereAndBack({ workload, node }: { workload: string; node: string }) {
  const move = { workload, replica: PENDING, mode: 'recreate' as const };
  return [
    { moves: [{ ...move, from: NOWHERE, to: node }] },
    { moves: [{ ...move, from: node, to: NOWHERE }] },
  ];
}

/** The snapshot with one pending replica of each workload on the node `NOWHERE`. */
export function withPending({ nodes, workloads, ...rest }: Snapshot): Snapshot {
  return {
    ...rest,
    nodes: [...nodes, { name: NOWHERE, allocatable: {} }],
    workloads: workloads.map((workload) => (workload.pending ? withOne(workload) : workload)),
  };
}

function withOne(workload: Workload): Workload {
  const running = replicasOf(workload).map(({ name, node, variant }) => ({ name, node, ...variant }));
  return { ...workload, replicas: [...running, { name: PENDING, node: NOWHERE }] };
}
