/** The neighbourhoods of `rebalance` for a missed latency limit. It is met only once all replicas are near, so they move several. */
import type { Problem } from '../../model/problem.ts';
import { better } from '../levels.ts';
import type { Limit } from './locality.ts';
import type { Mending } from './mending.ts';

/** The locations that are tried as a meeting point, the full nodes per replica, and the rings of partners that come along. */
const MOST = { anchors: 12, fullNodes: 3, rings: 3 };

/** Moves a replica to the first of these nodes that works. */
type Send = (group: number, targets: readonly number[]) => boolean;

/** Makes the best change that meets the limit. Those that disturb other workloads are the last resort. */
export function meetLimit(mending: Mending, limit: Limit): void {
  const { draft, faults } = mending;
  const { problem } = draft;
  if (!limit.isMissed(faults.placed)) return;
  const all = [...new Set(limit.workloads)];
  const anchors = [
    ...new Set([
      ...all.flatMap((w) => [...faults.placed[w].keys()].sort((g, h) => g - h)),
      ...problem.location,
    ]),
  ].slice(0, MOST.anchors);
  const direct: Send = (group, targets) => targets.some((node) => mending.send(group, node));
  const withRoom: Send = (group, targets) =>
    targets.some((node, i) =>
      i < MOST.fullNodes ? mending.sendWithRoom(group, node) : mending.send(group, node),
    );
  const oneByOne = (send: Send): (() => boolean)[] => [
    () => serveCallers(mending, limit, send),
    ...anchors.flatMap((anchor) =>
      [...all.map((w) => [w]), all].map((movers) => () => gather(mending, movers, anchor, send, limit)),
    ),
  ];
  const together = ringsAround(problem, all).map((movers) =>
    anchors.map((anchor) => () => gatherAtOnce(mending, movers, anchor)),
  );
  for (const changes of [oneByOne(direct), oneByOne(withRoom), ...together]) {
    const meeting = changes.flatMap((change) => {
      const mark = draft.mark();
      const found = change() && !limit.isMissed(faults.placed) ? { change, score: draft.score() } : [];
      draft.rollBack(mark);
      return found;
    });
    meeting.sort(
      (a, b) => Number(better(problem, b.score, a.score)) - Number(better(problem, a.score, b.score)),
    );
    if (meeting.some(({ change }) => mending.attempt(change))) return;
  }
}

function distance({ delay, location }: Problem, anchor: number, node: number): number {
  const longer = Math.max(delay(anchor, location[node]), delay(location[node], anchor));
  return longer < 0 ? Number.MAX_SAFE_INTEGER : longer;
}

/** The nodes that would bring a replica nearer to a location, the nearest and emptiest first. */
function nearer({ draft }: Mending, group: number, anchor: number): number[] {
  const { problem, hosted } = draft;
  const away = Array.from(hosted, (_, node) => distance(problem, anchor, node));
  draft.evaluations += problem.nodes / 4;
  return [...away.keys()]
    .filter((node) => away[node] < away[problem.groupNode[group]] && draft.isOpen(group, node))
    .sort((a, b) => away[a] - away[b] || hosted[a] - hosted[b]);
}

/** Moves replicas toward a location, the farthest first, until the limit is met. @returns whether any moved */
function gather(
  mending: Mending,
  movers: readonly number[],
  anchor: number,
  send: Send,
  limit?: Limit,
): boolean {
  const { draft, faults } = mending;
  const { problem, moves } = draft;
  const away = (group: number): number => distance(problem, anchor, problem.groupNode[group]);
  for (const group of movers
    .flatMap((workload) => mending.movable(workload))
    .sort((a, b) => away(b) - away(a)))
    while (draft.left[group] > 0 && (limit?.isMissed(faults.placed) ?? true))
      if (!send(group, nearer(mending, group, anchor))) break;
  return draft.moves > moves;
}

/** Partners whose limits are met may be able to move only in the same slot. */
function gatherAtOnce(mending: Mending, movers: readonly number[], anchor: number): boolean {
  const { draft } = mending;
  const slot = Math.min(draft.last + 1, draft.slots);
  const moves: [group: number, target: number][] = [];
  const send: Send = (group, targets) => {
    const fitting = targets.filter((node) => draft.fits(draft.problem.groupWorkload[group], node, slot));
    const target = fitting.find((node) => draft.keepsSides(group, node, slot)) ?? fitting.at(0);
    if (target === undefined) return false;
    draft.move(group, target, slot, 1);
    moves.push([group, target]);
    return true;
  };
  return gather(mending, movers, anchor, send) && draft.holdsAround(moves, slot);
}

/** Where callers use their nearest callee, each location of late callers needs just one. */
function serveCallers(
  mending: Mending,
  { workloads: [caller, callee], isMissed }: Limit,
  send: Send,
): boolean {
  const { placed } = mending.faults;
  return [...placed[caller].keys()]
    .sort((g, h) => g - h)
    .every((location) => {
      const isServed = (): boolean => !isMissed(placed.with(caller, new Map([[location, 1]])));
      return (
        isServed() ||
        (mending.movable(callee).some((group) => send(group, nearer(mending, group, location))) && isServed())
      );
    });
}

/** The workloads, then also those that share a latency limit with them, and so on. */
function ringsAround({ callFrom, callTo, paths, routing }: Problem, workloads: number[]): number[][] {
  const ties = [
    ...Array.from(callFrom, (from, call) => [from, callTo[call]]),
    ...(routing?.limits ?? []).map(({ from, to }) => [from, to]),
    ...paths.map((path) => path.workloads),
  ];
  const rings = [workloads];
  while (rings.length <= MOST.rings) {
    const inner = new Set(rings.at(-1));
    const outer = inner.union(new Set(ties.filter((tie) => tie.some((w) => inner.has(w))).flat()));
    if (outer.size === inner.size) break;
    rings.push([...outer]);
  }
  return rings;
}
