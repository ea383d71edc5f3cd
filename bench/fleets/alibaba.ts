import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Snapshot, Workload } from '../../src/model/snapshot.ts';
import { random } from '../../src/workloads/random.ts';

/** USD per hour for a core, a GiB and a GPU. */
const RATES = [0.032, 0.004, 0.9];

function rowsOf(file: string): string[][] {
  return readFileSync(file, 'utf8')
    .trim()
    .split('\n')
    .slice(1)
    .map((line) => line.split(','));
}

/**
 * The openb trace of Alibaba's cluster data. It has no prices or placement: nodes are
 * priced at RATES, and each running pod starts on the emptier of two random nodes with room. A share of a GPU counts as
 * a whole one, as Kubernetes counts it.
 */
export function alibabaSnapshot(folder: string, seed: number): Snapshot {
  const draws = random(seed);
  const amounts = ([cpu, memory, gpus]: number[]): Record<string, string> => ({
    cpu: `${cpu}m`,
    memory: `${memory}Mi`,
    'nvidia.com/gpu': `${gpus}`,
  });
  const nodes = rowsOf(join(folder, 'openb_node_list_all_node.csv')).map(([name, ...cells]) => {
    const room = cells.slice(0, 3).map(Number);
    return { name, room, free: [...room] };
  });
  const workloads = rowsOf(join(folder, 'openb_pod_list_default.csv')).flatMap(
    ([name, ...cells]): Workload[] => {
      const requests = cells.slice(0, 3).map(Number);
      const fitting =
        cells[6] === 'Running'
          ? nodes.filter(({ free }) => requests.every((amount, k) => amount <= free[k]))
          : [];
      if (fitting.length === 0) return [];
      const [node] = [draws.pick(fitting), draws.pick(fitting)].sort(
        (a, b) => b.free[0] / b.room[0] - a.free[0] / a.room[0],
      );
      for (const [k, amount] of requests.entries()) node.free[k] -= amount;
      return [{ name, requests: amounts(requests), replicas: { [node.name]: 1 } }];
    },
  );
  return {
    nodes: nodes.map(({ name, room }) => ({
      name,
      allocatable: amounts(room),
      pricePerHour: ((RATES[0] * room[0]) / 1000 + (RATES[1] * room[1]) / 1024 + RATES[2] * room[2]).toFixed(
        3,
      ),
    })),
    workloads,
  };
}
