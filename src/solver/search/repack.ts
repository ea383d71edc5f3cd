import { better } from '../levels.ts';
import type { Rng } from '../rng.ts';
import type { ScheduleState } from '../state/schedule-state.ts';
import { firstSlot, misfit } from './fit.ts';
import type { NodeGroups } from './node-groups.ts';
import type { Weights } from './weights.ts';

/** The working state of the local search. */
export interface Search {
  readonly draft: ScheduleState;
  readonly weights: Weights;
  readonly groups: NodeGroups;
  /** 1 where a pinned replica is, [node]. */
  readonly pinned: Uint8Array;
  /** Groups with something to be repaired. */
  readonly broken: Int32Array;
  readonly rng: Rng;
}

/**
 * Ruin and recreate (Schrimpf et al., Record breaking optimization results, 2000) on a few nodes. Cancels the moves to
 * them, evicts replicas that strand a resource, and repacks all of these with the replicas of the node to be emptied.
 * The result is kept if it improves the plan.
 */
export function repack(search: Search, node: number, into: readonly number[]): boolean {
  const { draft } = search;
  const before = draft.score();
  const mark = draft.mark();
  const loose: Loose = { groups: [], toEmpty: new Set([node]) };
  for (const target of [...into, node]) collect(draft, target, loose, false);
  for (const target of [...into, node]) collect(draft, target, loose, true);
  const isClear = draft.arrived[node] === 0;
  if (isClear) {
    evictStranding(
      search,
      into.filter((target) => !loose.toEmpty.has(target)),
      into,
    );
    unassignAll(search, node, loose);
  }
  const isPacked = isClear && pack(search, loose.groups, into);
  if (isPacked && better(draft.problem, draft.score(), before)) {
    draft.settle();
    return true;
  }
  draft.rollBack(mark);
  return false;
}

/** Replicas that must find a node. */
interface Loose {
  /** The group of each. */
  readonly groups: number[];
  /** Nodes that must be emptied again, because the plan had emptied them before the ruin. */
  readonly toEmpty: Set<number>;
}

/** Cancels moves to a node. `chained` selects those whose source also receives replicas, or the others. */
function collect(draft: ScheduleState, target: number, { groups, toEmpty }: Loose, chained: boolean): void {
  for (const [group, , slot, count] of draft.rows.arriving(target)) {
    const source = draft.problem.groupNode[group];
    if (draft.arrived[source] > 0 !== chained) continue;
    if (draft.hosted[source] === 0) toEmpty.add(source);
    for (let i = 0; i < count && draft.takeBack(group, target, slot); i++)
      if (toEmpty.has(source)) groups.push(group);
  }
}

/** Unassigns all replicas on the node, including those whose moves were cancelled. */
function unassignAll({ draft, groups }: Search, node: number, loose: Loose): void {
  const { groupNode } = draft.problem;
  const others = loose.groups.filter((group) => groupNode[group] !== node);
  const own = Array.from(groups.on(node)).flatMap((group) =>
    new Array<number>(draft.left[group]).fill(group),
  );
  loose.groups.splice(0, loose.groups.length, ...others, ...own);
}

/** The most replicas that one try evicts from a node. */
const MAX_EVICTIONS = 4;

/** Evicts in slot 1 the replicas that request much of a node's scarcest resource and little of its most plentiful one. */
function evictStranding(search: Search, from: readonly number[], into: readonly number[]): void {
  const { draft, groups, rng } = search;
  const { problem } = draft;
  for (const node of from) {
    const most = rng.below(MAX_EVICTIONS + 1);
    if (most === 0) continue;
    const relief = rng.below(2)
      ? reliefOf(search, node)
      : (group: number) => search.weights.relief(problem.groupWorkload[group], node);
    const sorted = Array.from(groups.on(node))
      .filter((group) => draft.left[group] > 0 && problem.groupMovable[group] && relief(group) > 0)
      .sort((a, b) => relief(b) - relief(a) || a - b);
    for (const group of sorted.slice(0, most)) {
      const [target, slot] = bestOf(search, group, into);
      if (slot === 1) draft.move(group, target, 1, 1);
    }
  }
}

/** A replica's share of the node's scarcest resource less its share of the most plentiful one. */
function reliefOf({ draft, weights: { mean } }: Search, node: number): (group: number) => number {
  const { resources, demand, groupWorkload } = draft.problem;
  const { free } = draft;
  let scarce = -1;
  let plenty = -1;
  const available = (k: number) => free[node * resources + k] / mean[k];
  for (let k = 0; k < resources; k++) {
    if (mean[k] === 0) continue;
    if (scarce < 0 || available(k) < available(scarce)) scarce = k;
    if (plenty < 0 || available(k) > available(plenty)) plenty = k;
  }
  if (scarce === plenty) return () => 0;
  return (group) => {
    const at = groupWorkload[group] * resources;
    return demand[at + scarce] / mean[scarce] - demand[at + plenty] / mean[plenty];
  };
}

/** Random noise on replica sizes, in sixteenths, which varies the packing order between tries. */
const SPREADS = [0, 0, 4, 16] as const;

/** Places every unassigned replica, the largest first. */
function pack(search: Search, loose: readonly number[], into: readonly number[]): boolean {
  const { draft, weights, rng } = search;
  const { groupWorkload } = draft.problem;
  const spread = SPREADS[rng.below(SPREADS.length)];
  const sized = loose.map((group) => ({
    group,
    size: weights.size[groupWorkload[group]] * (16 + rng.below(spread + 1)),
  }));
  sized.sort((a, b) => b.size - a.size || a.group - b.group);
  for (const { group } of sized) {
    const [target, slot] = bestOf(search, group, into);
    if (target < 0) return false;
    draft.move(group, target, slot, 1);
  }
  return true;
}

/** The node that a replica fits best, and the first slot in which it may move there; −1 when there is none. */
function bestOf(
  { draft, weights }: Search,
  group: number,
  nodes: readonly number[],
): [target: number, slot: number] {
  const workload = draft.problem.groupWorkload[group];
  let best: [number, number] = [-1, 0];
  let least = Number.POSITIVE_INFINITY;
  for (const node of nodes) {
    const slot = firstSlot(draft, group, node);
    if (slot === 0) continue;
    const value = misfit(draft, weights, workload, node);
    if (value < least) [least, best] = [value, [node, slot]];
  }
  return best;
}
