import type { ScheduleState } from '../state/schedule-state.ts';
import { mend } from './broken.ts';
import { drain, sendOff } from './drain.ts';
import { Holes } from './holes.ts';
import type { Search } from './repack.ts';

/**
 * Builds a plan from the relaxation. Kept nodes first evict the replicas that are cheaper elsewhere. Then the nodes that
 * the relaxation closes are emptied, the highest saving per unit of load first.
 * @returns the number of nodes evaluated
 */
export function construct(search: Search): number {
  const { draft, weights, groups } = search;
  mend(search);
  const leaving = nodesToEmpty(search);
  const isLeaving = new Uint8Array(draft.problem.nodes);
  for (const node of leaving) isLeaving[node] = 1;
  const staying: number[] = [];
  for (let n = 0; n < draft.problem.nodes; n++) if (!isLeaving[n] && isOpen(search, n)) staying.push(n);
  const holes = new Holes(draft, weights, staying);
  for (const node of staying) if (draft.hosted[node] > 0) sendOff(draft, weights, groups, holes, node);
  for (const node of leaving) {
    if (!drain(draft, weights, groups, holes, node)) holes.add(node);
  }
  mend(search);
  draft.settle();
  return holes.evaluations;
}

/** Whether a node may receive replicas: it is in use, or the relaxation opens it. */
function isOpen({ draft, weights }: Search, node: number): boolean {
  return draft.problem.open[node] === 1 && (draft.hosted[node] > 0 || weights.loss[node] < 0);
}

function nodesToEmpty({ draft, weights, pinned }: Search): number[] {
  const { problem } = draft;
  const size = new Float64Array(problem.nodes).fill(1);
  for (let group = 0; group < problem.groups; group++)
    size[problem.groupNode[group]] += weights.size[problem.groupWorkload[group]] * problem.groupCount[group];
  const gain = (node: number) => weights.loss[node] / size[node];
  return Array.from({ length: problem.nodes }, (_, node) => node)
    .filter((node) => isWorthEmptying(draft, pinned, node) && weights.loss[node] > 0)
    .sort((a, b) => gain(b) - gain(a) || a - b);
}

export function isWorthEmptying(
  { problem, hosted }: ScheduleState,
  pinned: Uint8Array,
  node: number,
): boolean {
  return hosted[node] > 0 && !pinned[node] && problem.price[node] > 0;
}
