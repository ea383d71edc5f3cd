/**
 * Under topology hints, Kubernetes divides a Service's replicas among the zones by their CPU. Removing a zone's nodes
 * can therefore leave its callers with fewer replicas, although no pod changes its zone.
 */

import { MOST_LOAD } from '../model/network/routing.ts';
import { hintedEndpoints } from '../model/network/topology-hints.ts';
import type { HintedRouting, LocalRouting } from '../model/problem/routing-form.ts';
import type { Problem, Schedule } from '../model/problem.ts';
import { endStateOf } from './end-state.ts';
import { trivialBounds } from './levels.ts';
import { isPreferred } from './objective.ts';
import { applyRows, initialProgress } from './progress.ts';
import { fitsNodes } from './room/fit-nodes.ts';
import { busiestShare, type Counts } from './routing.ts';
import { EMPTY_SCHEDULE, rowsOf, toSchedule } from './schedule.ts';
import { placesAfter } from './side-rules/place-counts.ts';
import { startAfter } from './side-rules/start.ts';
import { isFeasible } from './state/feasibility.ts';
import type { Outcome } from './strategy.ts';

type HintedProblem = Problem & { readonly routing: LocalRouting & { readonly hints: HintedRouting } };

const TOLERANCE = 1e-9;

function isHinted(problem: Problem): problem is HintedProblem {
  return problem.routing?.hints !== undefined;
}

/**
 * Gives up emptied nodes until the hints overload no replica. The bound stays that of the whole plan, so the gap
 * shows what this costs. Moves that the request dictates all stay.
 */
export function withinHints<Found extends Outcome>(problem: Problem, found: Found): Found {
  if (!isHinted(problem) || problem.surcharge > 0 || problem.target || found.missing || found.breaksRules)
    return found;
  const today = cpuByZone(problem, (node) => problem.routing.hints.exists[node] === 1);
  const allowed = loadsAfter(problem, EMPTY_SCHEDULE, today, today).map((load) => Math.max(load, MOST_LOAD));
  let { schedule } = found;
  while (schedule.length > 0) {
    const stays = stayingAfter(problem, schedule);
    const cpu = cpuByZone(problem, stays);
    if (loadsAfter(problem, schedule, cpu, today).every((load, i) => load <= allowed[i] + TOLERANCE)) break;
    schedule = withOneMoreNode(problem, schedule, stays, (zone) => cpu[zone] / today[zone] || 0);
  }
  if (schedule === found.schedule) return found;
  return {
    ...found,
    schedule: isPreferred(problem, schedule, EMPTY_SCHEDULE) ? schedule : EMPTY_SCHEDULE,
    bounds: trivialBounds(problem).with(0, found.bounds[0]),
    proved: false,
    stoppedBy: ['proof', 'gap'].includes(found.stoppedBy) ? 'strategy-end' : found.stoppedBy,
  };
}

function stayingAfter(problem: Problem, schedule: Schedule): (node: number) => boolean {
  const progress = initialProgress(problem);
  applyRows(problem, progress, rowsOf(schedule));
  const { spare, held } = endStateOf(problem, schedule);
  const empty = new Set([...spare, ...held]);
  return (node) => progress.hosted[node] > 0 || problem.kept[node] === 1 || empty.has(node);
}

function cpuByZone({ routing }: HintedProblem, counts: (node: number) => boolean): number[] {
  const cpu: number[] = [];
  for (const [node, zone] of routing.zoneOfNode.entries())
    cpu[zone] = (cpu[zone] ?? 0) + (counts(node) ? routing.hints.cpu[node] : 0);
  return cpu;
}

/** The loads of the busiest replicas, as multiples of an even share. Unknown callers count as served evenly today. */
function loadsAfter(problem: HintedProblem, schedule: Schedule, cpu: number[], today: number[]): number[] {
  const { zoneOfNode, loads, hints } = problem.routing;
  const end = startAfter(problem, rowsOf(schedule));
  const placed = (workload: number): Counts => placesAfter(problem, end, workload, zoneOfNode);
  return hints.workloads.flatMap((workload) => {
    const own = placed(workload);
    const served = hintedEndpoints(own, cpu);
    const limits = loads.filter(({ callee }) => callee === workload);
    if (limits.length > 0)
      return limits.map((limit) =>
        served
          ? problem.replicas[workload] * busiestShare(limit, (w) => (w === workload ? served : placed(w)))
          : 1,
      );
    const before = hintedEndpoints(own, today) ?? own;
    return Math.max(1, ...Array.from(served ?? [], ([zone, count]) => (before.get(zone) ?? 0) / count));
  });
}

/** Cancels the moves off one emptied node: if the rules allow, the cheapest in the zone that shrinks most. */
function withOneMoreNode(
  problem: HintedProblem,
  schedule: Schedule,
  stays: (node: number) => boolean,
  shareLeft: (zone: number) => number,
): Schedule {
  const { groupNode, price, routing } = problem;
  const rows = [...rowsOf(schedule)];
  const left = (node: number): number => shareLeft(routing.zoneOfNode[node]);
  const emptied = [...new Set(rows.map(([group]) => groupNode[group]))]
    .filter((node) => !stays(node))
    .sort((a, b) => left(a) - left(b) || price[a] - price[b] || a - b);
  const part = emptied
    .values()
    .map((node) => toSchedule(rows.filter(([group]) => groupNode[group] !== node)))
    .find(
      (each) =>
        isFeasible(problem, each) && fitsNodes(problem, each) && endStateOf(problem, each).keepsReserve,
    );
  return part ?? EMPTY_SCHEDULE;
}
