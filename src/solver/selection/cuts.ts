import { leastRequest } from '../../model/problem.ts';
import { memoized } from '../../model/values/memoized.ts';
import { admits, type Fleet, type Resident } from './fleet.ts';
import type { Flow } from './flow-program.ts';
import type { Inequality } from './inequality.ts';
import type { NodeClasses } from './node-classes.ts';
import type { Pool } from './pools.ts';

/** Relative error allowed for in a cut: its sums have at most a million terms, none negative. */
const ROUNDING = 1e-9;

/**
 * The Benders cut of some prices λ_q ≥ 0 per node class, with m = 1 for a cut on moves and m = 0 for one on room alone.
 *
 * Let a place for a replica of shape s be worth π_s ≤ m + λ_q · request_s for every class q that admits it. What ends on
 * a node n of class q fits there, so its worth, less m for each arrival, is at most
 *
 *   V_n = λ_q · room_n + Σ over its residents of max(0, π_s − λ_q · what the resident takes now).
 *
 * Every replica ends on a node in use, hence Σ_n V_n y_n + m · moves ≥ Σ_s π_s count_s. This reads the true requests
 * and rooms: how well classes and bundles approximate them affects only the strength of the cut.
 */
export function bendersCut(fleet: Fleet, nodeClasses: NodeClasses, flow: Flow, moves: 0 | 1): Inequality {
  const { problem, columns, shapes, available } = fleet;
  const { classes, admitted, wider, resources } = nodeClasses;
  const priceOf = (q: number, amounts: Float64Array, at: number): number => {
    let price = 0;
    for (let r = 0; r < resources.length; r++)
      price += flow.prices[q * resources.length + r] * amounts[at + resources[r]];
    return price;
  };
  const worth = flow.ceiling.slice();
  const arriving = new Float64Array(shapes.length * classes.length);
  for (const [s, { demand }] of shapes.entries()) {
    for (let q = 0; q < classes.length; q++) {
      arriving[s * classes.length + q] = priceOf(q, demand, 0);
      if (admitted[q][s]) worth[s] = Math.min(worth[s], moves + arriving[s * classes.length + q]);
    }
  }
  const { least, rebates } = totalWorth(fleet, flow, worth);
  const { release } = problem;
  const profitOf = (q: number, residents: readonly Resident[]): number => {
    let profit = 0;
    for (const { shape, group, count } of residents) {
      const taken = release
        ? priceOf(q, release, group * problem.resources)
        : arriving[shape * classes.length + q];
      if (worth[shape] > taken) profit += count * (worth[shape] - taken);
    }
    return profit;
  };
  // No node earns more than all replicas are worth.
  const nodes = new Float64Array(columns.length).fill(least);
  for (const [own, members] of classes.entries()) {
    for (const c of members) {
      const at = columns[c].nodes[0] * problem.resources;
      for (const q of wider[own])
        nodes[c] = Math.min(nodes[c], priceOf(q, available, at) + profitOf(q, columns[c].residents));
    }
  }
  for (const [c, rebate] of rebates) nodes[c] += rebate;
  return { nodes, moves, slots: 0, least: least * (1 - ROUNDING), isCapacity: moves === 0 };
}

/** A conditional shape counts in full, and the column that is closest to removal gives it back by staying. */
function totalWorth(
  { shapes }: Fleet,
  { counts }: Flow,
  worth: Float64Array,
): { least: number; rebates: [number, number][] } {
  const rebates: [column: number, rebate: number][] = [];
  let least = 0;
  for (const [s, { count, conditional }] of shapes.entries()) {
    const added = conditional ? Math.max(0, worth[s] - worth[conditional.instead]) : worth[s] * count;
    if (conditional)
      rebates.push([conditional.columns.reduce((a, b) => (counts[b] < counts[a] ? b : a)), added]);
    least += added;
  }
  return { least, rebates };
}

/** The nodes in use hold all requests of each resource, also in each pool, and every replica of a removed node moves. */
export function pooledCuts(fleet: Fleet, pools: readonly Pool[]): Inequality[] {
  const { problem, columns } = fleet;
  const scopes = [...wideScopes(fleet), ...(pools.length > 1 ? pools.map((pool) => pool.columns) : [])];
  const nodes = Float64Array.from(columns, ({ residents }) =>
    residents.reduce((all, { count }) => all + count, 0),
  );
  return [
    ...scopes.flatMap((scope) => roomCuts(fleet, scope)),
    { nodes, moves: 1, slots: 0, least: problem.movableReplicas, isCapacity: false },
  ];
}

/** All columns, and those of the main pool, to most of whose replicas the free room of side nodes is of no use. */
export function wideScopes({ problem: { isSide }, columns }: Fleet): number[][] {
  const all = [...columns.keys()];
  return isSide ? [all, all.filter((c) => !isSide[columns[c].nodes[0]])] : [all];
}

/** The scope's nodes in use hold its replicas that can go nowhere else, [resource]. */
export function roomCuts(fleet: Fleet, scope: readonly number[]): Inequality[] {
  const { problem, columns, shapes, available } = fleet;
  const inScope = new Set(scope);
  const outside = columns.filter((_, c) => !inScope.has(c));
  const mayLeave = memoized((shape: number) =>
    outside.some(({ nodes }) => admits(fleet, nodes[0], shapes[shape])),
  );
  const confined = scope.flatMap((c) => columns[c].residents).filter(({ shape }) => !mayLeave(shape));
  return problem.resourceNames.map((_, k) => {
    const nodes = new Float64Array(columns.length);
    for (const c of scope) nodes[c] = available[columns[c].nodes[0] * problem.resources + k];
    const least = confined.reduce(
      (all, { group, count }) => all + count * leastRequest(problem, group, k),
      0,
    );
    return { nodes, moves: 0, slots: 0, least, isCapacity: true };
  });
}
