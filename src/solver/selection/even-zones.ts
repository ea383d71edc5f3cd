import { sum } from '../core/sum.ts';
import { type Fleet, hasLocations } from './fleet.ts';
import { activity, type Inequality } from './inequality.ts';
import type { SelectionModel } from './master.ts';
import { NodeChoice } from './node-choice.ts';

/**
 * A type of new node costs the same in every zone, so the master opens all of them in one, where the rules about spread
 * leave them half empty. This deals them out, until each zone's share of the room is close to its share of today's requests.
 * @param point nodes of each column, which this changes
 * @param cuts further inequalities that the result must keep
 */
export function evenOutZones(model: SelectionModel, cuts: readonly Inequality[], point: number[]): void {
  const { fleet } = model;
  const { problem, columns, available } = fleet;
  const { resources, requested } = problem;
  const zoning = problem.domainRules.find(
    ({ domains, domainOf }) => domains > 1 && fleet.zonings.has(domainOf),
  );
  // Latency and traffic give reasons to gather in one zone.
  if (!zoning || hasLocations(problem)) return;
  const { domainOf } = zoning;
  const twins = twinsOf(fleet, domainOf);
  dealOut(model, cuts, twins, point);
  const chosen = columns.flatMap(({ nodes }, c) => nodes.slice(0, point[c]));
  const open = new Set(chosen);
  const choice = new NodeChoice(model, cuts, (node) => open.has(node));
  /** Each zone's share of the room less its share of the requests, [zone * requested + resource]. */
  const excess = new Float64Array(zoning.domains * requested);
  const roomOf = (node: number, k: number): number => Math.min(available[node * resources + k], 2 ** 53);
  const totals = Array.from({ length: requested }, (_, k) => {
    const zoned = [...domainOf.keys()].filter((node) => domainOf[node] >= 0);
    const used = zoned.reduce((sum, node) => sum + problem.use[node * resources + k], 1);
    const room = chosen.reduce((sum, node) => sum + roomOf(node, k), 1);
    for (const node of zoned)
      excess[domainOf[node] * requested + k] +=
        (open.has(node) ? roomOf(node, k) / room : 0) - problem.use[node * resources + k] / used;
    return room;
  });
  const swaps = twins.flatMap((same) =>
    same.some((c) => point[c] > 0) ? same.flatMap((from) => same.map((to) => ({ from, to }))) : [],
  );
  for (;;) {
    let best: { from: number; to: number } | undefined;
    let most = 1e-9;
    for (const { from, to } of swaps) {
      if (point[from] <= columns[from].least || point[to] >= columns[to].listed) continue;
      const [closed, opened] = [columns[from].nodes[0], columns[to].nodes[0]];
      // By how much the sum of squares of the excesses falls, halved.
      const gain = totals.reduce((sum, total, k) => {
        const share = roomOf(closed, k) / total;
        return (
          sum +
          share *
            (excess[domainOf[closed] * requested + k] - excess[domainOf[opened] * requested + k] - share)
        );
      }, 0);
      if (gain > most && choice.allows({ opened: [opened], closed: [closed] }))
        [best, most] = [{ from, to }, gain];
    }
    if (!best) return;
    const [closed, opened] = [columns[best.from].nodes[0], columns[best.to].nodes[0]];
    choice.apply({ opened: [opened], closed: [closed] });
    point[best.from] -= 1;
    point[best.to] += 1;
    for (const [k, total] of totals.entries()) {
      excess[domainOf[closed] * requested + k] -= roomOf(closed, k) / total;
      excess[domainOf[opened] * requested + k] += roomOf(opened, k) / total;
    }
  }
}

/** Single swaps cannot mix the types of two zones that have equal room, so each type is first shared equally. */
function dealOut(
  model: SelectionModel,
  cuts: readonly Inequality[],
  twins: readonly number[][],
  point: number[],
): void {
  const { columns } = model.fleet;
  const dealt = [...point];
  let turn = 0;
  for (const same of twins) {
    let left = sum(same.map((c) => point[c] - columns[c].least));
    for (const c of same) dealt[c] = columns[c].least;
    while (left > 0) {
      const c = same[turn++ % same.length];
      if (dealt[c] < Math.max(point[c], columns[c].listed)) [dealt[c], left] = [dealt[c] + 1, left - 1];
    }
  }
  const holds = (cut: Inequality): boolean =>
    cut.moves + cut.slots > 0 ||
    activity(cut, dealt) >= Math.min(cut.least, activity(cut, point)) * (1 - 1e-9);
  if ([...model.fixedCuts, ...cuts].every(holds)) Object.assign(point, dealt);
}

/** The columns of empty nodes in a zone, grouped by price and size. */
function twinsOf({ problem, columns, available }: Fleet, domainOf: Int32Array): number[][] {
  const { resources, price, commitments } = problem;
  const empty = [...columns.keys()].filter(
    (c) => columns[c].residents.length === 0 && domainOf[columns[c].nodes[0]] >= 0,
  );
  const keyOf = (node: number): string =>
    `${price[node]} ${commitments?.classOf[node]} ${available.subarray(node * resources, (node + 1) * resources)}`;
  return [...Map.groupBy(empty, (c) => keyOf(columns[c].nodes[0])).values()];
}
