/**
 * The rule latency on single items, for the strategy `exact`. g and h are locations, and g0 and h0 are those at the
 * start.
 */
import type { Problem } from '../../model/problem.ts';

export interface LatencyRules {
  /** 1 where the limits with pinned partners allow the mover, [mover * locations + location]. */
  readonly reachable: Uint8Array;
  /** The pairs of movers that have forbidden pairs of locations, from calls with reach `all`. */
  readonly conflicts: readonly Conflict[];
  readonly hasNearest: boolean;
  /** Whether no conflict is violated when the items are on these nodes, [item]. */
  pairsHold(node: Int32Array): boolean;
  /**
   * Whether no conflict and no `nearest` call is violated. Only items with serves = 1 count as callees of the latter,
   * [item].
   */
  holds(node: Int32Array, serves?: Uint8Array): boolean;
}

/** Movers u and v may not be at g and h if bad[g * locations + h] is 1. */
export interface Conflict {
  readonly u: number;
  readonly v: number;
  readonly bad: Uint8Array;
}

interface Items {
  items: number;
  movers: number;
  workload: Int32Array;
  source: Int32Array;
}

/** Reach `all`: whether a caller and a callee that started at (g0, h0) may be at (g, h). */
function pairHolds(problem: Problem, call: number, g0: number, h0: number, g: number, h: number): boolean {
  if (g === g0 && h === h0) return true;
  const delay = problem.delay(g, h);
  return delay >= 0 && delay <= Math.max(problem.callLimit[call], problem.delay(g0, h0));
}

export function latencyOf(problem: Problem, items: Items): LatencyRules {
  const { locations, location } = problem;
  const byWorkload: number[][] = Array.from({ length: problem.workloads }, () => []);
  for (let i = 0; i < items.items; i++) byWorkload[items.workload[i]].push(i);
  const startLocation = items.source.map((n) => location[n]);
  const reachable = new Uint8Array(items.movers * locations).fill(1);
  const conflicts: Conflict[] = [];
  const forbid = (i: number, isBad: (g: number) => boolean) => {
    for (let g = 0; g < locations; g++) if (isBad(g)) reachable[i * locations + g] = 0;
  };
  const add = (u: number, v: number, bad: Uint8Array) => {
    if (u < items.movers && v < items.movers) conflicts.push({ u, v, bad });
    else if (u < items.movers) forbid(u, (g) => bad[g * locations + startLocation[v]] === 1);
    else if (v < items.movers) forbid(v, (h) => bad[startLocation[u] * locations + h] === 1);
  };
  for (let call = 0; call < problem.callFrom.length; call++) {
    if (problem.callNearest[call]) continue;
    const badOf = forbiddenPairs(problem, call);
    for (const u of byWorkload[problem.callFrom[call]]) {
      for (const v of byWorkload[problem.callTo[call]]) {
        const bad = badOf(startLocation[u], startLocation[v]);
        if (bad.includes(1)) add(u, v, bad);
      }
    }
  }
  const nearest = nearestCalls(problem, byWorkload, startLocation);
  const pairsHold = (node: Int32Array) =>
    conflicts.every(({ u, v, bad }) => !bad[location[node[u]] * locations + location[node[v]]]);
  const holds = (node: Int32Array, serves?: Uint8Array) =>
    pairsHold(node) && nearest.every((rule) => rule((item) => location[node[item]], serves));
  return { reachable, conflicts, hasNearest: nearest.length > 0, pairsHold, holds };
}

/** Returns a call's table of forbidden pairs of locations for each pair of start locations, cached. */
function forbiddenPairs(problem: Problem, call: number): (g0: number, h0: number) => Uint8Array {
  const { locations } = problem;
  const tables = new Map<number, Uint8Array>();
  return (g0, h0) => {
    const known = tables.get(g0 * locations + h0);
    if (known) return known;
    const bad = new Uint8Array(locations * locations);
    for (let g = 0; g < locations; g++) {
      for (let h = 0; h < locations; h++) {
        bad[g * locations + h] = pairHolds(problem, call, g0, h0, g, h) ? 0 : 1;
      }
    }
    tables.set(g0 * locations + h0, bad);
    return bad;
  };
}

type LocationOf = (item: number) => number;

/** Reach `nearest`: one test per call, which takes the location of every item. */
function nearestCalls(
  problem: Problem,
  byWorkload: readonly number[][],
  startLocation: Int32Array,
): ((at: LocationOf, serves?: Uint8Array) => boolean)[] {
  return [...problem.callFrom.keys()]
    .filter((call) => problem.callNearest[call])
    .map((call) => {
      const callees = byWorkload[problem.callTo[call]];
      const callers = byWorkload[problem.callFrom[call]].map((item) => {
        const known = callees
          .map((callee) => problem.delay(startLocation[item], startLocation[callee]))
          .filter((delay) => delay >= 0);
        const limit =
          known.length > 0 ? Math.max(problem.callLimit[call], Math.min(...known)) : problem.callLimit[call];
        return { item, limit, unknown: known.length === 0 };
      });
      const places = new Set(callees.map((callee) => startLocation[callee]));
      return (at: LocationOf, serves?: Uint8Array) =>
        callers.every(({ item, limit, unknown }) => {
          const g = at(item);
          return callees.some((callee) => {
            if (serves && !serves[callee]) return false;
            const h = at(callee);
            const delay = problem.delay(g, h);
            return (delay >= 0 && delay <= limit) || (unknown && g === startLocation[item] && places.has(h));
          });
        });
    });
}
