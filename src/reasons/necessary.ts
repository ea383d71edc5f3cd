import { resolveExclusion } from '../model/options/taking-part.ts';
import type { PlanRequest } from '../model/read-question.ts';
import { byName, countsOf, movableCountsOf } from '../model/replicas/placement.ts';
import { workloadKey } from '../model/snapshot.ts';
import type { Demand } from './demand.ts';
import type { Obstacle } from './lift-rule.ts';
import { keptUp } from './rules/choices.ts';

/** Replicas of one workload on one node. */
interface Hosted {
  readonly workload: string;
  readonly node: string;
  readonly count: number;
  /** How many of them are movable. */
  readonly free: number;
}

/** An index of the placement, shared by all demands. */
export interface Hosts {
  readonly onNode: ReadonlyMap<string, readonly Hosted[]>;
  readonly ofWorkload: ReadonlyMap<string, readonly Hosted[]>;
  /** Nodes that are not Ready. */
  readonly silent: ReadonlySet<string>;
  /** Nodes and workloads that the options exclude. */
  readonly excluded: ReadonlySet<string>;
  /** Workloads that could only move with downtime, which is not allowed. */
  readonly keptUp: ReadonlySet<string>;
}

export function hostsOf(question: PlanRequest): Hosts {
  const { snapshot, options } = question;
  const { nodes, workloads } = resolveExclusion(snapshot, options);
  const hosted = snapshot.workloads.flatMap((workload): Hosted[] => {
    const free = movableCountsOf(workload);
    return [...countsOf(workload)].map(([node, count]) => ({
      workload: workloadKey(workload),
      node,
      count,
      free: free.get(node) ?? 0,
    }));
  });
  const silent = snapshot.nodes.filter(({ ready }) => ready === false);
  return {
    onNode: Map.groupBy(hosted, ({ node }) => node),
    ofWorkload: Map.groupBy(hosted, ({ workload }) => workload),
    silent: new Set(silent.map(({ name }) => name)),
    excluded: new Set([...nodes, ...workloads]),
    keptUp: new Set(keptUp(question)),
  };
}

/**
 * The obstacles that are in every minimal set, found without a search: those that pin any replica on a demanded
 * node, or every replica of a demanded workload.
 */
export function necessaryObstacles({ options }: PlanRequest, hosts: Hosts, demand: Demand): Obstacle[] {
  if (demand.kind === 'empty') {
    const all = demand.nodes.flatMap((node) => hosts.onNode.get(node) ?? []);
    const replicas = all.reduce((sum, { count }) => sum + count, 0);
    const kept = all.flatMap((one) => pinsOf(hosts, one, one.free < one.count));
    return distinct([...kept, ...tooSmallLimits(options, replicas)]);
  }
  const all = hosts.ofWorkload.get(demand.workload) ?? [];
  const [first = [], ...others] = all.map((one) => pinsOf(hosts, one, one.free === 0));
  const everywhere = first.filter((one) => others.every((list) => list.some((other) => isSame(one, other))));
  return distinct([...everywhere, ...tooSmallLimits(options, 1)]);
}

/** The obstacles that each alone keep these replicas on their node. */
function pinsOf(
  { silent, excluded, keptUp: up }: Hosts,
  { workload, node }: Hosted,
  isPinned: boolean,
): Obstacle[] {
  const found: Obstacle[] = [];
  if (isPinned) found.push({ rule: 'movable', subject: `${workload} on ${node}` });
  if (up.has(workload)) found.push({ rule: 'surge', subject: workload });
  if (silent.has(node)) found.push({ rule: 'node-not-ready', subject: node });
  for (const subject of [node, workload].filter((name) => excluded.has(name)))
    found.push({ rule: 'excluded', subject });
  return found;
}

function tooSmallLimits({ maxMoves, maxSlots }: PlanRequest['options'], moves: number): Obstacle[] {
  const found: Obstacle[] = [];
  if (maxMoves !== undefined && maxMoves < moves) found.push({ rule: 'max-moves', subject: 'maxMoves' });
  if (maxSlots === 0 && moves > 0) found.push({ rule: 'slot-used', subject: 'maxSlots' });
  return found;
}

export function isSame(a: Obstacle, b: Obstacle): boolean {
  return a.rule === b.rule && a.subject === b.subject;
}

function distinct(obstacles: readonly Obstacle[]): Obstacle[] {
  const byKey = new Map(obstacles.map((one) => [`${one.rule} ${one.subject}`, one]));
  return [...byKey].sort((a, b) => byName(a[0], b[0])).map(([, one]) => one);
}
