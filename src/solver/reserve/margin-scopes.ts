/** The pods that share rows of the margin for an outage, and the nodes that can take them. */
import { memoized } from '../../model/values/memoized.ts';
import { sum } from '../core/sum.ts';
import type { ReservedProblem } from './scenarios.ts';
import { isWithin, scopesBy } from './scopes.ts';

/** The resources that nearly every pod requests. */
export const COMMON: readonly string[] = ['cpu', 'memory', 'pods'];

export interface ScopedPods {
  readonly workload: number;
  readonly node: number;
  readonly count: number;
  /** 1 for the nodes that the pods may use. */
  readonly row: Uint8Array;
  /** Whether the pods may use most nodes of the scope. Only then does their size ask for gaps on all of these nodes. */
  readonly roam: boolean;
}

export interface MarginScope {
  /** 1 for its nodes, also for drained ones. */
  readonly allowed: Uint8Array;
  /** Those that a controller would replace. */
  readonly pods: readonly ScopedPods[];
}

/** A pod that requests a GPU may use only the nodes that have one, whatever it tolerates. */
export function marginScopesOf(problem: ReservedProblem): MarginScope[] {
  const { reserve, groupWorkload, groupNode, groupCount } = problem;
  const usable = usableNodes(problem);
  const rows = reserve.allowed.map((row, group) => usable(row, groupWorkload[group]));
  const pods = [
    ...rows.map((row, group) => ({
      row,
      workload: groupWorkload[group],
      node: groupNode[group],
      count: groupCount[group],
    })),
    ...(reserve.guests ?? []).map(({ workload, node }) => ({
      row: usable(reserve.allowedTemplate[workload], workload),
      workload,
      node,
      count: 1,
    })),
  ].filter(({ workload }) => reserve.rescheduled[workload] === 1);
  const byRow = [...Map.groupBy(pods, ({ row }) => row)];
  // Nodes on offer do not count, so that the size of an offer changes no margin.
  const today = new Set(reserve.outages.flatMap((outage) => outage.today));
  const widthOf = memoized((row: Uint8Array) => sum([...today].map((node) => row[node])));
  return scopesBy(rows).map(({ allowed }) => ({
    allowed,
    pods: byRow.flatMap(([row, members]) => {
      if (!isWithin(row, allowed)) return [];
      const roam = row === allowed || 2 * widthOf(row) > widthOf(allowed);
      return members.map((member) => ({ ...member, roam }));
    }),
  }));
}

/** 1 for the nodes of a scope that any of these pods may use. */
export function nodesOf(pods: readonly ScopedPods[], allowed: Uint8Array): Uint8Array {
  const rows = [...new Set(pods.map(({ row }) => row))];
  return rows.includes(allowed) ? allowed : allowed.map((_, node) => Number(rows.some((row) => row[node])));
}

/** Equal rows are one object. */
function usableNodes(problem: ReservedProblem): (row: Uint8Array, workload: number) => Uint8Array {
  const { reserve, resources, demand, resourceNames, requested } = problem;
  const extended = resourceNames.slice(0, requested).flatMap((name, k) => (COMMON.includes(name) ? [] : k));
  const byNodes = new Map<string, Uint8Array>();
  const narrowed = memoized((_row: Uint8Array) => new Map<string, Uint8Array>());
  return (row, workload) => {
    const needed = extended.filter((k) => demand[workload * resources + k] > 0);
    return narrowed(row).getOrInsertComputed(needed.join(), () => {
      const nodes = (reserve.allowedToday.get(row) ?? row).map((is, node) =>
        needed.every((k) => reserve.capacity[node * resources + k] > 0) ? is : 0,
      );
      return byNodes.getOrInsert(nodes.join(''), nodes);
    });
  };
}
