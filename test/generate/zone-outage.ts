import { ZONE } from '../../src/model/scheduling/pod-selection.ts';
import type { Node, Snapshot, Workload } from '../../src/model/snapshot.ts';

type Policy = 'DoNotSchedule' | 'ScheduleAnyway' | undefined;

/** The first letter of a node's name is its zone. */
export function zonedNodes(names: string, more: Partial<Node> = {}): Node[] {
  return names.split(' ').map((name) => ({
    ...{ name, location: name[0], labels: { [ZONE]: name[0] } },
    ...{ pricePerHour: 0.192, allocatable: { cpu: 4 }, ...more },
  }));
}

/** One replica on each of the nodes, with a spread over zones if a policy is given. */
export function appOn(name: string, nodes: string, whenUnsatisfiable?: Policy, maxSkew = 1): Workload {
  const labels = { app: name };
  return {
    ...{ name, labels, requests: { cpu: '250m' } },
    replicas: nodes.split(' ').map((node) => ({ node })),
    ...(whenUnsatisfiable && {
      topologySpreadConstraints: [
        { maxSkew, topologyKey: ZONE, whenUnsatisfiable, labelSelector: { matchLabels: labels } },
      ],
    }),
  };
}

/** Zone c is back after an outage, and empty. Each of `2 × nodes` workloads has two to six replicas in the other zones. */
export function afterOutage(
  seed: number,
  nodes = 12,
  policies: Policy[] = ['DoNotSchedule', 'ScheduleAnyway', undefined],
): Snapshot {
  let state = seed;
  const below = (n: number): number => {
    state = (state * 48271) % 2147483647;
    return state % n;
  };
  const namesIn = (zone: string): string[] => Array.from({ length: nodes / 3 }, (_, i) => zone + (i + 1));
  const used = Object.fromEntries([...'ab'].flatMap(namesIn).map((name) => [name, 0]));
  const place = (): string => {
    const open = Object.keys(used).filter((name) => used[name] < 15);
    const name = open[below(open.length)];
    used[name]++;
    return name;
  };
  return {
    defaults: { reserve: { rollouts: true, nodeLoss: true } },
    nodes: zonedNodes([...'abc'].flatMap(namesIn).join(' ')),
    workloads: Array.from({ length: 2 * nodes }, (_, i) =>
      appOn(`app${i}`, Array.from({ length: 2 + below(5) }, place).join(' '), policies[i % policies.length]),
    ),
  };
}

/** The workloads whose zones differ by more than one replica, and those with two replicas on a node. */
export function unevenIn(placement: readonly { nodes: Record<string, number> }[]): {
  skewed: number;
  doubled: number;
} {
  const isSkewed = ({ nodes }: (typeof placement)[number]): boolean => {
    const counts = [...'abc'].map((zone) =>
      Object.entries(nodes).reduce((sum, [name, count]) => (name[0] === zone ? sum + count : sum), 0),
    );
    return Math.max(...counts) - Math.min(...counts) > 1;
  };
  return {
    skewed: placement.filter(isSkewed).length,
    doubled: placement.filter(({ nodes }) => Math.max(...Object.values(nodes)) > 1).length,
  };
}
