/**
 * The request in which the waiting pods that fit today already run. Its search moves them together with the workloads
 * that they must stay near, which a search without them cannot foresee.
 */
import { canonicalForRequest, questionDigestOf } from '../../model/canonical.ts';
import { type ResolvedOptions, resolveOptions } from '../../model/options.ts';
import { withPlacedPods } from '../../model/plan/with-places.ts';
import type { Problem, RestrictedRequest, Schedule } from '../../model/problem.ts';
import type { Snapshot } from '../../model/snapshot.ts';
import { once } from '../../model/values/memoized.ts';
import { EMPTY_SCHEDULE, rowsOf, toSchedule } from '../core/schedule.ts';
import { endStateOf } from '../objective/end-state.ts';
import { requestProblem } from './request-problem.ts';

/** @param snapshot in canonical form */
export function startedRequest(
  problem: Problem,
  snapshot: Snapshot,
  { from: _, keepRoom: __, ...options }: ResolvedOptions,
  solverVersion: string,
): RestrictedRequest {
  const places = once(() =>
    endStateOf(problem, EMPTY_SCHEDULE).places.map(({ pod, node }) => ({
      workload: pod.name,
      node: problem.nodeNames[node],
    })),
  );
  const started = once(() => {
    const { snapshot: running } = withPlacedPods(snapshot, { room: { places: places() } });
    const canonical = canonicalForRequest(running, options);
    const maxMoves = options.maxMoves + places().length;
    return { canonical, resolved: resolveOptions(canonical, { ...options, maxMoves }) };
  });
  const restricted = once(() => ({
    ...requestProblem(started().canonical, started().resolved),
    restarts: undefined,
  }));
  return {
    closed: undefined,
    staying: [],
    digest: once(() =>
      questionDigestOf(JSON.stringify(started().canonical), started().resolved, solverVersion),
    ),
    problem: restricted,
    withoutWaiting: (schedule) => withoutWaiting(problem, restricted(), schedule, places()),
  };
}

/** The moves of running replicas. Of the equal replicas that leave a node, the waiting ones count as the first. */
function withoutWaiting(
  problem: Problem,
  started: Problem,
  schedule: Schedule,
  places: readonly { workload: string; node: string }[],
): Schedule | undefined {
  const keyOf = ({ workloadNames, groupWorkload, nodeNames, groupNode }: Problem, group: number): string =>
    `${workloadNames[groupWorkload[group]]} ${nodeNames[groupNode[group]]}`;
  const waiting = Map.groupBy(places, ({ workload, node }) => `${workload} ${node}`);
  const movable = [...problem.groupNode.keys()].filter((group) => problem.groupMovable[group]);
  const running = Map.groupBy(
    movable.flatMap((group) => new Array<number>(problem.groupCount[group]).fill(group)),
    (group) => keyOf(problem, group),
  );
  const nodes = new Map(problem.nodeNames.map((name, node) => [name, node]));
  const moves: { group: number; target: number; slot: number }[] = [];
  for (const [from, to, slot, count] of rowsOf(schedule))
    for (let i = 0; i < count; i++) {
      if (waiting.get(keyOf(started, from))?.pop()) continue;
      const [group, target] = [running.get(keyOf(started, from))?.pop(), nodes.get(started.nodeNames[to])];
      if (group === undefined || target === undefined) return undefined;
      moves.push({ group, target, slot });
    }
  // A slot that moved only waiting pods is left out.
  const slots = [...new Set(moves.map(({ slot }) => slot))].sort((a, b) => a - b);
  const first = Math.min(...Array.from(rowsOf(schedule), ([, , slot]) => slot));
  const equal = Map.groupBy(moves, ({ group, target, slot }) => `${group} ${target} ${slot}`);
  return toSchedule(
    Array.from(
      equal.values(),
      ({ 0: { group, target, slot }, length }) =>
        [group, target, first + slots.indexOf(slot), length] as const,
    ),
  );
}
