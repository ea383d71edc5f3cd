import { type Snapshot, workloadKey } from '../../src/model/snapshot.ts';
import { random } from './random.ts';

/**
 * The same deployment with an external that one workload calls or is called by. It is a DaemonSet in a third of the
 * draws, and otherwise has shares in the nodes' locations and in one of its own.
 */
export function withExternal(snapshot: Snapshot, seed: number): Snapshot {
  const draw = random(seed + 59_011);
  const locations = [...new Set(snapshot.nodes.map(({ name, location = name }) => location))];
  const shares = draw
    .shuffled([...locations, 'outside'])
    .slice(0, draw.int(1, 2))
    .map((name) => [name, draw.int(1, 3)]);
  const nodes = draw.shuffled(snapshot.nodes.map(({ name }) => name)).slice(0, draw.int(1, 3));
  const external = {
    name: 'edge',
    ...(draw.chance(0.33) ? { nodes } : { locations: Object.fromEntries(shares) }),
  };
  const [one, other] = draw.shuffled(snapshot.workloads.map(workloadKey));
  const [from, to] = draw.chance(0.6) ? ['edge', one] : [one, 'edge'];
  const isOnPath = other !== undefined && from === 'edge' && draw.chance(0.3);
  const call = {
    from,
    to,
    ...(!isOnPath && draw.chance(0.8) && { maxLatencyMicroseconds: draw.int(0, 4) }),
    ...(draw.chance(0.5) && { reach: 'nearest' as const }),
    ...(draw.chance(0.5) && { stress: draw.int(1, 9) * 100_000 }),
  };
  const pairs = locations.map((location) => ({
    from: 'outside',
    to: location,
    microseconds: draw.int(1, 5),
  }));
  const path = { workloads: ['edge', one, other], maxLatencyMicroseconds: draw.int(1, 6) };
  return {
    ...snapshot,
    externals: [external],
    calls: [...(snapshot.calls ?? []), call],
    latency: { ...snapshot.latency, pairs: [...(snapshot.latency?.pairs ?? []), ...pairs] },
    ...(isOnPath && { paths: [...(snapshot.paths ?? []), path] }),
  };
}
