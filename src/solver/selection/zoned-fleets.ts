import { type Problem, released } from '../../model/problem.ts';
import { admits, type Fleet, type Shape } from './fleet.ts';
import { fewestPerZone, groupsOf } from './rule-cuts.ts';

/** In a larger cluster every zone keeps nodes of every kind anyway. */
const MOST_NODES_IN_USE = 30;
const MOST_ZONES = 4;

/**
 * Relaxations that see what zone rules do to the packing, one per zone: evenly spread workloads have some replicas tied
 * to every zone, and those that may not gather have some tied to the outside of this one. The starting placement is left out,
 * so they only yield cuts on room.
 */
export function zonedFleets(fleet: Fleet): Fleet[] {
  const { problem } = fleet;
  const zoning = problem.domainRules.find(
    ({ domains, domainOf }) =>
      domains <= MOST_ZONES && domains < problem.nodes && fleet.zonings.has(domainOf),
  );
  if (!zoning || new Set(problem.groupNode).size > MOST_NODES_IN_USE) return [];
  const { domainOf, domains } = zoning;
  const zoneOf = fleet.columns.map(({ nodes }) => domainOf[nodes[0]]);
  const fewest = fewestPerZone(fleet, domainOf);
  const firstArrivals = forcedArrivals(fleet, domainOf);
  const workloads = Array.from(problem.replicas, (_, w) => shapeOf(fleet, w));
  const apart = onePerNode(problem);
  // These arrive nowhere; instead every node that admits them has a seat for one, as it has for a resident.
  const seated = [...apart].flatMap((w) => workloads[w] ?? []);
  const columns = fleet.columns.map((column, c) => ({
    ...column,
    residents: seated.flatMap(({ group, columns: allowed }, shape) =>
      allowed[c] ? [{ shape, group, count: 1 }] : [],
    ),
  }));
  return Array.from({ length: domains }, (_, zone) => {
    const outside = fewestOutside(problem, domainOf, zone);
    const shapes = seated.map((shape): Shape => ({ ...shape, columns: new Uint8Array(columns.length) }));
    for (const [w, shape] of workloads.entries()) {
      if (!shape || apart.has(w)) continue;
      const part = (count: number, isAllowed: (zone: number) => boolean): Shape => ({
        ...shape,
        count,
        columns: shape.columns.map((is, c) => (isAllowed(zoneOf[c]) ? is : 0)),
      });
      const each = fewest.get(w) ?? 0;
      const away = Math.max(0, (outside.get(w) ?? 0) - (domains - 1) * each);
      const parts = [
        part(away, (other) => other !== zone),
        { ...shape, count: shape.count - domains * each - away },
        ...Array.from({ length: domains }, (_, own) => part(each, (other) => other === own)),
      ];
      shapes.push(...parts.filter(({ count }) => count > 0));
      const first = firstArrivals.get(w);
      const instead = shapes.lastIndexOf(parts[away > 0 && first?.zone !== zone ? 0 : 1]);
      if (first && instead >= 0)
        shapes.push({
          ...part(1, (other) => other === first.zone),
          conditional: { instead, columns: first.homes },
        });
    }
    return { ...fleet, columns, zoneOf, shapes };
  });
}

/** Workloads that have at most one replica on a node, at the start and by anti-affinity from then on. */
function onePerNode(problem: Problem): Set<number> {
  // A seat takes what its group does now, which must be what a new copy takes.
  const rules = problem.release ? [] : problem.domainRules;
  return new Set(
    rules
      .filter(
        (rule) =>
          rule.form === 'at-most' &&
          rule.when === 'during' &&
          rule.most === 1 &&
          rule.domains === problem.nodes,
      )
      .flatMap(({ counted, subjects }) => subjects.filter((w) => counted.includes(w)))
      .filter(
        (w) =>
          new Set(groupsOf(problem, [w]).map((group) => problem.groupNode[group])).size ===
          problem.replicas[w],
      ),
  );
}

/** Where a skew of 1 is allowed and one zone has no replica, the workload's first move goes there. */
function forcedArrivals(
  { problem, columnOf }: Fleet,
  domainOf: Int32Array,
): Map<number, { zone: number; homes: number[] }> {
  const forced = new Map<number, { zone: number; homes: number[] }>();
  for (const rule of domainOf.includes(-1) ? [] : problem.domainRules) {
    const [w, other] = rule.counted;
    if (rule.form !== 'skew' || rule.maxSkew !== 1 || rule.domainOf !== domainOf) continue;
    if (other !== undefined || !rule.subjects.includes(w) || problem.recreate[w]) continue;
    const homes = groupsOf(problem, [w]).map((group) => problem.groupNode[group]);
    const empty = Array.from({ length: rule.domains }, (_, zone) => zone).filter((zone) =>
      homes.every((node) => domainOf[node] !== zone),
    );
    if (empty.length === 1) forced.set(w, { zone: empty[0], homes: homes.map((node) => columnOf[node]) });
  }
  return forced;
}

/** The movable replicas of a workload, each as small as any of them and allowed wherever any of them could end. */
function shapeOf(fleet: Fleet, workload: number): (Shape & { columns: Uint8Array }) | undefined {
  const { problem } = fleet;
  const groups = groupsOf(problem, [workload]).filter((group) => problem.groupMovable[group]);
  if (groups.length === 0) return undefined;
  const demand = problem.demand
    .subarray(workload * problem.resources, (workload + 1) * problem.resources)
    .map((amount, k) => Math.min(amount, ...groups.map((group) => released(problem, group, k))));
  const count = groups.reduce((all, group) => all + problem.groupCount[group], 0);
  const columns = Uint8Array.from(fleet.columns, ({ nodes: [node] }) =>
    Number(
      groups.some(
        (group) => problem.groupNode[group] === node || admits(fleet, node, { group, demand, count }),
      ),
    ),
  );
  return { group: groups[0], demand, count, columns };
}

/** Movable replicas of each workload that must end outside the zone. */
function fewestOutside(problem: Problem, domainOf: Int32Array, zone: number): Map<number, number> {
  const outside = new Map<number, number>();
  for (const rule of problem.domainRules) {
    const [w, other] = rule.counted;
    if (
      rule.form !== 'at-most' ||
      rule.domainOf !== domainOf ||
      other !== undefined ||
      !rule.subjects.includes(w)
    )
      continue;
    let [inside, pinnedOutside] = [0, 0];
    for (const group of groupsOf(problem, [w])) {
      if (domainOf[problem.groupNode[group]] === zone) inside += problem.groupCount[group];
      else if (!problem.groupMovable[group]) pinnedOutside += problem.groupCount[group];
    }
    outside.set(
      w,
      Math.max(outside.get(w) ?? 0, problem.replicas[w] - Math.max(rule.most, inside) - pinnedOutside),
    );
  }
  return outside;
}
