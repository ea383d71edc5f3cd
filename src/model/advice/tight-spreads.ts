/** Finds the levels of the spread that may withhold a saving from a plan. */
import { minBigint, money } from '../decimal.ts';
import { inForce, targetNodes } from '../options/in-force.ts';
import { keptLevels, SPREAD_LEVELS, type SpreadLevel } from '../options/spread-level.ts';
import { domainsOfNodes } from '../places/tree.ts';
import type { Plan } from '../plan.ts';
import { resourceUnits } from '../quantity.ts';
import { countsOf, movableCountsOf } from '../snapshot/placement.ts';
import { type Node, refKey, type Snapshot, workloadKey } from '../snapshot.ts';

/** A place counts as dearer if its vCPUs cost this many percent of the cheapest place's, or more. */
const DEARER_PERCENT = 102n;

export interface TightSpread {
  /** The highest of the levels that group the nodes in this way. */
  readonly level: SpreadLevel;
  /** The `spreadLevel` that lifts it. */
  readonly liftedBy: SpreadLevel;
  /** The workloads that end in exactly two of its places. */
  readonly workloads: readonly string[];
  /** Whether those workloads alone keep a place that is dearer than another, or has only one node left. */
  readonly keepsNodes: boolean;
  isGatheredBy(plan: Pick<Plan, 'placement'>): boolean;
}

type Planned = Pick<Plan, 'options' | 'slots' | 'placement'>;

/** From the highest level down. Nodes are left out, because no step offers to put a workload on one. */
export function tightSpreads(given: Snapshot, plan: Planned): TightSpread[] {
  const snapshot = inForce(given, plan.options, targetNodes(plan));
  const levelsOf = keptLevels(plan.options);
  const partitions = (['cloud', 'region', 'zone'] as const).map((level) => {
    const domains = domainsOfNodes(snapshot, level);
    const numbers = new Map(Array.from(new Set(domains), (domain, number) => [domain, number]));
    return { level, numbers: domains.map((domain) => numbers.get(domain) as number), count: numbers.size };
  });
  const distinct = Map.groupBy(
    partitions.filter(({ count }) => count > 1),
    ({ numbers }) => numbers.join(),
  );
  return [...distinct.values()].flatMap((equal): TightSpread[] => {
    const [{ level, numbers }] = equal;
    const lowest = equal[equal.length - 1].level;
    const domainOf = new Map(snapshot.nodes.map(({ name }, n) => [name, numbers[n]]));
    const placesOf = (nodes: Iterable<string>): number =>
      new Set(Array.from(nodes, (name) => domainOf.get(name))).size;
    const bound = new Set(
      snapshot.workloads
        .filter((each) => levelsOf(workloadKey(each)).includes(lowest) && movableCountsOf(each).size > 0)
        .filter((each) => placesOf(countsOf(each).keys()) > 1)
        .map(workloadKey),
    );
    const endingIn = ({ placement }: Pick<Plan, 'placement'>, places: number): string[] =>
      placement.flatMap(({ workload, nodes }) =>
        bound.has(refKey(workload)) && placesOf(Object.keys(nodes)) === places ? workload : [],
      );
    const workloads = endingIn(plan, 2);
    if (workloads.length === 0) return [];
    return [
      {
        level,
        liftedBy: SPREAD_LEVELS[SPREAD_LEVELS.indexOf(lowest) - 1],
        workloads,
        keepsNodes: keepsAPlace(snapshot, plan, new Set(workloads), domainOf),
        isGatheredBy: (other) => endingIn(other, 1).length > 0,
      },
    ];
  });
}

function keepsAPlace(
  { nodes }: Snapshot,
  { placement, options }: Planned,
  tight: ReadonlySet<string>,
  domainOf: ReadonlyMap<string, number>,
): boolean {
  const hostsOf = (isTight: boolean): Set<string> =>
    new Set(
      placement.flatMap((each) => (tight.has(each.workload) === isTight ? Object.keys(each.nodes) : [])),
    );
  const [ofTight, ofOthers] = [hostsOf(true), hostsOf(false)];
  const kept = new Set(options.keep?.nodes);
  const inUse = nodes.filter(({ name }) => ofTight.has(name) || ofOthers.has(name));
  const prices = inUse.flatMap((node) => pricePerCpu(node) ?? []);
  const cheapest = prices.reduce(minBigint, prices[0] ?? 0n);
  return Map.groupBy(inUse, ({ name }) => domainOf.get(name))
    .values()
    .some((members) => {
      const own = members.filter(({ name }) => ofTight.has(name) && !kept.has(name));
      const isDearer = members.every((node) => 100n * (pricePerCpu(node) ?? 0n) >= DEARER_PERCENT * cheapest);
      return own.some((node) => pricePerCpu(node)) && (members.length === 1 || isDearer);
    });
}

function pricePerCpu({ pricePerHour, allocatable: { cpu = 1 } }: Node): bigint | undefined {
  const units = resourceUnits('cpu', cpu);
  return pricePerHour === undefined || units === 0n ? undefined : money(pricePerHour) / units;
}
