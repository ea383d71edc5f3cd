/** Finds the workloads that cannot go to a cheaper location, and whose latency limits keep others from it too. */

import { hasDistantLocations } from '../model/network/distant-locations.ts';
import { locationOf } from '../model/network/latency-table.ts';
import { inForceWithCalls } from '../model/options/in-force.ts';
import type { ResolvedOptions } from '../model/options.ts';
import { volumesOf, volumeTerms } from '../model/problem/volumes.ts';
import { mayArrive, type Problem } from '../model/problem.ts';
import { resourceUnits } from '../model/quantity.ts';
import { replicasOf } from '../model/replicas/replicas.ts';
import { isStandIn } from '../model/snapshot/externals.ts';
import { forbiddenRestarts } from '../model/snapshot/restarts.ts';
import { type Node, type Snapshot, type Workload, workloadKey } from '../model/snapshot.ts';
import { toProblem } from '../model/to-problem.ts';
import { memoized } from '../model/values/memoized.ts';
import { reachOf } from '../solver/selection/reachable.ts';
import { Ties } from '../solver/state/ties.ts';

/** A location counts as cheaper if a core costs at most this share there. */
const CHEAPER = 0.95;

export interface Anchor {
  readonly workload: string;
  readonly cause: 'volume' | 'pin' | 'excluded' | 'recreate' | 'budget' | 'node-rules';
  /** The workloads that could otherwise go to `location`. */
  readonly tied: string[];
  readonly location: string;
}

/** Those that tie the most workloads come first. */
export function anchorsOf(snapshot: Snapshot, { reserve: _, ...given }: ResolvedOptions): Anchor[] {
  if (!hasDistantLocations(snapshot)) return [];
  const samples = given.openable && { openable: given.openable.map((pool) => ({ ...pool, count: 1 })) };
  // Under `end`, budgets hold nobody back. A report has its own offer for those.
  const options = { ...given, ...samples, latencyIn: 'end' as const };
  const problem = toProblem(snapshot, options);
  const found = reachOf(problem);
  if (!found) return [];
  const called = inForceWithCalls(snapshot, options);
  const named = new Map(called.nodes.map((node) => [node.name, node]));
  const nodes = problem.nodeNames.map((name) => named.get(name) as Node);
  const wanted = deniedNodes(problem, nodes, found.reach);
  const ties = new Ties(problem);
  const workloads = new Map(called.workloads.map((workload) => [workloadKey(workload), workload]));
  const anchors = new Map<number, Anchor>();
  for (const [group, w] of problem.groupWorkload.entries()) {
    const staysFarFrom = (target: number, limit: number): boolean =>
      ties
        .around(target)
        .every((g) => ties.distance(g, target) > limit || !((found.admitted[group] >> g) & 1));
    const tie = ties
      .of(w)
      .find(
        ({ partner, limit }) =>
          wanted.has(partner) && staysFarFrom(problem.location[wanted.get(partner) as number], limit),
      );
    // Nothing that a user could change would let an external move.
    if (!tie || anchors.has(w) || isStandIn(nodes[problem.groupNode[group]])) continue;
    const workload = problem.workloadNames[w];
    anchors.set(w, {
      workload,
      cause:
        causeOf(snapshot, options, workloads.get(workload) as Workload) ??
        (problem.groupMovable[group] ? 'node-rules' : 'budget'),
      tied: [...ties.componentOf(w)].flatMap((other) =>
        other !== w && wanted.has(other) ? problem.workloadNames[other] : [],
      ),
      location: locationOf(nodes[wanted.get(tie.partner) as number]),
    });
  }
  return [...anchors.values()].sort((a, b) => b.tied.length - a.tied.length);
}

/** By workload: the node with the cheapest cores that it could use, if latency limits leave it only clearly more expensive ones. */
function deniedNodes(problem: Problem, nodes: readonly Node[], reach: Int32Array): Map<number, number> {
  const perCore = nodes.map(
    ({ pricePerHour, allocatable }) =>
      Number(pricePerHour) / Number(resourceUnits('cpu', allocatable['cpu'] ?? 0)),
  );
  const cheapest = [...nodes.keys()]
    .filter((node) => Number.isFinite(perCore[node]))
    .sort((a, b) => perCore[a] - perCore[b]);
  const usable = memoized((kind: number) => {
    const group = problem.arrivalClass.indexOf(kind);
    return cheapest.filter((node) => mayArrive(problem, group, node));
  });
  const denied = new Map<number, number>();
  for (const [group, workload] of problem.groupWorkload.entries()) {
    const open = problem.groupMovable[group] ? usable(problem.arrivalClass[group]) : [];
    const reached =
      open.find((node) => (reach[group] >> problem.location[node]) & 1) ?? problem.groupNode[group];
    if (open.length > 0 && perCore[open[0]] < CHEAPER * perCore[reached]) denied.set(workload, open[0]);
  }
  return denied;
}

/** A volume comes first, because no permission moves it. */
function causeOf(
  snapshot: Snapshot,
  options: ResolvedOptions,
  workload: Workload,
): Anchor['cause'] | undefined {
  const replicas = replicasOf(workload);
  if (replicas.some(({ variant }) => volumeTerms(volumesOf(workload, variant)).length > 0)) return 'volume';
  if (replicas.some(({ movable }) => !movable)) return 'pin';
  if (forbiddenRestarts(snapshot, options)(workload)) return 'recreate';
  const { workloads, nodes } = options.exclude;
  return workloads.includes(workloadKey(workload)) || replicas.some(({ node }) => nodes.includes(node))
    ? 'excluded'
    : undefined;
}
