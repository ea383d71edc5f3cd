/** Clusters like those that people run: three zones, DaemonSets, placement rules, StatefulSets and protected pods. */
import { ZONE } from '../../src/model/scheduling/pod-selection.ts';
import type { Snapshot, Workload } from '../../src/model/snapshot.ts';
import { machine, populate } from '../../test/cluster/karpenter.ts';
import { QUICK_PODS } from '../../test/cluster/stages.ts';
import type { Cluster } from '../../test/cluster/start.ts';
import { CLAIM_TEMPLATES, provideVolumes } from '../../test/cluster/volumes.ts';
import { random } from '../../test/generate/random.ts';
import { TYPES } from '../karpenter/clusters.ts';

export const ZONES = ['zone-a', 'zone-b', 'zone-c'];
const HOST = 'kubernetes.io/hostname';
const DAEMONS = { logs: { cpu: '100m', memory: '192Mi' }, network: { cpu: '50m', memory: '64Mi' } };
/** What the DaemonSets and the kubelet take of each node, in vCPUs and GiB. */
export const OVERHEAD = { cpu: 0.25, memory: 266 / 1024 };

const RULES = [
  'none',
  'none',
  'zones',
  'zones',
  'prefer-zones',
  'prefer-hosts',
  'prefer-hosts',
  'hosts',
] as const;
type Rule = (typeof RULES)[number] | 'zones-and-hosts';

/**
 * Nodes of 4 or 8 vCPUs, filled until 55 to 70 % of CPU or memory is requested. Workloads with `movable: false` are
 * annotated `do-not-disrupt`.
 * @param stateful the percentage of the replicas that are in StatefulSets
 */
export function drawCluster(seed: number, size: number, stateful: number): Snapshot {
  const { int, pick } = random(seed);
  const nodes = Array.from({ length: size }, (_, i) => {
    const type = pick(TYPES.filter(({ cpu }) => cpu === 4 || cpu === 8));
    return { name: `node-${i}`, zone: ZONES[i % ZONES.length], type, ...OVERHEAD };
  });
  type Node = (typeof nodes)[number];
  const sum = (of: (node: Node) => number) => nodes.reduce((total, node) => total + of(node), 0);
  const use = () =>
    Math.max(sum((n) => n.cpu) / sum((n) => n.type.cpu), sum((n) => n.memory) / sum((n) => n.type.memoryGi));
  const workloads: Workload[] = [];
  const disruptionBudgets: NonNullable<Snapshot['disruptionBudgets']> = [];
  const replicas = { all: 0, stateful: 0, sets: 0 };
  for (const goal = int(55, 70) / 100; use() < goal; ) {
    const isStateful = 100 * replicas.stateful < stateful * replicas.all;
    const isProtected = !isStateful && workloads.filter((each) => each.movable === false).length < size / 10;
    const name = `${isStateful ? 'db' : 'app'}-${workloads.length}`;
    const count = isProtected ? 1 : isStateful ? pick([1, 2, 3, 3, 3, 3]) : int(1, 6);
    const rule: Rule = count === 1 ? 'none' : isStateful ? 'zones-and-hosts' : pick(RULES);
    // Small pods make up for large ones, so that a node has ten or more.
    const isSparse = replicas.all * goal < 10.5 * size * use();
    const cpu = pick(
      isStateful ? [0.25, 0.25, 0.5] : isSparse ? [0.1, 0.2, 0.25] : [0.1, 0.25, 0.25, 0.5, 0.5, 1, 1.5],
    );
    const memory = cpu * pick([1.25, 2.5, 2.5, 5, 5, 7.5]);
    const load = (node: Node) =>
      Math.max((node.cpu + cpu) / node.type.cpu, (node.memory + memory) / node.type.memoryGi);
    const hosts: Node[] = [];
    for (let i = 0, first = int(0, 2); i < count; i++) {
      const zone = rule.includes('zones') ? ZONES[(first + i) % ZONES.length] : undefined;
      const [node] = nodes
        .filter((each) => !hosts.includes(each) && each.zone === (zone ?? each.zone))
        .sort((a, b) => load(a) - load(b));
      if (load(node) > 1) break;
      node.cpu += cpu;
      node.memory += memory;
      hosts.push(node);
    }
    if (hosts.length === 0) continue;
    replicas.all += hosts.length;
    replicas.stateful += isStateful ? hosts.length : 0;
    workloads.push({
      name,
      requests: { cpu: `${cpu}`, memory: `${Math.round(memory * 1024)}Mi` },
      replicas: Object.fromEntries(hosts.map((node) => [node.name, 1])),
      ...(isStateful && { mode: 'recreate' }),
      ...(isProtected && { movable: false }),
      ...rulesOf(name, rule),
    });
    // Restow may not restart every fifth StatefulSet with several replicas, nor any with one.
    if (hosts.length > 1 && (isStateful ? ++replicas.sets % 5 !== 0 : int(1, 3) === 1))
      disruptionBudgets.push({ name, workloads: [name], maxUnavailable: 1 });
  }
  return {
    nodes: nodes.map(({ name, type, zone }) => ({ ...machine(name, type), location: zone })),
    workloads,
    disruptionBudgets,
  };
}

function rulesOf(app: string, rule: Rule): Pick<Workload, 'affinity' | 'topologySpreadConstraints'> {
  const labelSelector = { matchLabels: { app } };
  const podAffinityTerm = { labelSelector, topologyKey: HOST };
  const isSoft = rule.startsWith('prefer');
  const podAntiAffinity = isSoft
    ? { preferredDuringSchedulingIgnoredDuringExecution: [{ weight: 100, podAffinityTerm }] }
    : { requiredDuringSchedulingIgnoredDuringExecution: [podAffinityTerm] };
  const whenUnsatisfiable = isSoft ? 'ScheduleAnyway' : 'DoNotSchedule';
  return {
    ...(rule.includes('hosts') && { affinity: { podAntiAffinity } }),
    ...(rule.includes('zones') && {
      topologySpreadConstraints: [{ labelSelector, topologyKey: ZONE, maxSkew: 1, whenUnsatisfiable }],
    }),
  };
}

/** Creates a drawn cluster under Karpenter. @returns the function that stops its storage driver */
export async function createCluster(cluster: Cluster, start: Snapshot): Promise<() => void> {
  await populate(cluster, start, (spec, name) => {
    const { mode, movable, topologySpreadConstraints } =
      start.workloads.find((each) => each.name === name) ?? {};
    Object.assign(spec, mode === 'recreate' ? { volumeClaimTemplates: CLAIM_TEMPLATES } : { strategy: {} });
    Object.assign(spec.template.spec, { topologySpreadConstraints });
    const protection = movable === false && { 'karpenter.sh/do-not-disrupt': 'true' };
    Object.assign(spec.template.metadata.annotations, QUICK_PODS, protection);
  });
  for (const [name, requests] of Object.entries(DAEMONS)) {
    const labels = { daemon: name };
    const containers = [{ name, image: `registry.example/${name}:1`, resources: { requests } }];
    const spec = {
      containers,
      priorityClassName: 'system-node-critical',
      tolerations: [{ operator: 'Exists' }],
    };
    await cluster.api.post('/apis/apps/v1/namespaces/kube-system/daemonsets', {
      metadata: { name },
      spec: {
        selector: { matchLabels: labels },
        template: { metadata: { labels, annotations: QUICK_PODS }, spec },
      },
    });
  }
  return provideVolumes(cluster.api);
}
