import type { Options } from '../../src/model/options.ts';
import type { Snapshot, Workload } from '../../src/model/snapshot.ts';
import { random } from './random.ts';

export const SHARE = 'example.com/gpu-milli';
export const GPU = 'nvidia.com/gpu';
const HOST = 'kubernetes.io/hostname';

/** Up to four fragmented GPU nodes with up to five replicas, and up to three pending pods. Odd seeds share cards. */
export function roomRequest(seed: number): { snapshot: Snapshot; options: Options } {
  const draw = random(seed);
  const isShared = seed % 2 === 1;
  const resource = isShared ? SHARE : GPU;
  const nodes = Array.from({ length: draw.int(2, 4) }, (_, n) => ({
    name: `n${n}`,
    pricePerHour: String(draw.int(1, 4)),
    allocatable: { cpu: draw.int(8, 10), [resource]: 8 },
    labels: { [HOST]: `n${n}`, pool: draw.pick(['a', 'a', 'b']), zone: draw.pick(['x', 'y']) },
    ...(isShared && { devices: { count: 2, capacity: { [SHARE]: 4 } } }),
  }));
  const rules = (name: string): Partial<Workload> => {
    const labelSelector = { matchLabels: { app: draw.pick([name, 'w0', 'w1']) } };
    const terms = [{ topologyKey: draw.pick([HOST, 'zone']), labelSelector }];
    const required = { requiredDuringSchedulingIgnoredDuringExecution: terms };
    return draw.pick<Partial<Workload>>([
      ...Array(8).fill({}),
      { nodeSelector: { pool: 'a' } },
      { hostPorts: [{ hostPort: 80 }] },
      { affinity: { podAntiAffinity: required } },
      { affinity: { podAffinity: required } },
      { topologySpreadConstraints: [{ ...terms[0], maxSkew: 1, whenUnsatisfiable: 'DoNotSchedule' }] },
    ]);
  };
  const cards = nodes.map(() => (isShared ? [4, 4] : [8]));
  const running = Array.from({ length: draw.int(3, nodes.length > 3 ? 4 : 5) }, (_, w): Workload[] => {
    const [size, n] = [draw.int(0, isShared ? 3 : 5), w < nodes.length ? w : draw.int(0, nodes.length - 1)];
    const device = cards[n].findLastIndex((free) => free >= size);
    if (device < 0) return [];
    cards[n][device] -= size;
    const name = `w${w}`;
    const replicas = [{ node: `n${n}`, ...(isShared && draw.int(0, 3) > 0 && { device }) }];
    const requests = { cpu: draw.int(1, 3), [resource]: size };
    return [{ name, labels: { app: name }, requests, replicas, movable: draw.int(0, 7) > 0, ...rules(name) }];
  }).flat();
  const pending = Array.from({ length: draw.int(1, 2) }, (_, p): Workload => {
    const name = `p${p}`;
    return {
      ...{ name, labels: { app: name }, replicas: {}, pending: p === 0 ? draw.int(1, 2) : 1 },
      requests: { cpu: draw.int(1, 7), [resource]: draw.pick(isShared ? [3, 4, 8, 8] : [4, 6, 7, 8]) },
      priority: draw.int(0, 1),
      ...(draw.int(0, 3) === 0 && { gang: 'g' }),
      ...rules(name),
    };
  });
  const options = draw.pick<Options>([
    {},
    {},
    {},
    { maxMoves: 1 },
    { maxSlots: 1 },
    { gpuHeadroom: { cpu: 1 } },
  ]);
  return { snapshot: { nodes, workloads: [...running, ...pending] }, options };
}
