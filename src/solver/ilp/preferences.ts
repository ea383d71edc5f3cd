/** The cost of missed scheduling preferences in the final placement, as a term of the integer program's objective. */

import type { PodPreference } from '../../model/problem/objective-terms.ts';
import { DomainCounts } from './domain-counts.ts';
import type { Draft } from './draft.ts';
import { addTaken } from './moves.ts';
import { Sum } from './sum.ts';

/** @returns the cost of all missed node and pod preferences, in money units */
export function preferences(draft: Draft): Sum {
  const { preferences: given } = draft.problem;
  if (!given) return new Sum();
  const total = costOfPlaces(draft, given.places);
  for (const preference of given.pods) total.addSum(podPreference(draft, preference), 1);
  return total;
}

/**
 * The cost of each replica's final node. A group's cheapest node is a constant, and any other costs the difference,
 * including the node where it starts. So no coefficient is negative, as `Program.minimise` requires.
 * @param costs [arrival class * nodes + node]
 */
export function costOfPlaces(draft: Draft, costs: Float64Array): Sum {
  const { problem, moves } = draft;
  const { nodes, groups, groupNode, groupCount, arrivalClass } = problem;
  const total = new Sum();
  for (let group = 0; group < groups; group++) {
    const routes = moves.leaving[group];
    const costAt = (node: number) => costs[arrivalClass[group] * nodes + node];
    const staying = costAt(groupNode[group]);
    const least = routes.reduce((low, { target }) => Math.min(low, costAt(target)), staying);
    total.addConstant(least * groupCount[group]);
    for (const route of routes) addTaken(total, [route], 1, moves.slots, costAt(route.target) - least);
    if (staying === least) continue;
    total.addSum(countStaying(draft, group), staying - least);
  }
  return total;
}

/** The replicas of a group that do not move. This takes a column, because count − moves has negative coefficients. */
export function countStaying({ problem, program, moves }: Draft, group: number): Sum {
  const count = problem.groupCount[group];
  const routes = moves.leaving[group];
  if (routes.length === 0) return new Sum().addConstant(count);
  const left = program.column(count);
  program.atLeast(left, addTaken(new Sum().addConstant(count), routes, 1, moves.slots, -1));
  return new Sum().add(left, 1);
}

/** The cost of one preference between pods (`PodPreference`), in money units. Columns count the misses per domain. */
export function podPreference(draft: Draft, preference: PodPreference): Sum {
  const misses =
    preference.form === 'spread' ? spreadMisses(draft, preference) : affinityMisses(draft, preference);
  return new Sum().addSum(misses, preference.price);
}

/**
 * The forms `near` and `apart`. Per domain, a binary column is 1 if it has no partner (`near`) or has one (`apart`).
 * All replicas of the workload in such a domain miss the preference.
 */
function affinityMisses(draft: Draft, preference: PodPreference): Sum {
  const { problem, program, moves } = draft;
  const { form, workload, counted, domains, domainOf } = preference;
  const own = new DomainCounts(draft, { domains, domainOf, counted: [workload], subjects: [] });
  const copies = new DomainCounts(draft, { domains, domainOf, counted, subjects: [] });
  const self = counted.includes(workload) ? 1 : 0;
  const all = problem.replicas[workload];
  const misses = new Sum();
  for (let domain = 0; domain < domains; domain++) {
    const ownCount = own.after(domain, moves.slots);
    const most = Math.min(all, program.most(ownCount));
    if (most === 0) continue;
    const others = copies.after(domain, moves.slots).addConstant(-self);
    const isMissed = program.column(1);
    if (form === 'apart') program.indicate(others, copies.total, isMissed);
    else program.indicate(new Sum().addConstant(1).addSum(others, -1), 1 + self, isMissed);
    const missed = program.column(most);
    program.atLeast(missed, ownCount.addConstant(-most).add(isMissed, most));
    misses.add(missed, 1);
  }
  return misses;
}

/**
 * The form `spread`: the replicas above the emptiest domain's count plus maxSkew. That count is written as an even
 * share less a column for the shortfall.
 */
function spreadMisses(draft: Draft, preference: PodPreference): Sum {
  const { program, moves } = draft;
  const { counted, domains, domainOf, maxSkew } = preference;
  const copies = new DomainCounts(draft, { domains, domainOf, counted, subjects: [] });
  const misses = new Sum();
  if (domains < 2 || copies.total <= maxSkew) return misses;
  const share = Math.floor(copies.total / domains);
  const shortfall = program.column(share);
  const counts = Array.from({ length: domains }, (_, domain) => copies.after(domain, moves.slots));
  for (const count of counts) program.atLeast(shortfall, new Sum().addConstant(share).addSum(count, -1));
  for (const count of counts) {
    const excess = program.column(copies.total);
    program.atLeast(excess, count.add(shortfall, 1).addConstant(-share - maxSkew));
    misses.add(excess, 1);
  }
  return misses;
}
