import type { Snapshot } from '../../src/model/snapshot.ts';
import { type MachineType, machine, TYPE_LABEL } from '../../test/cluster/karpenter.ts';
import { random } from '../../test/generate/random.ts';

/** Three families in five sizes, priced per vCPU. */
export const TYPES: readonly MachineType[] = (
  [
    ['c', 2, 0.0425],
    ['m', 4, 0.048],
    ['r', 8, 0.063],
  ] as const
).flatMap(([family, ratio, perCpu]) =>
  [2, 4, 8, 16, 32].map((cpu) => ({
    name: `${family}-${cpu}`,
    cpu,
    memoryGi: cpu * ratio,
    price: (cpu * perCpu).toFixed(3),
  })),
);

/** Nodes of 4 or 8 vCPUs, with Deployments spread over them until 50 to 70 % of CPU or memory is requested. */
export function drawCluster(seed: number, size: number): Snapshot {
  const { int, pick } = random(seed);
  const nodes = Array.from({ length: size }, (_, i) => {
    const type = pick(TYPES.filter(({ cpu }) => cpu === 4 || cpu === 8));
    return { name: `node-${i}`, type, cpu: 0, memory: 0 };
  });
  const sum = (of: (node: (typeof nodes)[number]) => number) =>
    nodes.reduce((total, node) => total + of(node), 0);
  const use = () =>
    Math.max(sum((n) => n.cpu) / sum((n) => n.type.cpu), sum((n) => n.memory) / sum((n) => n.type.memoryGi));
  const workloads: Snapshot['workloads'] = [];
  for (const goal = int(50, 70) / 100; use() < goal; ) {
    const cpu = pick([0.25, 0.5, 0.5, 1, 1.5, 2]);
    const memory = cpu * pick([1, 2, 2, 4, 4, 8]);
    const load = (node: (typeof nodes)[number]) =>
      Math.max((node.cpu + cpu + 0.1) / node.type.cpu, (node.memory + memory + 0.1) / node.type.memoryGi);
    const replicas: Record<string, number> = {};
    for (let left = int(1, 6); left > 0; left--) {
      const [node] = nodes.toSorted((a, b) => load(a) - load(b));
      if (load(node) > 1) break;
      node.cpu += cpu;
      node.memory += memory;
      replicas[node.name] = (replicas[node.name] ?? 0) + 1;
    }
    if (Object.keys(replicas).length > 0)
      workloads.push({
        name: `app-${workloads.length}`,
        requests: { cpu: `${cpu}`, memory: `${memory * 1024}Mi` },
        replicas,
      });
  }
  return {
    nodes: nodes.map(({ name, type }) => machine(name, type)),
    workloads,
    disruptionBudgets: workloads
      .filter((_, i) => i % 3 === 0)
      .map(({ name }) => ({ name, workloads: [name], maxUnavailable: 1 })),
  };
}

export function typeOf(labels: Readonly<Record<string, string>> = {}): MachineType {
  return TYPES.filter(({ name }) => name === labels[TYPE_LABEL])[0];
}

export function billOf({ nodes }: Snapshot): number {
  return nodes.reduce((sum, { labels }) => sum + Number(typeOf(labels).price), 0);
}
