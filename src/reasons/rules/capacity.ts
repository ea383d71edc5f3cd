import { gcd } from '../../model/decimal.ts';
import { locationOf } from '../../model/network/latency-table.ts';
import { peakName } from '../../model/problem/observed-peaks.ts';
import { formatUnits, resourceUnits } from '../../model/quantity.ts';
import type { PlanRequest } from '../../model/read-question.ts';
import { byName, countReplicas } from '../../model/replicas/placement.ts';
import type { Node, Workload } from '../../model/snapshot.ts';
import { type LiftRule, withNodes } from '../lift-rule.ts';
import { peakUse } from '../peak-use.ts';

/**
 * Lifting `node-capacity` for a resource in a location gives each node there enough for all replicas. Lifting
 * `transient-capacity` for a resource lets originals free it at once.
 */

const PODS = 'pods';

/** An upper bound on the total requests of each requested resource, before and after any moves. */
function requested({ snapshot }: PlanRequest): Map<string, bigint> {
  const totals = new Map<string, bigint>();
  for (const workload of snapshot.workloads) {
    const count = BigInt(countReplicas(workload));
    const add = (requests: ReadonlyMap<string, bigint>, times: bigint) => {
      for (const [resource, units] of requests) {
        const total = (totals.get(resource) ?? 0n) + units * times;
        if (total > 0n) totals.set(resource, total);
      }
    };
    add(requestsOf(workload), count);
    for (const requests of ownRequests(workload)) add(requestsOf({ requests }), 1n);
  }
  return totals;
}

/** The requests of replicas that differ from their workload's. */
function ownRequests({ replicas }: Workload): Workload['requests'][] {
  if (!Array.isArray(replicas)) return [];
  return replicas.flatMap(({ requests }) => (requests === undefined ? [] : [requests]));
}

function requestsOf({ requests }: Pick<Workload, 'requests'>): Map<string, bigint> {
  const given = Object.entries(requests).map(([resource, amount]): [string, bigint] => [
    resource,
    resourceUnits(resource, amount),
  ]);
  return new Map([[PODS, 1n], ...given]);
}

/** A node's allocatable amount. Undefined for `pods` on a node without a pod limit. */
function roomOf({ allocatable }: Node, resource: string): bigint | undefined {
  const amount = allocatable[resource];
  if (amount === undefined) return resource === PODS ? undefined : 0n;
  return resourceUnits(resource, amount);
}

const subjectOf = (node: Node, resource: string) => `${locationOf(node)} ${resource}`;
const resourceIn = (subject: string) => subject.slice(subject.lastIndexOf(' ') + 1);
const locationIn = (subject: string) => subject.slice(0, subject.lastIndexOf(' '));

/** Raises the capacity of every node in the location, up to the total requests. */
function addRoom(question: PlanRequest, subjects: ReadonlySet<string>, by?: bigint): PlanRequest {
  const totals = [...requested(question)];
  return withNodes(question, (node) => {
    const more = totals.flatMap(([resource, total]) => {
      const room = roomOf(node, resource);
      if (room === undefined || room >= total || !subjects.has(subjectOf(node, resource))) return [];
      const raised = by === undefined || room + by > total ? total : room + by;
      return [[resource, formatUnits(resource, raised)] as const];
    });
    return { ...node, allocatable: { ...node.allocatable, ...Object.fromEntries(more) } };
  });
}

/** The greatest common divisor of requests and capacities. Only its multiples are candidate amounts. */
function grainOf(question: PlanRequest, resource: string): bigint {
  let grain = 0n;
  for (const workload of question.snapshot.workloads) {
    for (const requests of [workload.requests, ...ownRequests(workload)])
      grain = gcd(grain, requestsOf({ requests }).get(resource) ?? 0n);
  }
  for (const node of question.snapshot.nodes) grain = gcd(grain, roomOf(node, resource) ?? 0n);
  return grain;
}

export const nodeCapacity: LiftRule = {
  rule: 'node-capacity',
  subjects(question) {
    const totals = [...requested(question)];
    const short = question.snapshot.nodes.flatMap((node) =>
      totals
        .filter(([resource, total]) => (roomOf(node, resource) ?? total) < total)
        .map(([resource]) => subjectOf(node, resource)),
    );
    return [...new Set(short)].sort(byName);
  },
  lift: (question, subjects) => addRoom(question, subjects),
  words: (_, subject) => `insufficient ${resourceIn(subject)} in ${locationIn(subject)}`,
  degrees: {
    most(question, subject) {
      const resource = resourceIn(subject);
      return Number((requested(question).get(resource) ?? 0n) / grainOf(question, resource));
    },
    at: (question, subject, degree) => grainOf(question, resourceIn(subject)) * BigInt(degree),
    liftBy: (question, subject, amount) => addRoom(question, new Set([subject]), amount),
    amount: (subject, amount) => ({
      value: formatUnits(resourceIn(subject), amount),
      unit: resourceIn(subject),
    }),
    needed(question, subject, plan) {
      const resource = resourceIn(subject);
      // The capacity must cover both requests and observed peaks.
      const peaks = [resource, peakName(resource)].map((name) => peakUse(plan, name));
      const over = question.snapshot.nodes.flatMap((node) => {
        const room = roomOf(node, resource);
        if (subjectOf(node, resource) !== subject || room === undefined) return [];
        const use = largest(peaks.map((peak) => peak.get(node.name) ?? 0n));
        return use > room ? [{ name: node.name, amount: use - room }] : [];
      });
      return {
        // Headroom may be a percentage, and then grows with the capacity.
        amount: question.options.headroom?.[resource] ? undefined : largest(over.map(({ amount }) => amount)),
        nodes: over.map(({ name }) => name).sort(byName),
      };
    },
  },
};

export const transientCapacity: LiftRule = {
  rule: 'transient-capacity',
  subjects(question) {
    const rules = question.snapshot.resources ?? {};
    return [...requested(question).keys()]
      .filter((resource) => rules[resource]?.transient !== false)
      .filter((resource) => question.snapshot.nodes.some((node) => roomOf(node, resource) !== undefined))
      .sort(byName);
  },
  lift({ snapshot, options }, subjects) {
    const lifted = [...subjects].map((resource) => [resource, { transient: false }] as const);
    const resources = { ...snapshot.resources, ...Object.fromEntries(lifted) };
    return { snapshot: { ...snapshot, resources }, options };
  },
  words: (_, resource) =>
    `insufficient ${resource} to run old replicas and their replacements at the same time`,
};

function largest(amounts: readonly bigint[]): bigint {
  let most = 0n;
  for (const amount of amounts) if (amount > most) most = amount;
  return most;
}
