/** Draws an EKS cluster in three zones, with common charts and made-up applications. */
import { sum } from '../../src/solver/core/sum.ts';
import type { Random } from '../../src/workloads/random.ts';
import { linearRandom } from '../lib/linear-random.ts';
import { ADDONS, type App, app, DATABASES, UNTIDY } from './apps.ts';
import { ALLOCATABLE, type Cluster, hostFor, type Pod, requestOf } from './scheduler.ts';

/** The share of the CPU that the applications request. */
const LOAD = 0.35;

/** Pods start in random order, as after a node upgrade. */
export function drawCluster(size: number, seed: number, isUntidy: boolean): Cluster {
  const random = linearRandom(seed * 2_654_435_761);
  const noise = (): number => random.uniform(0, 1);
  const hosts = Array.from({ length: size }, (_, i) => ({
    name: `node-${'abc'[i % 3]}${Math.floor(i / 3) + 1}`,
    zone: `us-east-1${'abc'[i % 3]}`,
  }));
  const own: App[] = [];
  while (sum(own.map((each) => each.replicas * requestOf(each, 'cpu'))) < LOAD * size * ALLOCATABLE.cpu)
    own.push(drawApp(own.length, random));
  const pods = [...ADDONS, ...own, ...DATABASES, ...(isUntidy ? UNTIDY : [])].flatMap((each): Pod[] =>
    each.kind === 'DaemonSet'
      ? hosts.map((host) => ({ app: each, host }))
      : Array.from({ length: each.replicas }, () => ({ app: each })),
  );
  const queue = pods.filter(({ host }) => !host).map((pod) => ({ pod, turn: noise() }));
  for (const { pod } of queue.sort((a, b) => a.turn - b.turn)) {
    pod.host = hostFor(pod, { hosts, pods }, noise);
    if (!pod.host) throw new Error(`seed ${seed}: no room for ${pod.app.name}`);
    if (pod.app.hasClaim) pod.zone = pod.host.zone;
  }
  return { hosts, pods };
}

function drawApp(index: number, { pick, chance }: Random): App {
  const team = (index % 4) + 1;
  const replicas = pick([1, 1, 2, 2, 2, 3, 3, 4, 6]);
  const [cpu, memory] = [pick([50, 100, 100, 250, 250, 500, 1000]), pick([256, 512, 512, 1024, 2048])];
  return app(`team-${team}/app-${index + 1}`, replicas, cpu, memory, {
    memoryLimit: memory * pick([1, 1, 2]),
    hasSidecar: team <= 2,
    emptyDirs: pick([[], [], ['tmp']]),
    hasProbe: chance(0.85),
    hasPreStop: chance(0.25),
    ...(replicas > 1 && {
      budget: pick([undefined, { maxUnavailable: 1 }]),
      maxReplicas: pick([0, 0, 3 * replicas]),
      prefersOwnNode: chance(0.3),
      zoneSpread: pick([
        undefined,
        undefined,
        undefined,
        'ScheduleAnyway',
        'ScheduleAnyway',
        'DoNotSchedule',
      ]),
    }),
  });
}
