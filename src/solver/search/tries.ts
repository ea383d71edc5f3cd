import { makeRoom } from './broken.ts';
import { isWorthEmptying } from './construct.ts';
import { repack, type Search } from './repack.ts';
import { worth } from './weights.ts';

/** Nodes drawn to choose the one to be emptied from. */
const SOURCES = 5;
/** Nodes that are repacked together, and nodes drawn to choose them from. */
const LEAST_NODES = 3;
const MOST_NODES = 12;
const CANDIDATES = 48;
/** The chosen nodes have up to this share more free capacity than needed, in `SLACKS` steps. */
const MOST_SLACK = 0.6;
const SLACKS = 8;
/** An empty node is opened in one of so many draws. */
const OPENINGS = 8;

/**
 * Tries to empty a random node by repacking it with some others. Under `repair`, half of the tries fix a violation instead.
 * @returns whether the plan improved
 */
export function tryOnce(search: Search): boolean {
  if (search.broken.length > 0 && search.rng.below(2) === 0) return makeRoom(search);
  const source = drawSource(search);
  if (source < 0) return false;
  const into = drawNodes(search, source);
  return into.length > 0 && repack(search, source, into);
}

/** Samples some nodes and returns the one with the highest saving per unit of load. */
function drawSource(search: Search): number {
  const { draft, rng, pinned } = search;
  let best = -1;
  let most = Number.NEGATIVE_INFINITY;
  for (let i = 0; i < SOURCES; i++) {
    const node = rng.below(draft.problem.nodes);
    if (!isWorthEmptying(draft, pinned, node)) continue;
    const gain = gainOf(search, node);
    if (gain > most || (gain === most && node < best)) [most, best] = [gain, node];
  }
  return best;
}

function gainOf({ draft, weights, groups }: Search, node: number): number {
  let moves = 0;
  for (const group of groups.on(node)) moves += draft.left[group];
  const { problem, free } = draft;
  const used = worth(weights.resource, problem.capacity, node) - worth(weights.resource, free, node);
  return (problem.price[node] - problem.alpha * moves) / Math.max(used, 1);
}

/**
 * Greedily picks target nodes until their free capacity covers the load of the source in every resource.
 * Empty if that takes more than `MOST_NODES`.
 */
function drawNodes(search: Search, source: number): number[] {
  const { draft, rng } = search;
  const { resources, capacity } = draft.problem;
  const { free } = draft;
  const slack = 1 + (rng.below(SLACKS) * MOST_SLACK) / SLACKS;
  const needed = Float64Array.from({ length: resources }, (_, k) => {
    const at = source * resources + k;
    return slack * (capacity[at] - free[at]);
  });
  const lacking = needed.slice();
  const isShort = () => lacking.some((amount) => amount > 0);
  const candidates = drawCandidates(search, source);
  const chosen: number[] = [];
  while (chosen.length < MOST_NODES && (chosen.length < LEAST_NODES || isShort())) {
    const best = mostHelpful(candidates, free, lacking, needed);
    if (best < 0) break;
    candidates.delete(best);
    chosen.push(best);
    for (let k = 0; k < resources; k++) lacking[k] -= Math.max(0, free[best * resources + k]);
  }
  return isShort() ? [] : chosen;
}

/** The node whose free capacity covers the largest share of what is lacking. */
function mostHelpful(
  candidates: Iterable<number>,
  free: Float64Array,
  lacking: Float64Array,
  needed: Float64Array,
): number {
  let best = -1;
  let most = -1;
  for (const node of candidates) {
    let help = 0;
    for (let k = 0; k < lacking.length; k++) {
      if (lacking[k] > 0)
        help += Math.min(lacking[k], Math.max(0, free[node * lacking.length + k])) / needed[k];
    }
    if (help > most || (help === most && node < best)) [most, best] = [help, node];
  }
  return best;
}

function drawCandidates({ draft, weights, groups, rng }: Search, source: number): Set<number> {
  const { problem } = draft;
  const own = groups.on(source);
  const group = own.length > 0 ? own[rng.below(own.length)] : -1;
  const opening = rng.below(OPENINGS) === 0;
  const drawn = new Set<number>();
  for (let i = 0; i < CANDIDATES; i++) {
    const node = rng.below(problem.nodes);
    if (node === source || !problem.open[node]) continue;
    if (draft.hosted[node] === 0 && !opening && weights.loss[node] >= 0) continue;
    if (group >= 0 && !draft.mayReach(group, node, 1)) continue;
    drawn.add(node);
  }
  return drawn;
}
