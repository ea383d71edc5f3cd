/** Small drains of full clusters, and a brute force for the levels that they must give up. It shares no code with the solver. */
import { memoized } from '../../../src/model/values/memoized.ts';
import { random } from '../../generate/random.ts';

const ZONES = ['eu-west-1a', 'eu-west-1b', 'us-east-1a'];
const CAPACITY = 8;

export interface Order {
  zones: string[];
  workloads: { cpu: number; hosts: number[] }[];
  drained: number[];
}

/** About two thirds of the capacity are in use. */
export function drawOrder(seed: number): Order {
  const draw = random(seed);
  const zones = Array.from({ length: draw.int(4, 5) }, () => draw.pick(ZONES));
  const used = zones.map(() => 0);
  const workloads: Order['workloads'] = [];
  const total = () => used.reduce((sum, each) => sum + each, 0);
  while (total() < 0.62 * CAPACITY * zones.length && workloads.flatMap(({ hosts }) => hosts).length < 9) {
    const cpu = draw.int(1, 5);
    const hosts = Array.from({ length: draw.pick([1, 2, 2, 2, 3]) }, () =>
      draw.int(0, zones.length - 1),
    ).filter((node) => {
      const fits = used[node] + cpu <= CAPACITY;
      if (fits) used[node] += cpu;
      return fits;
    });
    if (hosts.length > 0) workloads.push({ cpu, hosts });
  }
  return { zones, workloads, drained: [draw.pick(workloads.flatMap(({ hosts }) => hosts))] };
}

export function snapshotOf({ zones, workloads }: Order) {
  return {
    nodes: zones.map((location, n) => ({
      name: `n${n}`,
      location,
      pricePerHour: 0.2,
      allocatable: { cpu: CAPACITY },
    })),
    workloads: workloads.map(({ cpu, hosts }, w) => ({
      name: `w${w}`,
      requests: { cpu },
      replicas: Object.fromEntries(
        Array.from(
          Map.groupBy(hosts, (n) => `n${n}`),
          ([node, all]) => [node, all.length],
        ),
      ),
    })),
  };
}

/** The levels that a workload has lost, as `workload level`. */
export function lostLevels({ zones, workloads }: Order, w: number, hosts: readonly number[]): string[] {
  const levels = {
    node: (n: number) => n,
    zone: (n: number) => zones[n],
    region: (n: number) => zones[n].slice(0, -1),
  };
  return Object.entries(levels).flatMap(([level, placeOf]) => {
    const count = (nodes: readonly number[]) => new Set(nodes.map<unknown>(placeOf)).size;
    return count(workloads[w].hosts) > 1 && count(hosts) === 1 ? `${w} ${level}` : [];
  });
}

/** Whether some sequence of single moves empties the nodes, and never has a set of lost levels that fails the test. */
export function canDrain(order: Order, mayLose: (lost: ReadonlySet<string>) => boolean): boolean {
  const { zones, workloads, drained } = order;
  const at = workloads.map(({ hosts }) => [...hosts]);
  const used = zones.map((_, n) =>
    workloads.reduce((sum, { cpu, hosts }) => sum + cpu * hosts.filter((h) => h === n).length, 0),
  );
  const lostAt = workloads.map((_, w) => memoized((_hosts: string) => new Set(lostLevels(order, w, at[w]))));
  const seen = new Set<string>();
  const search = (lost: ReadonlySet<string>): boolean => {
    if (drained.every((node) => used[node] === 0)) return true;
    const key = `${at.join(';')} ${[...lost].sort()}`;
    if (seen.has(key)) return false;
    seen.add(key);
    return workloads.some(({ cpu, hosts }, w) =>
      hosts.some((from, r) =>
        zones.some((_, to) => {
          if (at[w][r] !== from || to === from || drained.includes(to) || used[to] + cpu > CAPACITY)
            return false;
          [at[w][r], used[from], used[to]] = [to, used[from] - cpu, used[to] + cpu];
          const levels = lostAt[w](at[w].join());
          const after = levels.isSubsetOf(lost) ? lost : lost.union(levels);
          const isFound = mayLose(after) && search(after);
          [at[w][r], used[from], used[to]] = [from, used[from] + cpu, used[to] - cpu];
          return isFound;
        }),
      ),
    );
  };
  return search(new Set());
}
