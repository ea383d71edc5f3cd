import type { Column, Fleet } from './fleet.ts';
import { activity, type Inequality } from './inequality.ts';

/** The relative error that a cut's sum may have. */
const ROUNDING = 1e-9;

/** The side nodes in use that no plan can give up: without one, all other nodes together violate a cut. */
export function neededColumns(fleet: Fleet, cuts: readonly Inequality[]): number[] {
  return indispensable(fleet, cuts, ({ most }) => most);
}

/** The same among today's nodes, so a new node may still replace one of these. They steer effort, and no bound uses them. */
export function settledColumns(fleet: Fleet, cuts: readonly Inequality[]): Set<number> {
  const inUse = new Set(fleet.problem.groupNode);
  return new Set(indispensable(fleet, cuts, ({ nodes, least }) => (inUse.has(nodes[0]) ? 1 : least)));
}

function indispensable(
  { problem: { isSide, drained, groupNode }, columns }: Fleet,
  cuts: readonly Inequality[],
  countOf: (column: Column) => number,
): number[] {
  if (!isSide) return [];
  const inUse = new Set(groupNode);
  const point = [...columns.map(countOf), 0, 0];
  const rows = cuts
    .filter(({ moves, slots }) => moves + slots === 0)
    .map((cut) => ({
      nodes: cut.nodes,
      slack: Math.max(0, activity(cut, point) * (1 + ROUNDING) - cut.least),
    }));
  return [...columns.keys()].filter((c) => {
    const [node] = columns[c].nodes;
    if (!isSide[node] || !inUse.has(node) || drained[node]) return false;
    return columns[c].least > 0 || rows.some(({ nodes, slack }) => nodes[c] > slack);
  });
}
