import { gcd } from '../../model/decimal.ts';
import { peakName } from '../../model/problem/observed-peaks.ts';
import { requestUnits } from '../../model/problem/request-units.ts';
import { formatUnits, resourceUnits } from '../../model/quantity.ts';
import type { PlanRequest } from '../../model/read-question.ts';
import { peakedResources, peakOf } from '../../model/replicas/peaks.ts';
import { byName, countReplicas } from '../../model/replicas/placement.ts';
import type { Node, PlacedReplica, Workload } from '../../model/snapshot.ts';
import { type LiftRule, withNodes, withWorkloads } from '../lift-rule.ts';
import { peakUse } from '../peak-use.ts';

type Owner = Pick<PlacedReplica, 'peak'>;

function without<Peaked extends Owner>(owner: Peaked, resources: ReadonlySet<string>): Peaked {
  if (owner.peak === undefined) return owner;
  const left = Object.entries(owner.peak).filter(([resource]) => !resources.has(resource));
  return { ...owner, peak: Object.fromEntries(left) };
}

/** A node's allocatable amount. Undefined for `pods` on a node without a pod limit. */
function roomOf({ allocatable }: Node, resource: string): bigint | undefined {
  const amount = allocatable[resource];
  if (amount === undefined) return resource === 'pods' ? undefined : 0n;
  return resourceUnits(resource, amount);
}

/** Every amount that one of the workload's replicas may count with. */
function amountsOf(workload: Workload, resource: string): bigint[] {
  const replicas = Array.isArray(workload.replicas) ? workload.replicas : [{}];
  return [
    requestUnits(workload, resource),
    ...replicas.flatMap((replica: Pick<PlacedReplica, 'requests' | 'peak'>) => [
      peakOf(workload, replica, resource),
      ...(replica.requests ? [requestUnits({ requests: replica.requests }, resource)] : []),
    ]),
  ];
}

function grainOf({ snapshot }: PlanRequest, resource: string): bigint {
  const rooms = snapshot.nodes.map((node) => roomOf(node, resource) ?? 0n);
  return [...rooms, ...snapshot.workloads.flatMap((workload) => amountsOf(workload, resource))].reduce(gcd);
}

/** Lifting ignores observed peaks. Relaxing by an amount adds that much to every node. */
export const peakUsage: LiftRule = {
  rule: 'peak-usage',
  subjects: ({ snapshot }) =>
    peakedResources(snapshot.workloads).filter((resource) =>
      snapshot.nodes.some((node) => roomOf(node, resource) !== undefined),
    ),
  lift: (question, subjects) =>
    withWorkloads(question, (workload) => ({
      ...without(workload, subjects),
      ...(Array.isArray(workload.replicas) && {
        replicas: workload.replicas.map((replica) => without(replica, subjects)),
      }),
    })),
  words: (_, resource) => `insufficient ${resource} for the observed peak usage of the replicas`,
  degrees: {
    most(question, resource) {
      let total = 0n;
      for (const workload of question.snapshot.workloads) {
        const highest = largest(amountsOf(workload, resource));
        total += highest * BigInt(countReplicas(workload));
      }
      return Number(total / grainOf(question, resource));
    },
    at: (question, resource, degree) => grainOf(question, resource) * BigInt(degree),
    liftBy: (question, resource, amount) =>
      withNodes(question, (node) => {
        const room = roomOf(node, resource);
        if (room === undefined) return node;
        return {
          ...node,
          allocatable: { ...node.allocatable, [resource]: formatUnits(resource, room + amount) },
        };
      }),
    amount: (resource, amount) => ({ value: formatUnits(resource, amount), unit: resource }),
    needed(question, resource, plan) {
      const peak = peakUse(plan, peakName(resource));
      const over = question.snapshot.nodes.flatMap((node) => {
        const room = roomOf(node, resource);
        const use = peak.get(node.name) ?? 0n;
        return room !== undefined && use > room ? [{ name: node.name, amount: use - room }] : [];
      });
      return {
        // Headroom may be a percentage, and then grows with the capacity.
        amount: question.options.headroom?.[resource] ? undefined : largest(over.map(({ amount }) => amount)),
        nodes: over.map(({ name }) => name).sort(byName),
      };
    },
  },
};

function largest(amounts: readonly bigint[]): bigint {
  let most = 0n;
  for (const amount of amounts) if (amount > most) most = amount;
  return most;
}
