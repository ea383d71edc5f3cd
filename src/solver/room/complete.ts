/** Completes a strategy's outcome with what strategies ignore: devices, and places for pending pods. */
import { openedName } from '../../model/options/openable.ts';
import type { ResolvedOptions } from '../../model/options.ts';
import type { Problem, Schedule } from '../../model/problem.ts';
import type { Snapshot } from '../../model/snapshot.ts';
import { toProblem } from '../../model/to-problem.ts';
import { isProved, levelsOf, trivialBounds } from '../levels.ts';
import { scoreOf, spareNodes } from '../objective.ts';
import { EMPTY_SCHEDULE } from '../schedule.ts';
import type { Outcome, Strategy } from '../strategy.ts';
import { RoomBounds } from './bounds.ts';
import { fitNodes, fitsNodes } from './fit-nodes.ts';
import { hasRoom, Layout, type RoomProblem } from './layout.ts';
import { gangsOf, makeRoom, placeGangs, type RoomProof } from './make-room.ts';

/** New nodes that `makeRoom` lists, unless there are more pools. */
const MOST_NEW_NODES = 3000;

/** With `makeRoom`, the whole search is in `withPlaces`, because its result is more than a schedule. */
export const noSearch: Strategy = {
  name: 'auto',
  summary: 'Leaves every replica where it is.',
  keepsReserve: true,
  start: () => new Uint8Array(0),
  step: async (problem, state) => ({
    ...{ state, best: EMPTY_SCHEDULE, bounds: trivialBounds(problem) },
    ...{ done: true, proved: false, binding: [], work: 0 },
  }),
};

/** The problem of `makeRoom`. Of each pool it lists a node per pending pod, and one for evicted replicas. */
export function roomProblem(snapshot: Snapshot, options: ResolvedOptions): Problem {
  const { openable: pools } = options;
  if (!pools) return toProblem(snapshot, options);
  const pods = snapshot.workloads.reduce((sum, { pending = 0 }) => sum + pending, 1);
  const share = Math.max(1, Math.floor(MOST_NEW_NODES / pools.length));
  const openable = pools.map((pool) => ({ ...pool, count: Math.min(pool.count, pods, share) }));
  const problem = toProblem(snapshot, { ...options, openable });
  const unlisted = new Map(
    pools.map(({ name, count }, p) => [openedName(name, 1), count - openable[p].count]),
  );
  return {
    ...problem,
    openable,
    unlisted: Int32Array.from(problem.nodeNames, (name) => unlisted.get(name) ?? 0),
  };
}

/** The outcome with a schedule that fits every device. Bounds of the pooled problem hold in the first level only. */
export function withinDevices<Found extends Outcome>(
  problem: Problem,
  options: ResolvedOptions,
  found: Found,
): Found {
  if (!hasRoom(problem) || found.breaksRules || fitsNodes(problem, found.schedule)) return found;
  const isDictated = options.target !== undefined || found.missing !== undefined;
  const { schedule, bound, work } = fitNodes(problem, found.schedule, isDictated, options.workLimit);
  const bounds = [Math.max(found.bounds[0], bound), ...trivialBounds(problem).slice(1)];
  const proved = isProved(levelsOf(problem, scoreOf(problem, schedule)), bounds);
  const stoppedBy = proved ? 'proof' : found.stoppedBy === 'proof' ? 'strategy-end' : found.stoppedBy;
  const binding = [...found.binding, ...(options.gpuHeadroom ? ['gpuHeadroom'] : [])];
  return { ...found, schedule, bounds, proved, stoppedBy, binding, work: found.work + work };
}

/** The places after an outcome's schedule. */
export interface Placed {
  readonly layout: Layout;
  readonly bounds: RoomBounds;
  /** With `makeRoom`. */
  readonly proof?: RoomProof;
}

/** @param maySearch false gives no pod a place, for the empty plan that replaces a rejected one */
export function withPlaces(
  problem: Problem,
  options: ResolvedOptions,
  outcome: Outcome,
  maySearch = true,
): Outcome & { placed?: Placed } {
  if (!hasRoom(problem) || !(options.makeRoom || options.keepRoom) || outcome.breaksRules) return outcome;
  const bounds = new RoomBounds(problem);
  if (!maySearch) {
    const proof = { unmet: 0, cost: 0, moves: 0, isExhaustive: false };
    return { ...outcome, placed: { bounds, layout: bounds.start, ...(options.makeRoom && { proof }) } };
  }
  if (!options.makeRoom)
    return { ...outcome, placed: { bounds, layout: keepRoom(problem, bounds, outcome.schedule) } };
  const { layout, proof } = makeRoom(bounds, options.workLimit);
  const { maxMoves, maxSlots, movableReplicas } = problem;
  const isSpent = layout.work >= options.workLimit;
  const limits = {
    maxMoves: maxMoves < movableReplicas,
    maxSlots: maxSlots < movableReplicas,
    gpuHeadroom: options.gpuHeadroom !== undefined,
    workLimit: isSpent,
  };
  return {
    ...outcome,
    schedule: layout.state.schedule(),
    stoppedBy: isSpent ? 'work-limit' : 'strategy-end',
    binding: Object.entries(limits).flatMap(([option, binds]) => (binds ? option : [])),
    work: layout.work,
    placed: { layout, bounds, proof },
  };
}

/** Pending pods take nodes that stay, then the cheapest that could go, and the reserve's spare nodes last. */
function keepRoom(problem: RoomProblem, bounds: RoomBounds, schedule: Schedule): Layout {
  const layout = Layout.of(problem, schedule);
  const spare = new Set(spareNodes(problem, schedule));
  const [staying, empty]: number[][] = [[], []];
  for (const node of problem.nodeNames.keys())
    (layout.isUsed(node) || problem.kept[node] ? staying : empty).push(node);
  empty.sort((a, b) => Number(spare.has(a)) - Number(spare.has(b)) || problem.bill[a] - problem.bill[b]);
  placeGangs(layout, gangsOf(bounds, -1), (pod) => {
    const fits = (node: number): boolean => layout.place(pod, node);
    return staying.some(fits) || empty.some((node) => layout.isUsed(node) && fits(node)) || empty.some(fits);
  });
  return layout;
}
